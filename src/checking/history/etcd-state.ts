import {
  ALL_KEYS_END,
  type Compare,
  type DeleteRangeRequest,
  type KeyValue,
  type PutRequest,
  type RangeRequest,
  type TxnOperation,
  type TxnRequest,
} from '../../model/api/index.js';
import { type Fingerprinted, type PersistentMap, textHash } from './persistent-map.js';

interface StoredKey extends Fingerprinted {
  readonly kv: KeyValue;
}

/** An etcd store between two operations. Immutable. */
export interface EtcdState {
  readonly revision: number;
  readonly keys: PersistentMap<StoredKey>;
  /** The state before the write that made this revision. */
  readonly before: EtcdState | undefined;
}

/** What one operation of a request does, as far as a client can see it. */
export type Effect =
  | { readonly kind: 'range'; readonly kvs: readonly KeyValue[]; readonly count: number }
  | { readonly kind: 'put'; readonly previous: KeyValue | undefined }
  | { readonly kind: 'delete-range'; readonly deleted: readonly KeyValue[] };

/** Whether keys carry their revisions. A history without revisions is judged by values and versions alone. */
export interface RevisionMode {
  readonly hasRevisions: boolean;
}

export const WITH_REVISIONS: RevisionMode = { hasRevisions: true };

/**
 * One request in progress: its operations see what earlier ones wrote, and all share one revision.
 *
 * It deliberately shares no code with the simulated store: a checker that did would share its bugs.
 */
export class Draft {
  private keys: PersistentMap<StoredKey>;
  private readonly start: EtcdState;
  private readonly mode: RevisionMode;

  constructor(start: EtcdState, mode: RevisionMode) {
    this.start = start;
    this.keys = start.keys;
    this.mode = mode;
  }

  run(operation: TxnOperation): Effect {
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
    this.keys.scan('', undefined, ({ key, kv }) => {
      if (kv.leaseId === leaseId) this.keys = this.keys.delete(key);
    });
  }

  /** The state afterwards; the same object if nothing was written. */
  end(): EtcdState {
    const { start, keys } = this;
    if (keys === start.keys) return start;
    return { revision: this.nextRevision, keys, before: this.mode.hasRevisions ? start : undefined };
  }

  private get nextRevision(): number {
    return this.mode.hasRevisions ? this.start.revision + 1 : 0;
  }

  private put({ key, value, leaseId = 0 }: PutRequest): Effect {
    const previous = this.keys.get(key)?.kv;
    const modRevision = this.nextRevision;
    const createRevision = previous?.createRevision ?? modRevision;
    const version = (previous?.version ?? 0) + 1;
    this.keys = this.keys.set(withFingerprint({ key, value, createRevision, modRevision, version, leaseId }));
    return { kind: 'put', previous };
  }

  private deleteRange(request: DeleteRangeRequest): Effect {
    const deleted = inRange(this.keys, request);
    for (const { key } of deleted) this.keys = this.keys.delete(key);
    return { kind: 'delete-range', deleted };
  }

  private range(request: RangeRequest): Effect {
    const { revision = 0, countOnly, limit } = request;
    const kvs = inRange(this.keysAt(revision), request);
    const shown = limit ? kvs.slice(0, limit) : kvs;
    return { kind: 'range', kvs: countOnly ? [] : shown, count: kvs.length };
  }

  private keysAt(revision: number): PersistentMap<StoredKey> {
    if (revision === 0 || revision > this.start.revision) return this.keys;
    let state = this.start;
    while (state.revision > revision && state.before !== undefined) state = state.before;
    return state.keys;
  }
}

/** Whether a transaction takes its success branch: all its comparisons hold. */
export function branchTaken(state: EtcdState, txn: TxnRequest): boolean {
  return txn.compares.every((compare) => holds(compare, state.keys.get(compare.key)?.kv));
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
function holds({ target, result, operand }: Compare, kv: KeyValue | undefined): boolean {
  if (target === 'value') return kv !== undefined && compareValues(kv.value.text, result, String(operand));
  const field = { version: 'version', create: 'createRevision', mod: 'modRevision', lease: 'leaseId' } as const;
  return compareValues(kv?.[field[target]] ?? 0, result, Number(operand));
}

function compareValues<T extends number | string>(left: T, result: Compare['result'], right: T): boolean {
  if (result === '=' || result === '!=') return (left === right) === (result === '=');
  return result === '<' ? left < right : left > right;
}

function withFingerprint(kv: KeyValue): StoredKey {
  const numbers = `${kv.createRevision} ${kv.modRevision} ${kv.version} ${kv.leaseId} `;
  const high = textHash(kv.value.text, textHash(kv.key, textHash(numbers)));
  const low = textHash(kv.key, textHash(numbers, textHash(kv.value.text, 0x3c6ef372)));
  return { key: kv.key, kv, high, low };
}
