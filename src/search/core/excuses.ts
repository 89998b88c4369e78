/*
 * The states in which etcd-io/raft itself does not recover, although no message is lost any more. A run of Raft alone that is in
 * such a state while it heals (healing.ts) is *excused*: `etcdsim check` demands no liveness of it.
 *
 * Each state needs a membership change that has not reached all members. docs/reference/checker.md lists them under "Exemptions".
 */

import { type Elector, someoneCanWin } from '../electable.ts';
import type { CoreNode } from './node.ts';
import type { CoreSettings } from './schedule.ts';

/** @param running the members that do not stay down */
export function isExcused(running: readonly CoreNode[], { preVote, checkQuorum }: CoreSettings): boolean {
  if (!preVote && !checkQuorum && hasDisruptiveMember(running)) return true;

  // Without CheckQuorum, a leader that has no quorum stays, and its heartbeats keep its followers from campaigning.
  const stranded = checkQuorum ? [] : running.filter((node) => isStrandedLeader(node, running));
  const mayCampaign = (node: CoreNode): boolean => !stranded.some((leader) => leader === node || knows(leader, node));
  return !someoneCanWin(running.map(electorOf), preVote, running.filter(mayCampaign).map(electorOf));
}

/** Whether the node leads although its own voters lack a running quorum, and none of its followers will tell it of a later term. */
function isStrandedLeader(node: CoreNode, running: readonly CoreNode[]): boolean {
  if (node.role !== 'leader' || running.some((other) => knows(node, other) && other.term > node.term)) return false;
  const { voters, votersOutgoing } = node.confState;
  const lacksQuorum = (half: readonly number[]): boolean =>
    half.length > 0 && 2 * running.filter(({ id }) => half.includes(id)).length <= half.length;
  return lacksQuorum(voters) || lacksQuorum(votersOutgoing);
}

/**
 * With neither PreVote nor CheckQuorum, a member silently ignores a leader of an earlier term, which only a vote request deposes.
 * So a cluster is stuck if a leader's follower is in a later term but never asks that leader for its vote. It also finds no rest if a
 * removed member goes on campaigning, since each request raises the term of the member that is asked.
 */
function hasDisruptiveMember(running: readonly CoreNode[]): boolean {
  const asks = (candidate: CoreNode, voter: CoreNode): boolean => {
    const { electors } = electorOf(candidate);
    return electors.includes(candidate.id) && electors.includes(voter.id);
  };
  const newest = running.reduce((a, b) => (b.appliedIndex > a.appliedIndex ? b : a));
  const leaders = running.filter(({ role }) => role === 'leader');
  const ignoresLeader = (node: CoreNode): boolean =>
    leaders.some((leader) => knows(leader, node) && node.term > leader.term && !asks(node, leader));
  const campaignsAfterRemoval = (node: CoreNode): boolean =>
    !knows(newest, node) && running.some((other) => knows(newest, other) && asks(node, other));
  return running.some((node) => ignoresLeader(node) || campaignsAfterRemoval(node));
}

/** Whether `other` is a voter or a learner in the node's configuration. */
function knows({ confState: { voters, votersOutgoing, learners } }: CoreNode, other: CoreNode): boolean {
  return voters.includes(other.id) || votersOutgoing.includes(other.id) || learners.includes(other.id);
}

export function electorOf({ id, term, confState: { voters, votersOutgoing }, raw }: CoreNode): Elector {
  const lastEntry = { index: raw.lastIndex, term: raw.termAt(raw.lastIndex) };
  return { id, term, voters, electors: [...voters, ...votersOutgoing], lastEntry };
}
