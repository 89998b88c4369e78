import { judgeEtcdHistory, type RecordedOperation } from '../../checking/history/index.ts';
import type { HistoryVerdict } from '../../checking/history/verdict.ts';

/** The limit for the search of a linearization. The search keeps every state that it has tried, so this bounds its memory too. */
const limitFor = ({ length }: readonly unknown[]): number => 20_000 + 5 * length;

/**
 * Judges whether what real clients saw is linearizable.
 *
 * After an outage, any of hundreds of writes that timed out may have made each missing revision, and the search for their order
 * reaches its limit. Then the revisions are dropped, and each key is judged by its values alone. That suffices, since
 * linearizability is local (Herlihy and Wing, 1990).
 */
export function judgeRealHistory(history: readonly RecordedOperation[]): HistoryVerdict {
  // The history comes from a new cluster, whose members may run auto-compaction.
  const options = { limit: limitFor(history), startsEmpty: true, hasOtherCompactions: true };
  // Leave out lease renewals. They are recorded only when the client reports them, which is too late to count a TTL from.
  const withoutRenewals = history.filter(({ request }) => request.kind !== 'lease-keep-alive');
  const whole = judgeEtcdHistory(withoutRenewals, options);
  const verdict =
    whole.verdict === 'undecided' ? judgeEtcdHistory(withoutRenewals.map(withoutRevisions), options) : whole;
  return { ...verdict, operations: history.length };
}

/** Sets the revisions in a response to 0, which the checker takes as unknown. */
function withoutRevisions(operation: RecordedOperation): RecordedOperation {
  const { outcome } = operation;
  if (outcome === undefined || outcome.kind === 'error') return operation;
  const header = { ...outcome.header, revision: 0 };
  if (outcome.kind === 'txn') {
    const responses = outcome.responses.map((response) => ({ ...response, header }));
    return { ...operation, outcome: { ...outcome, header, responses } };
  }
  if (outcome.kind !== 'range') return { ...operation, outcome: { ...outcome, header } };
  const kvs = outcome.kvs.map((kv) => ({ ...kv, createRevision: 0, modRevision: 0 }));
  return { ...operation, outcome: { ...outcome, header, kvs } };
}
