/*
 * The checker's reference model of etcd's key-value store: immutable states, each linked to the one before, and the execution of
 * requests on them.
 *
 * A recorded history may start on a store that is not empty, and may omit fields of keys. The model therefore allows for
 * `HiddenKeys`, and for fields that are `UNKNOWN`.
 */
import {
  ALL_KEYS_END,
  type Compare,
  type DeleteRangeRequest,
  type KeyValue,
  NO_VALUE,
  type PutRequest,
  type RangeRequest,
  type TxnOperation,
  type TxnRequest,
  type WatchEvent,
} from '../../model/api/index.ts';
import type { KeyRange } from './etcd-operation.ts';
import { type Fingerprinted, type PersistentMap, textHash } from './persistent-map.ts';
import { UNKNOWN, UNKNOWN_VALUE } from './recorded-operation.ts';

interface StoredKey extends Fingerprinted {
  readonly kv: KeyValue;
}

/** An etcd store between two operations. Immutable. */
export interface EtcdState {
  readonly revision: number;
  readonly keys: PersistentMap<StoredKey>;
  /** The state before the write that made this revision. */
  readonly before: EtcdState | undefined;
  /** What that write changed. */
  readonly events?: readonly WatchEvent[];
  /** Whether that write may also have deleted hidden keys. */
  readonly mayHaveDeletedMore?: boolean;
}

/** What one operation of a request does, as far as a client can see it. */
export interface Effect {
  /** All keys in the range that is read, or the keys that are overwritten or deleted. */
  readonly kvs: readonly KeyValue[];
  /** Whether there may be hidden keys besides these. */
  readonly mayBeMore: boolean;
}

/** *Hidden keys* were in the store before a history began, and no response shows them. */
export interface HiddenKeys {
  /** Whether the range may contain a hidden key at this revision. */
  mayBeIn(range: KeyRange, revision: number): boolean;
  /** What responses show of the key that a put wrote at this revision, perhaps over a hidden one. */
  writtenAt(key: string, revision: number): KeyValue | undefined;
}

/** How much a history tells about the store. */
export interface RevisionMode {
  /** Whether keys carry their revisions. A history without revisions is judged by values and versions alone. */
  readonly hasRevisions: boolean;
  /** Undefined if the store was empty at first. */
  readonly hidden?: HiddenKeys | undefined;
}

export const WITH_REVISIONS: RevisionMode = { hasRevisions: true };

/**
 * One request in progress: its operations see what earlier ones wrote, and all share one revision.
 *
 * It deliberately shares no code with the simulated store: a checker that did would share its bugs.
 */
export class Draft {
  private keys: PersistentMap<StoredKey>;
  private readonly events: WatchEvent[] = [];
  private mayHaveDeletedMore = false;
  private readonly start: EtcdState;
  private readonly mode: RevisionMode;

  constructor(start: EtcdState, mode: RevisionMode) {
    this.start = start;
    this.keys = start.keys;
    this.mode = mode;
  }

  /** @returns undefined for a read of a revision about which nothing is known */
  run(operation: TxnOperation): Effect | undefined {
    switch (operation.kind) {
      case 'range':
        return this.range(operation);
      case 'put':
        return this.put(operation);
      case 'delete-range':
        return this.deleteRange(operation);
    }
  }

  /** Deletes all keys of a lease. */
  revoke(leaseId: number): void {
    this.mayHaveDeletedMore = this.mode.hidden !== undefined;
    this.keys.scan('', undefined, ({ key, kv }) => {
      if (kv.leaseId === leaseId) this.delete(key);
    });
  }

  /**
   * The state afterwards; the same object if nothing was written.
   *
   * @param hasWritten whether the request is known to have made a revision, if only by deleting hidden keys
   */
  end(hasWritten = false): EtcdState {
    const { start, keys, events, mayHaveDeletedMore } = this;
    if (events.length === 0 && !hasWritten) return start;
    const before = this.mode.hasRevisions ? start : undefined;
    return { revision: this.nextRevision, keys, before, events, mayHaveDeletedMore };
  }

  private get nextRevision(): number {
    return this.mode.hasRevisions ? this.start.revision + 1 : 0;
  }

  private put({ key, value, leaseId = 0 }: PutRequest): Effect {
    const previous = this.keys.get(key)?.kv;
    const modRevision = this.nextRevision;
    let createRevision = previous?.createRevision ?? modRevision;
    let version = (previous?.version ?? 0) + 1;
    const mayBeMore = previous === undefined && this.mayHide({ key }, this.start.revision);
    // The key's past is unknown, so its version and creation revision are taken from what responses show.
    if (mayBeMore || previous?.version === UNKNOWN) {
      const shown = this.mode.hidden?.writtenAt(key, modRevision);
      createRevision = shown?.createRevision ?? UNKNOWN;
      version = shown?.version ?? UNKNOWN;
    }
    const kv = { key, value, createRevision, modRevision, version, leaseId };
    this.keys = this.keys.set(withFingerprint(kv));
    this.events.push({ type: 'put', kv, previous });
    return { kvs: previous === undefined ? [] : [previous], mayBeMore };
  }

  private deleteRange(request: DeleteRangeRequest): Effect {
    const kvs = inRange(this.keys, request);
    for (const { key } of kvs) this.delete(key);
    const mayBeMore = this.mayHideBeside(kvs, request, this.start.revision);
    this.mayHaveDeletedMore ||= mayBeMore;
    return { kvs, mayBeMore };
  }

  private delete(key: string): void {
    this.keys = this.keys.delete(key);
    const kv = { key, value: NO_VALUE, createRevision: 0, modRevision: this.nextRevision, version: 0, leaseId: 0 };
    this.events.push({ type: 'delete', kv, previous: this.start.keys.get(key)?.kv });
  }

  private range(request: RangeRequest): Effect | undefined {
    const keys = request.revision ? stateAt(this.start, request.revision)?.keys : this.keys;
    if (keys === undefined) return undefined;
    const kvs = inRange(keys, request);
    return { kvs, mayBeMore: this.mayHideBeside(kvs, request, request.revision || this.start.revision) };
  }

  /** Whether the range may contain hidden keys besides those found. */
  private mayHideBeside(found: readonly KeyValue[], range: KeyRange, revision: number): boolean {
    return (Boolean(range.rangeEnd) || found.length === 0) && this.mayHide(range, revision);
  }

  private mayHide(range: KeyRange, revision: number): boolean {
    return this.mode.hidden?.mayBeIn(range, revision) ?? false;
  }
}

/** The state with this revision, among `newest` and those before it. */
export function stateAt(newest: EtcdState, revision: number): EtcdState | undefined {
  let state: EtcdState | undefined = newest;
  while (state !== undefined && state.revision > revision) state = state.before;
  return state?.revision === revision ? state : undefined;
}

/** Whether a transaction takes its success branch: all its comparisons hold. Undefined if the history does not tell. */
export function branchTaken(state: EtcdState, txn: TxnRequest, mode = WITH_REVISIONS): boolean | undefined {
  const results = txn.compares.map((compare) => {
    const kv = state.keys.get(compare.key)?.kv;
    if (!mode.hasRevisions && (compare.target === 'mod' || compare.target === 'create')) return undefined;
    return kv === undefined && mode.hidden?.mayBeIn(compare, state.revision) ? undefined : holds(compare, kv);
  });
  if (results.includes(false)) return false;
  return results.includes(undefined) ? undefined : true;
}

function inRange(keys: PersistentMap<StoredKey>, { key, rangeEnd }: RangeRequest | DeleteRangeRequest): KeyValue[] {
  if (rangeEnd === undefined || rangeEnd === '') {
    const one = keys.get(key);
    return one === undefined ? [] : [one.kv];
  }
  const kvs: KeyValue[] = [];
  keys.scan(key, rangeEnd === ALL_KEYS_END ? undefined : rangeEnd, ({ kv }) => kvs.push(kv));
  return kvs;
}

/** etcd: the numbers of a missing key count as 0, and no comparison of its value holds. */
function holds({ target, result, operand }: Compare, kv: KeyValue | undefined): boolean | undefined {
  if (target === 'value' && kv?.value === UNKNOWN_VALUE) return undefined;
  if (target === 'value') return kv !== undefined && compareValues(kv.value.text, result, String(operand));
  const field = { version: 'version', create: 'createRevision', mod: 'modRevision', lease: 'leaseId' } as const;
  const own = kv?.[field[target]] ?? 0;
  return own === UNKNOWN ? undefined : compareValues(own, result, Number(operand));
}

export function compareValues<T extends number | string>(left: T, result: Compare['result'], right: T): boolean {
  if (result === '=' || result === '!=') return (left === right) === (result === '=');
  return result === '<' ? left < right : left > right;
}

/** Adds a 64-bit hash of all fields, in two halves, by which states are compared. */
export function withFingerprint(kv: KeyValue): StoredKey {
  const numbers = `${kv.createRevision} ${kv.modRevision} ${kv.version} ${kv.leaseId} `;
  const high = textHash(kv.value.text, textHash(kv.key, textHash(numbers)));
  const low = textHash(kv.key, textHash(numbers, textHash(kv.value.text, 0x3c6ef372)));
  return { key: kv.key, kv, high, low };
}
