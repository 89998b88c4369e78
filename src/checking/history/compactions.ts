/*
 * Which compactions may have happened in a history, and when.
 *
 * An *outside compaction* is one that no recorded client requested, such as etcd's auto-compaction. A history that has compactions is
 * taken to have all of them. In a history without any, an outside compaction may explain whatever is gone.
 */
import { ETCD_ERRORS, type Request } from '../../model/api/index.ts';
import { partsOf, possibleFrom, revisionOf, type TimedEtcdOperation } from './etcd-operation.ts';
import { certaintyOf, type RecordedOperation } from './recorded-operation.ts';

interface Compaction {
  readonly revision: number;
  readonly record: RecordedOperation;
}

export class Compactions {
  /** Whether an outside compaction had to explain something. */
  hasAssumedOutside = false;
  private readonly requested: Compaction[] = [];
  /** The highest revision that an outside compaction may have. */
  private readonly outsideLimit: number;

  /** @param outsideLimit the highest revision that an outside compaction may have even if the history has compactions */
  constructor(records: readonly RecordedOperation[], outsideLimit: number) {
    for (const record of records) {
      const { request } = record;
      if (request.kind === 'compact' && certaintyOf(record) !== 'did-not-happen')
        this.requested.push({ revision: request.revision, record });
    }
    this.outsideLimit = records.some(({ request }) => request.kind === 'compact')
      ? outsideLimit
      : Number.POSITIVE_INFINITY;
  }

  /** Whether the store may have been compacted, by this time, at a revision from `lowest` to `highest`. */
  mayHaveHappened(
    atUs: number,
    { lowest, highest = Number.POSITIVE_INFINITY }: { lowest: number; highest?: number },
  ): boolean {
    const fits = ({ revision, record }: Compaction): boolean =>
      revision >= lowest && revision <= highest && record.invokedUs <= atUs;
    if (this.requested.some(fits)) return true;
    this.hasAssumedOutside ||= lowest <= this.outsideLimit;
    return lowest <= this.outsideLimit;
  }

  /** The highest acknowledged compaction that a member at `memberRevision` must have applied; 0 if there is none. */
  certainAt(memberRevision: number): number {
    let highest = 0;
    for (const { revision, record } of this.requested) {
      const appliedBy = revisionOf(record.outcome);
      if (appliedBy > 0 && appliedBy < memberRevision) highest = Math.max(highest, revision);
    }
    return highest;
  }

  /** The outside compactions that would explain "compacted" errors, as operations that may take effect at any time. */
  outsideOperations(operations: readonly TimedEtcdOperation[]): TimedEtcdOperation[] {
    const revisions = new Set<number>();
    for (const { op, returned } of operations) {
      if (op.kind !== 'refused' || op.error !== ETCD_ERRORS.compacted.text) continue;
      for (const lowest of compactionsAgainst(op.request)) {
        if (lowest <= this.outsideLimit && this.mayHaveHappened(returned, { lowest })) revisions.add(lowest);
      }
    }
    return [...revisions].map((revision) =>
      possibleFrom(Number.MIN_SAFE_INTEGER, { kind: 'unanswered', request: { kind: 'compact', revision } }),
    );
  }
}

/** For each revision that a request names, the lowest compaction that makes it fail. */
export function compactionsAgainst(request: Request): number[] {
  if (request.kind === 'compact') return [request.revision];
  return partsOf(request, undefined).flatMap(({ operation }) =>
    operation.kind === 'range' && operation.revision ? operation.revision + 1 : [],
  );
}
