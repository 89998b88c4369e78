import type { MemoryStorage } from '../raft/memory-storage.ts';
import type { RawNode } from '../raft/raw-node.ts';
import { type ConfState, type Entry, type MemberId, NONE } from '../raft/types.ts';
import type { SafetyChange } from './events.ts';
import type { Lessor } from './storage/index.ts';
import type { WalWrite } from './unsynced-writes.ts';

export interface SafetyReporterParts {
  readonly raw: RawNode;
  readonly nameOf: (id: MemberId) => string;
  readonly publish: (change: SafetyChange) => void;
}

/**
 * Publishes a member's *safety events*, which the safety invariants check, such as a stored vote or an applied entry.
 *
 * The process calls each method when the event that it names happens. A reporter exists only if `steps` has a subscriber.
 */
export class SafetyReporter {
  readonly publish: (change: SafetyChange) => void;
  private readonly parts: SafetyReporterParts;
  /** The term and the commit index as last seen, to detect changes. */
  private term: number;
  private commitIndex: number;

  constructor(parts: SafetyReporterParts) {
    this.parts = parts;
    this.publish = parts.publish;
    this.term = parts.raw.term;
    this.commitIndex = parts.raw.appliedIndex;
  }

  /** The member has started for the first time. Publishes the bootstrap entries with which its log begins. */
  began(storage: MemoryStorage): void {
    const entries = storage.entries(storage.firstIndex(), storage.lastIndex() + 1, Number.POSITIVE_INFINITY);
    if (typeof entries !== 'string' && entries.length > 0) this.publish({ kind: 'entries-stored', entries });
  }

  /** Raft has done something: its term or commit index may have changed. */
  turned(): void {
    const { raw, publish } = this.parts;
    if (raw.term !== this.term) {
      this.term = raw.term;
      publish({ kind: 'term-changed', term: raw.term });
    }
    if (raw.commitIndex === this.commitIndex) return;
    this.commitIndex = raw.commitIndex;
    const entryTerm = raw.raft.log.termOrZero(raw.commitIndex);
    publish({ kind: 'committed', index: raw.commitIndex, entryTerm });
  }

  /** A WAL write has become durable. */
  saved({ snapshot, hardState, entries }: WalWrite): void {
    const { publish, nameOf } = this.parts;
    if (snapshot !== undefined) publish({ kind: 'snapshot-stored', index: snapshot.index, term: snapshot.term });
    if (hardState !== undefined) {
      const { term, vote } = hardState;
      publish({ kind: 'vote-stored', term, candidate: vote === NONE ? undefined : nameOf(vote) });
    }
    if (entries.length > 0) publish({ kind: 'entries-stored', entries });
  }

  configured(index: number, confState: ConfState): void {
    // A member that joins later learns from the log who the others are.
    if (confState.voters.length === 0) return;
    const { nameOf } = this.parts;
    const config = { voters: confState.voters.map(nameOf), votersOutgoing: confState.votersOutgoing.map(nameOf) };
    this.publish({ kind: 'configured', index, config });
  }

  applied(entry: Entry): void {
    this.turned();
    this.publish({ kind: 'applied', entry });
  }

  /** The leader is about to restart the TTLs of all leases (lessor.Promote). Publishes those that have already expired. */
  leasesAboutToStart(lessor: Lessor, nowUs: number): void {
    const all = lessor.snapshot().map(({ leaseId }) => leaseId);
    const leaseIds = all.filter((leaseId) => lessor.remainingUs(leaseId, nowUs)! <= 0);
    if (leaseIds.length > 0) this.publish({ kind: 'expired-leases-restarted', leaseIds });
  }

  /** The leader has restarted the TTLs. Publishes how much time each lease has, counted from `fromUs`. */
  leasesStarted(lessor: Lessor, fromUs: number): void {
    for (const { leaseId, ttlSec } of lessor.snapshot()) {
      const givenSec = (lessor.remainingUs(leaseId, fromUs) ?? 0) / 1e6;
      this.publish({ kind: 'lease-started', leaseId, ttlSec, givenSec });
    }
  }
}
