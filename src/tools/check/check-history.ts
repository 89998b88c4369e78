import {
  explanationText,
  type History,
  HistoryError,
  judgeHistory,
  readHistory,
  violationText,
} from '../../checking/index.js';
import { EXIT, UsageError } from '../../cli/failure.js';
import { print, printStderr, printText } from '../../cli/output.js';
import type { Session } from '../../cli/session.js';
import { toJson } from '../../report/json.js';
import { readTextFile } from '../../run/text-file.js';

export async function checkHistory(session: Session, path: string, format: 'table' | 'json'): Promise<void> {
  let history: ReturnType<typeof readHistory>;
  try {
    history = readHistory(readTextFile(path, { expected: 'a history' }), path);
  } catch (error) {
    if (error instanceof HistoryError) throw new UsageError(error.message);
    throw error;
  }
  if (isEmpty(history)) {
    throw new UsageError(`${path}: has no operation that could be checked`, 'was the export complete?');
  }
  const { verdict, operations, partitions, explanation, time, violations } = judgeHistory(history);
  if (verdict === 'not-linearizable' || violations.length > 0) session.setExitCode(EXIT.checkFailed);
  if (format === 'json') {
    await print(toJson({ verdict, operations, partitions, explanation, violations }));
    return;
  }
  const lines = [`${verdict}: ${operations} operations on ${partitions} ${partitions === 1 ? 'object' : 'objects'}`];
  if (explanation !== undefined) lines.push(explanationText(explanation, time));
  for (const violation of violations) lines.push(violationText(violation));
  await printText(`${lines.join('\n')}\n`);
  if (verdict === 'undecided') {
    printStderr('hint: the search reached its limit before it found a valid order or a contradiction');
    session.setExitCode(EXIT.checkFailed);
  }
}

function isEmpty(history: History): boolean {
  if (history.format === 'jepsen') return history.records.length === 0;
  return history.operations.length === 0 && history.watches.length === 0;
}
