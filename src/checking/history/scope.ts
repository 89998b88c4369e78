/*
 * Lists what the check of a recorded etcd history covered and what it could not, so that a pass claims no more than was checked.
 */
import { isKeyRequest, isSerializableRead, partsOf, responseOf, revisionOf, shownKeys } from './etcd-operation.ts';
import type { OperationHistory } from './json-format.ts';
import { certaintyOf, type RecordedOperation, STATE_ERRORS, UNKNOWN, UNKNOWN_VALUE } from './recorded-operation.ts';
import { eventsOf } from './watch-guarantees.ts';

/** How many responses of each kind are judged. Kinds that do not occur are left out. */
export function judgedCounts({ operations, watches }: OperationHistory): Record<string, number> {
  const counts: Record<string, number> = {};
  const hasRevisions = operations.some(({ outcome }) => revisionOf(outcome) > 0);
  const add = (kind: string | undefined, count = 1): void => {
    if (kind !== undefined && count > 0) counts[kind] = (counts[kind] ?? 0) + count;
  };
  for (const record of operations) add(kindOf(record, hasRevisions));
  for (const watch of watches) {
    add('watch events', eventsOf(watch).length);
    add('progress notifications', watch.observations.filter(({ kind }) => kind === 'progress').length);
  }
  return counts;
}

function kindOf({ request, outcome }: RecordedOperation, hasRevisions: boolean): string | undefined {
  if (outcome === undefined) return undefined;
  if (outcome.kind === 'error')
    return hasRevisions && STATE_ERRORS.includes(outcome.text) ? 'errors about revisions or leases' : undefined;
  if (outcome.kind === 'lease') return 'lease calls';
  if (request.kind === 'compact') return hasRevisions ? 'compactions' : undefined;
  if (isSerializableRead(request)) return revisionOf(outcome) > 0 ? 'serializable reads' : undefined;
  return isKeyRequest(request) ? 'reads and writes' : undefined;
}

/** Phrases for what was not checked: data that the history omits, and responses about which etcd guarantees nothing. */
export function unjudgedParts({ operations, watches }: OperationHistory): string[] {
  const parts: string[] = [];
  const unanswered = operations.filter((record) => certaintyOf(record) === 'unknown').length;
  if (unanswered > 0)
    parts.push(`calls with an unknown outcome (${unanswered}), which may or may not have taken effect`);

  const answered = operations.filter(responseOf);
  const kvs = [
    ...answered
      .flatMap((record) => partsOf(record.request, responseOf(record)))
      .filter(({ operation }) => operation.kind !== 'range' || !operation.keysOnly)
      .flatMap(shownKeys),
    ...watches.flatMap(eventsOf).flatMap(({ type, kv }) => (type === 'put' ? kv : [])),
  ];
  const fields = (['value', 'createRevision', 'modRevision', 'version', 'leaseId'] as const).filter((field) =>
    kvs.some((kv) => kv[field] === UNKNOWN || kv[field] === UNKNOWN_VALUE),
  );
  if (fields.length > 0) parts.push(`fields of keys, where the history leaves them out: ${fields.join(', ')}`);

  const kinds = new Set(answered.map(({ request }) => request.kind));
  if (kinds.has('lease-keep-alive') || kinds.has('lease-time-to-live'))
    parts.push('whether a lease still existed when it was renewed, and the time that LeaseTimeToLive reports');
  if (kinds.has('status') || kinds.has('move-leader')) parts.push('Status and MoveLeader, apart from their revision');
  if (watches.length > 0) parts.push('events that a watch had not yet received when it ended');
  return parts;
}
