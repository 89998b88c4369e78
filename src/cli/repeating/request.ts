/*
 * Finds what `run`, `sweep` or `compare` is asked to do: its scenarios and options. They come from the command line, or from the
 * `manifest.json` of earlier results (stored-manifest.ts).
 *
 * A manifest that is the only argument of the command that wrote it is *repeated*, with its recorded options. Any other manifest stands
 * for its scenario, with the settings that it ran with. So `compare a/manifest.json b/manifest.json` compares two published designs.
 */

import { basename, isAbsolute } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { SweepAxis } from '../../scenario/index.ts';
import { UsageError } from '../failure.ts';
import { printStderr } from '../output/output.ts';
import type { OutFolder } from '../output/results.ts';
import { isManifest, readScenario, type ScenarioSource, type ValidScenario } from '../scenario-file.ts';
import {
  combinedOptions,
  optionsInForceNote,
  type RecordedCommand,
  typedOptionsOf,
  usableOptions,
  valuesOf,
} from './recorded-command.ts';
import type { OpenedManifest } from './stored-manifest.ts';

export interface Request<Options> {
  readonly sources: readonly ScenarioSource[];
  readonly options: Options;
  /**
   * Gives the `command` for the manifest of the results, and adds the copies of the plug-ins to their folder. Undefined without `--out`.
   *
   * @param valid the loaded scenario of each source
   */
  record(valid: readonly ValidScenario[], out: OutFolder): Promise<RecordedCommand | undefined>;
}

interface GivenOptions {
  readonly runPlugIns?: true;
  readonly out?: string;
  readonly report?: string;
  readonly vary?: readonly SweepAxis[];
}

/**
 * @param command the running command
 * @param define makes the same command anew, to read recorded options
 */
export async function requestOf<Options extends GivenOptions>(
  names: readonly string[],
  given: Options,
  command: CommandUnknownOpts,
  define: () => CommandUnknownOpts,
): Promise<Request<Options>> {
  const givenOptions = typedOptionsOf(command);
  const sources: ScenarioSource[] = [];
  const manifests: OpenedManifest[] = [];
  for (const name of names) {
    const source = readScenario(name);
    if (!isManifest(source)) {
      sources.push(source);
      continue;
    }
    const { openManifest } = await import('./stored-manifest.ts');
    const repeatedBy = names.length === 1 ? command.name() : undefined;
    const runsPlugIns = given.runPlugIns === true;
    const stored = openManifest(source, { repeatedBy, givenOptions, runsPlugIns, say: printStderr });
    sources.push(...stored.sources);
    manifests.push(stored);
  }
  if (sources.length > 1 && command.name() !== 'compare') {
    throw new UsageError(
      `${names[0]}: expected one scenario, found ${sources.length}`,
      `use etcdsim compare ${names[0]}`,
    );
  }

  const requestWith = (options: Options, typed: readonly string[]): Request<Options> => ({
    sources,
    options,
    record: async (valid, out) => (out.folder === undefined ? undefined : recordOf(sources, { valid, typed, out })),
  });
  const stored = manifests.at(-1);
  if (stored === undefined) return requestWith(given, combinedOptions([], givenOptions));

  // Combine the recorded options with the given ones, and say which recorded ones are left.
  const { withFullPaths } = await import('../../scenario/index.ts');
  const fullPath = (path: string): string => withFullPaths([{ path, value: '' }], sources[0]!.text)[0]!.path;
  const typed = combinedOptions(usableOptions(stored.options, given), givenOptions, fullPath);
  const shard = stored.shard === undefined || 'shard' in given ? [] : [`--shard=${stored.shard}`];
  const inForce = [
    ...typed.filter((each) => !givenOptions.includes(each)),
    ...manifests.flatMap(({ assertions }) => assertions.map((text) => `--expect=${text}`)),
    ...shard,
  ];
  if (inForce.length > 0) printStderr(optionsInForceNote(inForce));
  const cleared = { where: undefined, expect: undefined };
  const options: Options = { ...given, ...cleared, ...valuesOf([...typed, ...shard], define()) };
  const vary = options.vary && withPlacesKept(options.vary, stored.axes, fullPath);
  return requestWith({ ...options, vary }, typed);
}

/** Axes of `--vary` usually follow those of the scenario. This marks each one that has to stay among them, to keep the recorded order. */
function withPlacesKept(
  vary: readonly SweepAxis[],
  recorded: OpenedManifest['axes'],
  fullPath: (path: string) => string,
): readonly SweepAxis[] {
  const paths = vary.map(({ path }) => fullPath(path));
  return vary.map((axis, i) => {
    const place = recorded.findIndex(({ path, isInScenario }) => isInScenario && path === paths[i]);
    const wouldPrecede = ({ path, isInScenario }: (typeof recorded)[number]): boolean =>
      paths.includes(path) ? paths.indexOf(path) < i : isInScenario;
    return place >= 0 && recorded.slice(place + 1).some(wouldPrecede) ? { ...axis, keepsPlace: true } : axis;
  });
}

async function recordOf(
  sources: readonly ScenarioSource[],
  { valid, typed, out }: { valid: readonly ValidScenario[]; typed: readonly string[]; out: OutFolder },
): Promise<RecordedCommand> {
  const [{ recordedFiles }, { copiesOf }] = await Promise.all([
    import('./recorded-files.ts'),
    import('./plug-in-copies.ts'),
  ]);
  const scenarios = sources.map(({ shownAs, text }) => ({
    name: isAbsolute(shownAs) ? basename(shownAs) : shownAs,
    text,
  }));
  const { copies, recorded } = copiesOf(sources, valid) ?? {};
  out.copies = copies;
  return { options: typed, scenarios, ...recordedFiles(sources, valid), ...(recorded && { copies: recorded }) };
}
