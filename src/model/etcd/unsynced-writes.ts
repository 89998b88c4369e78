import type { MemoryStorage } from '../raft/memory-storage.js';
import type { MemberDecisions, WalWrite } from './decisions.js';

export type { WalWrite };

/**
 * The end of a WAL that is not known to be durable. It decides what a crash leaves.
 *
 * etcd encodes a write into a buffer of its process, entries first. Only a sync hands that buffer to the kernel, and waits for the disk.
 * Source: etcd server/storage/wal/wal.go (Save, sync, SaveSnapshot).
 *
 * Model: a write of nothing but a commit index is never lost. In etcd it can be, along with the database's last batch. A
 * snapshot is durable as soon as it is written.
 */
export class UnsyncedWrites {
  /** Hears of each write that has become durable. */
  onDurable: ((write: WalWrite) => void) | undefined = undefined;
  private readonly writes: WalWrite[] = [];
  /** How many of the writes the kernel has, and how many the disk has. */
  private inKernel = 0;
  private onDisk = 0;
  /** What raft reads. */
  private readonly storage: MemoryStorage;
  /** The storage without the writes, if raft already sees some of them. */
  private durable: MemoryStorage | undefined = undefined;
  private readonly decisions: MemberDecisions;

  constructor(storage: MemoryStorage, decisions: MemberDecisions) {
    this.storage = storage;
    this.decisions = decisions;
  }

  /** A write begins. */
  add(write: WalWrite): void {
    this.writes.push(write);
  }

  /** A sync has begun. */
  flushed(): void {
    this.inKernel = this.writes.length;
  }

  /** A sync has ended. */
  synced(): void {
    this.flushed();
    this.onDisk = this.inKernel;
  }

  /** The process continues after a write, synced or not. Raft sees it from now on. */
  complete(write: WalWrite): void {
    const { writes, storage } = this;
    const isDurable = this.onDisk === writes.length || write.snapshot !== undefined || this.isOnlyCommit(write);
    if (!isDurable) this.durable ??= storage.copy();
    this.store(write, storage);
    if (!isDurable) return;
    if (this.onDurable !== undefined) for (const each of writes) this.onDurable(each);
    while (writes.length > 0) writes.pop();
    this.inKernel = 0;
    this.onDisk = 0;
    this.durable = undefined;
  }

  /**
   * Ends the process.
   *
   * Model: a sync that has begun when its process dies ends at once. In reality, a loss of power right afterwards could still undo it.
   *
   * @param kept for a loss of power: how many of the records that the disk has not confirmed it keeps all the same
   * @returns what the next process finds
   */
  crash(kept?: (records: number) => number): MemoryStorage {
    const safe = kept === undefined ? this.inKernel : this.onDisk;
    const records = this.writes.slice(safe).flatMap(recordsOf);
    const torn = records.length === 0 ? [] : records.slice(0, kept?.(records.length) ?? 0);
    const storage = this.durable ?? this.storage;
    const keep = (write: WalWrite): void => {
      this.store(write, storage);
      this.onDurable?.(write);
    };
    this.writes.slice(0, safe).forEach(keep);
    if (torn.length > 0) this.decisions.tornRecordsToKeep(torn, storage).forEach(keep);
    return storage;
  }

  private isOnlyCommit({ entries, hardState }: WalWrite): boolean {
    if (this.durable !== undefined || entries.length > 0) return false;
    const { term, vote } = this.storage.initialState().hardState;
    return hardState === undefined || (hardState.term === term && hardState.vote === vote);
  }

  private store({ snapshot, hardState, entries }: WalWrite, storage: MemoryStorage): void {
    const { decisions } = this;
    if (snapshot !== undefined) decisions.storeSnapshot(storage, snapshot);
    if (hardState !== undefined) {
      storage.setHardState(decisions.hardStateToStore(hardState, storage.initialState().hardState));
    }
    if (entries.length > 0) storage.append(entries);
  }
}

/** The parts into which a write can tear. etcd ignores a snapshot whose hard state is missing. */
export function recordsOf(write: WalWrite): readonly WalWrite[] {
  const { snapshot, hardState, entries } = write;
  if (snapshot !== undefined) return [write];
  const records = entries.map((entry): WalWrite => ({ snapshot, hardState: undefined, entries: [entry] }));
  return hardState === undefined ? records : [...records, { snapshot, hardState, entries: [] }];
}
