/*
 * Reads the `manifest.json` of earlier results, and gives the scenarios and options to run.
 *
 * A manifest has one *entry*, or, from `compare`, one for each scenario or design. Each entry has its scenario's settings after `--set`.
 * Since 2.1, the first also has the `command` (recorded-command.ts), which repeats the results byte for byte. Without it, the
 * options are derived from the entries.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { count, fitting, isObject, list, object, type Shaped, text } from '../../engine/shape.ts';
import { choiceOptionAt } from '../../scenario/choice-options.ts';
import { withoutScenarioSecrets } from '../../scenario/secrets.ts';
import { UsageError } from '../failure.ts';
import { isNewerFormat, settingsFingerprint } from '../output/manifest.ts';
import { version } from '../package-info.ts';
import type { ScenarioSource } from '../scenario-file.ts';
import { warnOfDroppedOptions } from './dropped-options.ts';
import { commandShape, optionName, type RecordedFile, valuesOfOption } from './recorded-command.ts';
import { ManifestFiles } from './recorded-files.ts';

const entryShape = object({
  'format?': text,
  version: text,
  scenario: fitting<Readonly<Record<string, unknown>>>('an object', isObject),
  'seed?': text,
  'design?': text,
  'replication?': count,
  'replications?': count,
  'axes?': list(object({ path: text, values: list(text), 'cases?': fitting('an object', isObject) })),
  'where?': list(text),
  'until?': list(text),
  'shard?': text,
  'files?': fitting<Readonly<Record<string, string>>>('an object', isObject),
  'command?': commandShape,
});
type Entry = Shaped<typeof entryShape>;

/** The kind of format that each command writes. */
const KINDS = { run: 'run', sweep: 'sweep', compare: 'comparison' } as const;

interface Use {
  /** The running command, if the manifest is its only argument. */
  readonly repeatedBy: string | undefined;
  /** The options of the command line, as typed. */
  readonly givenOptions: readonly string[];
  readonly runsPlugIns: boolean;
  /** Prints a warning or a note. */
  readonly say: (line: string) => void;
}

export interface OpenedManifest {
  readonly sources: readonly ScenarioSource[];
  readonly options: readonly string[];
  /** The recorded values of `--expect` that have been added to the scenarios, because the other options do not apply. */
  readonly assertions: readonly string[];
  /** The axes whose order the user can choose, in the order of the results. */
  readonly axes: readonly { readonly path: string; readonly isInScenario: boolean }[];
  /** The shard that it describes, such as `2/8`. */
  readonly shard: string | undefined;
}

/** @throws UsageError if the manifest is damaged or edited, or if a file that it names is missing or changed */
export function openManifest(manifest: ScenarioSource, use: Use): OpenedManifest {
  const { path } = manifest;
  const entries = entriesIn(manifest);
  const first = entries[0]!;
  const { command } = first;
  if (first.version !== version()) {
    use.say(`warning: etcdsim ${first.version} wrote ${path}, and this is ${version()}, so the results may differ`);
  }
  const isRepeated = use.repeatedBy !== undefined && use.repeatedBy === writerOf(first);
  if (isRepeated && command !== undefined && command.checksum !== settingsFingerprint(entries)) {
    throw new UsageError(`${path}: its settings have been edited`, 'use the original, and change a setting with --set');
  }

  if (isRepeated && command === undefined)
    use.say(`note: ${path} does not record options such as --metrics, --expect and --drills; give them again`);

  const { relocated, locatePlugIn } = filesOf(path, entries, use);
  const isExact = isRepeated && command !== undefined;
  const takesAxes = use.repeatedBy !== undefined && use.repeatedBy !== 'run';
  const keepsAssertions = !isExact && valuesOfOption('expect', use.givenOptions).length === 0;
  const assertions = keepsAssertions ? valuesOfOption('expect', command?.options ?? []) : [];
  const scenarios = isExact
    ? command.scenarios
    : entries.map((entry) => scenarioOf(entry, { path, takesAxes, assertions }));
  const options = isExact ? command.options : isRepeated || takesAxes ? derivedOptions(entries, path, use) : [];
  const sources = scenarios.map(({ name, text: stored }, i): ScenarioSource => {
    const text = relocated(withoutScenarioSecrets(stored));
    return {
      argument: path,
      path: join(dirname(path), basename(name)),
      shownAs: name,
      text,
      locatePlugIn: (file) => locatePlugIn(file, isExact ? i : undefined),
      isRepeated: isRepeated && !use.givenOptions.some((typed) => ['set', 'vary'].includes(optionName(typed))),
      onLoaded(valid) {
        const axes = use.repeatedBy === 'run' ? [] : valid.scenario.sweep.axes;
        warnOfDroppedOptions({ version: first.version, text, axes }, valid);
      },
    };
  });
  const shard = isRepeated ? first.shard : undefined;
  return { sources, options: options.map(relocated), assertions, axes: orderedAxes(first), shard };
}

/** Sampled axes, and those of a balancer's or variant's options, get their places from the sweep. */
function orderedAxes({ axes = [], scenario }: Entry): OpenedManifest['axes'] {
  const { samples, axes: own = {} } = Object(scenario['sweep']);
  const ordered = samples === undefined ? axes.filter(({ path }) => !choiceOptionAt(path)) : [];
  return ordered.map(({ path }) => ({ path, isInScenario: Object.hasOwn(Object(own), path) }));
}

function entriesIn({ path, text: json }: ScenarioSource): readonly Entry[] {
  const hint = 'give the manifest.json of run, sweep or compare, as etcdsim wrote it';
  let entries: Entry[];
  try {
    entries = [JSON.parse(json)].flat();
  } catch (error) {
    throw new UsageError(`${path}: expected a manifest, found broken JSON: ${(error as Error).message}`, hint);
  }
  const { format } = entries[0]!;
  if (
    Object.values(KINDS).some((kind) => String(format).startsWith(`etcdsim-${kind}-`) && isNewerFormat(kind, format))
  ) {
    throw new UsageError(`${path}: the format ${format} is from a newer release`, 'update etcdsim');
  }
  const [problem] = entries.flatMap((entry) => entryShape(entry, 'manifest'));
  if (problem !== undefined) throw new UsageError(`${path}: ${problem}`, hint);
  return entries;
}

/** The command that wrote a manifest; undefined for another command than these three. */
function writerOf({ format, replication }: Entry): string | undefined {
  if (format === undefined) return replication === undefined ? 'sweep' : 'run';
  return Object.entries(KINDS).find(([, kind]) => format.startsWith(`etcdsim-${kind}-`))?.[0];
}

/** The recordings and classifiers of a manifest from before 2.1. It lists them by their paths, among the names of its plug-ins. */
function dataFilesOf({ files = {} }: Entry): readonly RecordedFile[] {
  return Object.entries(files)
    .filter(([path]) => /\.(?:jsonl?|gz)$/.test(path))
    .map(([path, fingerprint]) => ({ path, fingerprint, holds: path.endsWith('.json') ? 'classifier' : 'recording' }));
}

/** An entry's settings as a scenario file. A design is one cell of a sweep, so it loses the sweep. */
function scenarioOf(
  { scenario, seed, design }: Entry,
  { path, takesAxes, assertions }: { path: string; takesAxes: boolean; assertions: readonly string[] },
) {
  // A design may be called `3 members`, which is not a valid name for a scenario.
  const name = design
    ?.replace(/^(?![a-z])/i, 'design-')
    .replace(/[^\w.-]+/g, '-')
    .slice(0, 63);
  const settings: Record<string, unknown> = { ...scenario, ...(seed && { seed }), ...(name && { name }) };
  if (assertions.length > 0) settings['expect'] = [...new Set([scenario['expect'] ?? [], assertions].flat())];
  // Without the axes of `--vary`, a sweep's samples may have nothing to be drawn from.
  if (design || !(takesAxes || Object(scenario['sweep']).axes)) delete settings['sweep'];
  return { name: path, text: JSON.stringify(settings, undefined, 2) };
}

/** The options that the entries imply. @throws UsageError if the axes are unknown, and the user gives none */
function derivedOptions(entries: readonly Entry[], manifest: string, use: Use): readonly string[] {
  const command = use.repeatedBy;
  const { replication, replications, axes = [], where = [], until = [], scenario } = entries[0]!;
  if (command === 'run') return replication ? [`--replication=${replication}`] : [];

  // An entry has the values of its samples, which must not be combined. Only the scenario's own axes have their ranges.
  const { samples, axes: ownAxes = {} } = Object(scenario['sweep']);
  const isSampled = samples !== undefined;
  const unknown = axes.map(({ path }) => path).filter((path) => isSampled && !Object.hasOwn(ownAxes, path));
  if (unknown.length > 0 && !use.givenOptions.some((typed) => optionName(typed) === 'vary')) {
    throw new UsageError(
      `${manifest}: does not record the ranges from which its samples were drawn`,
      `give --vary again for ${unknown.join(', ')}`,
    );
  }

  // The name of a case may contain a comma.
  const quoted = (name: string): string => (name.includes('"') ? `'${name}'` : `"${name}"`);
  const isCommon = (axis: unknown): boolean =>
    entries.every((entry) => entry.axes?.some((each) => JSON.stringify(each) === JSON.stringify(axis)));
  const isAgreed = replications !== undefined && entries.every((entry) => entry.replications === replications);
  return [
    ...(isSampled ? [] : axes.filter(isCommon)).map(
      ({ path, values, cases }) => `--vary=${path}=${(cases ? values.map(quoted) : values).join(',')}`,
    ),
    ...where.map((condition) => `--where=${condition}`),
    ...(isAgreed ? [`--replications=${replications}`] : []),
    ...(command === 'sweep' ? until : []).map((precision) => `--until=${precision}`),
  ];
}

/** Finds the manifest's files. Every plug-in that the command is about to load passes through `locatePlugIn`. */
function filesOf(path: string, entries: readonly Entry[], { givenOptions, runsPlugIns, say }: Use) {
  const first = entries[0]!;
  const { command, files: hashes } = first;
  const givenFiles = new Set(
    givenOptions.flatMap((typed) => [typed.replace(/^[^=]*=/, ''), ...typed.split(/[=,\s"[\]{}]/)]),
  );
  const plugIns = entries.flatMap(({ scenario }) => scenario['plug-ins'] ?? []).map(String);
  const files = new ManifestFiles(path, {
    dataFiles: command?.files ?? dataFilesOf(first),
    plugIns: plugIns.filter((file) => !givenFiles.has(file)),
    command,
    olderHashes: hashes && Object.values(hashes),
    runsPlugIns,
  });
  const located = new Map<string, string>();
  const locatePlugIn = (file: string, scenario: number | undefined): string =>
    located.getOrInsertComputed(`${scenario} ${file}`, () => {
      if (givenFiles.has(file)) return resolve(file);
      const found = files.plugIn(file, scenario);
      if (!command && !hashes) say(`warning: ${path} has no hash of ${basename(file)}, so a change would go unnoticed`);
      return found;
    });
  return { relocated: files.relocation(), locatePlugIn };
}
