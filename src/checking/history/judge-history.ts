/*
 * The entry point for checking a history, the recorded calls of clients with their times and responses: detects the file's
 * format, and runs every check that applies to it.
 */
import type { WatchEvent } from '../../model/api/index.ts';
import type { Violation } from '../invariants/index.ts';
import { partsOf, revisionOf } from './etcd-operation.ts';
import { HistoryError } from './history-error.ts';
import { type RegisterRecord, readJepsenLog, USE_HISTORY_TXT } from './jepsen-log.ts';
import { type OperationHistory, readJsonHistory } from './json-format.ts';
import { type HistoryOptions, judgeWithWatches } from './judge-etcd.ts';
import { judgeRegisters } from './judge-registers.ts';
import { certaintyOf, type RecordedOperation } from './recorded-operation.ts';
import { judgedCounts, unjudgedParts } from './scope.ts';
import { judgeSessions } from './sessions.ts';
import type { HistoryTime, HistoryVerdict } from './verdict.ts';
import { eventsOf, judgeWatches, type RecordedWatch } from './watch-guarantees.ts';

/** The content of a history file. */
export type History =
  | { readonly format: 'jepsen'; readonly records: readonly RegisterRecord[] }
  | ({ readonly format: 'operations' } & OperationHistory);

export interface HistoryJudgement extends HistoryVerdict {
  /** The unit of the times in the explanation. */
  readonly time: HistoryTime;
  /** Violated properties of sessions and watches. */
  readonly violations: readonly Violation[];
  /** How many responses of each kind the judge looked at. */
  readonly judged: Readonly<Record<string, number>>;
}

/**
 * Reads a history as JSON if it begins with `{` or `[`, and otherwise as a Jepsen log.
 *
 * @throws HistoryError if it does not follow that format
 */
export function readHistory(content: string, file = 'history'): History {
  if (/^[\s[(]*(?:#[\w.]+\s*)?\{\s*:/.test(content))
    throw new HistoryError(file, [{ line: 1, text: `expected a Jepsen log or JSON, found EDN; ${USE_HISTORY_TXT}` }]);
  if (!/^\s*[{[]/.test(content)) return { format: 'jepsen', records: readJepsenLog(content, file) };
  return { format: 'operations', ...readJsonHistory(content, file) };
}

/** Checks a history for linearizability and, if it has etcd operations, for the session and watch guarantees. */
export function judgeHistory(history: History, options: HistoryOptions = {}): HistoryJudgement {
  if (history.format === 'jepsen') {
    const judged = { 'register operations': history.records.length };
    return { ...judgeRegisters(history.records, options.limit), time: 'line', violations: [], judged };
  }
  const { operations, hasAllGrants = false } = history;
  const watches = history.watches.map(withTrueStart);
  const watchViolations = judgeWatches(watches, acknowledgedEvents(operations));
  // Watches that are wrong in themselves say nothing about the order.
  const soundWatches = watchViolations.length === 0 ? watches : [];
  const verdict = judgeWithWatches(operations, soundWatches, { hasAllGrants, ...options });
  return {
    ...verdict,
    time: 'us',
    violations: [...judgeSessions(operations), ...watchViolations],
    judged: judgedCounts(history),
    notJudged: [...(verdict.notJudged ?? []), ...unjudgedParts(history)],
  };
}

/** etcd registers a watch before it reads the revision for `created`, so the first events may be from that revision or earlier. */
function withTrueStart(watch: RecordedWatch): RecordedWatch {
  const [created] = watch.observations;
  const [first] = eventsOf(watch);
  if (watch.startRevision || created?.kind !== 'created' || first === undefined) return watch;
  const isResumedFirst =
    watch.observations.find(({ kind }) => kind === 'resumed' || kind === 'events')?.kind === 'resumed';
  return isResumedFirst || first.kv.modRevision > created.revision
    ? watch
    : { ...watch, startRevision: first.kv.modRevision };
}

/** The acknowledged puts as events, which certainly happened. The response to a delete does not name the deleted keys. */
export function acknowledgedEvents(records: readonly RecordedOperation[]): WatchEvent[] {
  return records.flatMap((record) => {
    const { request, outcome } = record;
    if (certaintyOf(record) !== 'answered' || (request.kind !== 'put' && request.kind !== 'txn')) return [];
    if (outcome?.kind !== 'put' && outcome?.kind !== 'txn') return [];
    const modRevision = revisionOf(outcome);
    return partsOf(request, outcome).flatMap(({ operation }): WatchEvent[] => {
      if (operation.kind !== 'put' || modRevision === 0) return [];
      const { key, value, leaseId = 0 } = operation;
      // The response does not show creation and version: 0 means unknown.
      return [{ type: 'put', kv: { key, value, modRevision, createRevision: 0, version: 0, leaseId } }];
    });
  });
}
