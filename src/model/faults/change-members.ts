/*
 * The fault `change-members`: an operator adds or removes a voter, or swaps voters for *spares* (members outside the cluster).
 * `track` registers how to tell from the cluster's state whether the operation has begun or is done. `target.disturb({ order
 * })` records the requested membership (`isIn`) and the original one (`wasIn`) in `target.condition`, until the returned
 * function withdraws the record.
 */

import { type Member, refusedChange } from '../etcd/index.ts';
import { leaderOf, mostAdvanced } from './cluster-state.ts';
import { type FaultEnv, fault, NO_LEADER } from './fault.ts';
import { refusedByRecipient } from './maintenance-request.ts';

export const changeMembers = fault({
  name: 'change-members',
  summary: 'removes a member from the cluster or adds it; with `for`, the change is reversed afterwards',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '{change} {target} in a [membership change]',
  isOperation: true,
  explanation: 'one member is removed from the cluster, or a new one joins it',
  options: {
    change: {
      type: 'one-of',
      words: ['remove', 'add', 'replace'],
      default: 'remove',
      inWords: { remove: 'removes', add: 'adds', replace: 'replaces' },
      help: 'remove or add the target; replace adds all spare members, and removes as many, starting with the target',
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
  isOneOff: true,
  formOf: ({ change }) => change,
  wordsByForm: {
    remove: {
      noun: 'the removal of {target}',
      present: '{target} is removed from the cluster',
      past: '{target} was removed from the cluster',
      ends: 'the removal of {target} is reversed',
      mark: 'removed',
      endMark: 'added again',
    },
    add: {
      noun: 'the addition of {target}',
      present: '{target} is added to the cluster',
      past: '{target} was added to the cluster',
      ends: 'the addition of {target} is reversed',
      mark: 'added',
      endMark: 'removed again',
    },
    replace: {
      noun: 'the replacement of {target} by a spare member',
      present: '{target} is replaced by a spare member',
      past: '{target} was replaced by a spare member',
      ends: '{target} has been replaced',
      mark: 'replaced',
      endMark: 'replaced',
    },
  },
  inject(env, target, { change, through }) {
    if (change !== 'replace') return changeOne(env, target, { isIn: change === 'add', through });
    const refusal = sendRequest(env, through, (recipient) => requestReplacement(env, recipient, target));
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
    sendRequest(env, through, (recipient) => requestChange(env, { recipient, target, isAdded }));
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
  const wasIn = target.condition.order?.wasIn ?? findRecipient(env, through)!.voters.includes(target.id);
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

function findRecipient({ members }: FaultEnv, through: string | undefined): Member | undefined {
  return members.find(({ name }) => name === through) ?? leaderOf(members);
}

/** Sends a request to the member `through`, or else to the leader. */
function sendRequest(env: FaultEnv, through: string | undefined, request: (recipient: Member) => Refusal): Refusal {
  const recipient = findRecipient(env, through);
  if (recipient === undefined) return NO_LEADER;
  return refusedByRecipient(recipient) ?? request(recipient);
}

/**
 * Model: `change: replace` replaces members in a single joint configuration change, which Raft supports but etcd does not.
 * `--strict-reconfig-check` never rejects this change.
 */
function requestReplacement({ members, track }: FaultEnv, recipient: Member, target: Member): Refusal {
  const isIn = ({ id }: Member): boolean => recipient.voters.includes(id);
  const spares = members.filter((member) => !isIn(member));
  if (!isIn(target)) return `${target.name} is not a voter`;
  if (spares.length === 0) return 'no member can take its place; add one with spare: true';

  const leaving = [target, ...members.filter((member) => isIn(member) && member !== target)].slice(0, spares.length);
  propose(recipient, spares, leaving);
  const isApplied = (member: Member): boolean => showsChange(mostAdvanced(members), member, spares.includes(member));
  track?.({ isDone: () => [...spares, ...leaving].every(isApplied) });
  return undefined;
}

interface SingleChange {
  /** The member that receives the request. */
  readonly recipient: Member;
  readonly target: Member;
  readonly isAdded: boolean;
}

function requestChange({ members }: FaultEnv, { recipient, target, isAdded }: SingleChange): Refusal {
  if (showsChange(recipient, target, isAdded)) return undefined;
  const refusal = refusedChange(recipient, { change: isAdded ? 'add-voter' : 'remove', id: target.id }, members);
  if (refusal === undefined) propose(recipient, isAdded ? [target] : [], isAdded ? [] : [target]);
  return refusal;
}

function propose(recipient: Member, added: readonly Member[], removed: readonly Member[]): void {
  for (const member of added) if (!member.up) member.join({ isSecondVoter: recipient.awaitsSecondVoter });
  recipient.proposeConfChange(
    ...added.map(({ id }) => ({ type: 'ConfChangeAddNode', nodeId: id }) as const),
    ...removed.map(({ id }) => ({ type: 'ConfChangeRemoveNode', nodeId: id }) as const),
  );
}
