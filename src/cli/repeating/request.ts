/*
 * Finds what `run`, `sweep` or `compare` is asked to do: its scenarios and options. They come from the command line, or from the
 * `manifest.json` of earlier results (stored-manifest.ts).
 *
 * A manifest that is the only argument of the command that wrote it is *repeated*, with its recorded options. Any other manifest stands
 * for its scenario, with the settings that it ran with. So `compare a/manifest.json b/manifest.json` compares two published designs.
 */

import { basename, isAbsolute } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { UsageError } from '../failure.js';
import { printStderr } from '../output/output.js';
import { isManifest, readScenario, type ScenarioSource, type ValidScenario } from '../scenario-file.js';
import { combinedOptions, type RecordedCommand, typedOptionsOf, valuesOf } from './recorded-command.js';

export interface Request<Options> {
  readonly sources: readonly ScenarioSource[];
  readonly options: Options;
  /** The `command` for the manifest of the results. @param valid the loaded scenario of each source */
  record(valid: readonly ValidScenario[]): Promise<RecordedCommand>;
}

/**
 * @param command the running command
 * @param define makes the same command anew, to read recorded options
 */
export async function requestOf<Options extends { readonly runPlugIns?: true }>(
  names: readonly string[],
  given: Options,
  command: CommandUnknownOpts,
  define: () => CommandUnknownOpts,
): Promise<Request<Options>> {
  const givenOptions = typedOptionsOf(command);
  const sources: ScenarioSource[] = [];
  let recorded: readonly string[] = [];
  let shard: readonly string[] = [];
  for (const name of names) {
    const source = readScenario(name);
    if (!isManifest(source)) {
      sources.push(source);
      continue;
    }
    const { openManifest } = await import('./stored-manifest.js');
    const repeatedBy = names.length === 1 ? command.name() : undefined;
    const runsPlugIns = given.runPlugIns === true;
    const stored = openManifest(source, { repeatedBy, givenOptions, runsPlugIns, say: printStderr });
    sources.push(...stored.sources);
    recorded = stored.options;
    shard = stored.shard === undefined ? [] : [`--shard=${stored.shard}`];
  }
  if (sources.length > 1 && command.name() !== 'compare') {
    throw new UsageError(
      `${names[0]}: expected one scenario, found ${sources.length}`,
      `use etcdsim compare ${names[0]}`,
    );
  }

  const { withFullPaths } = await import('../../scenario/index.js');
  const fullPath = (path: string): string => withFullPaths([{ path, value: '' }], sources[0]!.text)[0]!.path;
  const typed = combinedOptions(recorded, givenOptions, recorded.length > 0 ? fullPath : undefined);
  const isRepeated = recorded.length + shard.length > 0;
  const options = isRepeated ? { ...valuesOf(shard, define()), ...given, ...valuesOf(typed, define()) } : given;
  return { sources, options, record: (valid) => recordOf(sources, valid, typed) };
}

async function recordOf(
  sources: readonly ScenarioSource[],
  valid: readonly ValidScenario[],
  options: readonly string[],
): Promise<RecordedCommand> {
  const { recordedFiles } = await import('./recorded-files.js');
  const scenarios = sources.map(({ shownAs, text }) => ({
    name: isAbsolute(shownAs) ? basename(shownAs) : shownAs,
    text,
  }));
  return { options, scenarios, ...recordedFiles(sources, valid) };
}
