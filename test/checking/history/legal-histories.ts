/*
 * Histories that a correct etcd made: runs of `check` on complete members, and recordings of scripts/record-histories.ts.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { revisionOf } from '../../../src/checking/history/etcd-operation.ts';
import type { HistoryOptions } from '../../../src/checking/history/judge-etcd.ts';
import { explanationText, judgeHistory, type OperationHistory, readJsonHistory } from '../../../src/checking/index.ts';
import { Streams } from '../../../src/engine/index.ts';
import { readTextFile } from '../../../src/host/files/text-file.ts';
import { CHECKED_FAULTS } from '../../../src/search/members/drawn-faults.ts';
import { drawSchedule } from '../../../src/search/members/random-schedule.ts';
import { runSchedule } from '../../../src/search/members/run.ts';

/** The operator's compactions and deletions are not in a history. */
const ACTIONS = CHECKED_FAULTS.filter((name) => name !== 'compact' && name !== 'delete-keys');
/** Far below the default, so that a history with many lost writes is soon undecided. */
const LIMIT = 5000;
const RECORDINGS = process.env['ETCDSIM_HISTORIES'] ?? fileURLToPath(new URL('recordings', import.meta.url));

export function simulatedHistory(number: number): OperationHistory {
  return runSchedule(drawSchedule(new Streams('histories').stream(String(number)), { actions: ACTIONS })).history!;
}

export function realHistories(): OperationHistory[] {
  return readdirSync(RECORDINGS).map((name) =>
    readJsonHistory(readTextFile(join(RECORDINGS, name), { expected: 'a history' })),
  );
}

/** The history as if the recording had begun halfway, with a store that was not empty. */
export function secondHalf({ operations, watches }: OperationHistory): OperationHistory {
  const half = Math.floor(Math.max(...operations.map(({ outcome }) => revisionOf(outcome))) / 2);
  const isLate = (revision: number): boolean => revision === 0 || revision > half;
  return { operations: operations.filter(({ outcome }) => isLate(revisionOf(outcome))), watches };
}

/** Returns `linearizable`, `undecided`, or a description of the violation. */
export function verdictOf(history: OperationHistory, options: HistoryOptions = {}): string {
  const { verdict, explanation, violations } = judgeHistory(
    { format: 'operations', ...history },
    { limit: LIMIT, ...options },
  );
  return violations[0]?.text ?? (explanation ? explanationText(explanation, 'us') : verdict);
}
