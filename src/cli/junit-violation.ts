/*
 * Writes the file of `--junit` for a command that a violated invariant has ended. Such a command never gets to judge its
 * assertions (assertions.ts), so without this a CI server would show no report, or the passing report of an earlier command.
 */

import { dirname } from 'node:path';
import { junitXml } from '../report/junit.js';
import { makeFolder } from './out-files.js';
import { printStderr } from './output.js';
import { writeWhole } from './whole-file.js';

/** @param details the violation as it was printed, with the command that repeats its run */
export async function writeViolation(file: string, details: string): Promise<void> {
  const failure = { message: details.split('\n')[0]!, details };
  // The file may lie in the folder of `--out`, which the command has not created yet.
  await makeFolder(dirname(file));
  await writeWhole(file, junitXml([{ name: 'etcdsim', cases: [{ name: 'invariants', skipped: undefined, failure }] }]));
  printStderr(`written: ${file}`);
}
