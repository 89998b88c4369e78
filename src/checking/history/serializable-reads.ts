/*
 * Judges the serializable reads of a history that has revisions. judge-etcd.ts calls it.
 *
 * A serializable read may be old, but not *invented*: what it shows must have been in the store at the revision of its header, and
 * the operation that made this revision must have begun before the read returned. Source: etcd API guarantees.
 *
 * These reads have no place in the order of the other operations, but they restrict that order. Example: `delete a` and `delete b`
 * got no response, and made the revisions 4 and 5. A read that shows `a` at revision 4 is right, and says that `b` went first. So the
 * reads are checked during the search for an order, and not against the one order that a search happens to find.
 */
import { groupBy } from '../../engine/index.js';
import { stepKnown } from './etcd-model.js';
import {
  type EtcdOperation,
  isKeyRequest,
  isStale,
  type KeyResponse,
  revisionOf,
  type TimedEtcdOperation,
} from './etcd-operation.js';
import { type EtcdState, WITH_REVISIONS } from './etcd-state.js';
import { countWhile } from './lists.js';
import { certaintyOf, type RecordedOperation } from './recorded-operation.js';
import { type SearchResult, search } from './search.js';
import type { SequentialModel } from './sequential-model.js';

/** What `search` takes: the linearizable operations of a history, their model, and how many configurations it may try. */
export interface SearchProblem {
  readonly operations: readonly TimedEtcdOperation[];
  readonly model: SequentialModel<EtcdOperation, EtcdState>;
  readonly limit: number;
}

interface SerializableRead {
  readonly op: EtcdOperation;
  /** The revision in the header of its response. */
  readonly revision: number;
  readonly returned: number;
}

/** The serializable reads that have a response, sorted by revision. */
export function serializableReadsOf(records: readonly RecordedOperation[]): SerializableRead[] {
  const reads: SerializableRead[] = [];
  for (const record of records) {
    const { request, outcome, returnedUs = Number.POSITIVE_INFINITY } = record;
    if (!isKeyRequest(request) || !isStale(request) || certaintyOf(record) !== 'answered') continue;
    const op = { request, response: outcome as KeyResponse, record, isReadOnly: true };
    reads.push({ op, revision: revisionOf(outcome), returned: returnedUs });
  }
  return reads.sort((a, b) => a.revision - b.revision);
}

/**
 * Looks for an order in which the operations are linearizable, and in which none of the reads is invented.
 *
 * An order ends with the last linearizable response, so a read of a later revision is not judged.
 */
export function searchWithReads(problem: SearchProblem, reads: readonly SerializableRead[]): SearchResult['kind'] {
  const { operations, model, limit } = problem;
  const { initial } = model;
  if (reads.some((read) => read.revision <= initial.revision && !shows(read, initial))) return 'not-linearizable';

  const readsByRevision = groupBy(reads, ({ revision }) => revision);
  const invocations = new Map(operations.map(({ op, invoked }) => [op, invoked]));
  const step = (state: EtcdState, op: EtcdOperation): EtcdState | undefined => {
    const next = model.step(state, op);
    if (next === undefined || next === state) return next;
    const isRight = (read: SerializableRead): boolean => invocations.get(op)! <= read.returned && shows(read, next);
    return (readsByRevision.get(next.revision) ?? []).every(isRight) ? next : undefined;
  };
  return search(operations, { ...model, step }, limit).kind;
}

/**
 * The first read that no order explains together with the reads before it, preceded by the operation that made its revision.
 *
 * @param reads those for which `searchWithReads` found no order
 * @param order positions in `problem.operations`: an order in which they are linearizable without the reads
 */
export function blameInventedRead(
  problem: SearchProblem,
  reads: readonly SerializableRead[],
  order: readonly number[],
): readonly { readonly op: EtcdOperation }[] {
  const isExplainedUpTo = (last: number): boolean =>
    searchWithReads(problem, reads.slice(0, last + 1)) !== 'not-linearizable';
  const invented = reads[countWhile([...reads.keys()], isExplainedUpTo)]!;

  let state = problem.model.initial;
  let maker: TimedEtcdOperation | undefined;
  for (const position of order) {
    if (state.revision >= invented.revision) break;
    maker = problem.operations[position]!;
    state = problem.model.step(state, maker.op)!;
  }
  return maker === undefined ? [invented] : [maker, invented];
}

function shows({ op }: SerializableRead, state: EtcdState): boolean {
  return stepKnown(state, op, WITH_REVISIONS) !== undefined;
}
