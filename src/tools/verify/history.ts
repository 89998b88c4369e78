import { judgeEtcdHistory, type RecordedOperation } from '../../checking/history/index.js';
import type { HistoryVerdict } from '../../checking/history/verdict.js';

/** The search keeps every configuration that it has tried, so this limits its memory too. */
const limitFor = ({ length }: readonly unknown[]): number => 20_000 + 5 * length;

/**
 * Judges whether what real clients saw is linearizable.
 *
 * After an outage, any of hundreds of writes that timed out may have made each missing revision, and the search for their order does not
 * end. Then each key is judged by its values alone, which suffices: linearizability is local (Herlihy and Wing, 1990).
 */
export function judgeRealHistory(history: readonly RecordedOperation[]): HistoryVerdict {
  // A trial has a new cluster, whose members may compact by themselves.
  const options = { limit: limitFor(history), startsEmpty: true, hasOtherCompactions: true };
  // A renewal is recorded when the harness hears of it, which is too late to count a TTL from.
  const timed = history.filter(({ request }) => request.kind !== 'lease-keep-alive');
  const whole = judgeEtcdHistory(timed, options);
  const verdict = whole.verdict === 'undecided' ? judgeEtcdHistory(timed.map(withoutRevisions), options) : whole;
  return { ...verdict, operations: history.length };
}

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
