import type { Value } from './key-value.ts';
import type { Outcome } from './response.ts';

/** Reads one key, or with `rangeEnd` a range; linearizable unless `serializable`. */
export interface RangeRequest {
  readonly kind: 'range';
  readonly key: string;
  readonly rangeEnd?: string;
  /** 0 or absent = all. */
  readonly limit?: number;
  /** 0 or absent = the newest. */
  readonly revision?: number;
  readonly countOnly?: boolean;
  readonly keysOnly?: boolean;
  readonly serializable?: boolean;
  /** RangeStream: the member sends the response in parts while it still reads. From etcd 3.7 on. */
  readonly streamed?: boolean;
}

export interface PutRequest {
  readonly kind: 'put';
  readonly key: string;
  readonly value: Value;
  readonly leaseId?: number;
  readonly previousKv?: boolean;
}

export interface DeleteRangeRequest {
  readonly kind: 'delete-range';
  readonly key: string;
  readonly rangeEnd?: string;
  readonly previousKv?: boolean;
}

/** One comparison of a Txn: is `target` of `key` =, !=, < or > `operand`? A missing key has 0 everywhere, and no value. */
export interface Compare {
  readonly key: string;
  readonly target: 'version' | 'create' | 'mod' | 'value' | 'lease';
  readonly result: '=' | '!=' | '<' | '>';
  readonly operand: number | string;
}

export type TxnOperation = RangeRequest | PutRequest | DeleteRangeRequest;

export interface TxnRequest {
  readonly kind: 'txn';
  readonly compares: readonly Compare[];
  readonly success: readonly TxnOperation[];
  readonly failure: readonly TxnOperation[];
}

/** A unary call. */
export type Request =
  | TxnOperation
  | TxnRequest
  | { readonly kind: 'compact'; readonly revision: number }
  /** Without a lease id, or with 0, the server chooses one. */
  | { readonly kind: 'lease-grant'; readonly ttlSec: number; readonly leaseId?: number }
  | { readonly kind: 'lease-revoke' | 'lease-keep-alive' | 'lease-time-to-live'; readonly leaseId: number }
  /** Maintenance.Status: answered by the member itself, without consensus. */
  | { readonly kind: 'status' }
  /** `target` is the name of the member that is to lead. */
  | { readonly kind: 'move-leader'; readonly target: string };

export type RequestKind = Request['kind'];

/** Whether a request goes through the log. The others are reads, which the member answers itself. */
export function isMutation(request: Request): boolean {
  switch (request.kind) {
    case 'put':
    case 'delete-range':
    case 'compact':
    case 'lease-grant':
    case 'lease-revoke':
      return true;
    case 'txn':
      return !isReadOnlyTxn(request);
    default:
      return false;
  }
}

export function isReadOnlyTxn({ success, failure }: TxnRequest): boolean {
  return success.every(isRange) && failure.every(isRange);
}

function isRange(operation: TxnOperation): boolean {
  return operation.kind === 'range';
}

/** The stages of a call at a member. */
export type ServerStage =
  /** It has reached the member's process and waits for the CPU. */
  | { readonly kind: 'request-received' }
  | { readonly kind: 'request-begun' }
  | { readonly kind: 'request-proposed'; readonly sequence: number }
  /** The ReadIndex round that serves a linearizable read has begun, after any earlier round. */
  | { readonly kind: 'request-round-begun' }
  /** That round has its read index. The read is served once the member has applied the entry at `index`. */
  | { readonly kind: 'request-confirmed'; readonly index: number }
  /** The response is ready: the write was applied, or the read was served. */
  | { readonly kind: 'request-executed' };

/**
 * The stages of a unary call, from its client to the member and back. `id` is the same for all of them.
 *
 * A retried or hedged call is sent several times. To follow its proposal through Raft, look for the log entry with the `member` and
 * `sequence` of `request-proposed`.
 */
export type RequestEvent = { readonly atUs: number; readonly id: number } & (
  | { readonly kind: 'request-issued'; readonly client: string; readonly request: Request }
  /** The client's policy has picked a member; until then the call waited for a connection. */
  | { readonly kind: 'request-sent'; readonly to: string; readonly isHedge?: true }
  /** The client has got an error for its attempt at `member`. The call may go on with another attempt. */
  | { readonly kind: 'request-attempt-failed'; readonly member: string; readonly error: string }
  | ({ readonly member: string } & ServerStage)
  | { readonly kind: 'request-ended'; readonly outcome: Outcome }
);
