/*
 * The fault `replace-member`: an operator removes a member and adds an empty one under the same name. The steps are generators
 * that `spawn` runs in virtual time. `track` registers how to tell from the cluster's state whether the operation has begun or
 * is done.
 */

import { type Process, spawn } from '../../engine/index.ts';
import { type Member, refusedChange } from '../etcd/index.ts';
import { isListed, isResponsive, leaderOf } from './cluster-state.ts';
import { type FaultEnv, fault } from './fault.ts';
import { replaceMachine, retryUntil, until } from './operator.ts';

/** How long an operator waits for a leader to hand over. */
export const HAND_OVER_US = 7_000_000;

export const replaceMember = fault({
  name: 'replace-member',
  summary:
    'removes a member and adds an empty one in its place, which gets the whole database from the leader; the faults of the old machine end',
  explanation: 'it loses its data and gets a snapshot from the leader',
  // `phrase` and `words` are templates for reports: {x} is a placeholder, and [x] is clickable in the browser.
  phrase: '[replaces] {target} with an empty member',
  isOperation: true,
  isMomentary: true,
  effect: 'interrupted',
  words: {
    noun: "{target}'s replacement",
    present: '{target} is replaced by an empty member',
    past: '{target} was replaced by an empty member',
    ends: 'the new {target} has all data',
    mark: 'is replaced',
    endMark: 'has all data',
  },
  inject(env, target) {
    spawn(replace(env, target));
    return undefined;
  },
});

/** Ends when the new member has caught up, or when the removal is refused. */
function* replace(env: FaultEnv, member: Member): Process {
  const { simulator, members } = env;
  // The work has begun once the member has handed over its leadership, or has been removed.
  // `address.replaced` changes when the member gets a new machine.
  const { replaced } = member.address;
  const wasLeader = leaderOf(members) === member && isResponsive(member);
  env.track?.({
    hasBegun: () =>
      (wasLeader && (leaderOf(members) ?? member) !== member) ||
      !isListed(member, members) ||
      member.address.replaced !== replaced,
  });
  yield* handOver(env, member);
  const isLearner = leaderOf(members)?.learners.includes(member.id) ?? false;
  const refusal = yield* remove(env, member);
  if (refusal !== undefined) {
    env.refused?.(refusal);
    return;
  }

  // Ask the leader before the old machine ends, since the member may have removed itself as the leader.
  const { appliedIndex: removedAtIndex, awaitsSecondVoter } = leaderOf(members)!;
  replaceMachine(env, member, isLearner);
  member.join({ isSecondVoter: awaitsSecondVoter && !isLearner });
  yield* add(env, member, { isLearner, removedAtIndex });
  const committed = leaderOf(members)?.commitIndex ?? 0;
  yield* until(simulator, () => member.appliedIndex >= committed);
  env.finished?.();
}

/** Before an operator removes the leader, they make another member the leader. */
function* handOver({ simulator, members }: FaultEnv, member: Member): Process {
  const successor = members.find((other) => other !== member && other.role === 'follower');
  if (member.role !== 'leader' || successor === undefined) return;
  member.transferLeadership(successor.id);
  const untilUs = simulator.nowUs + HAND_OVER_US;
  yield* until(simulator, () => successor.role === 'leader' || simulator.nowUs >= untilUs);
}

/** Ends when the leader no longer lists the member. @returns etcd's error if it refuses, which makes the operator give up */
function* remove({ simulator, members }: FaultEnv, { id }: Member): Process<string | undefined> {
  let refusal: string | undefined;
  let proposal: Member['lastEntry'] | undefined;
  const isRemoved = (): boolean => leaderOf(members)?.knows(id) === false;
  const isOver = (): boolean => refusal !== undefined || isRemoved();
  yield* retryUntil(simulator, isOver, () => {
    const leader = leaderOf(members);
    if (leader === undefined) return;
    refusal = refusedChange(leader, { change: 'remove', id }, members);
    if (refusal !== undefined) return;
    leader.proposeConfChange({ type: 'ConfChangeRemoveNode', nodeId: id });
    proposal = leader.lastEntry;
  });

  // An earlier attempt can commit even though its retry was refused. Giving up then would leave the cluster a member short.
  yield* until(simulator, () => isRemoved() || proposal === undefined || isDecided(proposal, leaderOf(members)));
  return isRemoved() ? undefined : refusal;
}

/** Whether the leader has applied this log entry, or has committed a log of a later term that lacks it. */
function isDecided({ index, term }: Member['lastEntry'], leader: Member | undefined): boolean {
  return leader !== undefined && leader.term >= term && leader.appliedIndex >= Math.min(index, leader.lastEntry.index);
}

/** Ends when the leader lists the member. The old member is gone, so refusals are retried; only the first is reported. */
function* add(
  { simulator, members, refused }: FaultEnv,
  { id }: Member,
  { isLearner, removedAtIndex }: { readonly isLearner: boolean; readonly removedAtIndex: number },
): Process {
  let wasRefused = false;
  // A new leader that has yet to apply the removal still lists the old member.
  const informedLeader = (): Member | undefined => {
    const leader = leaderOf(members);
    return leader !== undefined && leader.appliedIndex >= removedAtIndex ? leader : undefined;
  };
  const isAdded = (): boolean => informedLeader()?.knows(id) === true;
  yield* retryUntil(simulator, isAdded, () => {
    const leader = informedLeader();
    if (leader === undefined) return;
    const refusal = refusedChange(leader, { change: isLearner ? 'add-learner' : 'add-voter', id }, members);
    if (refusal === undefined) {
      leader.proposeConfChange({ type: isLearner ? 'ConfChangeAddLearnerNode' : 'ConfChangeAddNode', nodeId: id });
    } else if (!wasRefused) {
      wasRefused = true;
      refused?.(refusal, 'member add');
    }
  });
}
