import type { MemoryStorage } from '../../../../src/model/raft/memory-storage.ts';
import { RawNode } from '../../../../src/model/raft/raw-node.ts';
import type {
  ConfState,
  Entry,
  HardState,
  Message,
  RaftConfig,
  Snapshot,
  Storage,
} from '../../../../src/model/raft/types.ts';
import { CommandError } from './arguments.ts';

/**
 * One node of the interaction environment: RawNode, storage, and a state machine that concatenates the data and takes
 * a snapshot at every entry.
 */
export class InteractionNode {
  readonly raw: RawNode;
  readonly storage: MemoryStorage;
  readonly asynchronous: boolean;
  readonly appendWork: Message[] = [];
  readonly applyWork: Message[] = [];
  /** The snapshot after each applied entry. Storage returns the last one. */
  readonly history: Snapshot[];

  constructor(config: RaftConfig, storage: MemoryStorage, start: Snapshot) {
    this.storage = storage;
    this.history = [start];
    this.asynchronous = config.asyncStorageWrites;
    this.raw = new RawNode({ ...config, storage: this.snapshotting() });
  }

  /** @throws CommandError with etcd's message if a snapshot comes with entries or is not newer than the stored one */
  store(hardState: HardState | undefined, snapshot: Snapshot | undefined, entries: readonly Entry[]): void {
    const { storage } = this;
    if (hardState !== undefined) storage.setHardState(hardState);
    if (snapshot === undefined) {
      storage.append(entries);
      return;
    }
    if (entries.length > 0) throw new CommandError("can't apply snapshot and entries at the same time");
    if (storage.snapshot().index >= snapshot.index) {
      throw new CommandError('requested index is older than the existing snapshot');
    }
    storage.applySnapshot(snapshot);
  }

  apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const previous = this.history[this.history.length - 1]!;
      let confState: ConfState = previous.confState;
      let data = String(previous.data ?? '');
      if (entry.type === 'EntryNormal') data += String(entry.data ?? '');
      else confState = this.raw.applyConfChange(entry.confChange!);
      this.history.push({ index: entry.index, term: entry.term, data, dataBytes: Buffer.byteLength(data), confState });
    }
  }

  /** Wraps the storage so that snapshots come from the state machine. */
  private snapshotting(): Storage {
    const { storage, history } = this;
    return {
      initialState: () => storage.initialState(),
      entries: (lo, hi, maxBytes) => storage.entries(lo, hi, maxBytes),
      term: (index) => storage.term(index),
      lastIndex: () => storage.lastIndex(),
      firstIndex: () => storage.firstIndex(),
      snapshot: () => history[history.length - 1]!,
      // The storage is not attached, so a script may compact entries that are still being applied, as etcd allows.
    };
  }
}
