import { invariant } from '../../engine/index.js';
import type { KeyValue, RangeRequest, TxnOperation, TxnOperationResponse } from '../../model/api/index.js';
import {
  canCompare,
  coversKey,
  type EtcdOperation,
  isKeyRequest,
  isStale,
  type KeyRange,
  type KeyResponse,
  partsOf,
  revisionOf,
  shownKeys,
  type TimedEtcdOperation,
} from './etcd-operation.js';
import { branchTaken, Draft, type Effect, type EtcdState, type RevisionMode, WITH_REVISIONS } from './etcd-state.js';
import { addTo } from './lists.js';
import { PersistentMap } from './persistent-map.js';
import type { RecordedOperation } from './recorded-operation.js';
import type { SequentialModel } from './sequential-model.js';

/**
 * etcd's key-value store as one object: Range, Put, DeleteRange, Txn, and the end of a lease.
 *
 * If the responses carry revisions, these almost determine the order of the known operations (those with a response). An unknown one
 * can only have made a revision that is missing, and what the responses show of that revision says which one it was.
 *
 * @param records the whole history, since answers to operations outside of `operations` also show revisions
 * @param operations the part of the history that is searched
 */
export function etcdModel(
  records: readonly RecordedOperation[],
  operations: readonly TimedEtcdOperation[],
  mode: RevisionMode,
): SequentialModel<EtcdOperation, EtcdState> {
  const revisions = mode.hasRevisions ? new KnownRevisions(records, operations) : undefined;
  const readKeys = new ReadKeys(records, operations);
  const pastReads = mode.hasRevisions ? new PastReads(records) : undefined;
  const inputKeys = new Map<EtcdOperation, string>();
  const inputKey = (op: EtcdOperation): string => {
    let key = inputKeys.get(op);
    if (key === undefined) {
      const { request } = op;
      const isUnreadPut = revisions && request.kind === 'put' && !request.leaseId && !readKeys.has(request.key);
      key = isUnreadPut ? UNREAD_PUT : JSON.stringify(request);
      inputKeys.set(op, key);
    }
    return key;
  };
  return {
    initial: { revision: mode.hasRevisions ? 1 : 0, keys: new PersistentMap(), before: undefined },
    step(state, op) {
      if (op.response !== undefined) return stepKnown(state, op, mode);
      if (revisions?.admitsUnknown(state) === false) return undefined;
      // The key of such a write was never read: all that matters is its revision.
      if (revisions && inputKey(op) === UNREAD_PUT) {
        const next = { revision: state.revision + 1, keys: state.keys, before: state };
        return revisions.agrees(next) ? next : undefined;
      }
      if (revisions?.mayMake(op, state.revision + 1) === false) return undefined;
      const next = stepUnknown(state, op, mode);
      return next === state || revisions?.agrees(next) === false ? undefined : next;
    },
    stateKey: (state) => `${state.revision}:${state.keys.fingerprint}${pastReads?.isContradictedBy(state) ? '!' : ''}`,
    inputKey,
    isReadOnly: (op) => op.isReadOnly,
    admitsUnknown: (state) => revisions?.admitsUnknown(state) ?? true,
  };
}

/** The input key that all puts to keys which nobody reads share: the search treats them as interchangeable. */
const UNREAD_PUT = 'unseen';

/** The keys that any operation reads. */
class ReadKeys {
  private readonly single = new Set<string>();
  private readonly ranges = new Map<string, KeyRange>();

  /** @param records for the reads that may be stale, which are not among `operations` */
  constructor(records: readonly RecordedOperation[], operations: readonly TimedEtcdOperation[]) {
    for (const { request } of records) {
      if (!isKeyRequest(request) || !isStale(request)) continue;
      for (const { operation } of partsOf(request, undefined)) this.add(operation);
    }
    for (const { op } of operations) {
      if (op.request.kind === 'txn') for (const { key } of op.request.compares) this.single.add(key);
      for (const { operation } of partsOf(op.request, op.response)) this.add(operation);
    }
  }

  has(key: string): boolean {
    return this.single.has(key) || [...this.ranges.values()].some((range) => coversKey(key, range));
  }

  private add(operation: TxnOperation): void {
    if (operation.kind === 'put') {
      // The end of a lease reads whether the key is still attached to it.
      if (operation.previousKv || operation.leaseId) this.single.add(operation.key);
    } else if (operation.rangeEnd) this.ranges.set(`${operation.key}\u0000${operation.rangeEnd}`, operation);
    else this.single.add(operation.key);
  }
}

/**
 * The ranges that ask for a past revision, with their responses.
 *
 * Two orders may reach the same keys by different pasts, such as two deletes in either order. The search tries equal states only
 * once, so a state whose past contradicts one of these reads must not count as equal to a state whose past agrees with them.
 */
class PastReads {
  /** By the revision that they ask for. */
  private readonly reads = new Map<number, { readonly range: RangeRequest; readonly answer: TxnOperationResponse }[]>();
  private readonly isContradicted = new WeakMap<EtcdState, boolean>();

  constructor(records: readonly RecordedOperation[]) {
    for (const { request, outcome } of records) {
      if (!isKeyRequest(request) || outcome === undefined || outcome.kind === 'error') continue;
      for (const { operation, answer } of partsOf(request, outcome as KeyResponse)) {
        if (operation.kind !== 'range' || !operation.revision || answer === undefined) continue;
        addTo(this.reads, operation.revision, { range: operation, answer });
      }
    }
  }

  /** Whether this state, or one before it, differs from what a read of its revision showed. */
  isContradictedBy(state: EtcdState): boolean {
    if (this.reads.size === 0) return false;
    const unjudged: EtcdState[] = [];
    let past: EtcdState | undefined = state;
    for (; past !== undefined && !this.isContradicted.has(past); past = past.before) unjudged.push(past);

    let isContradicted = past !== undefined && this.isContradicted.get(past)!;
    for (const each of unjudged.reverse()) {
      isContradicted ||= !this.agreeWith(each);
      this.isContradicted.set(each, isContradicted);
    }
    return isContradicted;
  }

  private agreeWith(state: EtcdState): boolean {
    const reads = this.reads.get(state.revision) ?? [];
    return reads.every(({ range, answer }) =>
      fits(range, new Draft(state, WITH_REVISIONS).run(range), answer, WITH_REVISIONS),
    );
  }
}

/** The state after an operation with a response; undefined if the response does not fit. */
export function stepKnown(state: EtcdState, op: EtcdOperation, mode: RevisionMode): EtcdState | undefined {
  const { request, response } = op;
  invariant(response !== undefined, 'an operation without an answer has nothing to fit');
  const expected = state.revision + (op.isReadOnly ? 0 : 1);
  // The quick check comes first: most operations fail it.
  if (mode.hasRevisions && request.kind !== 'lease-revoke' && revisionOf(response) !== expected) return undefined;
  const draft = new Draft(state, mode);
  if (request.kind === 'lease-revoke') draft.revoke(request.leaseId);
  else {
    if (request.kind === 'txn' && canCompare(request, mode)) {
      const { succeeded } = response as { readonly succeeded?: boolean };
      if (branchTaken(state, request) !== succeeded) return undefined;
    }
    for (const { operation, answer } of partsOf(request, response)) {
      const effect = draft.run(operation);
      if (answer === undefined || !fits(operation, effect, answer, mode)) return undefined;
    }
  }
  const next = draft.end();
  return mode.hasRevisions && revisionOf(response) !== next.revision ? undefined : next;
}

/** The state after a request, whatever its response. */
export function stepUnknown(
  state: EtcdState,
  { request }: Pick<EtcdOperation, 'request'>,
  mode: RevisionMode,
): EtcdState {
  const draft = new Draft(state, mode);
  if (request.kind === 'lease-revoke') draft.revoke(request.leaseId);
  else if (request.kind !== 'txn') draft.run(request);
  else for (const operation of branchTaken(state, request) ? request.success : request.failure) draft.run(operation);
  return draft.end();
}

function fits(operation: TxnOperation, effect: Effect, answer: TxnOperationResponse, mode: RevisionMode): boolean {
  const areSame = (shown: readonly KeyValue[], own: readonly KeyValue[], keysOnly = false): boolean =>
    shown.length === own.length && shown.every((kv, i) => isSame(kv, own[i]!, mode, keysOnly));
  switch (effect.kind) {
    case 'range': {
      if (answer.kind !== 'range') return false;
      const { revision, keysOnly } = operation as RangeRequest;
      // Without revisions, nothing is known about an older state.
      if (!mode.hasRevisions && revision) return true;
      return answer.count === effect.count && areSame(answer.kvs, effect.kvs, keysOnly);
    }
    case 'put': {
      if (answer.kind !== 'put') return false;
      if (operation.kind !== 'put' || !operation.previousKv) return true;
      return areSame(answer.previous ? [answer.previous] : [], effect.previous ? [effect.previous] : []);
    }
    case 'delete-range':
      if (answer.kind !== 'delete-range' || answer.deleted !== effect.deleted.length) return false;
      if (operation.kind !== 'delete-range' || !operation.previousKv) return true;
      return areSame(answer.previous, effect.deleted);
  }
}

function isSame(shown: KeyValue, own: KeyValue, mode: RevisionMode, keysOnly: boolean): boolean {
  if (shown.key !== own.key || shown.version !== own.version) return false;
  // From etcd 3.7 on, a read of keys only leaves out their leases.
  if (shown.leaseId !== own.leaseId && !(keysOnly && shown.leaseId === 0)) return false;
  if (!keysOnly && shown.value.text !== own.value.text) return false;
  if (!mode.hasRevisions) return true;
  return shown.modRevision === own.modRevision && shown.createRevision === own.createRevision;
}

/** An empty store has revision 1. */
const FIRST_WRITE = 2;

/** What all answers together say about the revisions of a history. */
class KnownRevisions {
  /** The revisions made by an operation with a response. */
  private readonly acknowledged = new Set<number>();
  /** Keys that were seen with a revision of an operation without a response. */
  private readonly shown = new Map<number, Map<string, KeyValue>>();
  /** Operations without a response that must have made a certain revision. */
  private readonly pinnedRevisions = new Map<EtcdOperation, number>();
  private newest = 0;

  constructor(records: readonly RecordedOperation[], operations: readonly TimedEtcdOperation[]) {
    for (const { op } of operations) {
      if (op.response !== undefined && !op.isReadOnly && op.request.kind !== 'lease-revoke') {
        this.acknowledged.add(revisionOf(op.response));
      }
    }
    for (const { outcome } of records) {
      this.newest = Math.max(this.newest, revisionOf(outcome));
      for (const kv of outcome === undefined ? [] : shownKeys(outcome)) {
        if (this.acknowledged.has(kv.modRevision) || kv.modRevision < FIRST_WRITE) continue;
        const keys = this.shown.get(kv.modRevision) ?? new Map<string, KeyValue>();
        this.shown.set(kv.modRevision, keys.set(kv.key, kv));
      }
    }
    this.pinRevisions(operations);
  }

  /** Whether an operation without a response may make the next revision after a state. */
  admitsUnknown({ revision }: EtcdState): boolean {
    return revision < this.newest && !this.acknowledged.has(revision + 1);
  }

  /** Whether this operation without a response may have made the revision, unless it is known to have made another. */
  mayMake(op: EtcdOperation, revision: number): boolean {
    return (this.pinnedRevisions.get(op) ?? revision) === revision;
  }

  /** Whether the newest write of a state is what others saw of its revision. */
  agrees({ revision, keys }: EtcdState): boolean {
    for (const kv of this.shown.get(revision)?.values() ?? []) {
      const own = keys.get(kv.key)?.kv;
      if (own === undefined || own.modRevision !== kv.modRevision || own.version !== kv.version) return false;
      // A read of keys alone shows no value.
      if (kv.value.text !== '' && own.value.text !== kv.value.text) return false;
    }
    return true;
  }

  /** Where only one operation can have written a value that was seen, that operation made its revision. */
  private pinRevisions(operations: readonly TimedEtcdOperation[]): void {
    const writers = new Map<string, EtcdOperation[]>();
    for (const { op } of operations) {
      for (const { operation } of op.response === undefined ? partsOf(op.request, undefined) : []) {
        if (operation.kind === 'put') addTo(writers, `${operation.key}\u0000${operation.value.text}`, op);
      }
    }
    for (const [revision, keys] of this.shown) {
      for (const { key, value } of keys.values()) {
        const candidates = writers.get(`${key}\u0000${value.text}`) ?? [];
        if (value.text !== '' && candidates.length === 1) this.pinnedRevisions.set(candidates[0]!, revision);
      }
    }
  }
}
