/*
 * `etcdsim check --history`: reads a recorded history from a file, or from the folder of a report of etcd's robustness tests, and prints
 * the verdict of checking/history/.
 */

import { EXIT } from '../../cli/failure.ts';
import { layoutColumns, print, printStderr, printText } from '../../cli/output/output.ts';
import type { Session } from '../../cli/session.ts';
import { inWorker } from './check-in-worker.ts';

export async function checkHistory(session: Session, path: string, format: 'table' | 'json'): Promise<void> {
  const { passed, text, hints } = await inWorker({ kind: 'history', path, format, columns: layoutColumns() }).catch(
    (error: Error) => {
      // The hints of that error are about scenarios, except for the last.
      if (error.name === 'OutOfMemory')
        error.message = `${path}: ${error.message.replace(/\n.*\nhint: or /s, '\nhint: ')}`;
      throw error;
    },
  );
  if (!passed) session.setExitCode(EXIT.checkFailed);
  await (format === 'json' ? print(text) : printText(text));
  for (const hint of hints) printStderr(`hint: ${hint}`);
}
