/*
 * etcd operations as the linearizability checker sees them, and functions to inspect requests and responses.
 *
 * The checker searches for one *order* of the operations that explains every response. A *record* is a call as its client logged
 * it. A write *makes* a revision if it increments the revision of the store.
 */
import {
  ALL_KEYS_END,
  isReadOnlyTxn,
  type KeyValue,
  type Outcome,
  type Request,
  type Response,
  type TxnOperation,
  type TxnOperationResponse,
} from '../../model/api/index.ts';
import { type RecordedOperation, UNKNOWN, UNKNOWN_VALUE } from './recorded-operation.ts';
import type { TimedOperation } from './sequential-model.ts';
import type { ExplainedOperation } from './verdict.ts';

const KEY_REQUESTS = ['range', 'put', 'delete-range', 'txn', 'lease-revoke'] as const;

/** A request that reads or writes keys. */
export type KeyRequest = Request & { readonly kind: (typeof KEY_REQUESTS)[number] };
export type KeyResponse = Extract<Outcome, { kind: 'range' | 'put' | 'delete-range' | 'txn' | 'lease' }>;

/** A request that has a place in the order: it goes through the log or through ReadIndex. */
export type OrderedRequest = KeyRequest | Extract<Request, { kind: 'compact' | 'lease-grant' }>;

/** The response or watch notification in which a client saw something. It is cited if no order can explain what it shows. */
export interface Witness {
  /** The property that is then violated. */
  readonly property: string;
  describe(): ExplainedOperation;
}

/** A request with a response. */
export interface AnsweredOperation {
  readonly kind: 'answered';
  /** A grant has the id of its lease, even if the server chose it. */
  readonly request: OrderedRequest;
  readonly response: Response;
  readonly record: RecordedOperation;
  /** The revision of the store right after it; 0 if the response does not tell. */
  readonly revision: number;
  /** Whether it changes nothing, by its kind or by its response. */
  readonly isReadOnly: boolean;
}

/** A request that may have taken effect. The expiry of a lease is an unanswered revocation without a record. */
export interface UnansweredOperation {
  readonly kind: 'unanswered';
  readonly request: OrderedRequest;
  readonly record?: RecordedOperation;
  /** For a transaction whose comparisons cannot always be evaluated: whether this is its success branch. */
  readonly succeeded?: boolean;
  /** For the expiry of a lease whose id was granted several times: when the grant of this particular lease was invoked. */
  readonly grantedUs?: number;
}

/** An operation as the etcd model takes it. */
export type EtcdOperation =
  | AnsweredOperation
  | UnansweredOperation
  /** A request that failed because of the store's state: a compacted or future revision, or a missing or existing lease. */
  | {
      readonly kind: 'refused';
      readonly request: OrderedRequest;
      readonly error: string;
      readonly record: RecordedOperation;
    }
  /** A member has shown this revision, so the store must have reached it. */
  | { readonly kind: 'reached'; readonly revision: number; readonly witness: Witness }
  /** A revision that changes only keys which the history never shows. */
  | { readonly kind: 'outside-write' };

export type TimedEtcdOperation = TimedOperation<EtcdOperation>;

/** An operation that may take effect at any time from `invoked` on, or never. */
export function possibleFrom(invoked: number, op: EtcdOperation): TimedEtcdOperation {
  return { op, invoked, returned: Number.POSITIVE_INFINITY };
}

/** Whether the response proves that the operation made a revision. The response to a lease revocation does not tell. */
export function makesRevision({ request, isReadOnly }: AnsweredOperation): boolean {
  return !isReadOnly && isKeyRequest(request) && request.kind !== 'lease-revoke';
}

/** Whether a request is a serializable read, which may be answered from an older state. */
export function isSerializableRead(request: Request): boolean {
  if (request.kind === 'range') return request.serializable === true;
  if (request.kind !== 'txn' || !isReadOnlyTxn(request)) return false;
  const reads = [...request.success, ...request.failure];
  // etcd: a transaction with nothing but comparisons is serializable too (IsTxnSerializable).
  return reads.every((read) => read.kind === 'range' && read.serializable === true);
}

export function isKeyRequest(request: Request): request is KeyRequest {
  return (KEY_REQUESTS as readonly string[]).includes(request.kind);
}

/** One range, put or delete, on its own or inside a transaction, with its response. */
export interface Part {
  readonly operation: TxnOperation;
  readonly answer?: TxnOperationResponse | undefined;
}

/** The operations of a request that took place, or may have, each with its response if there is one. */
export function partsOf(request: Request, response: Response | undefined): readonly Part[] {
  if (!isKeyRequest(request) || request.kind === 'lease-revoke') return [];
  if (request.kind !== 'txn') return [{ operation: request, answer: response as TxnOperationResponse | undefined }];
  if (response?.kind !== 'txn') return [...request.success, ...request.failure].map((operation) => ({ operation }));
  const branch = response.succeeded ? request.success : request.failure;
  return branch.map((operation, i) => ({ operation, answer: response.responses[i] }));
}

/** The keys that the response to one operation shows, as they stood at its revision or before. */
export function shownKeys({ operation, answer }: Part): readonly KeyValue[] {
  if (answer === undefined) return [];
  if (answer.kind === 'put') return answer.previous === undefined ? [] : [answer.previous];
  if (answer.kind === 'delete-range') return answer.previous;
  if (operation.kind !== 'range' || !operation.keysOnly) return answer.kvs;
  // From etcd 3.7 on, a read of keys only also leaves out their leases.
  return answer.kvs.map((kv) => ({ ...kv, value: UNKNOWN_VALUE, leaseId: kv.leaseId || UNKNOWN }));
}

/** The response to an operation, unless it failed or has none. */
export function responseOf({ outcome }: RecordedOperation): Response | undefined {
  return outcome?.kind === 'error' ? undefined : outcome;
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

export function changesNothing(request: OrderedRequest, response: Response): boolean {
  if (!isKeyRequest(request) || request.kind === 'lease-revoke') return false;
  return partsOf(request, response).every(
    ({ operation, answer }) =>
      operation.kind === 'range' ||
      (operation.kind === 'delete-range' && answer?.kind === 'delete-range' && answer.deleted === 0),
  );
}
