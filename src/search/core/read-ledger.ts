/*
 * Tracks one member's linearizable reads while `etcdsim check` tests Raft alone, in order to check two properties:
 *
 * - *Read Quorum*: a leader confirms a read only if a quorum has answered it since the read began. Any message of the leader's term
 *   is an answer, as of the time at which it was sent. A read without that quorum need not be stale, but would be if a rival leader
 *   had committed. Source: Raft thesis §6.4.
 * - *Every Operation Ends*: a leader that keeps its term answers the reads that it has accepted (healing.ts).
 *
 * Each step of the run counts as 1 ms, so `beganMs` also identifies a read.
 */

import { jointCommitted } from '../../model/raft/quorum/joint.ts';
import type { MemberId } from '../../model/raft/types.ts';
import type { RaftStatus } from './raft-node.ts';

export class ReadLedger {
  /** The reads that the member has accepted in the latest term that it led, and has not confirmed. */
  private readonly owed = new Set<number>();
  /** By id: when each member sent its latest answer in that term. */
  private answeredMs: number[] = [];
  private term = 0;
  /** The latest time since which a quorum has answered. */
  private quorumMs = 0;

  /** The leader has taken on a read. */
  accepted(leader: RaftStatus, beganMs: number): void {
    this.enterTerm(leader);
    this.owed.add(beganMs);
  }

  confirmed(beganMs: number): void {
    this.owed.delete(beganMs);
  }

  /** The first read that the leader has accepted in its term, and has not confirmed. */
  firstOwed(leader: RaftStatus): number | undefined {
    return leader.term === this.term ? this.owed.values().next().value : undefined;
  }

  /** The leader receives a message of its term. */
  answered(leader: RaftStatus, from: MemberId, sentMs: number): void {
    this.enterTerm(leader);
    this.answeredMs[from] = Math.max(this.answeredMs[from] ?? 0, sentMs);
  }

  /**
   * Updates `quorumMs`. Call it whenever Raft could confirm a read: the Ready that shows the read may come much later, when the
   * member has other voters or no longer leads.
   */
  countAnswers(raft: RaftStatus, nowMs: number): void {
    if (raft.state !== 'StateLeader') return;
    this.answered(raft, raft.id, nowMs);

    // Raft's commit rule, applied to times in place of indexes, gives the latest time that a quorum has reached.
    this.quorumMs = Math.max(
      this.quorumMs,
      jointCommitted(raft.configuration.voters, (id) => this.answeredMs[id]),
    );
  }

  hasQuorumSince(beganMs: number): boolean {
    return this.quorumMs >= beganMs;
  }

  hasAnsweredSince(id: MemberId, beganMs: number): boolean {
    return (this.answeredMs[id] ?? 0) >= beganMs;
  }

  private enterTerm({ term }: RaftStatus): void {
    if (term === this.term) return;
    this.term = term;
    this.answeredMs = [];
    this.owed.clear();
  }
}
