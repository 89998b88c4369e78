/*
 * All members apply the same writes, so their MVCC stores share one copy of the data, the *history*, to save the simulator's
 * memory.
 *
 * A *version* is one write of one key. The *log* lists the versions in order (it is not Raft's log), and a *position* is an
 * index into it. A store that diverges or falls far behind *branches off*: it continues with a private copy. *Untouched* keys
 * have existed since the start of the simulation and were never written; they are stored in a compact form.
 */

import { violated } from '../../../engine/index.ts';
import type { KeyValue } from '../../api/index.ts';
import { KeyIndex } from './key-index.ts';
import { isTombstone, KeyRecord } from './key-record.ts';
import type { Untouched } from './population.ts';
import { RevisionLog } from './revision-log.ts';

/** A store that uses a history. */
export interface Reader {
  /** The revision at which the store has last compacted. */
  readonly compactRevision: number;
  /** Makes the store continue with a private copy of the history. */
  branchOff(): void;
}

/** What a history consists of between two of its compactions. Later writes only make the log longer. */
export interface HistoryContents {
  readonly compactRevision: number;
  /** The versions that are older than the log, in the order of their keys. */
  readonly base: readonly KeyValue[];
  readonly untouched: Untouched | undefined;
  readonly log: RevisionLog;
}

/**
 * All versions of all keys, by key, by revision and by lease, for any number of stores that make the same writes.
 *
 * The first store to make a write adds it. The others find it there, and do not see it before, because each reads at its own
 * revision. A version stays until all of them have compacted it.
 */
export class History {
  readonly index: KeyIndex;
  log: RevisionLog;
  compactRevision: number;
  /** The newest revision that a store has finished. No write can be added to it any more. */
  revision = 0;
  private readonly untouched: Untouched | undefined;
  private readonly byLease = new Map<number, Set<KeyValue>>();
  private readonly readers = new Set<Reader>();
  /** Caches `beforeLog()` until the next compaction. */
  private base: Omit<HistoryContents, 'log'> | undefined = undefined;

  /** Builds a history from a copy of the contents. @param end the log is copied up to this position, exclusive */
  constructor({ compactRevision, base, untouched, log }: HistoryContents, end = log.end) {
    this.compactRevision = compactRevision;
    this.untouched = untouched?.copy();
    this.index = new KeyIndex(
      base.map((kv) => new KeyRecord(kv.key, kv)),
      this.untouched,
    );
    for (const kv of base) this.attach(kv);
    this.log = new RevisionLog(log.start);
    for (let position = log.start; position < end; position++) {
      const kv = log.at(position);
      // A compaction removes the deletes up to its revision, but the log still has those of that revision.
      if (kv.modRevision <= compactRevision && isTombstone(kv)) this.log.push(kv);
      else this.add(kv);
    }
  }

  /** @param untouched keys that are there from the start */
  static begin(untouched?: Untouched): History {
    return new History({ compactRevision: 0, base: [], untouched, log: new RevisionLog() });
  }

  /** Whether the history reaches back to an empty store: it has no compaction and no initial keys. */
  get isWhole(): boolean {
    return this.compactRevision === 0 && this.untouched === undefined;
  }

  join(reader: Reader): void {
    this.readers.add(reader);
  }

  leave(reader: Reader): void {
    this.readers.delete(reader);
  }

  /**
   * Makes a write at a position of the log.
   *
   * @returns the stored version, which another store may have added first; undefined if the write conflicts with this history
   */
  write(position: number, kv: KeyValue): KeyValue | undefined {
    if (position < this.log.end) {
      const known = this.log.at(position);
      return isSameWrite(known, kv) ? known : undefined;
    }
    if (kv.modRevision <= this.revision) return undefined;
    this.add(kv);
    return kv;
  }

  /**
   * A store has completed `revision`, and is now at `position`. @returns false if the revision has more writes in this history
   */
  finish(position: number, revision: number): boolean {
    if (position < this.log.end) return this.log.at(position).modRevision > revision;
    this.revision = revision;
    return true;
  }

  /** The keys that are attached to a lease at a revision, in any order. */
  keysOf(leaseId: number, revision: number): string[] {
    const versions = [...(this.byLease.get(leaseId) ?? [])];
    return versions.filter((kv) => this.index.get(kv.key)!.at(revision) === kv).map(({ key }) => key);
  }

  /**
   * The keys that were written with `from` <= revision <= `to`, in the order of their first writes. Between two compactions, only
   * these get versions that are no longer needed.
   */
  written(from: number, to: number): Set<KeyRecord> {
    const records = new Set<KeyRecord>();
    this.log.scan(from, to, ({ key }) => {
      const record = this.index.get(key);
      if (record !== undefined) records.add(record);
    });
    return records;
  }

  /**
   * Drops what all readers have compacted. Call it when one of them has.
   *
   * @param previousRevision the revision of the caller's previous compaction. Readers that have missed that one too are cut off
   * or stuck, and must not keep old versions alive: once those outnumber the keys, such readers branch off.
   */
  compact(previousRevision: number): void {
    if (this.log.positionOf(previousRevision) - this.log.start > this.index.size) {
      for (const reader of [...this.readers]) if (reader.compactRevision < previousRevision) reader.branchOff();
    }
    const revision = Math.min(...[...this.readers].map(({ compactRevision }) => compactRevision));
    if (revision <= this.compactRevision) return;
    for (const record of this.written(0, revision)) {
      for (const kv of record.compact(revision)) this.detach(kv);
      if (record.latest === undefined) this.index.delete(record.key);
    }
    this.log = this.log.since(revision);
    this.base = undefined;
    this.compactRevision = revision;
  }

  /** The contents for a snapshot, which share the log with this history. Only the first call after a compaction is O(keys). */
  contents(): HistoryContents {
    const { log } = this;
    this.base ??= this.beforeLog();
    // An empty log is not shared: a cluster's initial snapshot lives for the whole run, and would keep later writes alive.
    return { ...this.base, log: log.start === log.end ? new RevisionLog(log.start) : log };
  }

  private beforeLog(): Omit<HistoryContents, 'log'> {
    const base: KeyValue[] = [];
    this.index.scanOwn('', undefined, ({ latest, older }) => {
      const oldest = older?.[0] ?? latest!;
      if (!this.log.has(oldest)) base.push(oldest);
    });
    return { compactRevision: this.compactRevision, base, untouched: this.untouched?.copy() };
  }

  private add(kv: KeyValue): void {
    const record = this.index.getOrInsert(kv.key);
    if (record.latest?.modRevision === kv.modRevision) violated('a key written twice in a txn', { key: kv.key });
    record.add(kv);
    this.log.push(kv);
    this.attach(kv);
  }

  private attach(kv: KeyValue): void {
    if (kv.leaseId === 0) return;
    this.byLease.set(kv.leaseId, (this.byLease.get(kv.leaseId) ?? new Set<KeyValue>()).add(kv));
  }

  private detach(kv: KeyValue): void {
    const versions = this.byLease.get(kv.leaseId);
    if (versions?.delete(kv) && versions.size === 0) this.byLease.delete(kv.leaseId);
  }
}

/** `createRevision` need not be compared, since it follows from the earlier writes. */
function isSameWrite(one: KeyValue, other: KeyValue): boolean {
  return (
    one.value === other.value &&
    one.modRevision === other.modRevision &&
    one.key === other.key &&
    one.version === other.version &&
    one.leaseId === other.leaseId
  );
}

/** Identifies the content of a store right after a compaction. */
interface Fingerprint {
  readonly compactRevision: number;
  readonly revision: number;
  readonly sizeBytes: number;
  /** The hash of all writes that the store has ever made. */
  readonly hash: number;
}

/**
 * Where the stores of a cluster find the history that they share.
 *
 * A member that was far behind has a history of its own. It gives that up at the first compaction at which it has caught up.
 */
export class SharedHistory {
  private history = History.begin();
  /** The fingerprint of the first store that made the newest compaction. `history` is that store's history. */
  private newest: Fingerprint | undefined = undefined;

  /** The history for an empty store. */
  fromTheStart(): History {
    return this.history.isWhole ? this.history : History.begin();
  }

  /** The history in which a store goes on after a compaction: that of an equal store, or else its own. */
  afterCompaction(store: Fingerprint, own: History): History {
    const { newest } = this;
    if (newest === undefined || newest.compactRevision < store.compactRevision) {
      this.newest = store;
      this.history = own;
      return own;
    }
    const isEqual =
      newest.compactRevision === store.compactRevision &&
      newest.revision === store.revision &&
      newest.sizeBytes === store.sizeBytes &&
      newest.hash === store.hash;
    return isEqual ? this.history : own;
  }
}
