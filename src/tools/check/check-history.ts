/*
 * `etcdsim check --history`: reads a recorded history from a file, or from the folder of a report of etcd's robustness tests, and prints
 * the verdict of checking/history/.
 */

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
} from '../../checking/index.js';
import { EXIT, UsageError } from '../../cli/failure.js';
import { layoutColumns, print, printStderr, printText } from '../../cli/output/output.js';
import type { Session } from '../../cli/session.js';
import { readTextFile } from '../../host/files/text-file.js';
import { toJson } from '../../report/json.js';
import { countedInDigits } from '../../words/number.js';

/** The number of violations to print, since one bug often violates a property in every watch. The JSON has all violations. */
const MAX_VIOLATIONS = 3;

export async function checkHistory(session: Session, path: string, format: 'table' | 'json'): Promise<void> {
  const history = readAt(path);
  const isEmpty =
    history.format === 'jepsen'
      ? history.records.length === 0
      : history.operations.length + history.watches.length === 0;
  if (isEmpty) throw new UsageError(`${path}: has no operation that could be checked`, 'was the export complete?');

  const judgement = judgeHistory(history);
  const { verdict, operations, partitions, explanation, violations, judged, notJudged = [], excused = [] } = judgement;
  const passed = verdict === 'linearizable' && violations.length === 0;
  if (!passed) session.setExitCode(EXIT.checkFailed);

  // etcd's 64-bit lease ids do not fit into a number, so they were replaced for the check. The output shows the original ids.
  const withLeaseIds = (text: string): string =>
    (history.format === 'operations' && history.leaseIds?.restoreIn(text)) || text;
  if (format === 'json') {
    await print(
      withLeaseIds(
        toJson({ passed, verdict, operations, partitions, explanation, violations, judged, notJudged, excused }),
      ),
    );
    return;
  }
  await printText(withLeaseIds(`${linesOf(judgement).join('\n')}\n`));
  if (verdict === 'undecided' && violations.length === 0) {
    printStderr('hint: neither a valid order nor a contradiction was found');
    if (history.format === 'operations')
      printStderr('hint: a watch on all keys would show which unanswered writes took effect');
  }
}

function linesOf(judgement: HistoryJudgement): string[] {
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
  if (explanation !== undefined) lines.push(explanationText(explanation, time, layoutColumns()));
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
