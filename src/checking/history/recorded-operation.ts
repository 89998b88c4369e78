/*
 * One call in a recorded history, and what its outcome says about whether the call took effect.
 */
import { CLIENT_ERRORS, ETCD_ERRORS, type Outcome, type Request, type Value } from '../../model/api/index.ts';

/** One operation as its client saw it. Without a response, `returnedUs` and `outcome` are left out. */
export interface RecordedOperation {
  readonly client: string;
  readonly request: Request;
  readonly invokedUs: number;
  readonly returnedUs?: number | undefined;
  readonly outcome?: Outcome | undefined;
}

/** Stands for a revision, version or lease of a key that a history does not tell. */
export const UNKNOWN = -1;
/** Stands for a value that a history does not tell. It is recognised by its identity. */
export const UNKNOWN_VALUE: Value = { text: '', sizeBytes: 0 };

/** These errors say something about the state, as a response does. */
export const STATE_ERRORS: readonly string[] = [
  ETCD_ERRORS.compacted,
  ETCD_ERRORS.futureRevision,
  ETCD_ERRORS.leaseNotFound,
  ETCD_ERRORS.leaseExists,
].map(({ text }) => text);

/** What a client can conclude from the end of a call. */
type Certainty = 'answered' | 'did-not-happen' | 'unknown';

/** Where an error arises: before the proposal, in a state machine that then changes nothing, or while the proposal may take effect. */
type ErrorStage = 'before-proposal' | 'state-machine' | 'after-proposal';

/** Source: etcd server/etcdserver/v3_server.go, api/v3rpc/key.go, apply/apply.go. */
const ERROR_STAGES: Readonly<Record<keyof typeof ETCD_ERRORS, ErrorStage>> = {
  tooManyRequests: 'before-proposal',
  requestTooLarge: 'before-proposal',
  duplicateKey: 'before-proposal',
  tooManyOperations: 'before-proposal',
  emptyKey: 'before-proposal',
  proposalDropped: 'before-proposal',
  notLeader: 'before-proposal',
  notForLearner: 'before-proposal',
  notForLearnerBefore3_6: 'before-proposal',
  noRangeStream: 'before-proposal',
  badLeaderTransferee: 'before-proposal',
  learnerNotReady: 'before-proposal',
  compacted: 'state-machine',
  futureRevision: 'state-machine',
  leaseNotFound: 'state-machine',
  leaseTtlTooLarge: 'state-machine',
  leaseExists: 'state-machine',
  peerExists: 'state-machine',
  memberNotFound: 'state-machine',
  noLearner: 'state-machine',
  unhealthy: 'before-proposal',
  notEnoughStarted: 'before-proposal',
  tooManyLearners: 'state-machine',
  // The quota is checked again when a write is applied. One that fails only there is executed all the same.
  noSpace: 'after-proposal',
  // A transaction has been executed by the time its response turns out to be too large.
  responseTooLarge: 'after-proposal',
  timeout: 'after-proposal',
  timeoutDueToLeaderFail: 'after-proposal',
  timeoutDueToConnectionLost: 'after-proposal',
  timeoutLeaderTransfer: 'after-proposal',
  leaderChanged: 'after-proposal',
  // A member repeats the renewal of a lease, so an earlier attempt may have succeeded.
  noLeader: 'after-proposal',
  notPrimary: 'after-proposal',
  timeoutWaitAppliedIndex: 'after-proposal',
  // A client cannot tell these from a deadline that has passed later.
  notProposed: 'after-proposal',
  notProposedWithOldGrpc: 'after-proposal',
};

const TEXTS_WITHOUT_EFFECT: ReadonlySet<string> = new Set([
  ...Object.entries(ETCD_ERRORS).flatMap(([name, { text }]) =>
    ERROR_STAGES[name as keyof typeof ERROR_STAGES] === 'after-proposal' ? [] : text,
  ),
  CLIENT_ERRORS.allSubconnectionsFailed.text,
]);

/** etcd gives these codes only to requests that change nothing. They classify errors whose text is not listed above. */
const REFUSAL_CODES: readonly string[] = ['InvalidArgument', 'FailedPrecondition', 'OutOfRange', 'NotFound'];

/**
 * Whether an operation happened. After a timeout, a lost connection or a change of leader this is unknown, since the
 * proposal may still be in the log. Source: etcd client/v3 retry.go, tests/robustness (failed requests may persist).
 */
export function certaintyOf({ outcome }: RecordedOperation): Certainty {
  if (outcome === undefined) return 'unknown';
  if (outcome.kind !== 'error') return 'answered';
  return TEXTS_WITHOUT_EFFECT.has(outcome.text) || REFUSAL_CODES.includes(outcome.code) ? 'did-not-happen' : 'unknown';
}

/**
 * Whether `first` had returned when `second` began.
 *
 * @param hasExactClock true for a simulated history. A request needs time to reach a member, so it follows a response of the same
 * microsecond. The clock of a recorded history may be coarse, so equal times there mean that the calls may have overlapped.
 */
export function precedes(
  first: { readonly returnedUs: number },
  second: { readonly invokedUs: number },
  hasExactClock: boolean,
): boolean {
  return hasExactClock ? first.returnedUs <= second.invokedUs : first.returnedUs < second.invokedUs;
}
