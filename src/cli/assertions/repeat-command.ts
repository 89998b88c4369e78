/*
 * Builds the command that repeats one run of `sweep`, `compare`, `merge` or `drill`. It is printed below a failed assertion, and below
 * an error that names a run.
 *
 * A *cell* is one combination of the values that a sweep varies, and a *replication* is one run of a cell. A *drill* is a run with a
 * standard failure, which only `etcdsim drill` can make.
 *
 * A sweep applies a cell's values after all flags, but `run` applies some flags after `--set`. So the same words can mean another
 * scenario there. Every candidate command is therefore read as `run` would read it, and is printed only if it gives the run's settings.
 *
 * Example: replication 31 of `sweep rare.yaml --vary members=3,5` is repeated by
 * `etcdsim run rare.yaml --set cluster.members=5 --seed 1 --replication 31`.
 */

import { statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { CellValues } from '../../analysis/judging/assertions.ts';
import type { PlugInDescription } from '../../host/plug-ins/index.ts';
import { cleanText } from '../../report/clean-text.ts';
import { readYamlValue } from '../../scenario/document.ts';
import { type Choices, parseScenario, type Setting, settingsOfCell } from '../../scenario/index.ts';
import { parsePath, startsWith } from '../../scenario/path.ts';
import { withoutSecrets } from '../../words/address.ts';
import { shellWord } from '../../words/shell.ts';
import { UsageError } from '../failure.ts';
import { settingsOf } from '../options.ts';
import { openManifest } from '../repeating/stored-manifest.ts';
import {
  type Invocation,
  isManifest,
  readScenario,
  resolveFlags,
  type ScenarioSource,
  type ValidScenario,
} from '../scenario-file.ts';
import type { PlugInFlags } from '../scenario-plug-ins.ts';

/** A command to paste into a shell, or the reason why there is none. */
export type Repetition = { readonly command: string } | { readonly missing: string };

/** One run, and the scenario that it belongs to. */
export interface RunToRepeat {
  readonly source: ScenarioSource;
  readonly valid: ValidScenario;
  readonly cell: CellValues;
  /** The run's replication; for a drill, the last replication that the command has to include. */
  readonly replication: number;
  /** The name of the run's drill, such as `leader-dies`; undefined for a plain run. */
  readonly drill?: string | undefined;
  /** The assertions that the command checks. */
  readonly expect?: readonly string[] | undefined;
}

/** Knows the files that the runs used, so that none has to be loaded again. */
export interface KnownFiles {
  /** @returns undefined if the runs did not use the plug-in in this file */
  plugInAt(file: string): PlugInDescription | undefined;
  /** The name of a recording or classifier that is gone or has changed, if there is one. */
  changedFile?(source: ScenarioSource): string | undefined;
}

/** The flags of a candidate command that determine its scenario. */
interface Flags {
  readonly set: readonly Setting[];
  readonly seed?: string | undefined;
  readonly own: PlugInFlags;
}

/** @param files default: the files that the running command has loaded */
export async function repetitionOf(run: RunToRepeat, files = loadedFiles(run.valid)): Promise<Repetition> {
  const { invocation } = run.valid;
  if (invocation === undefined) return { missing: "this sweep has no machine.json that names the scenario's file" };
  const file = unchangedScenario(invocation.scenario, run.source.text);
  const changed = file === undefined ? invocation.scenario : files.changedFile?.(file);
  if (file === undefined || changed !== undefined) return { missing: unavailableText(changed!) };

  const exact = [...run.valid.set, ...settingsOfCell(run.cell, run.valid.scenario.sweep.axes)];
  const wanted = simulatedSettings(run.source, exact, run.valid.choices);
  const candidates = [
    typedFlags(run, invocation, 'seed' in wanted ? wanted.seed : undefined),
    { set: isManifest(file) ? withoutPlugInFiles(exact) : withPlugInList(exact, file, run.valid), own: {} },
  ];
  let missing: string | undefined;
  for (const flags of candidates) {
    const command = commandText(run, invocation, flags);
    // Messages hide secrets and control characters, which would change the command.
    if (command === undefined || cleanText(withoutSecrets(command)) !== command) continue;
    try {
      const source = isManifest(file) ? scenarioIn(file, run, flags) : file;
      const { set, choices, described } = await readFlags(source, { ...flags, expect: run.expect }, files);
      const isSame = isDeepStrictEqual(simulatedSettings(source, set, choices), wanted);
      const permission = isManifest(file) && described.length > 0 ? ' --run-plug-ins' : '';
      if (isSame && hasNeededPlugIns(described, run.valid, wanted)) return { command: command + permission };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      missing ??= error.message;
    }
  }
  return { missing: missing ?? "no flags give exactly this run's settings; write them into the scenario" };
}

function unavailableText(file: string): string {
  return `${file} is missing here, or has changed since the run; a relative path is looked up in the current folder`;
}

function loadedFiles({ described }: ValidScenario): KnownFiles {
  return { plugInAt: (file) => described.find((each) => resolve(each.file) === resolve(file)) };
}

/** Matches the paths that stand for another file in each process, such as `/dev/stdin`. */
const PER_PROCESS_PATH = /^\/(dev\/(stdin|fd\/)|proc\/)/;

/** The file that this argument names now, if it is a manifest or still has this text. */
function unchangedScenario(argument: string, text: string): ScenarioSource | undefined {
  try {
    // A pipe can be read only once.
    if (PER_PROCESS_PATH.test(argument) || statSync(argument, { throwIfNoEntry: false })?.isFIFO()) return undefined;
    const source = readScenario(argument);
    return source.text === text || isManifest(source) ? source : undefined;
  } catch {
    return undefined;
  }
}

const NEEDS_OWN_FILE = "such a command needs the scenario's own file, not a manifest";

/** The scenario that `run` takes from a manifest. @throws UsageError unless the manifest stands for one scenario, without options */
function scenarioIn(manifest: ScenarioSource, { drill }: RunToRepeat, { set, own }: Flags): ScenarioSource {
  const givenOptions = [
    ...set.map(({ value }) => value),
    own.workload ?? [],
    own.faults ?? [],
    own.invariants ?? [],
  ].flat();
  const { sources, options } = openManifest(manifest, { repeatedBy: 'run', givenOptions, runsPlugIns: true, say() {} });
  if (drill === undefined && sources.length === 1 && options.length === 0) return sources[0]!;
  throw new UsageError(NEEDS_OWN_FILE);
}

/** The preferred candidate: the flags that the user typed, followed by the cell's values. */
function typedFlags(
  { cell, valid }: RunToRepeat,
  { set, own, axisValues }: Invocation,
  seed: string | undefined,
): Flags {
  const { axes } = valid.scenario.sweep;
  const typedValues = new Map(axisValues);
  const ofCell = settingsOfCell(cell, axes).map(({ path, value }) => ({
    path,
    value: typedValues.get(value) ?? value,
  }));

  // An axis replaces the settings at and below its path, unless its values are named cases.
  const replacing = axes.filter(({ cases, path }) => cases === undefined && path in cell);
  const isReplaced = ({ path }: Setting): boolean =>
    replacing.some((axis) => startsWith(parsePath(path) ?? [], parsePath(axis.path) ?? []));
  const all = [...set.filter((setting) => !isReplaced(setting)), ...ofCell];
  return { set: all.filter(({ path }) => path !== 'seed' && path !== 'sweep.samples'), seed, own };
}

/** The other candidate has the run's own settings, which name plug-ins. This lists their files as the scenario's file would. */
function withPlugInList(set: readonly Setting[], { path }: ScenarioSource, { described }: ValidScenario): Flags['set'] {
  if (described.length === 0) return set;
  const value = JSON.stringify(described.map(({ file }) => relative(dirname(path), file)));
  return [...set.filter((setting) => setting.path !== 'plug-ins'), { path: 'plug-ins', value }];
}

/** A manifest lists its plug-ins itself. A setting with a plug-in's file is always followed by one with the plug-in's name. */
function withoutPlugInFiles(set: readonly Setting[]): Flags['set'] {
  return set.filter(({ path }, i) => path !== 'plug-ins' && set.findLastIndex((each) => each.path === path) === i);
}

/** @returns undefined if the command lacks one of the flags */
function commandText(run: RunToRepeat, { scenario }: Invocation, { set, seed, own }: Flags): string | undefined {
  const { drill, replication, expect = [] } = run;
  const flag = (name: string, values: string | readonly string[] = []): string[] =>
    [values].flat().flatMap((value) => [name, value]);
  const plugIns = [flag('--workload', own.workload), flag('--fault', own.faults), flag('--invariant', own.invariants)];
  if (drill !== undefined && plugIns.flat().length > 0) return undefined;

  const words = [
    drill === undefined ? 'run' : 'drill',
    scenario.startsWith('-') ? `./${scenario}` : scenario,
    ...flag('--set', set.map(settingText)),
    ...plugIns.flat(),
    ...flag('--seed', seed),
    ...(drill === undefined
      ? ['--replication', String(replication)]
      : ['--failures', drill, '--replications', String(replication + 1)]),
    ...flag('--expect', expect),
  ];
  return words.some((word) => word.includes('\n')) ? undefined : `etcdsim ${words.map(shellWord).join(' ')}`;
}

/** `PATH=VALUE` on one line. YAML of several lines becomes JSON. */
function settingText({ path, value }: Setting): string {
  const read = value.includes('\n') ? readYamlValue(value, parsePath(path) ?? []) : undefined;
  return `${path}=${read !== undefined && 'value' in read ? JSON.stringify(read.value) : value}`;
}

/** Reads a candidate's flags as `run` and `drill` do. @throws UsageError for a plug-in file that the runs did not use */
function readFlags(source: ScenarioSource, flags: Flags & Pick<RunToRepeat, 'expect'>, files: KnownFiles) {
  const describe = (file: string): PlugInDescription => {
    const known = files.plugInAt(file);
    if (known === undefined) throw new UsageError(source.locatePlugIn ? NEEDS_OWN_FILE : unavailableText(file));
    return { ...known, file };
  };
  const set = flags.set.map(({ path, value }) => ({ path, value }));
  return resolveFlags(source, { set: settingsOf({ ...flags, set }) }, { ...flags.own, describe });
}

/** All settings that determine a run, or the errors that prevent it. */
function simulatedSettings({ text, shownAs }: ScenarioSource, set: readonly Setting[], choices: Choices) {
  const parsed = parseScenario(text, shownAs, { set, choices, sweep: 'ignored' });
  if (!parsed.ok) return { errors: parsed.errors.map(({ message }) => message) };
  const { sweep: _sweep, expect: _expect, ...settings } = parsed.scenario;
  return settings;
}

/** Whether a command loads every invariant, and every plug-in that the settings name. A plug-in may hide a built-in balancer. */
function hasNeededPlugIns(
  loaded: readonly PlugInDescription[],
  { described }: ValidScenario,
  settings: object,
): boolean {
  const text = JSON.stringify(settings);
  const isNeeded = ({ kind, name }: PlugInDescription): boolean =>
    kind === 'invariant' || text.includes(JSON.stringify(name));
  const namesOf = (plugIns: readonly PlugInDescription[]) => new Set(plugIns.filter(isNeeded).map(({ name }) => name));
  return isDeepStrictEqual(namesOf(loaded), namesOf(described));
}
