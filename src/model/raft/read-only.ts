import { type JointVoters, jointCommitted } from './quorum/joint.ts';
import type { MemberId, Message } from './types.ts';

export interface PendingRead {
  readonly request: Message;
  readonly index: number;
}

/**
 * Reads waiting for confirmation, in order of arrival.
 *
 * A heartbeat carries the count of all reads so far as its context, and a response confirms every read up to that count.
 * Such a count is called a *position*.
 * Reads are confirmed once a quorum has responded, just as entries are committed by match indexes. etcd: raft.readOnly.
 */
export class ReadOnly {
  private readonly answered = new Map<MemberId, number>();
  private waiting: PendingRead[] = [];
  /** Number of reads that were confirmed and removed from the front of `waiting`. */
  private confirmed = 0;

  add(read: PendingRead): void {
    this.waiting.push(read);
  }

  /** What a heartbeat must carry to confirm all waiting reads; `undefined` if there are none. */
  heartbeatContext(): number | undefined {
    return this.waiting.length === 0 ? undefined : this.confirmed + this.waiting.length;
  }

  acknowledge(from: MemberId, position: number): void {
    if (position > (this.answered.get(from) ?? 0)) this.answered.set(from, position);
  }

  /** How many reads a member has confirmed. */
  positionOf(id: MemberId): number {
    return this.answered.get(id) ?? 0;
  }

  quorumPosition(voters: JointVoters): number {
    return jointCommitted(voters, (id) => this.answered.get(id));
  }

  release(position: number): readonly PendingRead[] {
    if (position <= this.confirmed) return [];
    const released = this.waiting.splice(0, position - this.confirmed);
    this.confirmed += released.length;
    return released;
  }
}
