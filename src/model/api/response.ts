import type { KeyValue } from './key-value.ts';

/** ResponseHeader: which member answered, at which revision and term. */
export interface ResponseHeader {
  readonly member: string;
  readonly revision: number;
  readonly raftTerm: number;
  /**
   * A hint: the leader that the member knows when it answers.
   *
   * Model: every response header names the leader, regardless of the simulated etcd version. etcd has merged this feature (pull
   * request 22327), but 3.7 and earlier releases do not have it. The field benefits only the balancers that read it, and it does
   * not add to the size of the response.
   */
  readonly leader?: string | undefined;
}

interface ResponseBase<Kind> {
  readonly kind: Kind;
  readonly header: ResponseHeader;
}

export interface RangeResponse extends ResponseBase<'range'> {
  readonly kvs: readonly KeyValue[];
  /** All keys in the range, whatever the limit. */
  readonly count: number;
  readonly more: boolean;
}

export interface PutResponse extends ResponseBase<'put'> {
  readonly previous?: KeyValue | undefined;
}

export interface DeleteRangeResponse extends ResponseBase<'delete-range'> {
  readonly deleted: number;
  readonly previous: readonly KeyValue[];
}

export type TxnOperationResponse = RangeResponse | PutResponse | DeleteRangeResponse;

export interface TxnResponse extends ResponseBase<'txn'> {
  readonly succeeded: boolean;
  readonly responses: readonly TxnOperationResponse[];
}

/** LeaseGrant, LeaseRevoke, LeaseKeepAlive and LeaseTimeToLive. `ttlSec` <= 0: the lease is gone. */
export interface LeaseResponse extends ResponseBase<'lease'> {
  readonly leaseId: number;
  readonly ttlSec: number;
}

export interface StatusResponse extends ResponseBase<'status'> {
  /** The leader that this member knows. */
  readonly leader: string | undefined;
  readonly raftIndex: number;
  readonly raftAppliedIndex: number;
  /** Absent at a voter. */
  readonly isLearner?: true;
}

export type Response =
  | TxnOperationResponse
  | TxnResponse
  | LeaseResponse
  | StatusResponse
  | ResponseBase<'compact'>
  | ResponseBase<'move-leader'>
  | ResponseBase<'alarm'>;

/** The gRPC status codes that etcd and its client use. */
export type StatusCode =
  | 'Canceled'
  | 'Unknown'
  | 'InvalidArgument'
  | 'DeadlineExceeded'
  | 'NotFound'
  | 'ResourceExhausted'
  | 'FailedPrecondition'
  | 'OutOfRange'
  | 'Unimplemented'
  | 'Internal'
  | 'Unavailable';

/** A simulated failure, as the caller sees it. `text` is etcd's or gRPC's own. */
export interface ErrorResponse {
  readonly kind: 'error';
  readonly code: StatusCode;
  readonly text: string;
}

/** How a call ends. */
export type Outcome = Response | ErrorResponse;
