import type { MemberState } from './member-state.ts';
import type { VoteResult } from './quorum/majority.ts';
import { isJoint } from './tracker/configuration.ts';
import { Inflights } from './tracker/inflights.ts';
import type { Progress } from './tracker/progress.ts';
import { type ConfChangeV2, type MemberId, type Message, NONE, type Snapshot } from './types.ts';

/** Context of vote requests in a leadership transfer. Such requests are not subject to a lease. */
export const CAMPAIGN_TRANSFER = 'CampaignTransfer';

export type RaftRules = typeof etcdRules;

/**
 * Raft's decisions as etcd makes them, one small function each. The safety argument rests on these, not on the bookkeeping
 * around them. Plug-ins ("variants") and seeded bugs ("mutants") replace single functions, which is why some
 * functions are constant or ignore their parameters.
 *
 * § refers to the Raft paper, unless Ongaro's thesis is named.
 */
export const etcdRules = Object.freeze({
  // Elections.

  /** Whether this member may still vote for the sender of a MsgVote or MsgPreVote, regardless of its log. §5.2 */
  mayVote(member: MemberState, request: Message): boolean {
    return (
      member.vote === request.from ||
      (member.vote === NONE && member.lead === NONE) ||
      (request.type === 'MsgPreVote' && request.term > member.term)
    );
  },
  /** Whether the candidate's log is at least as new as ours. §5.4.1 */
  isLogNewEnough(member: MemberState, request: Message): boolean {
    return member.log.isUpToDate(request.index, request.logTerm);
  },
  /** Records a vote that was granted and gives the candidate time. Not called for pre-votes. §5.2 */
  voteGranted(member: MemberState, candidate: MemberId): void {
    member.electionElapsed = 0;
    member.vote = candidate;
  },
  /** Whether to ignore a vote request because of the current leader's lease. Thesis §6.4.1 */
  isLeaseHeld(member: MemberState, request: Message): boolean {
    if (request.context === CAMPAIGN_TRANSFER) return false;
    return member.config.checkQuorum && member.lead !== NONE && member.electionElapsed < member.config.electionTick;
  },
  /** The result so far of this member's election. §5.2, §6 */
  electionResult(member: MemberState): VoteResult {
    return member.tracker.voteResult();
  },
  /** Whether this member may campaign at all: only a voter without an unstored snapshot. */
  isPromotable(member: MemberState): boolean {
    const self = member.tracker.progress(member.id);
    return self !== undefined && !self.isLearner && member.log.unstable.snapshot === undefined;
  },
  /** Whether a member that could campaign does so, after its election timeout or at the leader's request. §5.2 */
  mayCampaign(_member: MemberState, _isTransfer: boolean): boolean {
    return true;
  },
  /** Whether a campaign must wait until a committed configuration change is applied. */
  mustApplyBeforeCampaign(member: MemberState): boolean {
    return member.hasUnappliedConfChange();
  },
  /** Whether a message with a higher term ends the current term. §5.1 */
  yieldsToHigherTerm(_member: MemberState, message: Message): boolean {
    // A pre-vote asks about a term that has not begun, and a response that grants it has that term.
    return message.type !== 'MsgPreVote' && (message.type !== 'MsgPreVoteResp' || message.reject);
  },
  /** Whether to ignore a message with a lower term. §5.1 */
  ignoresLowerTerm(_member: MemberState, _message: Message): boolean {
    return true;
  },
  /** Whether a quorum has answered recently (CheckQuorum). Thesis §6.2 */
  isQuorumActive(member: MemberState): boolean {
    return member.tracker.quorumActive();
  },

  // Replication.

  /** The highest index that a quorum has stored. §5.3, §6 */
  quorumIndex(member: MemberState): number {
    return member.tracker.committed();
  },
  /** Whether the leader may commit up to `index`, which a quorum has stored: only if that entry is of its own term. §5.4.2 */
  mayCommit(member: MemberState, index: number): boolean {
    return member.log.matches(index, member.term);
  },
  /** The follower's new commit index: the leader's, but not beyond the point up to which the logs are known to match. §5.3 */
  followerCommit(_member: MemberState, messageCommit: number, lastNewIndex: number): number {
    return Math.min(messageCommit, lastNewIndex);
  },
  /** The index that a follower acknowledges after a message whose last entry is `lastNewIndex`. */
  acknowledgedIndex(_member: MemberState, lastNewIndex: number): number {
    return lastNewIndex;
  },
  /** The commit index in a heartbeat: not beyond what the peer is known to have stored. */
  heartbeatCommit(member: MemberState, peer: Progress): number {
    return Math.min(peer.match, member.log.committed);
  },
  /** Whether to send a snapshot now to a peer that needs compacted entries. */
  maySendSnapshot(_member: MemberState, peer: Progress): boolean {
    return peer.recentActive;
  },
  /** Whether a follower accepts a snapshot: only one beyond its commit index. */
  takesSnapshot(member: MemberState, snapshot: Snapshot): boolean {
    return snapshot.index > member.log.committed;
  },
  /** Whether committed entries may be applied before this member has stored them. */
  mayApplyUnstable(member: MemberState): boolean {
    return !member.config.asyncStorageWrites;
  },
  /** Whether a vote or an acknowledgement waits until what it promises is stored. */
  waitsForStorage(_member: MemberState, _response: Message): boolean {
    return true;
  },
  /** Whether storage still has the entries of a write that began in `term`. After a change of term, a later write may replace them. */
  trustsStoredWrite(member: MemberState, term: number): boolean {
    return term === member.term;
  },
  /** The window that limits what is in flight to one peer. */
  newInflights(maxMessages: number, maxBytes: number): Inflights {
    return new Inflights(maxMessages, maxBytes);
  },

  // Membership, transfer, reads.

  /** Why a proposed change must not enter the log; undefined if it may. */
  refuseConfChange(member: MemberState, change: ConfChangeV2): string | undefined {
    const { applied } = member.log;
    if (member.pendingConfIndex > applied) {
      return `possible unapplied conf change at index ${member.pendingConfIndex} (applied to ${applied})`;
    }
    const joint = isJoint(member.tracker.configuration);
    const leaves = change.changes.length === 0;
    if (joint && !leaves) return 'must transition out of joint config first';
    if (!joint && leaves) return 'not in joint state; refusing empty conf change';
    return undefined;
  },
  /** Whether to check after a change if the new, perhaps smaller quorum has committed more. */
  commitsAfterConfChange(_member: MemberState): boolean {
    return true;
  },
  /** Whether the leader may now leave the joint configuration on its own. */
  mayLeaveJoint(member: MemberState): boolean {
    return member.tracker.configuration.autoLeave && member.log.applied >= member.pendingConfIndex;
  },
  /** Whether the target of a transfer has the leader's whole log and may take over. Thesis §3.10 */
  mayTakeOver(member: MemberState, transferee: Progress): boolean {
    return transferee.match === member.log.lastIndex();
  },
  /** Whether the leader knows that its commit index is current, because it has committed in its own term. Thesis §6.4 */
  mayAnswerReads(member: MemberState): boolean {
    return member.log.termOrZero(member.log.committed) === member.term;
  },
  /** Whether the leader answers a read that `_from` has received without asking a quorum. Thesis §6.4.1 */
  holdsLease(member: MemberState, _from: MemberId): boolean {
    return member.config.readOnlyOption === 'lease-based';
  },
  /** How many reads a quorum has confirmed since the term began. Thesis §6.4 */
  confirmedReads(member: MemberState): number {
    return member.readOnly.quorumPosition(member.tracker.configuration.voters);
  },
});
