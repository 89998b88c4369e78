import { type Process, wait } from '../../engine/index.ts';
import type { RawNode } from '../raft/raw-node.ts';
import type { ConfState, Message } from '../raft/types.ts';
import type { Applier, StateSnapshot } from './applier.ts';
import type { Backend } from './backend.ts';
import type { ProcessContext } from './context.ts';
import { ETCD_RELEASES } from './release.ts';
import type { SnapshotTransfers } from './snapshot-transfers.ts';
import type { Lessor, MvccStore } from './storage/index.ts';
import type { Syncer } from './syncer.ts';
import { WAL_RECORD_OVERHEAD_BYTES, type Wal } from './wal.ts';

export interface SnapshotterParts extends Pick<ProcessContext, 'simulator' | 'config' | 'storage' | 'file'> {
  readonly snapshotIndex: number;
  readonly transfers: Pick<SnapshotTransfers, 'needLog'>;
  readonly raw: RawNode;
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly applier: Pick<Applier, 'appliedIndex' | 'appliedTerm' | 'alarms' | 'betweenBatches'>;
  readonly backend: Pick<Backend, 'commitNow'>;
  readonly syncer: Syncer;
  readonly wal: Wal;
  readonly roster: { readonly confState: ConfState };
}

/** Makes snapshots of the applied state: every --snapshot-count entries, and whenever the leader sends a MsgSnap. */
export class Snapshotter {
  private readonly parts: SnapshotterParts;
  /** The index of the last snapshot, whether it was made here or received from a leader. */
  snapshotIndex: number;
  /** Whether to keep the log for snapshots that are being sent, even if `keepLogForSnapshots` is off. */
  keepsLog = false;
  /** How far the log had been applied when it was last due to be shortened. */
  private shortenedAt = 0;
  /** The log in memory is shortened after this many entries. Infinity before 3.6, where only a snapshot shortens it. */
  private readonly logCompactionCount: number;
  private readonly snapshotCount: number;

  constructor(parts: SnapshotterParts) {
    this.parts = parts;
    this.snapshotIndex = parts.snapshotIndex;
    this.snapshotCount = parts.config.raft.snapshotCount;
    this.logCompactionCount = ETCD_RELEASES[parts.config.version].logCompactionCount ?? Number.POSITIVE_INFINITY;
  }

  /** Makes a snapshot if enough entries have been applied since the last one, and Raft's own applied index has caught up. */
  makeIfDue(): void {
    const { appliedIndex } = this.parts.applier;
    // Called after every turn of the node loop, so this has to be cheap.
    if (appliedIndex - this.shortenedAt > this.logCompactionCount) this.shortenLog(appliedIndex);
    if (appliedIndex - this.snapshotIndex <= this.snapshotCount) return;
    const { raw, storage, config } = this.parts;
    const { snapshotCatchupEntries } = config.raft;
    // The disk may already hold a newer snapshot, from another member, that is not applied yet.
    if (appliedIndex > raw.appliedIndex || appliedIndex < storage.firstIndex()) return;
    this.snapshotIndex = appliedIndex;
    storage.createSnapshot(appliedIndex, this.state());
    if (appliedIndex > snapshotCatchupEntries && this.mayCompact())
      storage.compact(appliedIndex - snapshotCatchupEntries);
    this.parts.applier.betweenBatches(this.save());
  }

  /** Takes the time that etcd needs to save a snapshot. Source: server.go (snapshot), storage.go (SaveSnap). */
  private *save(): Process {
    const { backend, syncer, wal } = this.parts;
    yield* backend.commitNow();
    // The snapshot's file is synced first, and then its record in the WAL.
    yield* syncer.sync(0);
    yield* wait<void>((done) => wal.save(WAL_RECORD_OVERHEAD_BYTES, 1, done));
  }

  /** As in etcd, a compaction that is skipped is not made up for: the log keeps growing until the next one is due. */
  private mayCompact(): boolean {
    const { config, transfers, simulator } = this.parts;
    return !((config.raft.keepLogForSnapshots || this.keepsLog) && transfers.needLog(simulator.nowUs));
  }

  /** Keeps only the entries in memory that slow followers may need. The log on disk reaches back to the last snapshot. */
  private shortenLog(appliedIndex: number): void {
    const { config, raw, storage } = this.parts;
    if (appliedIndex > raw.appliedIndex || appliedIndex < storage.firstIndex()) return;
    this.shortenedAt = appliedIndex;
    if (this.mayCompact()) storage.hideBefore(appliedIndex - config.raft.snapshotCatchupEntries + 1, { appliedIndex });
  }

  /**
   * Gives a MsgSnap the state that is applied now, which may be newer than the stored snapshot: a member that was added
   * since then would be missing from the stored configuration. etcd: createMergedSnapshotMessage.
   */
  withCurrentState(message: Message): Message {
    const { appliedIndex: index, appliedTerm: term } = this.parts.applier;
    if (message.snapshot === undefined || index < message.snapshot.index) return message;
    if (index === message.snapshot.index && message.snapshot.data !== undefined) return message;
    return { ...message, snapshot: { index, term, ...this.state() } };
  }

  private state() {
    const { store, lessor, roster, file, applier } = this.parts;
    const { alarms } = applier;
    const data: StateSnapshot = { store: store.snapshot(), leases: lessor.snapshot(), alarms, file: file.copy() };
    // etcd sends the whole file, with its free pages.
    return { confState: roster.confState, data, dataBytes: file.sizeBytes };
  }
}
