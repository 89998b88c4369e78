/*
 * Turns the arguments of `etcdsim compare` into *designs*, names them, and lists the settings in which they differ.
 *
 * A design is a scenario that is compared as a whole. A scenario with a sweep gives one design per *cell*: per combination of
 * the values of its *axes* (the settings that it varies).
 */

import { balancerAxisOf, DELAY_AXIS } from '../../analysis/sweep/baseline.ts';
import { UsageError } from '../../cli/failure.ts';
import { jobOf, type ScenarioSource, type ValidScenario } from '../../cli/scenario-file.ts';
import { labelOf, plainAxes, settingOf, type WordedAxis } from '../../explain/sweep/axis-words.ts';
import type { SimulationJob } from '../../host/jobs/simulate.ts';
import { type Cell, shortNames, valueNames } from '../../report/cells.ts';
import type { Document } from '../../scenario/change.ts';
import { cellsOf, InvalidScenario, parseScenario, type ResolvedScenario } from '../../scenario/index.ts';
import { optionAt } from '../../scenario/option-at.ts';
import { formatPath, type KeyPath, parsePath } from '../../scenario/path.ts';
import { BALANCER_AXIS } from './command.ts';

export interface Loaded {
  readonly source: ScenarioSource;
  readonly valid: ValidScenario;
}

/** A scenario, or one cell of its sweep, that is compared as a whole. */
export interface Design extends Loaded {
  /** Unique among those that are compared. Scripts find it in JSON and CSV, and give it to `--baseline`: `3 members`. */
  readonly name: string;
  /** In sentences and charts: `members = 3`. */
  readonly label: string;
  readonly cell: Cell;
  readonly job: Omit<SimulationJob, 'replication'>;
  readonly scenario: ResolvedScenario;
  readonly document: Document;
}

/** The maximum number of designs that fit side by side in a table. */
const MAX_DESIGNS = 12;

/** Whether scenarios are compared with each other, rather than the values of an axis within each. */
export function areDesigns(
  loaded: readonly Loaded[],
  { axis, drills }: { readonly axis: string; readonly drills?: unknown },
): boolean {
  if (drills !== undefined) return true;
  const hasAxis = ({ valid }: Loaded): boolean =>
    valid.scenario.sweep.axes.some(({ path, values }) => path === axis && values.length > 1);
  if (axis !== BALANCER_AXIS || loaded.every(hasAxis)) return false;
  // Cases that choose the balancer are compared within each value of the other axes.
  const axes = loaded[0]!.valid.scenario.sweep.axes.filter(({ values }) => values.length > 1);
  if (loaded.length === 1 && axes.length > 1 && balancerAxisOf(axes)?.cases !== undefined) return false;
  const { length } = loaded.flatMap(({ valid }) => cellsOf(valid.scenario.sweep));
  return length > 1 && (length <= MAX_DESIGNS || loaded.length > 1);
}

/** @throws UsageError if there is only one, or too many */
export function designsOf(loaded: readonly Loaded[]): readonly Design[] {
  const count = loaded.flatMap(({ valid }) => cellsOf(valid.scenario.sweep)).length;
  if (count < 2) {
    throw new UsageError(
      'expected at least two designs, found one',
      'name a second scenario, or add --vary "PATH=A,B"',
    );
  }
  if (count > MAX_DESIGNS) {
    const hint = "each cell of a scenario's sweep is a design; --set sweep={} leaves the sweeps out";
    throw new UsageError(`expected at most ${MAX_DESIGNS} designs, found ${count}`, hint);
  }
  const names = scenarioNames(loaded);
  return loaded.flatMap(({ source, valid }, i) => {
    const { sweep } = valid.scenario;
    const axes = plainAxes(sweep.axes).filter(({ values }) => values.length > 1);
    const paths = sweep.axes.map(({ path }) => path);
    const keys = new Map(shortNames(paths).map((key, at) => [paths[at], key]));
    return cellsOf(sweep).map((cell): Design => {
      const job = jobOf(source, valid, cell);
      const parsed = parseScenario(job.text, job.fileName, {
        set: job.set,
        choices: valid.choices,
        sweep: 'ignored',
      });
      if (!parsed.ok) throw new InvalidScenario(parsed.errors);
      const scenario = loaded.length > 1 ? [names[i]!] : [];
      return {
        source,
        valid,
        cell,
        name: [...scenario, ...axes.map((axis) => axisValueName(axis, keys.get(axis.path)!, cell))].join(', '),
        label: [...scenario, ...axes.map((axis) => settingOf(axis, cell[axis.path]))].join(', '),
        job,
        scenario: parsed.scenario,
        document: parsed.document as Document,
      };
    });
  });
}

/** An axis value as part of a design's name: `3 members`, `30 ms delay`, `no fault`. Scripts rely on these forms. */
function axisValueName(axis: WordedAxis, key: string, cell: Cell): string {
  const value = cell[axis.path]!;
  if (axis.hasCases) return value;
  const values = axis.values.map((each) => each.value);
  const label = /^[[{]/.test(value) ? valueNames(values)[values.indexOf(value)]! : labelOf(axis, value);
  if (axis.path === 'faults' && label === 'none') return 'no fault';
  if (/^\d+ members?\b/.test(label)) return label;
  if (['client.endpoints', 'workload.events'].includes(axis.path)) return `${key} ${label}`;
  if (/^[\d,]+$/.test(label) && key.endsWith('s')) return `${label} ${label === '1' ? key.slice(0, -1) : key}`;
  if (axis.path === DELAY_AXIS) return `${label} ${key}`;
  return /^(-?\.?\d|true$|false$)/.test(label) ? `${key} ${label}` : label;
}

/** A copy of a file often keeps its `name`. Then the files' names tell them apart. */
function scenarioNames(loaded: readonly Loaded[]): readonly string[] {
  const own = loaded.map(({ valid }) => valid.scenario.name);
  const files = loaded.map(({ source }) => source.shownAs.replace(/\.ya?ml$/, ''));
  const short = files.map((file) => file.split(/[\\/]/).at(-1)!);
  const names = [own, short, files].find((all) => new Set(all).size === all.length);
  if (names !== undefined) return names;
  throw new UsageError('expected different scenarios, found one of them twice', 'to change one setting, use --vary');
}

/** A setting in which designs differ, with its value in each. */
export interface DifferingSetting {
  readonly name: string;
  readonly values: readonly string[];
}

/** Paths left out of the table of differing settings: those that do not affect a run, and zones, which get their own rows. */
const UNSHOWN = /^(name|description|sweep|expect|measure|network\.zones\.(of|spread))\b|\.zone$/;

export function differingSettings(designs: readonly Design[]): readonly DifferingSetting[] {
  const all = designs.map(settingsOf);
  const names = new Set(all.flatMap((settings) => [...settings.keys()]));
  return [...names]
    .map((name) => ({ name, values: all.map((own, i) => own.get(name) ?? defaultOf(name, designs[i]!)) }))
    .filter(({ values }) => new Set(values).size > 1);
}

function settingsOf({ document, scenario: { cluster, network } }: Design): ReadonlyMap<string, string> {
  const { length } = cluster.members;
  const zonesOf = (hosts: typeof network.hosts): string =>
    hosts.some(({ zone }) => zone) ? hosts.map(({ zone = 'none' }) => zone).join(', ') : 'none';
  const written = leavesOf(document, []).filter(([name]) => !UNSHOWN.test(name) && name !== 'cluster.members');
  return new Map([
    ['cluster.members', String(length)],
    ['zones of the members', zonesOf(network.hosts.slice(0, length))],
    ['zones of the clients', zonesOf(network.hosts.slice(length))],
    ...written,
  ]);
}

/** Flattens a document into paths and values. Members are keyed by name instead of index. */
function leavesOf(data: unknown, path: KeyPath): readonly (readonly [string, string])[] {
  const isScalar = (value: unknown): boolean => typeof value !== 'object' || value === null;
  if (isScalar(data)) return [[formatPath(path), String(data)]];
  if (!Array.isArray(data))
    return Object.entries(data as object).flatMap(([key, each]) => leavesOf(each, [...path, key]));
  if (data.every(isScalar)) return data.length === 0 ? [] : [[formatPath(path), data.join(', ')]];
  return data.flatMap((each, i) => {
    if (formatPath(path) !== 'cluster.members') return leavesOf(each, [...path, i]);
    const { name, ...settings } = isScalar(each) ? { name: each } : each;
    return leavesOf(settings, [...path, name]);
  });
}

function defaultOf(name: string, { document, valid }: Design): string {
  const option = optionAt(document, parsePath(name) ?? [], valid.choices);
  if ('missing' in option || typeof option.written === 'object') return '-';
  return option.written === undefined ? '-' : String(option.written);
}
