/*
 * Lets a program name a plug-in by its file in `runSweep`, as the command line does (cli/scenario-plug-ins.ts). The parser only knows the
 * name that a plug-in declares, so this file replaces paths by names.
 *
 * Unlike the command line, the library loads only the *listed* files: those that the program passes in `plugInFiles`.
 *
 * Example: with `plugInFiles: ['./mine.ts']`, the axis `balancer: ['round-robin', './mine.ts']` gets the values `round-robin` and `mine`.
 */

import { resolve } from 'node:path';
import { describePlugIns } from '../../host/jobs/describe.ts';
import type { SweepOptions } from '../../host/jobs/sweep.ts';
import { namedFiles, type Setting } from '../../scenario/index.ts';
import { FILE_IN_VALUE } from '../scenario-plug-ins.ts';

/**
 * Replaces each listed file by the name of its plug-in. A path in the scenario starts from `folder`, and any other path from the
 * current folder.
 *
 * @returns the changed options, and the files that are named as a choice but not listed
 */
export async function withNamesOfListedFiles(
  options: SweepOptions,
): Promise<{ readonly options: SweepOptions; readonly unlisted: readonly string[] }> {
  const { text, fileName, set = [], axes = [], baseline, plugIns: listed = [], folder = '.' } = options;

  // Find the files. The key `plug-ins` only lists files, and chooses nothing.
  const isChoice = ({ path }: { readonly path: string }): boolean => !path.startsWith('plug-ins');
  const values = [
    ...set.filter(isChoice).map(({ value }) => value),
    ...axes.filter(isChoice).flatMap(({ values }) => values),
  ];
  const inScenario = namedFiles(text, fileName);
  const named = [
    ...values.flatMap((value) => value.match(FILE_IN_VALUE) ?? []).map((file) => ({ file, path: resolve(file) })),
    ...[...inScenario.chosen.map(({ file }) => file), ...inScenario.inAxes].map((file) => ({
      file,
      path: resolve(folder, file),
    })),
  ];
  const unlisted = [...new Set(named.filter(({ path }) => !listed.includes(path)).map(({ file }) => file))];
  if (!named.some(({ path }) => listed.includes(path))) return { options, unlisted };

  const described = await describePlugIns(listed);
  const nameOf = (file: string, from = '.'): string =>
    described.find((plugIn) => resolve(plugIn.file) === resolve(from, file))?.name ?? file;
  const withNames = (value: string): string => value.replace(FILE_IN_VALUE, (file) => nameOf(file));

  // The scenario's text stays as it is, so settings replace its files. They come first, so that the program's settings win.
  const derived: Setting[] = inScenario.chosen
    .filter(({ file }) => listed.includes(resolve(folder, file)))
    .map(({ at, file }) => ({ path: at, value: nameOf(file, folder), isDerived: true }));
  if (inScenario.inAxes.length > 0) {
    const plugInNames = Object.fromEntries(inScenario.inAxes.map((file) => [file, nameOf(file, folder)]));
    derived.push({ path: 'plug-ins', value: JSON.stringify(inScenario.plugIns), isDerived: true, plugInNames });
  }
  const changed = {
    set: [...derived, ...set.map((each) => (isChoice(each) ? { ...each, value: withNames(each.value) } : each))],
    axes: axes.map((axis) => (isChoice(axis) ? { ...axis, values: axis.values.map(withNames) } : axis)),
    baseline: baseline?.replace(/(?<==).*/, withNames),
  };
  return { options: { ...options, ...changed }, unlisted };
}
