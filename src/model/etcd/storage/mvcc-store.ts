/*
 * Range, Put, DeleteRange, Txn and Compact on one member's data.
 *
 * A *version* is one write of one key. To save the simulator's memory, all members keep their versions in one shared `History`,
 * whose *log* lists them in order (it is not Raft's log). A store *branches off* when it continues with a private copy.
 */

import { invariant } from '../../../engine/index.ts';
import {
  type DeleteRangeRequest,
  type ErrorResponse,
  ETCD_ERRORS,
  type KeyValue,
  keyValueBytes,
  NO_VALUE,
  type PutRequest,
  type RangeRequest,
  type TxnOperation,
  type TxnRequest,
  type WatchEvent,
} from '../../api/index.ts';
import { History, type HistoryContents, type Reader, SharedHistory } from './history.ts';
import { isSingleKey, type KeyRange, keyRange, rangeContains } from './key-range.ts';
import { isTombstone, type KeyRecord, unlessDeleted } from './key-record.ts';
import type { Lessor } from './lessor.ts';
import { keyAt, type Population, Untouched } from './population.ts';
import type { Applied, DeleteRangeResult, PutResult, RangeResult, TxnOperationResult, TxnResult } from './results.ts';
import { type HashState, RevisionHash } from './revision-hash.ts';
import { compareHolds } from './txn.ts';

/** Knows which leases exist. */
type LeaseLookup = Pick<Lessor, 'has'>;

/** A store at one revision. The fields are explained in `MvccStore`. */
export interface StoreSnapshot {
  readonly revision: number;
  readonly compactRevision: number;
  readonly sizeBytes: number;
  readonly keys: number;
  readonly position: number;
  readonly hash: HashState;
  readonly hashed: number;
  readonly history: History;
  /** The history as it was then. `restore` needs it if `history` has since compacted versions that the snapshot contains. */
  readonly contents: HistoryContents;
}

const NO_EVENTS: readonly WatchEvent[] = Object.freeze([]);
const PUT_RESULT: PutResult = Object.freeze({ kind: 'put' });

/**
 * etcd's multi-version key-value store, a state machine that depends only on the applied log.
 *
 * Every revision since the last compaction can be read. Source: etcd server mvcc, txn.
 *
 * A store is only a position in the history, but still executes every write itself. If its write differs from the one in the
 * history, as with a seeded bug, the store branches off.
 *
 * Model: the changes within a transaction do not have sub-revisions. The model does not need them, because a transaction cannot
 * write the same key twice.
 */
export class MvccStore implements Reader {
  /** The revision of the newest write; 1 in an empty store. */
  revision = 1;
  /** Oldest revision that can be read; 0 before the first compaction. */
  compactRevision = 0;
  /** Size of all stored versions. */
  sizeBytes = 0;
  /** How many keys there are, including deleted ones that no compaction has removed. */
  keys = 0;
  /** Whether a read of keys without values uses only the index, which does not know their leases. */
  readsKeysFromIndex = false;
  private readonly shared: SharedHistory;
  private history: History;
  /** How many versions this store has written, which is the position of its next write in the history's log. */
  private position = 0;
  private runningHash = new RevisionHash();
  /** How many writes are in the hash. The others are added lazily, so that puts stay cheap. */
  private hashed = 0;

  /** An empty store. @param shared the same for all members of a cluster */
  constructor(shared = new SharedHistory()) {
    this.shared = shared;
    this.history = shared.fromTheStart();
    this.history.join(this);
  }

  /**
   * A store that starts with the generated keys that `population` describes.
   *
   * Model: a watch that starts at a past revision does not receive events for the writes that prefilled the database.
   */
  static populated(population: Population): MvccStore {
    const store = new MvccStore();
    const untouched = new Untouched(population);
    for (const group of population.groups) {
      if (group.keys > 0) store.sizeBytes += group.keys * keyValueBytes(untouched.get(keyAt(group, 0))!);
      store.keys += group.keys;
    }
    store.revision = population.firstRevision + store.keys - 1;
    store.moveTo(History.begin(untouched));
    return store;
  }

  /** @returns an error if the revision is compacted or in the future */
  range(request: RangeRequest): RangeResult | ErrorResponse {
    return this.checkRevision(request) ?? this.read(request);
  }

  /** How many keys there are in a range now. */
  count({ key, rangeEnd }: Pick<DeleteRangeRequest, 'key' | 'rangeEnd'>): number {
    return this.read({ kind: 'range', key, rangeEnd: rangeEnd ?? '', countOnly: true }).count;
  }

  /**
   * Executes one write. All its changes get the same new revision; without changes, the revision stays.
   *
   * @param leases without it, any lease id is accepted
   * @returns an error, without any change, if the write names a lease or a revision that does not exist
   */
  apply(request: PutRequest, leases?: LeaseLookup): Applied<PutResult>;
  apply(request: DeleteRangeRequest, leases?: LeaseLookup): Applied<DeleteRangeResult>;
  apply(request: TxnRequest, leases?: LeaseLookup): Applied<TxnResult>;
  apply(request: PutRequest | DeleteRangeRequest | TxnRequest, leases?: LeaseLookup): Applied;
  apply(request: PutRequest | DeleteRangeRequest | TxnRequest, leases?: LeaseLookup): Applied {
    if (request.kind === 'txn') return this.applyTxn(request, leases);
    const error = this.checkLease(request, leases);
    if (error !== undefined) return { response: error, events: NO_EVENTS };
    if (request.kind === 'put') {
      // The hot path: an array literal with one element takes far less memory than a `push` to an empty one.
      const event = this.put(request);
      return this.finish(putResult(request, event), [event]);
    }
    const events: WatchEvent[] = [];
    return this.finish(this.delete(request, events), events);
  }

  /** The keys that are attached to a lease, sorted by UTF-16 code units. */
  keysOf(leaseId: number): string[] {
    return this.history.keysOf(leaseId, this.revision).sort();
  }

  /** Deletes the keys of a revoked lease, in one revision. */
  deleteKeysOf(leaseId: number): readonly WatchEvent[] {
    const events = this.keysOf(leaseId).map((key) => this.deleteVersion(this.current(key)!));
    return this.finish(undefined, events).events;
  }

  /**
   * Drops the versions that no read at `revision` or later can see. The database file follows later, in batches.
   *
   * @param dropped called for each dropped version
   */
  compact(revision: number, dropped?: (kv: KeyValue) => void): ErrorResponse | undefined {
    const earlier = this.compactRevision;
    if (revision <= earlier) return ETCD_ERRORS.compacted;
    if (revision > this.revision) return ETCD_ERRORS.futureRevision;
    for (const record of this.history.written(earlier, revision)) {
      const last = record.lastAt(this.revision);
      for (const kv of record.outdated({ earlier, revision })) {
        this.sizeBytes -= keyValueBytes(kv);
        if (kv === last) this.keys--;
        dropped?.(kv);
      }
    }
    this.compactRevision = revision;
    // A store that has branched off rejoins the shared history here, if their contents are equal.
    const fingerprint = {
      compactRevision: revision,
      revision: this.revision,
      sizeBytes: this.sizeBytes,
      hash: this.hash(),
    };
    this.moveTo(this.shared.afterCompaction(fingerprint, this.history));
    this.history.compact(earlier);
    return undefined;
  }

  /** The events of a range with `from` <= revision <= `to`, in order. @param from >= compactRevision */
  events(range: KeyRange, from: number, to: number): WatchEvent[] {
    invariant(from >= this.compactRevision, 'compacted events asked for', { from, compacted: this.compactRevision });
    const { log, index } = this.history;
    const events: WatchEvent[] = [];
    log.scan(from, Math.min(to, this.revision), (kv) => {
      if (!rangeContains(range, kv.key)) return;
      const before = kv.modRevision - 1;
      // etcd reads the key one revision earlier, and omits the previous version if that revision is compacted.
      const previous = before >= this.compactRevision ? index.get(kv.key)?.at(before) : undefined;
      events.push({ type: isTombstone(kv) ? 'delete' : 'put', kv, previous });
    });
    return events;
  }

  /** How many writes the history has from a revision on, and the total size of their keys and values. */
  historySince(revision: number): { readonly writes: number; readonly bytes: number } {
    let [writes, bytes] = [0, 0];
    this.history.log.scan(revision, this.revision, ({ key, value }) => {
      writes++;
      bytes += key.length + value.sizeBytes;
    });
    return { writes, bytes };
  }

  /** Whether a key was written or deleted at `revision`. @param revision >= compactRevision */
  changedAt(key: string, revision: number): boolean {
    if (revision > this.revision) return false;
    const { index, log } = this.history;
    // The index no longer has the deletes of the revision that was compacted.
    return index.get(key)?.lastAt(revision)?.modRevision === revision || log.has({ key, modRevision: revision });
  }

  /** Hash of all writes ever, including compacted ones. Members that applied the same log have the same hash. */
  hash(): number {
    for (; this.hashed < this.position; this.hashed++) this.runningHash.fold(this.history.log.at(this.hashed));
    return this.runningHash.value;
  }

  snapshot(): StoreSnapshot {
    const { revision, compactRevision, sizeBytes, keys, position, hashed, history } = this;
    const hash = this.runningHash.state;
    return {
      revision,
      compactRevision,
      sizeBytes,
      keys,
      position,
      hash,
      hashed,
      history,
      contents: history.contents(),
    };
  }

  restore(snapshot: StoreSnapshot): void {
    this.revision = snapshot.revision;
    this.compactRevision = snapshot.compactRevision;
    this.sizeBytes = snapshot.sizeBytes;
    this.keys = snapshot.keys;
    this.position = snapshot.position;
    this.runningHash = new RevisionHash(snapshot.hash);
    this.hashed = snapshot.hashed;
    if (snapshot.history.compactRevision <= snapshot.compactRevision) this.moveTo(snapshot.history);
    else this.branchOff(snapshot.contents);
  }

  branchOff(contents = this.history.contents()): void {
    this.moveTo(new History(contents, this.position));
    this.history.revision = this.revision;
  }

  /** Call it when the store is no longer used, so that the history stops keeping versions for it. */
  close(): void {
    this.history.leave(this);
  }

  private moveTo(history: History): void {
    this.history.leave(this);
    this.history = history;
    history.join(this);
  }

  private applyTxn(txn: TxnRequest, leases: LeaseLookup | undefined): Applied<TxnResult> {
    const succeeded = txn.compares.every((compare) => compareHolds(compare, this.current(compare.key)));
    const operations = succeeded ? txn.success : txn.failure;
    // All checks come before the first write: a transaction takes effect as a whole or not at all.
    for (const operation of operations) {
      const error = this.checkLease(operation, leases) ?? this.checkRevision(operation);
      if (error !== undefined) return { response: error, events: NO_EVENTS };
    }
    const events: WatchEvent[] = [];
    const responses = operations.map((operation) => this.execute(operation, events));
    return this.finish<TxnResult>({ kind: 'txn', succeeded, responses }, events);
  }

  private execute(operation: TxnOperation, events: WatchEvent[]): TxnOperationResult {
    switch (operation.kind) {
      case 'range':
        return this.read(operation, events);
      case 'put': {
        const event = this.put(operation);
        events.push(event);
        return putResult(operation, event);
      }
      case 'delete-range':
        return this.delete(operation, events);
    }
  }

  /** Ends a write. The revision rises if something changed. */
  private finish<R>(response: R, events: readonly WatchEvent[]): Applied<R> {
    if (events.length === 0) return { response, events: NO_EVENTS };
    this.revision++;
    if (!this.history.finish(this.position, this.revision)) this.branchOff();
    return { response, events };
  }

  private checkLease(operation: TxnOperation, leases: LeaseLookup | undefined): ErrorResponse | undefined {
    if (operation.kind !== 'put' || !operation.leaseId || leases === undefined) return undefined;
    return leases.has(operation.leaseId) ? undefined : ETCD_ERRORS.leaseNotFound;
  }

  private checkRevision(operation: TxnOperation): ErrorResponse | undefined {
    if (operation.kind !== 'range' || !operation.revision) return undefined;
    if (operation.revision > this.revision) return ETCD_ERRORS.futureRevision;
    return operation.revision < this.compactRevision ? ETCD_ERRORS.compacted : undefined;
  }

  private current(key: string): KeyValue | undefined {
    return this.history.index.get(key)?.at(this.revision);
  }

  /**
   * @param changes the current transaction's writes so far. They are not read from the history, which may already have the
   * transaction's later writes from another member.
   */
  private read(request: RangeRequest, changes = NO_EVENTS): RangeResult {
    const revision = request.revision || this.revision;
    const changed =
      request.revision || changes.length === 0 ? undefined : new Map(changes.map(({ kv }) => [kv.key, kv]));
    const limit = request.countOnly ? -1 : request.limit || Number.POSITIVE_INFINITY;
    const kvs: KeyValue[] = [];
    let count = 0;
    const visit = (record: KeyRecord): void => {
      const kv = unlessDeleted(changed?.get(record.key) ?? record.lastAt(revision));
      if (kv !== undefined && count++ < limit) kvs.push(request.keysOnly ? this.keyOnly(kv) : kv);
    };
    const { index } = this.history;
    if (isSingleKey(request.rangeEnd)) {
      const record = index.get(request.key);
      if (record !== undefined) visit(record);
    } else {
      // Beyond the limit only the count matters, so the index may count keys without visiting them.
      const countOnlyRevision = (): number | undefined => (count >= limit ? revision : undefined);
      const unvisited = index.scan(keyRange(request.key, request.rangeEnd), visit, countOnlyRevision);
      count += unvisited;
    }
    return { kind: 'range', kvs, count, more: !request.countOnly && count > limit };
  }

  private keyOnly(kv: KeyValue): KeyValue {
    return { ...kv, value: NO_VALUE, leaseId: this.readsKeysFromIndex ? 0 : kv.leaseId };
  }

  private put({ key, value, leaseId = 0 }: PutRequest): WatchEvent {
    const last = this.history.index.get(key)?.lastAt(this.revision);
    const previous = unlessDeleted(last);
    // A deleted key still counts until its tombstone is compacted.
    if (previous === undefined && (last?.modRevision ?? 0) <= this.compactRevision) this.keys++;
    const modRevision = this.revision + 1;
    const createRevision = previous?.createRevision ?? modRevision;
    const version = (previous?.version ?? 0) + 1;
    // Reuse the key's string from the previous version, so that equal strings do not pile up in memory.
    const kv = this.write({ key: last?.key ?? key, value, createRevision, modRevision, version, leaseId });
    return { type: 'put', kv, previous };
  }

  private delete(request: DeleteRangeRequest, events: WatchEvent[]): DeleteRangeResult {
    const { kvs } = this.read({ kind: 'range', key: request.key, rangeEnd: request.rangeEnd ?? '' }, events);
    for (const kv of kvs) events.push(this.deleteVersion(kv));
    return { kind: 'delete-range', deleted: kvs.length, previous: request.previousKv ? kvs : [] };
  }

  private deleteVersion(previous: KeyValue): WatchEvent {
    const modRevision = this.revision + 1;
    const kv = this.write({
      key: previous.key,
      value: NO_VALUE,
      createRevision: 0,
      modRevision,
      version: 0,
      leaseId: 0,
    });
    return { type: 'delete', kv, previous };
  }

  /** @returns the version as the history keeps it */
  private write(kv: KeyValue): KeyValue {
    const kept = this.history.write(this.position, kv);
    if (kept === undefined) {
      this.branchOff();
      return this.write(kv);
    }
    this.position++;
    this.sizeBytes += keyValueBytes(kept);
    return kept;
  }
}

function putResult(request: PutRequest, event: WatchEvent): PutResult {
  return request.previousKv ? { kind: 'put', previous: event.previous } : PUT_RESULT;
}
