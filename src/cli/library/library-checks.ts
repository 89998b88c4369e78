/*
 * Warns a program of the checks in its scenario that the library does not judge. The library returns metrics, and leaves it to the
 * program to assert on them. It also loads no file of its own accord, so the invariants under `plug-ins` do not run.
 */

import { basename } from 'node:path';
import { assertionTextsIn } from '../../analysis/judging/cell-assertions.ts';
import { valueAt } from '../../scenario/path.ts';
import { plugInFilesInAxes } from '../../scenario/sweep/plug-in-files.ts';
import { warnOnce } from './library-arguments.ts';

/**
 * @param document the scenario's content after `set`
 * @param loadedFiles the files of plug-ins that the program has passed; undefined for a function that takes objects instead
 */
export function warnOfUnjudgedChecks(functionName: string, document: unknown, loadedFiles?: readonly string[]): void {
  for (const text of assertionTextsIn(document)) {
    warnOnce(
      `${functionName} does not judge the assertion "${text}"; check the metric in your program, or use the command line`,
    );
  }

  const loadedNames = loadedFiles?.map((file) => basename(file));
  const remedy = loadedNames ? 'pass the file in plugInFiles' : 'import it, and pass it to parseScenario in plugIns';
  for (const file of [valueAt(document, ['plug-ins']), plugInFilesInAxes(document)].flat()) {
    if (typeof file !== 'string' || loadedNames?.includes(basename(file))) continue;
    warnOnce(
      `${functionName} does not load the scenario's plug-in ${file}, so it checks no invariant in it, unless you ${remedy}`,
    );
  }
}
