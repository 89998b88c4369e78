/*
 * Executes one request on the keys of a store, and compares the result with the recorded response. The search for an order
 * (etcd-model.ts) and the replay of a committed log (../replay/) share it.
 *
 * A *mismatch* says in words how a response differs, such as `the count is 2, expected 3`.
 *
 * A *part* is one range, put or delete of a request. Its `Effect` has the keys that the model expects; `mayBeMore` is set if
 * there may be further keys, which are older than the history and which no response shows.
 */
import type { KeyValue, RangeRequest, RangeResponse, Request, Response } from '../../model/api/index.ts';
import { type Part, partsOf, shownKeys, type UnansweredOperation } from './etcd-operation.ts';
import { branchTaken, Draft, type Effect, type EtcdState, type RevisionMode, WITH_REVISIONS } from './etcd-state.ts';
import { describeKeys, describeRequest, quote } from './etcd-words.ts';
import { UNKNOWN, UNKNOWN_VALUE } from './recorded-operation.ts';

/** The state after a request with a response, or the mismatch. The response's header is not compared. */
export function executeAnswered(
  state: EtcdState,
  { request, response }: { readonly request: Request; readonly response: Response },
  mode: RevisionMode,
): EtcdState | string {
  if (request.kind === 'txn' && response.kind === 'txn' && branchTaken(state, request, mode) === !response.succeeded) {
    return response.succeeded ? 'its comparisons do not hold' : 'its comparisons hold';
  }
  const draft = new Draft(state, mode);
  if (request.kind === 'lease-revoke') draft.revoke(request.leaseId);
  let hasDeleted = false;
  for (const part of partsOf(request, response)) {
    const { operation, answer } = part;
    if (mode.hasRevisions && operation.kind === 'range' && (operation.revision ?? 0) > state.revision) {
      return `revision ${operation.revision} is a future revision`;
    }
    const effect = draft.run(operation);
    const mismatch = effect && partMismatch(part, effect, mode);
    if (mismatch !== undefined) return mismatch;
    hasDeleted ||= answer?.kind === 'delete-range' && answer.deleted > 0;
  }
  return draft.end(hasDeleted);
}

/** The state after a request, whatever its response. */
export function executeUnanswered(
  state: EtcdState,
  { request, succeeded }: Pick<UnansweredOperation, 'request' | 'succeeded'>,
  mode: RevisionMode,
): EtcdState {
  const draft = new Draft(state, mode);
  if (request.kind === 'lease-revoke') draft.revoke(request.leaseId);
  else if (request.kind === 'put' || request.kind === 'delete-range') draft.run(request);
  else if (request.kind === 'txn') {
    const branch = (succeeded ?? branchTaken(state, request, mode)) ? request.success : request.failure;
    for (const operation of branch) draft.run(operation);
  }
  return draft.end();
}

function partMismatch(part: Part, effect: Effect, mode: RevisionMode): string | undefined {
  const { operation, answer } = part;
  if (answer?.kind !== operation.kind) return `its ${operation.kind} has no response`;
  const shown = shownKeys(part);
  if (operation.kind === 'range') {
    const own = operation.countOnly ? [] : effect.kvs.slice(0, operation.limit || undefined);
    return keysMismatch(shown, own, mode) ?? rangeMismatch(operation, answer as RangeResponse, effect);
  }
  if (answer.kind === 'delete-range') {
    const mayBeMore = effect.mayBeMore && !operation.previousKv;
    if (!isPossibleCount(answer.deleted, { ...effect, mayBeMore }, operation))
      return `${describeRequest(operation)} has deleted ${answer.deleted}, expected ${effect.kvs.length}`;
  }
  if (operation.previousKv) return keysMismatch(shown, effect.kvs, mode);
  return shown.length > 0 ? 'it did not ask for previous values' : undefined;
}

/** What is wrong with the response to a range, apart from its keys. */
function rangeMismatch(range: RangeRequest, { kvs, count, more }: RangeResponse, effect: Effect): string | undefined {
  if (range.keysOnly && kvs.some(({ value }) => value.text !== '')) return 'it asked for keys only';
  if (count === UNKNOWN) return undefined;
  const mayBeMore = effect.mayBeMore && (range.countOnly === true || kvs.length === (range.limit || undefined));
  if (!isPossibleCount(count, { ...effect, mayBeMore }, range))
    return `the count is ${count}, expected ${effect.kvs.length}`;
  const hasMore = !range.countOnly && kvs.length < count;
  return more === !hasMore ? `"more" is ${more}, expected ${hasMore}` : undefined;
}

/** Whether a reported count agrees with the expected keys. With `mayBeMore` it may be higher, but at most 1 for a single key. */
function isPossibleCount(
  count: number,
  { kvs, mayBeMore }: Effect,
  range: { readonly key: string; readonly rangeEnd?: string },
): boolean {
  return mayBeMore ? count >= kvs.length && (Boolean(range.rangeEnd) || count <= 1) : count === kvs.length;
}

function keysMismatch(shown: readonly KeyValue[], own: readonly KeyValue[], mode: RevisionMode): string | undefined {
  for (let i = 0; i < shown.length || i < own.length; i++) {
    const mismatch = keyMismatch(shown[i], own[i], mode);
    if (mismatch !== undefined) return mismatch;
  }
  return undefined;
}

const FIELDS_WITHOUT_REVISIONS = ['version', 'leaseId'] as const;
const FIELDS = ['modRevision', 'createRevision', ...FIELDS_WITHOUT_REVISIONS] as const;

/** How a key that was shown differs from the store's own. What is unknown on either side does not differ. */
export function keyMismatch(
  shown: KeyValue | undefined,
  own: KeyValue | undefined,
  mode = WITH_REVISIONS,
): string | undefined {
  if (shown === own) return undefined;
  if (shown === undefined || own === undefined || shown.key !== own.key) {
    const [found, expected] = [shown, own].map((kv) => (kv === undefined ? 'no key' : describeKeys([kv])));
    return `it shows ${found}, expected ${expected}`;
  }
  if (shown.value.text !== own.value.text && shown.value !== UNKNOWN_VALUE && own.value !== UNKNOWN_VALUE) {
    return `${own.key} is ${quote(shown.value.text)}, expected ${quote(own.value.text)}`;
  }
  for (const field of mode.hasRevisions ? FIELDS : FIELDS_WITHOUT_REVISIONS) {
    if (shown[field] === own[field] || shown[field] === UNKNOWN || own[field] === UNKNOWN) continue;
    return `${own.key} has ${field} ${shown[field]}, expected ${own[field]}`;
  }
  return undefined;
}
