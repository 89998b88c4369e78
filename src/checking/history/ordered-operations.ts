/*
 * Turns the records of a history into the operations that have to fit into one order. judge-etcd.ts adds what no client requests, such
 * as the expiry of a lease.
 *
 * Left out are requests that were turned away before the proposal, reads without a response, and whatever a member answers from its own
 * state. sightings.ts checks those local responses.
 */
import { ETCD_ERRORS, isMutation, type Request } from '../../model/api/index.ts';
import {
  changesNothing,
  isKeyRequest,
  isSerializableRead,
  type OrderedRequest,
  possibleFrom,
  responseOf,
  type TimedEtcdOperation,
} from './etcd-operation.ts';
import type { RevisionMode } from './etcd-state.ts';
import { certaintyOf, type RecordedOperation, STATE_ERRORS } from './recorded-operation.ts';

const LEASE_ERRORS: readonly string[] = [ETCD_ERRORS.leaseNotFound.text, ETCD_ERRORS.leaseExists.text];

/**
 * A success becomes an `answered` operation, and an error about revisions or leases a `refused` one. A write that may have taken
 * effect without a response becomes `unanswered`.
 *
 * @param unplacedUntilUs an operation that began by then, and whose outcome has no revision, counts as unanswered: it may have
 * run before the state from which the check starts
 */
export function orderedOperations(
  records: readonly RecordedOperation[],
  mode: RevisionMode,
  unplacedUntilUs = Number.NEGATIVE_INFINITY,
): TimedEtcdOperation[] {
  const operations: TimedEtcdOperation[] = [];
  for (const record of records) {
    const request = orderedRequestOf(record, mode);
    if (request === undefined) continue;
    const { outcome, invokedUs: invoked, returnedUs: returned = Number.POSITIVE_INFINITY } = record;
    const response = responseOf(record);
    // etcd: the header of a compaction is filled in later, when the store may have moved on.
    const revision = request.kind === 'compact' ? 0 : (response?.header.revision ?? 0);
    const isPlaced = revision > 0 || invoked > unplacedUntilUs;

    if (response !== undefined && isPlaced) {
      const isReadOnly = changesNothing(request, response);
      operations.push({ op: { kind: 'answered', request, response, record, revision, isReadOnly }, invoked, returned });
      continue;
    }
    if (
      outcome?.kind === 'error' &&
      isPlaced &&
      (mode.hasRevisions ? STATE_ERRORS : LEASE_ERRORS).includes(outcome.text)
    ) {
      operations.push({ op: { kind: 'refused', request, error: outcome.text, record }, invoked, returned });
    }
    if (isMutation(request) && (certaintyOf(record) !== 'did-not-happen' || isRetried(request))) {
      for (const branch of branchesOf(request, mode)) {
        operations.push(possibleFrom(invoked, { kind: 'unanswered', request, record, ...branch }));
      }
    }
  }
  return operations;
}

function orderedRequestOf({ request, outcome }: RecordedOperation, mode: RevisionMode): OrderedRequest | undefined {
  // A compaction of revision 0 removes nothing.
  if (request.kind === 'compact') return mode.hasRevisions && request.revision > 0 ? request : undefined;
  if (request.kind !== 'lease-grant')
    return isKeyRequest(request) && !isSerializableRead(request) ? request : undefined;
  const leaseId = request.leaseId || (outcome?.kind === 'lease' ? outcome.leaseId : 0);
  return leaseId === 0 ? undefined : { ...request, leaseId };
}

/** Whether clientv3 retries the request by itself. An error is then the last attempt's, and an earlier one may have taken effect. */
function isRetried({ kind }: Request): boolean {
  return kind === 'lease-grant' || kind === 'lease-revoke';
}

/**
 * Model: if the linearizability checker cannot tell which branch of a transaction ran, it allows for both. As a result, it also
 * accepts a history that would be possible only if both branches had run.
 */
function branchesOf(request: Request, { hasRevisions, hidden }: RevisionMode): { readonly succeeded?: boolean }[] {
  // A comparison cannot be evaluated if the store may have keys that no response shows (`hidden`), or if it needs missing
  // revisions.
  const isUncertain =
    request.kind === 'txn' &&
    request.compares.some(
      ({ target }) => hidden !== undefined || (!hasRevisions && ['mod', 'create'].includes(target)),
    );
  return isUncertain ? [{ succeeded: true }, { succeeded: false }] : [{}];
}
