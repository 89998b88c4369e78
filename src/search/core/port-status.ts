/* A read-only view of one member's state in our port of etcd-io/raft, as the `RaftStatus` that `etcdsim check` works with. */

import type { RoleCause } from '../../model/raft/events.ts';
import type { Raft } from '../../model/raft/raft.ts';
import type { Configuration } from '../../model/raft/tracker/configuration.ts';
import type { Entry, MemberId, RaftState } from '../../model/raft/types.ts';
import type { PeerProgress, RaftStatus } from './raft-node.ts';

export class PortStatus implements RaftStatus {
  readonly id: MemberId;
  protected readonly raft: Raft;

  constructor(raft: Raft) {
    this.id = raft.id;
    this.raft = raft;
  }

  get state(): RaftState {
    return this.raft.state;
  }

  get term(): number {
    return this.raft.term;
  }

  get vote(): MemberId {
    return this.raft.vote;
  }

  get lead(): MemberId {
    return this.raft.lead;
  }

  get leadTransferee(): MemberId {
    return this.raft.leadTransferee;
  }

  get commitIndex(): number {
    return this.raft.log.committed;
  }

  get appliedIndex(): number {
    return this.raft.log.applied;
  }

  get firstIndex(): number {
    return this.raft.log.firstIndex();
  }

  get lastIndex(): number {
    return this.raft.log.lastIndex();
  }

  get hasUnstableEntries(): boolean {
    return this.raft.log.unstable.entries.length > 0;
  }

  get hasPendingSnapshot(): boolean {
    return this.raft.log.unstable.snapshot !== undefined;
  }

  get configuration(): Configuration {
    return this.raft.tracker.configuration;
  }

  get cause(): RoleCause | undefined {
    return this.raft.cause;
  }

  progress(id: MemberId): PeerProgress | undefined {
    return this.raft.state === 'StateLeader' ? this.raft.tracker.progress(id) : undefined;
  }

  termAt(index: number): number {
    return this.raft.log.termOrZero(index);
  }

  unstableEntries(): readonly Entry[] {
    const { entries } = this.raft.log.unstable;
    return entries.slice(entries.offset, entries.end, Number.POSITIVE_INFINITY);
  }
}
