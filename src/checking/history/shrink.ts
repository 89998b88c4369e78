import { search } from './search.ts';
import type { SequentialModel, TimedOperation } from './sequential-model.ts';

/** What shrinking needs to know about a type of operation. */
export interface Judge<Op> {
  /** The model against which to check these operations. Called for each attempt, since a model may look ahead in them. */
  model(operations: readonly TimedOperation<Op>[]): SequentialModel<Op, unknown>;
  /** The operation without its response; undefined if it then says nothing. */
  withoutAnswer(op: Op): Op | undefined;
}

/** The number of search states that all attempts of one call may try in total. */
const SHRINK_LIMIT = 400_000;

/**
 * Shrinks a history that is not linearizable to a minimal set of operations that contradict each other.
 *
 * An operation is left out by forgetting its response, so that it may have happened at any time after its start, or never.
 * The remaining operations therefore contradict each other whatever the others did. A smaller contradiction may exist
 * elsewhere. Source: delta debugging, Zeller & Hildebrandt 2002.
 *
 * @param stuckTime the time at which the search for a linearization got stuck
 * @returns operations with a known answer, sorted by invocation
 */
export function shrink<Op>(
  operations: readonly TimedOperation<Op>[],
  judge: Judge<Op>,
  stuckTime: number,
): readonly TimedOperation<Op>[] {
  let budget = SHRINK_LIMIT;
  const begun = operations.filter(({ invoked }) => invoked <= stuckTime);
  const candidates = begun.filter(({ returned }) => returned <= stuckTime);
  const contradicts = (kept: ReadonlySet<TimedOperation<Op>>): boolean => {
    if (budget <= 0) return false;
    const part = begun.flatMap((operation) => weakened(operation, kept.has(operation), judge));
    const limit = Math.max(100, Math.min(budget, 20_000));
    const result = search(part, judge.model(part), limit);
    // Searching a long history takes time even if the search never branches.
    budget -= part.length / 10 + (result.kind === 'undecided' ? limit : result.steps);
    return result.kind === 'not-linearizable';
  };
  // Reads are removed first: the writes that stay explain where each value comes from.
  const isRead = ({ op }: TimedOperation<Op>): boolean => judge.withoutAnswer(op) === undefined;
  const ordered = candidates.sort((a, b) => a.invoked - b.invoked);
  const withFewReads = minimal(ordered, isRead, contradicts);
  return minimal(withFewReads, () => true, contradicts);
}

/** Leaves out ever smaller groups of the removable elements, as long as the rest `contradicts`. */
function minimal<T>(
  elements: readonly T[],
  isRemovable: (element: T) => boolean,
  contradicts: (kept: ReadonlySet<T>) => boolean,
): readonly T[] {
  let kept = elements;
  for (let size = Math.ceil(kept.length / 2); size >= 1;) {
    let hasChanged = false;
    const removable = kept.filter(isRemovable);
    for (let from = 0; from < removable.length; from += size) {
      const chunk = new Set(removable.slice(from, from + size));
      const rest = kept.filter((element) => !chunk.has(element));
      if (!contradicts(new Set(rest))) continue;
      kept = rest;
      hasChanged = true;
    }
    if (size === 1 && !hasChanged) break;
    size = size === 1 ? 1 : Math.floor(size / 2);
  }
  return kept;
}

/** The operation itself if it is kept; otherwise the operation without its response, or nothing for a read. */
function weakened<Op>(operation: TimedOperation<Op>, isKept: boolean, judge: Judge<Op>): TimedOperation<Op>[] {
  if (isKept || operation.returned === Number.POSITIVE_INFINITY) return [operation];
  const op = judge.withoutAnswer(operation.op);
  return op === undefined ? [] : [{ op, invoked: operation.invoked, returned: Number.POSITIVE_INFINITY }];
}
