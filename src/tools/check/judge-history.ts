/* Reads a recorded history and judges it. This runs in a worker thread, since only a thread can fill its heap without ending the process. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  explanationText,
  type History,
  HistoryError,
  type HistoryJudgement,
  judgeHistory,
  type ReportFile,
  readHistory,
  readRobustnessReport,
  violationText,
} from '../../checking/index.ts';
import { UsageError } from '../../cli/failure.ts';
import { readTextFile } from '../../host/files/text-file.ts';
import { toJson } from '../../report/json.ts';
import { countedInDigits } from '../../words/number.ts';

/** The number of violations to print, since one bug often violates a property in every watch. The JSON has all violations. */
const MAX_VIOLATIONS = 3;

export interface HistoryJob {
  readonly path: string;
  readonly format: 'table' | 'json';
  /** The width of the text. */
  readonly columns: number;
}

export interface JudgedHistory {
  readonly passed: boolean;
  /** What to print, in the job's format. */
  readonly text: string;
  readonly hints: readonly string[];
}

export function judgeHistoryAt({ path, format, columns }: HistoryJob): JudgedHistory {
  const history = readAt(path);
  const isEmpty =
    history.format === 'jepsen'
      ? history.records.length === 0
      : history.operations.length + history.watches.length === 0;
  if (isEmpty) throw new UsageError(`${path}: has no operation that could be checked`, 'was the export complete?');

  const judgement = judgeHistory(history);
  const { verdict, operations, partitions, explanation, violations, judged, notJudged = [], excused = [] } = judgement;
  const passed = verdict === 'linearizable' && violations.length === 0;

  // etcd's 64-bit lease ids do not fit into a number, so they were replaced for the check. The output shows the original ids.
  const withLeaseIds = (text: string): string =>
    (history.format === 'operations' && history.leaseIds?.restoreIn(text)) || text;
  if (format === 'json') {
    const text = toJson({
      passed,
      verdict,
      operations,
      partitions,
      explanation,
      violations,
      judged,
      notJudged,
      excused,
    });
    return { passed, text: withLeaseIds(text), hints: [] };
  }
  const hints: string[] = [];
  if (verdict === 'undecided' && violations.length === 0) {
    hints.push('neither a valid order nor a contradiction was found');
    if (history.format === 'operations')
      hints.push('a watch on all keys would show which unanswered writes took effect');
  }
  return { passed, text: withLeaseIds(`${linesOf(judgement, columns).join('\n')}\n`), hints };
}

function linesOf(judgement: HistoryJudgement, columns: number): string[] {
  const {
    verdict,
    operations,
    partitions,
    explanation,
    time,
    violations,
    judged,
    notJudged = [],
    excused = [],
  } = judgement;
  const word = explanation === undefined && violations.length > 0 ? 'illegal' : verdict;
  const lines = [
    `${word}: ${countedInDigits(operations, 'operation')} on ${partitions} ${partitions === 1 ? 'object' : 'objects'}`,
  ];
  if (explanation !== undefined) lines.push(explanationText(explanation, time, columns));
  const byTime = [...violations].sort((a, b) => a.atUs - b.atUs);
  for (const violation of byTime.slice(0, MAX_VIOLATIONS)) lines.push(violationText(violation));
  if (violations.length > MAX_VIOLATIONS)
    lines.push(`and ${violations.length - MAX_VIOLATIONS} more; --format json has all`);
  if (lines.length > 1) return lines;

  // Without a violation, say what was checked and what was not.
  const counts = Object.entries(judged).map(([kind, count]) => `${kind} (${count})`);
  if (verdict === 'linearizable') lines.push(`judged: ${counts.join(', ') || 'nothing'}`);
  return [...lines, ...excused.map((text) => `excused: ${text}`), ...notJudged.map((text) => `not judged: ${text}`)];
}

function readAt(path: string): History {
  try {
    if (existsSync(path) && statSync(path).isDirectory())
      return { format: 'operations', ...readRobustnessReport(reportFilesIn(path)) };
    const content = readTextFile(path, { expected: 'a history' });
    if (/^\s*\{\s*"(ClientId|Request)"/.test(content)) {
      throw new UsageError(
        `${path}: expected a whole history, found one client's part of a robustness report`,
        'name the folder that holds client-1, client-2 and so on',
      );
    }
    return readHistory(content, path);
  } catch (error) {
    if (error instanceof HistoryError) throw new UsageError(error.message);
    throw error;
  }
}

function reportFilesIn(folder: string): ReportFile[] {
  const files: ReportFile[] = [];
  for (const name of readdirSync(folder).sort()) {
    const client = /^client-(\d+)$/.exec(name)?.[1];
    if (client === undefined) continue;
    for (const kind of ['operations', 'watch'] as const) {
      const path = join(folder, name, `${kind}.json`);
      if (existsSync(path))
        files.push({ path, client, kind, content: readTextFile(path, { expected: "a client's report" }) });
    }
  }
  if (files.length > 0) return files;
  throw new UsageError(
    `${folder}: expected a history, found a folder without client-N/operations.json`,
    "name a file, or the folder of one report of etcd's robustness tests",
  );
}
