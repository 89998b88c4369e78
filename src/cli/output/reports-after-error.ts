/*
 * Deals with the files of `--junit` and `--report` when an error or a violated invariant has ended a command. Such a command never
 * gets to write them, so a CI server would otherwise show the passing reports of an earlier command.
 */

import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { junitXml } from '../../report/junit.ts';
import { EXIT, explain } from '../failure.ts';
import { checkWritable, makeFolder } from './out-files.ts';
import { printStderr } from './output.ts';
import { REPORT_FILE } from './report-file.ts';
import { isDisposable, JUNIT_FILE, writeSingleFile } from './single-file.ts';
import { statIfExists } from './whole-file.ts';

export interface FailedCommand {
  readonly args: readonly string[];
  readonly exitCode: number;
  /** The error as it was printed. */
  readonly text: string;
  /** Whether the command line could not be parsed. The word after `--junit` may then have been meant as the scenario. */
  readonly isFromParser: boolean;
  /** When the command began, as `Date.now()` gives it. */
  readonly startedMs: number;
}

/** The name of the one failed test, by exit code. */
const TEST_NAMES: Readonly<Record<number, string>> = {
  [EXIT.checkFailed]: 'invariants',
  [EXIT.badInput]: 'input error',
  [EXIT.ourBug]: 'internal error',
};

/** Writes the error into the JUnit file, and warns of an outdated HTML report. It throws nothing. */
export async function updateReportsAfter(command: FailedCommand): Promise<void> {
  const { junit, report, out } = outputPaths(command.args);
  if (junit !== undefined) {
    await writeFailure(command, { file: junit, out }).catch((cause: unknown) => {
      // The path of `--junit` may be the very thing that the command has refused.
      const { text } = explain(cause);
      if (text !== command.text) printStderr(text);
    });
  }
  if (report === undefined) return;
  const earlier = await statIfExists(report).catch(() => undefined);
  const isOld = earlier?.isFile() && earlier.size > 0 && Math.floor(earlier.mtimeMs) <= command.startedMs;
  if (isOld && (await isDisposable(REPORT_FILE, report).catch(() => false)))
    printStderr(`warning: ${report} was not updated`);
}

/** Reads the paths from the arguments themselves, since the error may have stopped the command's own parser before it reached them. */
function outputPaths(args: readonly string[]): Partial<Record<'junit' | 'report' | 'out', string>> {
  const path = { type: 'string' } as const;
  const { values } = parseArgs({ args: [...args], strict: false, options: { junit: path, report: path, out: path } });
  const isPath = (value: unknown): boolean => typeof value === 'string' && !value.startsWith('-');
  return Object.fromEntries(Object.entries(values).filter(([, value]) => isPath(value)));
}

async function writeFailure(
  command: FailedCommand,
  { file, out }: { readonly file: string; readonly out: string | undefined },
): Promise<void> {
  const { exitCode, text } = command;
  await checkWritable('--junit', file, out);
  // A violated invariant is the result of a valid command. After an error, the path itself may be a slip, as in `run --junit my.yaml`.
  if (exitCode !== EXIT.checkFailed && !(await isMeantForJunit(file, command))) return;

  const failure = { message: text.split('\n')[0]!, details: text };
  const test = { name: TEST_NAMES[exitCode]!, skipped: undefined, failure };
  // The file may lie in the folder of `--out`, which the command has not created yet.
  await makeFolder(dirname(file));
  await writeSingleFile(JUNIT_FILE, file, junitXml([{ name: 'etcdsim', cases: [test] }]));
  printStderr(`written: ${file}`);
}

/** Whether a file is new, or is an earlier JUnit report. */
async function isMeantForJunit(file: string, { isFromParser }: FailedCommand): Promise<boolean> {
  const existing = await statIfExists(file);
  // After `run --junit hello`, a new file named hello would hide the built-in scenario.
  if (existing === undefined) return !isFromParser || file.endsWith('.xml');
  return existing.isFile() && existing.size > 0 && (await isDisposable(JUNIT_FILE, file));
}
