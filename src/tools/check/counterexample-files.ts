/* Stores and prints a *counterexample*: the shrunk steps with which `etcdsim check` has violated a property. */

import { replaceResults } from '../../cli/output/out-folder/replace-results.ts';
import { printStderr } from '../../cli/output/output.ts';
import { SAME_AS_LIBRARY } from '../../search/core/comparison/compare.ts';
import { counterexampleLines } from '../../search/counterexample.ts';
import { shellWord } from '../../words/shell.ts';
import type { LibraryOptions } from './core-only.ts';
import type { Counterexample, ReplayedRun } from './index.ts';

/** Where counterexamples go without `--out`. */
export const COUNTEREXAMPLE_FOLDER = 'counterexamples';

export interface CounterexamplePaths {
  /** The file to replay. */
  readonly path: string;
  /** The SVG file, if one was written. */
  readonly diagram?: string | undefined;
}

/** Writes a counterexample with its diagrams. `inputs` are the files that the command has read. */
export async function writeCounterexample(
  {
    folder,
    name,
    inputs = [],
  }: { readonly folder: string; readonly name: string; readonly inputs?: readonly string[] },
  counterexample: Counterexample,
  run: ReplayedRun,
): Promise<CounterexamplePaths> {
  const [{ toJson }, { mermaidText, shivizLog, spaceTimeSvg }] = await Promise.all([
    import('../../report/json.ts'),
    import('./space-time.ts'),
  ]);
  const files = {
    [`${name}.json`]: toJson(counterexample),
    [`${name}.svg`]: spaceTimeSvg(run),
    [`${name}.mmd`]: mermaidText(run),
    [`${name}.shiviz.log`]: shivizLog(run),
  };
  await replaceResults(folder, files, { owner: 'check', accumulates: true, inputs });
  return { path: `${folder}/${name}.json`, diagram: `${folder}/${name}.svg` };
}

/**
 * Waits for a file about a violation to be written. Commands print a violation only after that, since the text names the files.
 * So if writing fails, as in a read-only folder, the violation is printed here, before the error.
 *
 * @param counterexample undefined if the file, such as a report, shows no violation
 * @param heading the lines to print above the violation
 */
export async function printingIfUnsaved<Result>(
  writing: Promise<Result>,
  counterexample: Counterexample | undefined,
  heading: readonly string[] = [],
): Promise<Result> {
  try {
    return await writing;
  } catch (error) {
    if (counterexample !== undefined) printStderr([...heading, ...counterexampleLines(counterexample)].join('\n'));
    throw error;
  }
}

/** What the stored file does not say, so that the command to replay it has to. */
interface ReplayOptions extends LibraryOptions {
  readonly fixed?: boolean | undefined;
  readonly failIfSlow?: boolean | undefined;
  readonly variantFile?: string | undefined;
  readonly invariants?: readonly string[];
}

/** The counterexample as text for the terminal. The last line is the command that replays it. */
export function counterexampleText(
  counterexample: Counterexample,
  { path, diagram }: CounterexamplePaths,
  options: ReplayOptions = {},
): string {
  const lines = counterexampleLines(counterexample);
  if (counterexample.violation.property === SAME_AS_LIBRARY) {
    lines.push(
      'safety was not judged: the library differs from the port, which may be a bug or may be harmless',
      'hint: add --safety-only to check the library itself against the invariants',
    );
  }
  if (diagram !== undefined) lines.push(`diagram: ${diagram}`);
  return `${lines.join('\n')}\nreplay: ${replayCommandText(path, options)}\n`;
}

export function replayCommandText(
  path: string,
  { raft, safetyOnly, waived = [], variantFile, invariants = [], failIfSlow, fixed }: ReplayOptions,
): string {
  const words = [path];
  if (variantFile !== undefined) words.push('--variant', variantFile);
  for (const file of invariants) words.push('--invariant', file);
  if (raft !== undefined) words.push('--raft', raft);
  if (safetyOnly) words.push('--safety-only');
  for (const property of waived) words.push('--waive', property);
  if (failIfSlow) words.push('--fail-if-slow');
  if (fixed) words.push('--fixed');
  return `etcdsim replay ${words.map(shellWord).join(' ')}`;
}
