/*
 * What a history tells about a store that was not empty when the recording began. judge-etcd.ts starts its search from it.
 *
 * The *first revision* is the oldest on which a linearizable operation worked. A key that is shown from then on, and was last written no
 * later, was in the store. Other keys may have been there too. They are *hidden*, and can explain a count, a version or a comparison,
 * until a response shows that their range has no others.
 *
 * Example: the first put gets revision 8, so the first revision is 7. A later range shows `b` of revision 5, so `b` was there all along.
 */
import { ALL_KEYS_END, type KeyValue } from '../../model/api/index.ts';
import {
  coversKey,
  type KeyRange,
  makesRevision,
  type Part,
  partsOf,
  responseOf,
  revisionOf,
  shownKeys,
  type TimedEtcdOperation,
} from './etcd-operation.ts';
import { type EtcdState, type HiddenKeys, withFingerprint } from './etcd-state.ts';
import { PersistentMap } from './persistent-map.ts';
import { type RecordedOperation, UNKNOWN, UNKNOWN_VALUE } from './recorded-operation.ts';
import { eventsOf, type RecordedWatch } from './watch-guarantees.ts';

export class EarlierStore implements HiddenKeys {
  /** The first revision; Infinity if no linearizable response has a revision. */
  readonly revision: number = Number.POSITIVE_INFINITY;
  /** By this time, the store had reached the first revision. */
  readonly reachedUs: number = Number.POSITIVE_INFINITY;
  /** Whether a key is shown without its revision, so that it may or may not have been there at first. */
  hasUndatedKeys = false;
  private readonly keys = new Map<string, KeyValue>();
  /** The keys that were written later, by revision and key. */
  private readonly laterKeys = new Map<string, KeyValue>();
  /** For each key or range: the revision from which it is known to contain no hidden key. */
  private readonly revealedKeys = new Map<string, number>();
  private readonly revealedRanges = new Map<string, { readonly range: KeyRange; readonly revision: number }>();

  constructor(
    records: readonly RecordedOperation[],
    watches: readonly RecordedWatch[],
    operations: readonly TimedEtcdOperation[],
  ) {
    for (const { op, returned } of operations) {
      if (op.kind !== 'answered' || op.revision === 0) continue;
      this.revision = Math.min(this.revision, op.revision - (makesRevision(op) ? 1 : 0));
      this.reachedUs = Math.min(this.reachedUs, returned);
    }
    for (const record of records) {
      const response = responseOf(record);
      for (const part of response ? partsOf(record.request, response) : []) this.learnFrom(part, revisionOf(response));
    }
    for (const { type, kv, previous } of watches.flatMap(eventsOf)) {
      if (kv.modRevision <= this.revision) continue;
      if (type === 'put') this.learn(kv);
      if (previous !== undefined) this.learn(previous);
      this.reveal(kv, kv.modRevision);
    }
  }

  /** The store at the first revision, without its hidden keys. */
  get state(): EtcdState {
    let keys: EtcdState['keys'] = new PersistentMap();
    for (const kv of this.keys.values()) keys = keys.set(withFingerprint(kv));
    return { revision: this.revision, keys, before: undefined };
  }

  /** The leases of the keys of `state`, which may include `UNKNOWN`. */
  get leaseIds(): ReadonlySet<number> {
    return new Set([...this.keys.values()].flatMap(({ leaseId }) => leaseId || []));
  }

  /** Whether the range may contain a hidden key at this revision. */
  mayBeIn(range: KeyRange, revision: number): boolean {
    if (!range.rangeEnd && (this.keys.has(range.key) || this.revealedKeys.get(range.key)! <= revision)) return false;
    for (const revealed of this.revealedRanges.values()) {
      if (revealed.revision <= revision && contains(revealed.range, range)) return false;
    }
    return true;
  }

  /** The key with this mod revision, as far as responses and events show it. */
  writtenAt(key: string, revision: number): KeyValue | undefined {
    return this.laterKeys.get(`${revision} ${key}`);
  }

  /** Learns from one range, put or delete and its response. Afterwards its range has no hidden keys, unless the read was partial. */
  private learnFrom(part: Part, headerRevision: number): void {
    const { operation } = part;
    const revision = (operation.kind === 'range' && operation.revision) || headerRevision;
    const shown = shownKeys(part);
    this.hasUndatedKeys ||= revision === 0 && shown.length > 0;
    if (revision < this.revision) return;
    for (const kv of shown) this.learn(kv);
    const isPartial =
      operation.kind === 'range' && (operation.countOnly || shown.length === (operation.limit || undefined));
    if (!isPartial) this.reveal(operation, revision);
  }

  private learn(kv: KeyValue): void {
    const { key, modRevision } = kv;
    if (modRevision === UNKNOWN) this.hasUndatedKeys = true;
    else if (modRevision <= this.revision) this.keys.set(key, completed(this.keys.get(key), kv));
    else this.laterKeys.set(`${modRevision} ${key}`, completed(this.writtenAt(key, modRevision), kv));
  }

  private reveal(range: KeyRange, revision: number): void {
    const { key, rangeEnd } = range;
    const id = `${key}\u0000${rangeEnd}`;
    if (!rangeEnd) this.revealedKeys.set(key, Math.min(revision, this.revealedKeys.get(key) ?? revision));
    else if (revision <= (this.revealedRanges.get(id)?.revision ?? revision))
      this.revealedRanges.set(id, { range, revision });
  }
}

/** `known`, with its unknown fields taken from `other`. */
function completed(known: KeyValue | undefined, other: KeyValue): KeyValue {
  if (known === undefined) return other;
  const kv = { ...known };
  if (kv.value === UNKNOWN_VALUE) kv.value = other.value;
  for (const field of ['createRevision', 'version', 'leaseId'] as const)
    if (kv[field] === UNKNOWN) kv[field] = other[field];
  return kv;
}

function contains(outer: KeyRange, { key, rangeEnd }: KeyRange): boolean {
  if (!coversKey(key, outer)) return false;
  return !rangeEnd || outer.rangeEnd === ALL_KEYS_END || (rangeEnd !== ALL_KEYS_END && rangeEnd <= outer.rangeEnd!);
}
