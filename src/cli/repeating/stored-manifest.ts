/*
 * Reads the `manifest.json` of earlier results, and gives the scenarios and options to run.
 *
 * A manifest has one *entry*, or, from `compare`, one for each scenario or design. Each entry has its scenario's settings after `--set`.
 * Since 2.1, the first also has the `command` (recorded-command.ts), which repeats the results byte for byte. Without it, the
 * options are derived from the entries.
 *
 * A manifest looks like data, so none of its plug-ins is loaded unless the user allows it, and its hash is right.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { count, fitting, isObject, list, object, type Shaped, text } from '../../engine/shape.js';
import { UsageError } from '../failure.js';
import { isNewerFormat, settingsFingerprint } from '../output/manifest.js';
import { printStderr } from '../output/output.js';
import { version } from '../package-info.js';
import type { ScenarioSource } from '../scenario-file.js';
import { commandShape } from './recorded-command.js';
import { type PlugInHashes, plugInBeside, relocation } from './recorded-files.js';

const entryShape = object({
  'format?': text,
  version: text,
  scenario: fitting<Readonly<Record<string, unknown>>>('an object', isObject),
  'seed?': text,
  'design?': text,
  'replication?': count,
  'replications?': count,
  'axes?': list(object({ path: text, values: list(text) })),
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
}

export interface OpenedManifest {
  readonly sources: readonly ScenarioSource[];
  readonly options: readonly string[];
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
    printStderr(`warning: etcdsim ${first.version} wrote ${path}, and this is ${version()}, so the results may differ`);
  }
  const isRepeated = use.repeatedBy !== undefined && use.repeatedBy === writerOf(first);
  if (isRepeated && command !== undefined && command.checksum !== settingsFingerprint(entries)) {
    throw new UsageError(`${path}: its settings have been edited`, 'use the original, and change a setting with --set');
  }

  const relocated = relocation(path, command?.files ?? []);
  const isExact = isRepeated && command !== undefined;
  const scenarios = isExact ? command.scenarios : entries.map((entry) => scenarioOf(entry, path));
  const takesAxes = isRepeated || (use.repeatedBy !== undefined && use.repeatedBy !== 'run');
  const options = isExact ? command.options : takesAxes ? derivedOptions(entries, use.repeatedBy!) : [];
  const locatePlugIn = plugInLocator(path, first, use);
  return {
    sources: scenarios.map(({ name, text }) => ({
      argument: path,
      path: join(dirname(path), basename(name)),
      shownAs: name,
      text: relocated(text),
      locatePlugIn,
    })),
    options: options.map(relocated),
    shard: isRepeated ? first.shard : undefined,
  };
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

/** An entry's settings as a scenario file. A design is one cell of a sweep, so it loses the sweep. */
function scenarioOf({ scenario, seed, design }: Entry, path: string): { readonly name: string; readonly text: string } {
  const settings = { ...scenario, ...(seed && { seed }), ...(design && { name: design, sweep: undefined }) };
  return { name: path, text: JSON.stringify(settings, undefined, 2) };
}

/** The options that the entries imply. */
function derivedOptions(entries: readonly Entry[], command: string): readonly string[] {
  const { replication, replications, axes = [], where = [], until = [], scenario } = entries[0]!;
  if (command === 'run') return replication ? [`--replication=${replication}`] : [];
  // Axes that were drawn as samples must not be combined, and those of a single scenario are its own.
  const isSampled = Object(scenario['sweep']).samples !== undefined;
  const isCommon = (axis: unknown): boolean =>
    entries.every((entry) => entry.axes?.some((each) => JSON.stringify(each) === JSON.stringify(axis)));
  const isAgreed = replications !== undefined && entries.every((entry) => entry.replications === replications);
  return [
    ...(isSampled ? [] : axes.filter(isCommon)).map(({ path, values }) => `--vary=${path}=${values.join(',')}`),
    ...where.map((condition) => `--where=${condition}`),
    ...(isAgreed ? [`--replications=${replications}`] : []),
    ...(command === 'sweep' ? until : []).map((precision) => `--until=${precision}`),
  ];
}

/** Every plug-in that the command is about to load passes through the function that this returns. */
function plugInLocator(
  path: string,
  { command, files }: Entry,
  { givenOptions, runsPlugIns }: Use,
): (file: string) => string {
  const ownFiles = new Set(
    givenOptions.flatMap((typed) => [typed.replace(/^[^=]*=/, ''), ...typed.split(/[=,\s"[\]{}]/)]),
  );
  const hashes: PlugInHashes = command
    ? { withImports: command.plugIns }
    : files && { ofOwnFiles: Object.values(files) };
  const located = new Map<string, string>();
  const locate = (file: string): string => {
    if (ownFiles.has(file)) return resolve(file);
    const found = plugInBeside(path, file, hashes);
    if (!runsPlugIns) {
      throw new UsageError(
        `${path}: needs the plug-in ${basename(file)}, whose code would run with your privileges`,
        'if you trust that file, add --run-plug-ins',
      );
    }
    if (hashes === undefined)
      printStderr(`warning: ${path} has no hash of ${basename(file)}, so a change would go unnoticed`);
    return found;
  };
  return (file) => located.getOrInsertComputed(file, locate);
}
