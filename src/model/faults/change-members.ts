import type { Member } from '../etcd/index.js';
import { type FaultEnv, fault } from './fault.js';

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
    if (asked === undefined) return undefined;
    if (options.change === 'replace') {
      replace(env, asked, target);
      return undefined;
    }
    const isIn = options.change === 'add';
    const wasIn = target.condition.order?.wasIn ?? asked.voters.includes(target.id);
    const withdraw = target.disturb({ order: { isIn, wasIn } });
    change(asked, target, isIn);
    return () => {
      withdraw();
      const present = receiver(env, options.through);
      if (present !== undefined) change(present, target, target.condition.order?.isIn ?? wasIn);
    };
  },
});

function receiver({ members }: FaultEnv, through: string | undefined): Member | undefined {
  return members.find(({ name }) => name === through) ?? members.find(({ role }) => role === 'leader');
}

function replace({ members }: FaultEnv, asked: Member, target: Member): void {
  const isIn = ({ id }: Member): boolean => asked.voters.includes(id);
  const spares = members.filter((member) => !isIn(member));
  const leaving = [target, ...members.filter((member) => isIn(member) && member !== target)].slice(0, spares.length);
  if (spares.length > 0 && isIn(target)) propose(asked, spares, leaving);
}

/** Adds or removes one member. etcd refuses to change nothing, and to remove the last member. */
function change(asked: Member, target: Member, isAdded: boolean): void {
  const isVoter = asked.voters.includes(target.id);
  if (isVoter === isAdded || (isVoter && asked.voters.length === 1)) return;
  propose(asked, isAdded ? [target] : [], isAdded ? [] : [target]);
}

function propose(asked: Member, added: readonly Member[], removed: readonly Member[]): void {
  for (const member of added) if (!member.up) member.start();
  asked.proposeConfChange(
    ...added.map(({ id }) => ({ type: 'ConfChangeAddNode', nodeId: id }) as const),
    ...removed.map(({ id }) => ({ type: 'ConfChangeRemoveNode', nodeId: id }) as const),
  );
}
