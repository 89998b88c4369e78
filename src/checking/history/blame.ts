/*
 * Names the first response that cannot be explained, after the search has found no order for a history of etcd operations.
 *
 * The search is *stuck* at the first return that no order gets past. That operation is not always the wrong one: a read of revision 9
 * is stuck if the write of revision 8 has a wrong response, or if a watch saw revision 8 otherwise. So the blame goes to whatever keeps
 * the store from its next revision.
 *
 * `model.furthest` is the state with the highest revision that the search reached. A *sighting* is what a watch or a read showed
 * of a revision, its *witness* is the response that showed it, and an *objection* says why a state contradicts it.
 */
import { ETCD_ERRORS } from '../../model/api/index.ts';
import type { EtcdModel } from './etcd-model.ts';
import { coversKey, type EtcdOperation, makesRevision, partsOf, type TimedEtcdOperation } from './etcd-operation.ts';
import { describeRecord } from './etcd-words.ts';
import { LEASE_LIVES, type LeaseLives } from './lease-lives.ts';
import type { Objection } from './sightings.ts';
import type { Contradiction, ExplainedOperation } from './verdict.ts';

/** The maximum number of earlier writes to show beside the blamed operation. */
const MAX_RELATED = 3;

/** Explains a failed search. @param model the model that the search used, with its notes on what did not fit */
export function blame(model: EtcdModel, stuck: TimedEtcdOperation, leases: LeaseLives): Contradiction {
  const { op } = stuck;
  const { closestMiss, furthest } = model;
  const nextRevision = furthest.store.revision + 1;

  // A response of a revision that the search reached, but which matched no state.
  const misfit = model.input.operations.find(
    ({ op }) =>
      op.kind === 'answered' &&
      op.revision > 0 &&
      op.revision < nextRevision &&
      model.mismatches.has(op) &&
      !model.fitted.has(op),
  );
  if (misfit !== undefined) return blameEarlyExpiry(model, misfit, leases) ?? blameResponse(model, misfit);
  // The stuck operation needs no further revision, so its own response is at fault.
  if (!('revision' in op) || op.revision < nextRevision)
    return blameEarlyExpiry(model, stuck, leases) ?? blameResponse(model, stuck);

  // The next revision could not be made. Blame a lease expiry, a sighting or that revision's write; or else report that no write
  // fits.
  const writer = model.input.operations.find(
    ({ op }) => op.kind === 'answered' && op.revision === nextRevision && makesRevision(op),
  );
  const expiry = writer === undefined ? blameEarlyExpiry(model, stuck, leases) : undefined;
  if (expiry !== undefined) return expiry;
  if (closestMiss !== undefined) return blameSighting(closestMiss.objections[0]!, nextRevision, closestMiss.op);
  if (writer !== undefined && writer.invoked <= stuck.returned) return blameResponse(model, writer);
  return {
    property: op.kind === 'reached' ? op.witness.property : 'Linearizability',
    reason: `this response needs revision ${nextRevision}, which no operation that had begun can have made`,
    operations: [...explanationRows(op), ...explanationRows(writer?.op)],
  };
}

/** @param writer the operation that made the revision, or that comes closest to what was seen of it */
export function blameSighting(
  { witness, reason }: Objection,
  revision?: number,
  writer?: EtcdOperation,
): Contradiction {
  return {
    property: witness.property,
    reason: revision === undefined ? reason : `no order explains the last response at revision ${revision}: ${reason}`,
    operations: [...explanationRows(writer), witness.describe()],
  };
}

function blameResponse(model: EtcdModel, blamed: TimedEtcdOperation): Contradiction {
  const { op } = blamed;
  const isCompacted = op.kind === 'refused' && op.error === ETCD_ERRORS.compacted.text;
  const hint = isCompacted ? '; if others compacted the store, add their compactions without an outcome' : '';
  const defaultReason =
    op.kind === 'refused' ? 'nothing in the history causes this error' : 'the store had moved on when it began';
  return {
    property: 'Linearizability',
    reason: `no order explains the last response: ${model.mismatches.get(op) ?? defaultReason}${hint}`,
    operations: [...relatedWrites(model.input.operations, blamed), blamed].flatMap((each) => explanationRows(each.op)),
  };
}

/** Blames a lease if the operation would fit had that lease expired before its TTL; undefined if there is no such lease. */
function blameEarlyExpiry(
  model: EtcdModel,
  { op, returned }: TimedEtcdOperation,
  leases: LeaseLives,
): Contradiction | undefined {
  const { furthest, input } = model;
  for (const { op: expiry, invoked } of input.operations) {
    if (expiry.kind !== 'unanswered' || expiry.request.kind !== 'lease-revoke' || expiry.record || invoked <= returned)
      continue;
    const state = model.afterUnanswered(furthest, expiry);
    if (state === undefined || input.sightings?.objectionsTo(state.store).length) continue;
    const helps = model.step(furthest, op) === undefined && model.step(state, op) !== undefined;
    const broken = helps ? leases.brokenPromise(expiry.request.leaseId, returned) : undefined;
    if (broken === undefined) continue;
    return {
      property: LEASE_LIVES,
      reason: broken.reason,
      operations: [describeRecord(broken.promise), ...explanationRows(op)],
    };
  }
  return undefined;
}

/** The last acknowledged writes before an operation that concern its keys, its leases, or the revision that it asks for. */
function relatedWrites(
  operations: readonly TimedEtcdOperation[],
  { op: blamed, returned }: TimedEtcdOperation,
): TimedEtcdOperation[] {
  if (!('request' in blamed)) return [];
  const { request } = blamed;
  const requestParts = [
    request,
    ...partsOf(request, undefined).map(({ operation }) => operation),
    ...(request.kind === 'txn' ? request.compares : []),
  ];
  const upToRevision = (blamed.kind === 'answered' && blamed.revision) || Number.POSITIVE_INFINITY;

  const isRelated = ({ op, invoked }: TimedEtcdOperation): boolean => {
    if (op === blamed || op.kind !== 'answered' || op.isReadOnly || invoked > returned || op.revision > upToRevision)
      return false;
    const write = op.request;
    if (write.kind === 'compact') return requestParts.some((each) => 'revision' in each && each.revision);
    if (write.kind === 'lease-grant' || write.kind === 'lease-revoke')
      return requestParts.some((each) => 'leaseId' in each && each.leaseId === write.leaseId);
    return partsOf(write, op.response).some(
      ({ operation }) =>
        operation.kind !== 'range' &&
        requestParts.some(
          (each) => 'key' in each && (coversKey(operation.key, each) || coversKey(each.key, operation)),
        ),
    );
  };
  return operations
    .filter(isRelated)
    .sort((a, b) => a.returned - b.returned)
    .slice(-MAX_RELATED);
}

function explanationRows(op: EtcdOperation | undefined): ExplainedOperation[] {
  if (op === undefined || op.kind === 'outside-write') return [];
  if (op.kind === 'reached') return [op.witness.describe()];
  return op.record === undefined ? [] : [describeRecord(op.record)];
}
