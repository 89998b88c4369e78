/*
 * Narrows down which revisions the writes without a response can have made, so that the search of etcd-model.ts hardly branches.
 *
 * A *missing revision* is one that no acknowledged write has made. Only these are left for the writes without a response.
 *
 * Example: acknowledged writes made revisions 2 and 4, and a read shows `a = "x"` with mod revision 3. If only one unanswered put
 * wrote that value, the put is *pinned* to revision 3.
 */
import type { Compare, Request, TxnOperation, Value } from '../../model/api/index.ts';
import {
  coversKey,
  type EtcdOperation,
  isSerializableRead,
  type KeyRange,
  makesRevision,
  partsOf,
  type TimedEtcdOperation,
  type UnansweredOperation,
} from './etcd-operation.ts';
import { compareValues } from './etcd-state.ts';
import { addTo } from './lists.ts';
import { type RecordedOperation, UNKNOWN_VALUE } from './recorded-operation.ts';
import type { ShownKey } from './sightings.ts';

export interface LostWritesInput {
  readonly records: readonly RecordedOperation[];
  readonly operations: readonly TimedEtcdOperation[];
  readonly watches: readonly KeyRange[];
  /** The keys that responses and events show. */
  readonly shown: readonly ShownKey[];
  /** The revision of the store before the first operation. */
  readonly firstRevision: number;
}

export class LostWrites {
  /** The number of missing revisions, up to the newest that was seen. */
  readonly missingCount: number;
  private readonly acknowledged = new Set<number>();
  /** No operation needs a later revision than this. */
  private readonly lastRevision: number;
  /** Operations that must have made a certain revision. */
  private readonly pinnedRevisions = new Map<EtcdOperation, number>();
  /** The single keys and the ranges that any request or watch reads. */
  private readonly readKeys = new Set<string>();
  private readonly readRanges = new Map<string, KeyRange>();
  /** The values that responses and events show, as key and value joined by NUL. */
  private readonly shownValues = new Set<string>();
  /** By key: the transaction comparisons of its value. */
  private readonly valueCompares = new Map<string, Compare[]>();
  /** Values of a key that nobody saw are equivalent if they pass the same comparisons. This holds one value for each such group. */
  private readonly standIns = new Map<string, Value>();

  constructor(input: LostWritesInput) {
    const { records, operations, watches, firstRevision } = input;
    let newest = firstRevision;
    // An outcome is dated if it has a revision. Find the last invocation of a dated one, and the last return of an undated one.
    let lastDatedUs = Number.NEGATIVE_INFINITY;
    let lastUndatedUs = Number.NEGATIVE_INFINITY;
    for (const { op, invoked, returned } of operations) {
      if ('request' in op) this.addReadsOf(op.request);
      if ('revision' in op) newest = Math.max(newest, op.revision);
      if (op.kind === 'answered' && op.revision > 0) {
        if (makesRevision(op)) this.acknowledged.add(op.revision);
        lastDatedUs = Math.max(lastDatedUs, invoked);
      } else if (op.kind === 'answered' || op.kind === 'refused') lastUndatedUs = Math.max(lastUndatedUs, returned);
    }
    this.missingCount = Math.max(0, newest - firstRevision - this.acknowledged.size);
    // An error has no revision. At the end of a history, it may be due to writes that nobody else has seen.
    this.lastRevision = lastUndatedUs >= lastDatedUs ? Number.POSITIVE_INFINITY : newest;

    for (const { request } of records) if (isSerializableRead(request)) this.addReadsOf(request);
    for (const watch of watches) this.addRead(watch);
    for (const { kv } of input.shown) this.shownValues.add(`${kv.key}\u0000${kv.value.text}`);
    this.pinRevisions(input);
  }

  isMissing(revision: number): boolean {
    return revision <= this.lastRevision && !this.acknowledged.has(revision);
  }

  /** Whether the operation may have made this missing revision, and is not known to have made another. */
  mayMake(op: UnansweredOperation, revision: number): boolean {
    return (this.pinnedRevisions.get(op) ?? revision) === revision;
  }

  /** Whether this is a put whose key nobody reads. All that matters of it is that it makes a revision. */
  isUnread({ request }: UnansweredOperation): boolean {
    if (request.kind !== 'put' || this.readKeys.has(request.key)) return false;
    return ![...this.readRanges.values()].some((range) => coversKey(request.key, range));
  }

  /** Drops the reads of an operation and replaces values that nobody saw, so that more operations become interchangeable. */
  simplified(op: UnansweredOperation): UnansweredOperation {
    const { request } = op;
    if (request.kind === 'put' || request.kind === 'delete-range')
      return { ...op, request: this.effectOf(request)[0]! };
    if (request.kind !== 'txn') return op;
    const success = request.success.flatMap((each) => this.effectOf(each));
    const failure = request.compares.length === 0 ? [] : request.failure.flatMap((each) => this.effectOf(each));
    const isPlain = request.compares.length === 0 && success.length === 1;
    return { ...op, request: isPlain ? success[0]! : { ...request, success, failure } };
  }

  /** The simplified form of one range, put or delete; empty if it has no effect. */
  private effectOf(operation: TxnOperation): TxnOperation[] {
    const { kind, key } = operation;
    // A read of a revision can make its transaction fail.
    if (kind === 'range') return operation.revision ? [operation] : [];
    if (kind === 'delete-range') return [{ kind, key, rangeEnd: operation.rangeEnd ?? '' }];
    const { value, leaseId = 0 } = operation;
    if (this.shownValues.has(`${key}\u0000${value.text}`)) return [{ kind, key, value, leaseId }];

    const results = (this.valueCompares.get(key) ?? []).map(({ result, operand }) =>
      compareValues(value.text, result, String(operand)),
    );
    const id = `${key}\u0000${results.map(Number).join('')}`;
    if (!this.standIns.has(id)) this.standIns.set(id, value);
    return [{ kind, key, value: this.standIns.get(id)!, leaseId }];
  }

  private addReadsOf(request: Request): void {
    for (const compare of request.kind === 'txn' ? request.compares : []) {
      this.addRead(compare);
      if (compare.target === 'value') addTo(this.valueCompares, compare.key, compare);
    }
    for (const { operation } of partsOf(request, undefined)) {
      // The end of a lease reads whether the key is still attached to it.
      if (operation.kind !== 'put' || operation.previousKv || operation.leaseId) this.addRead(operation);
    }
  }

  private addRead(range: KeyRange): void {
    if (range.rangeEnd) this.readRanges.set(`${range.key}\u0000${range.rangeEnd}`, range);
    else this.readKeys.add(range.key);
  }

  /** Where only one operation can have written a value that was seen, that operation made its revision. */
  private pinRevisions({ operations, shown, firstRevision }: LostWritesInput): void {
    const writers = new Map<string, EtcdOperation[]>();
    for (const { op } of operations) {
      if (op.kind !== 'unanswered' && !(op.kind === 'answered' && op.revision === 0)) continue;
      for (const { operation } of partsOf(op.request, undefined)) {
        if (operation.kind === 'put') addTo(writers, `${operation.key}\u0000${operation.value.text}`, op);
      }
    }
    for (const { kv } of shown) {
      const { key, value, modRevision } = kv;
      if (value === UNKNOWN_VALUE || modRevision <= firstRevision || !this.isMissing(modRevision)) continue;
      const candidates = writers.get(`${key}\u0000${value.text}`) ?? [];
      if (candidates.length === 1) this.pinnedRevisions.set(candidates[0]!, modRevision);
    }
  }
}
