import { type Member, refusedChange } from '../etcd/index.js';
import { leaderOf, mostAdvanced } from './cluster-state.js';
import { CONNECTION_REFUSED, type FaultEnv, fault, NO_LEADER } from './fault.js';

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
  inject(env, target, { change, through }) {
    if (change !== 'replace') return changeOne(env, target, { isIn: change === 'add', through });
    const refusal = ask(env, through, (asked) => requestReplacement(env, asked, target));
    if (refusal !== undefined) env.refused?.(refusal);
    return undefined;
  },
});

/** etcd's error if it refuses a change; undefined if the change is proposed, or not needed. */
type Refusal = string | undefined;

/** Adds or removes one member. @returns a function that reverses the change; undefined if etcd refuses it */
function changeOne(
  env: FaultEnv,
  target: Member,
  { isIn, through }: { readonly isIn: boolean; readonly through: string | undefined },
): (() => void) | undefined {
  const request = (isAdded: boolean): Refusal =>
    ask(env, through, (asked) => requestChange(env, { asked, target, isAdded }));
  const isApplied = (isAdded: boolean): boolean => showsChange(mostAdvanced(env.members), target, isAdded);
  const refusal = request(isIn);
  if (refusal !== undefined) {
    env.refused?.(refusal);
    return undefined;
  }

  let hasChanged = false;
  const hasEverChanged = (): boolean => (hasChanged ||= isApplied(isIn));
  env.track?.({ isDone: hasEverChanged });

  // Changes of one member may overlap. When one ends, the latest of the others holds, or else the state before the first.
  const wasIn = target.condition.order?.wasIn ?? receiver(env, through)!.voters.includes(target.id);
  const withdraw = target.disturb({ order: { isIn, wasIn } });
  return () => {
    withdraw();
    const isAdded = target.condition.order?.isIn ?? wasIn;
    const refusedReversal = request(isAdded);
    if (refusedReversal !== undefined) env.refused?.(refusedReversal, isAdded ? 'member add' : 'member remove');
    env.track?.({ hasBegun: hasEverChanged, isDone: () => hasEverChanged() && isApplied(isAdded) });
  };
}

/** Whether the member list of `observer` has the target as a voter (`isAdded`), or neither as a voter nor as a learner. */
function showsChange(observer: Member | undefined, { id }: Member, isAdded: boolean): boolean {
  if (observer === undefined) return false;
  const isVoter = observer.voters.includes(id);
  return isAdded ? isVoter : !isVoter && !observer.learners.includes(id);
}

function receiver({ members }: FaultEnv, through: string | undefined): Member | undefined {
  return members.find(({ name }) => name === through) ?? leaderOf(members);
}

/** Sends a request to the member `through`, or else to the leader. */
function ask(env: FaultEnv, through: string | undefined, request: (asked: Member) => Refusal): Refusal {
  const asked = receiver(env, through);
  if (asked === undefined) return NO_LEADER;
  return asked.up ? request(asked) : CONNECTION_REFUSED;
}

/** Model: `change: replace` is one joint change, which Raft has and etcd does not. --strict-reconfig-check never refuses it. */
function requestReplacement({ members, track }: FaultEnv, asked: Member, target: Member): Refusal {
  const isIn = ({ id }: Member): boolean => asked.voters.includes(id);
  const spares = members.filter((member) => !isIn(member));
  if (!isIn(target)) return `${target.name} is not a voter`;
  if (spares.length === 0) return 'no member can take its place; add one with spare: true';

  const leaving = [target, ...members.filter((member) => isIn(member) && member !== target)].slice(0, spares.length);
  propose(asked, spares, leaving);
  const isApplied = (member: Member): boolean => showsChange(mostAdvanced(members), member, spares.includes(member));
  track?.({ isDone: () => [...spares, ...leaving].every(isApplied) });
  return undefined;
}

interface SingleChange {
  /** The member that receives the request. */
  readonly asked: Member;
  readonly target: Member;
  readonly isAdded: boolean;
}

function requestChange({ members }: FaultEnv, { asked, target, isAdded }: SingleChange): Refusal {
  if (showsChange(asked, target, isAdded)) return undefined;
  const refusal = refusedChange(asked, { change: isAdded ? 'add-voter' : 'remove', id: target.id }, members);
  if (refusal === undefined) propose(asked, isAdded ? [target] : [], isAdded ? [] : [target]);
  return refusal;
}

function propose(asked: Member, added: readonly Member[], removed: readonly Member[]): void {
  for (const member of added) if (!member.up) member.start();
  asked.proposeConfChange(
    ...added.map(({ id }) => ({ type: 'ConfChangeAddNode', nodeId: id }) as const),
    ...removed.map(({ id }) => ({ type: 'ConfChangeRemoveNode', nodeId: id }) as const),
  );
}
