import { type Member, refusedChange } from '../etcd/index.js';
import { type FaultEnv, fault, NO_LEADER } from './fault.js';

export const changeMembers = fault({
  name: 'change-members',
  summary: 'removes a member from the cluster or adds it; with `for`, the change is reversed afterwards',
  phrase: '[changes the membership]: {target} {change} the cluster',
  isOperation: true,
  explanation: 'one member is removed from the cluster, or a new one joins it',
  options: {
    change: {
      type: 'one-of',
      words: ['remove', 'add', 'replace'],
      default: 'remove',
      inWords: { remove: 'leaves', add: 'joins', replace: 'is replaced in' },
      help: 'remove the member, add it, or replace: add all members outside the cluster and remove as many, this one first',
    },
    through: { type: 'member', optional: 'the leader', help: 'the member that receives the request' },
  },
  effect: 'interrupted',
  words: {
    noun: "{target}'s membership change",
    present: 'the list of members is changed: {target} joins or leaves',
    past: '{target} joined or left the cluster',
    lasted: 'the list of members was changed for {target}',
    ends: 'the change of {target} is reversed',
    mark: 'joins or leaves',
    endMark: 'as before',
  },
  inject(env, target, options) {
    const asked = receiver(env, options.through);
    if (asked === undefined) {
      env.refused?.(NO_LEADER);
      return undefined;
    }
    if (options.change === 'replace') {
      replace(env, asked, target);
      return undefined;
    }
    const isIn = options.change === 'add';
    const wasIn = target.condition.order?.wasIn ?? asked.voters.includes(target.id);
    if (change(env, { asked, target, isAdded: isIn }) === 'refused') return undefined;
    const withdraw = target.disturb({ order: { isIn, wasIn } });
    return () => {
      withdraw();
      const present = receiver(env, options.through);
      const isAdded = target.condition.order?.isIn ?? wasIn;
      if (present !== undefined) change(env, { asked: present, target, isAdded });
    };
  },
});

function receiver({ members }: FaultEnv, through: string | undefined): Member | undefined {
  return members.find(({ name }) => name === through) ?? members.find(({ role }) => role === 'leader');
}

/** Model: `change: replace` is one joint change, which Raft has and etcd does not. --strict-reconfig-check never refuses it. */
function replace({ members }: FaultEnv, asked: Member, target: Member): void {
  const isIn = ({ id }: Member): boolean => asked.voters.includes(id);
  const spares = members.filter((member) => !isIn(member));
  const leaving = [target, ...members.filter((member) => isIn(member) && member !== target)].slice(0, spares.length);
  if (spares.length > 0 && isIn(target)) propose(asked, spares, leaving);
}

interface SingleChange {
  /** The member that receives the request. */
  readonly asked: Member;
  readonly target: Member;
  readonly isAdded: boolean;
}

/** Adds or removes one voter, and reports it if etcd refuses. The last voter stays even without --strict-reconfig-check. */
function change(env: FaultEnv, { asked, target, isAdded }: SingleChange): 'proposed' | 'skipped' | 'refused' {
  const isVoter = asked.voters.includes(target.id);
  if (isVoter === isAdded) return 'skipped';
  const refusal = refusedChange(asked, { change: isAdded ? 'add-voter' : 'remove', id: target.id }, env.members);
  if (refusal !== undefined) {
    env.refused?.(refusal);
    return 'refused';
  }
  if (isVoter && asked.voters.length === 1) return 'skipped';
  propose(asked, isAdded ? [target] : [], isAdded ? [] : [target]);
  return 'proposed';
}

function propose(asked: Member, added: readonly Member[], removed: readonly Member[]): void {
  for (const member of added) if (!member.up) member.start();
  asked.proposeConfChange(
    ...added.map(({ id }) => ({ type: 'ConfChangeAddNode', nodeId: id }) as const),
    ...removed.map(({ id }) => ({ type: 'ConfChangeRemoveNode', nodeId: id }) as const),
  );
}
