/*
 * Which WAL writes survive a crash. A write moves from the process's buffer (`add`) to the kernel (`flushed`) to the disk
 * (`synced`). A killed process loses its buffer. A power loss also loses the kernel's writes, or *tears* them: only their first
 * records survive.
 *
 * Raft's MemoryStorage stands for the WAL's contents. `decisions` are hooks at which seeded bugs store something else.
 */

import type { MemoryStorage } from '../raft/memory-storage.ts';
import type { MemberDecisions, WalWrite } from './decisions.ts';

export type { WalWrite };

/**
 * The tail of a WAL: the writes that are not known to be durable.
 *
 * etcd encodes a write into a buffer of its process, entries first. Only a sync hands that buffer to the kernel, and waits for the disk.
 * Source: etcd server/storage/wal/wal.go (Save, sync, SaveSnapshot).
 *
 * Model: a WAL write that contains only a commit index is never lost in a crash. In etcd it can be lost, along with the database's
 * last batch. A simulated snapshot is durable as soon as it is written.
 */
export class UnsyncedWrites {
  /** Called for each write that has become durable. */
  onDurable: ((write: WalWrite) => void) | undefined = undefined;
  private readonly writes: WalWrite[] = [];
  /** How many of the writes the kernel has, and how many the disk has. */
  private inKernel = 0;
  private onDisk = 0;
  /** What raft reads. */
  private readonly storage: MemoryStorage;
  /** A copy of `storage` from before the unsynced writes; undefined while `storage` contains none of them. */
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

  /** A write has returned, with or without a sync. Adds it to the storage that Raft reads. */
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
   * Works out what is left when the process dies.
   *
   * Model: if a process dies during a WAL sync, the sync completes immediately. In reality, a power loss right afterwards could
   * still lose the data.
   *
   * @param kept only for a power loss: gets the number of unsynced records, and returns how many of them survive
   * @returns what the next process finds
   */
  crash(kept?: (records: number) => number): MemoryStorage {
    const intactWrites = kept === undefined ? this.inKernel : this.onDisk;
    const records = this.writes.slice(intactWrites).flatMap(recordsOf);
    const torn = records.length === 0 ? [] : records.slice(0, kept?.(records.length) ?? 0);
    const storage = this.durable ?? this.storage;
    const keep = (write: WalWrite): void => {
      this.store(write, storage);
      this.onDurable?.(write);
    };
    this.writes.slice(0, intactWrites).forEach(keep);
    if (torn.length > 0) this.decisions.tornRecordsToKeep(torn, storage).forEach(keep);
    return this.decisions.replayWal(storage);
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
    if (entries.length > 0) decisions.storeEntries(storage, entries);
  }
}

/** The parts into which a write can tear. etcd ignores a snapshot whose hard state is missing. */
export function recordsOf(write: WalWrite): readonly WalWrite[] {
  const { snapshot, hardState, entries } = write;
  if (snapshot !== undefined) return [write];
  const records = entries.map((entry): WalWrite => ({ snapshot, hardState: undefined, entries: [entry] }));
  return hardState === undefined ? records : [...records, { snapshot, hardState, entries: [] }];
}
