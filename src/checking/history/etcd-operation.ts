import {
  ALL_KEYS_END,
  isReadOnlyTxn,
  type KeyValue,
  type Outcome,
  type Request,
  type TxnOperation,
  type TxnOperationResponse,
  type TxnRequest,
} from '../../model/api/index.js';
import type { RevisionMode } from './etcd-state.js';
import { certaintyOf, type RecordedOperation } from './recorded-operation.js';
import type { TimedOperation } from './sequential-model.js';

const KEY_REQUESTS = ['range', 'put', 'delete-range', 'txn', 'lease-revoke'] as const;

/** A request that reads or writes keys. */
export type KeyRequest = Request & { readonly kind: (typeof KEY_REQUESTS)[number] };
export type KeyResponse = Extract<Outcome, { kind: 'range' | 'put' | 'delete-range' | 'txn' | 'lease' }>;

/** An operation as the etcd model takes it. */
export interface EtcdOperation {
  readonly request: KeyRequest;
  /** Undefined if the response is unknown. */
  readonly response: KeyResponse | undefined;
  /** Undefined for the expiry of a lease, which no client requests. */
  readonly record: RecordedOperation | undefined;
  /** Whether it changes nothing, by its kind or by its response. */
  readonly isReadOnly: boolean;
}

export type TimedEtcdOperation = TimedOperation<EtcdOperation>;

/**
 * The operations that have to fit into one order.
 *
 * Left out are operations that certainly did not happen, reads without a response, reads that may be stale (`serializable`)
 * and requests that touch no key. Each lease adds its expiry, which may happen at any time or never.
 *
 * Model: if it is unknown which branch of a transaction ran, the check allows for both. So it also accepts a history
 * that would be possible only if both had run.
 */
export function keyOperations(records: readonly RecordedOperation[], mode: RevisionMode): TimedEtcdOperation[] {
  const operations: TimedEtcdOperation[] = [];
  /** By lease id: when the first put with it was invoked. */
  const leaseFirstUsedUs = new Map<number, number>();
  const addUnanswered = (request: KeyRequest, record: RecordedOperation | undefined, invoked: number): void => {
    const op = { request, response: undefined, record, isReadOnly: false };
    operations.push({ op, invoked, returned: Number.POSITIVE_INFINITY });
  };
  for (const record of records) {
    const { request, invokedUs, returnedUs = Number.POSITIVE_INFINITY } = record;
    const certainty = certaintyOf(record);
    if (!isKeyRequest(request) || isStale(request) || certainty === 'did-not-happen') continue;
    if (certainty === 'unknown' && isRead(request)) continue;
    for (const { operation } of partsOf(request, undefined)) {
      if (operation.kind !== 'put' || !operation.leaseId) continue;
      leaseFirstUsedUs.set(
        operation.leaseId,
        Math.min(invokedUs, leaseFirstUsedUs.get(operation.leaseId) ?? Number.POSITIVE_INFINITY),
      );
    }
    if (certainty === 'answered') {
      const response = record.outcome as KeyResponse;
      const op = { request, response, record, isReadOnly: changesNothing(request, response) };
      operations.push({ op, invoked: invokedUs, returned: returnedUs });
    } else if (request.kind === 'txn' && !canCompare(request, mode)) {
      for (const success of [request.success, request.failure]) {
        addUnanswered({ kind: 'txn', compares: [], success, failure: [] }, record, invokedUs);
      }
    } else addUnanswered(request, record, invokedUs);
  }
  for (const [leaseId, invoked] of leaseFirstUsedUs)
    addUnanswered({ kind: 'lease-revoke', leaseId }, undefined, invoked);
  return operations;
}

/** Whether a read may be answered from an older state, so that real time does not restrict it. */
export function isStale(request: Request): boolean {
  if (request.kind === 'range') return request.serializable === true;
  if (request.kind !== 'txn' || !isReadOnlyTxn(request)) return false;
  const reads = [...request.success, ...request.failure];
  // etcd: a transaction with nothing but comparisons is serializable too (IsTxnSerializable).
  return reads.every((read) => read.kind === 'range' && read.serializable === true);
}

export function isKeyRequest(request: Request): request is KeyRequest {
  return (KEY_REQUESTS as readonly string[]).includes(request.kind);
}

export interface Part {
  readonly operation: TxnOperation;
  readonly answer?: TxnOperationResponse | undefined;
}

/** The operations of a request that took place, or may have, each with its response if there is one. */
export function partsOf(request: KeyRequest, response: KeyResponse | undefined): readonly Part[] {
  if (request.kind === 'lease-revoke') return [];
  if (request.kind !== 'txn') return [{ operation: request, answer: response as TxnOperationResponse | undefined }];
  if (response?.kind !== 'txn') return [...request.success, ...request.failure].map((operation) => ({ operation }));
  const branch = response.succeeded ? request.success : request.failure;
  return branch.map((operation, i) => ({ operation, answer: response.responses[i] }));
}

/** The keys that a response shows, as they stood at its revision or before. */
export function shownKeys(outcome: Outcome): readonly KeyValue[] {
  switch (outcome.kind) {
    case 'range':
      return outcome.kvs;
    case 'put':
      return outcome.previous === undefined ? [] : [outcome.previous];
    case 'delete-range':
      return outcome.previous;
    case 'txn':
      return outcome.responses.flatMap(shownKeys);
    default:
      return [];
  }
}

/** The revision in a response's header; 0 if it has none. */
export function revisionOf(outcome: Outcome | undefined): number {
  return outcome === undefined || outcome.kind === 'error' ? 0 : outcome.header.revision;
}

export interface KeyRange {
  readonly key: string;
  readonly rangeEnd?: string;
}

export function coversKey(key: string, { key: start, rangeEnd }: KeyRange): boolean {
  if (rangeEnd === undefined || rangeEnd === '') return key === start;
  return key >= start && (rangeEnd === ALL_KEYS_END || key < rangeEnd);
}

/** Whether the model can evaluate a transaction's comparisons. It cannot compare revisions in a history that has none. */
export function canCompare({ compares }: TxnRequest, mode: RevisionMode): boolean {
  return mode.hasRevisions || compares.every(({ target }) => target !== 'mod' && target !== 'create');
}

function isRead(request: KeyRequest): boolean {
  return request.kind === 'range' || (request.kind === 'txn' && isReadOnlyTxn(request));
}

function changesNothing(request: KeyRequest, response: KeyResponse): boolean {
  if (isRead(request)) return true;
  if (request.kind === 'lease-revoke') return false;
  return partsOf(request, response).every(
    ({ operation, answer }) =>
      operation.kind === 'range' ||
      (operation.kind === 'delete-range' && answer?.kind === 'delete-range' && answer.deleted === 0),
  );
}
