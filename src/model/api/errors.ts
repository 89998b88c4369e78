import type { ErrorResponse, StatusCode } from './response.ts';

function error(code: StatusCode, text: string): ErrorResponse {
  return Object.freeze({ kind: 'error', code, text });
}

/** etcd's errors by their own names and texts. Source: etcd api/v3rpc/rpctypes/error.go, raft.ErrProposalDropped. */
export const ETCD_ERRORS = {
  timeout: error('Unavailable', 'etcdserver: request timed out'),
  timeoutDueToLeaderFail: error(
    'Unavailable',
    'etcdserver: request timed out, possibly due to previous leader failure',
  ),
  timeoutDueToConnectionLost: error('Unavailable', 'etcdserver: request timed out, possibly due to connection lost'),
  /** A write has waited for a leader for the whole request timeout. It was not proposed. */
  notProposed: error('DeadlineExceeded', 'context deadline exceeded'),
  notProposedWithOldGrpc: error('Unknown', 'context deadline exceeded'),
  noLeader: error('Unavailable', 'etcdserver: no leader'),
  notLeader: error('FailedPrecondition', 'etcdserver: not leader'),
  leaderChanged: error('Unavailable', 'etcdserver: leader changed'),
  tooManyRequests: error('ResourceExhausted', 'etcdserver: too many requests'),
  noSpace: error('ResourceExhausted', 'etcdserver: mvcc: database space exceeded'),
  requestTooLarge: error('InvalidArgument', 'etcdserver: request is too large'),
  /** gRPC's own text goes on with the two sizes. */
  responseTooLarge: error('ResourceExhausted', 'grpc: trying to send message larger than max'),
  badLeaderTransferee: error('FailedPrecondition', 'etcdserver: bad leader transferee'),
  timeoutLeaderTransfer: error('Unavailable', 'etcdserver: request timed out, leader transfer took too long'),
  timeoutWaitAppliedIndex: error(
    'Unavailable',
    'etcdserver: request timed out, waiting for the applied index took too long',
  ),
  /** gRPC's answer to a call that the member's release does not have. */
  noRangeStream: error('Unimplemented', 'unknown method RangeStream for service etcdserverpb.KV'),
  compacted: error('OutOfRange', 'etcdserver: mvcc: required revision has been compacted'),
  futureRevision: error('OutOfRange', 'etcdserver: mvcc: required revision is a future revision'),
  leaseNotFound: error('NotFound', 'etcdserver: requested lease not found'),
  leaseExists: error('FailedPrecondition', 'etcdserver: lease already exists'),
  leaseTtlTooLarge: error('OutOfRange', 'etcdserver: too large lease TTL'),
  notPrimary: error('Unknown', 'not a primary lessor'),
  /** A learner rejects the call. Whether a client retries the call depends on its release and on this code. */
  notForLearner: error('FailedPrecondition', 'etcdserver: rpc not supported for learner'),
  notForLearnerBefore3_6: error('Unavailable', 'etcdserver: rpc not supported for learner'),
  peerExists: error('FailedPrecondition', 'etcdserver: Peer URLs already exists'),
  memberNotFound: error('NotFound', 'etcdserver: member not found'),
  noLearner: error('FailedPrecondition', 'etcdserver: can only promote a learner member'),
  learnerNotReady: error(
    'FailedPrecondition',
    'etcdserver: can only promote a learner member which is in sync with leader',
  ),
  tooManyLearners: error('FailedPrecondition', 'etcdserver: too many learner members in cluster'),
  /** The two refusals of --strict-reconfig-check. etcd sends `notEnoughStarted` without its declared status code. */
  unhealthy: error('Unavailable', 'etcdserver: unhealthy cluster'),
  notEnoughStarted: error('Unknown', 'etcdserver: re-configuration failed due to not enough started members'),
  duplicateKey: error('InvalidArgument', 'etcdserver: duplicate key given in txn request'),
  tooManyOperations: error('InvalidArgument', 'etcdserver: too many operations in txn request'),
  emptyKey: error('InvalidArgument', 'etcdserver: key is not provided'),
  proposalDropped: error('Unknown', 'raft proposal dropped'),
} as const;

/** Errors from the client itself. Source: grpc-go and context. */
export const CLIENT_ERRORS = {
  deadlineExceeded: error('DeadlineExceeded', 'context deadline exceeded'),
  canceled: error('Canceled', 'context canceled'),
  transportClosing: error('Unavailable', 'transport is closing'),
  /** leader-proxy, this project's gRPC proxy, ends the streams and the waiting reads of an unhealthy member. */
  streamMoved: error('Unavailable', 'this call has to move to another member'),
  /** The channel could not send the call. clientv3 (retry.go) recognises these by their texts. */
  noAddress: error('Unavailable', 'there is no address available'),
  noConnection: error('Unavailable', 'there is no connection available'),
  allSubconnectionsFailed: error('Unavailable', 'all SubConns are in TransientFailure'),
} as const;
