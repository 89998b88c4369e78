/*
 * This folder works out which cells a sweep has, from the scenario's `sweep` section and from `--vary` and `--where`. This file leads
 * through the steps, and checks that every cell is a valid scenario. parse.ts calls `readSweep`. Nothing is simulated here.
 *
 * Terms:
 * - The values of an axis are listed, or *sampled*: drawn at random from a range.
 * - A *group* is a set of alternatives that combines freely with the other groups: the values of one listed axis, or the samples of
 *   all sampled axes together (cells.ts).
 * - A *condition*, from `sweep.where` or `--where`, leaves out the cells that do not meet it.
 *
 * Example: `--vary members=3,5 --vary delay=0ms,15ms` gives four cells. With `--where 'members == 3 or delay > 0ms'`, three remain.
 */

import type { Checks } from '../checks.ts';
import { type Choices, SHIPPED_CHOICES } from '../choices.ts';
import type { SweepAxis, SweepConfig } from '../config.ts';
import type { ScenarioDocument } from '../document.ts';
import type { ErrorPlace, ScenarioError } from '../error.ts';
import type { Problem } from '../issues.ts';
import { optionAt } from '../option-at.ts';
import { type KeyPath, parsePath, valueAt } from '../path.ts';
import { type AppliedSetting, placeOf, type Setting } from '../settings.ts';
import { writtenAxes } from './axes.ts';
import { type CellProblems, cellProblems, validAxes as checkAxes, withCell } from './axis-errors.ts';
import { caseNames } from './cases.ts';
import { type AxisCell, combinations, freeGroups, type SweepCell } from './cells.ts';
import { arrangeChoiceAxes } from './choice-axes.ts';
import { BadCondition, type Condition, readCondition } from './condition.ts';
import { type Axis, withValues } from './values.ts';

export interface SweepOptions extends Checks {
  /** Axes in addition to the file's; one with the same path replaces the file's. */
  readonly vary?: readonly SweepAxis[] | undefined;
  /** Conditions in addition to the file's. */
  readonly where?: readonly string[] | undefined;
  /**
   * `ignored` skips the sweep, as for a single run; `by-value` checks each axis value once. `stored` is for cells that have already run,
   * and accepts them even if this release would not. Default: all cells are checked.
   */
  readonly sweep?: 'ignored' | 'by-value' | 'stored' | undefined;
  /**
   * Whether only the cells of the sweep will run. The scenario without its axes may then be invalid, in which case the first cell
   * stands for it. Default: whether `vary` has an axis.
   */
  readonly runsOnlyCells?: boolean | undefined;
  /** Whether new runs are planned, rather than stored ones opened. Only then is a number of members refused (member-count.ts). */
  readonly plansNewRuns?: boolean | undefined;
}

/** What `parseScenario` knows of the scenario before it reads the sweep. */
interface ReadScenario {
  readonly document: ScenarioDocument;
  /** The scenario's data after `--set`. */
  readonly data: unknown;
  readonly settings: readonly AppliedSetting[];
  /** The problems that the scenario has without any axis. They are not reported again for its cells. */
  readonly problems: readonly Problem[];
  /** Selects the random numbers for the samples. */
  readonly seed: string;
  readonly set: readonly Setting[];
}

/** The axes of a sweep. `cells` is only listed if samples or conditions make the sweep less than every combination of the values. */
export interface SweepReading extends Omit<SweepConfig, 'replications'>, Partial<CellProblems> {
  readonly errors: readonly ScenarioError[];
}

/** A sweep with more cells is an error. Cells count before conditions leave any out. */
const MAX_CELLS = 1_000_000;
/** Checking every cell of a larger sweep would take too long, so each value of each axis is then checked only once. */
const MAX_CELLS_CHECKED = 2000;

/** Reads the axes of a sweep, draws its samples, leaves out what its conditions exclude, and checks the cells. */
export function readSweep(scenario: ReadScenario, options: SweepOptions): SweepReading {
  const { data, problems } = scenario;
  const { choices = SHIPPED_CHOICES } = options;
  const checks = { ...options, refusesLoss: options.plansNewRuns === true && options.runsOnlyCells === true };
  const problemsOf = (cells: readonly AxisCell[]): CellProblems => {
    const found = cellProblems(cells, data, problems, checks);
    return options.sweep === 'stored' ? { ...found, errors: [] } : found;
  };

  // 1. Read the axes, and count the cells without building them.
  const { validAxes, axisErrors } = readAxes(scenario, options);
  const groups = freeGroups(validAxes);
  const axes = configOf(groups);
  const cellCount = groups.reduce((product, group) => product * group.length, 1);
  if (cellCount > MAX_CELLS) return { axes, errors: [...axisErrors, tooManyCells(scenario, cellCount)] };

  // 2. Without conditions and samples, every combination is a cell, and the axes alone describe the sweep.
  const conditions = conditionsOf(scenario, options);
  if (conditions.length === 0 && validAxes.every(({ isSampled }) => !isSampled)) {
    let toCheck: readonly AxisCell[] = [];
    if (validAxes.length > 0)
      toCheck = checksEveryCell(cellCount, options) ? combinations(groups) : firstCellAndNeighbours(groups);
    const found = problemsOf(toCheck);
    return { ...found, axes, errors: [...axisErrors, ...found.errors] };
  }

  // 3. Otherwise the cells have to be listed. That needs all axes to be valid, since a condition may refer to any of them.
  if (axisErrors.length > 0) return { axes, errors: axisErrors };
  const { cells, errors: conditionErrors } = cellsThatMeet(conditions, {
    cells: combinations(groups),
    data,
    choices,
    set: scenario.set,
  });
  const toCheck = checksEveryCell(cells.length, options) ? cells : oneForEachValue(cells);
  const found = problemsOf(toCheck);
  return {
    ...found,
    axes,
    errors: [...conditionErrors, ...found.errors],
    cells: cells.map(valuesByPath),
  };
}

/** Collects the axes of the file and of `--vary`, and expands ranges and samples to values. Invalid axes only appear as errors. */
function readAxes(
  scenario: ReadScenario,
  { vary = [], choices = SHIPPED_CHOICES }: SweepOptions,
): { readonly validAxes: readonly Axis[]; readonly axisErrors: readonly ScenarioError[] } {
  const { document, data, settings, seed } = scenario;
  const written = writtenAxes(document, data, settings, vary);

  const samples = valueAt(data, ['sweep', 'samples']);
  const expanded = withValues(written, data, choices, {
    samples: typeof samples === 'number' && samples >= 1 ? Math.min(samples, MAX_CELLS) : undefined,
    samplesPlace: placeIn(scenario, ['sweep', 'samples']),
    seed,
  });

  const arranged = arrangeChoiceAxes(expanded.axes, { ...scenario, choices });
  const checked = checkAxes(arranged.axes, data);
  return { validAxes: checked.valid, axisErrors: [...expanded.errors, ...arranged.errors, ...checked.errors] };
}

/** The line of the file, or the flag, that gave the value at a path. */
function placeIn({ document, settings }: ReadScenario, path: KeyPath): ErrorPlace {
  return placeOf({ path, message: '' }, document, settings);
}

function tooManyCells(scenario: ReadScenario, cellCount: number): ScenarioError {
  return {
    place: placeIn(scenario, ['sweep', 'axes']),
    path: 'sweep.axes',
    message: `expected at most ${MAX_CELLS} cells, found ${cellCount}`,
    hint: 'use larger steps, or draw samples: ranges without a step, and sweep.samples',
  };
}

function checksEveryCell(cellCount: number, { sweep }: SweepOptions): boolean {
  return sweep === undefined && cellCount <= MAX_CELLS_CHECKED;
}

function valuesByPath(cell: AxisCell): SweepCell {
  return Object.fromEntries(cell.map(({ axis, value }) => [axis.path, value.text]));
}

/** Lists the axes as plain data, with each value once. Sampled axes stand next to each other, in the same order as in the cells. */
function configOf(groups: readonly (readonly AxisCell[])[]): SweepAxis[] {
  const axes: SweepAxis[] = [];
  for (const group of groups) {
    // All alternatives of a group have the same axes.
    for (const { axis } of group[0]!) {
      const config = {
        path: axis.path,
        values: [...new Set(axis.values.map(({ text }) => text))],
        ...(axis.cases && { cases: axis.cases }),
      };
      axes.push(axis.isLogarithmic ? { ...config, isLogarithmic: true } : config);
    }
  }
  return axes;
}

/** The conditions of the file, followed by those of `--where`. */
function conditionsOf(scenario: ReadScenario, { vary = [], where = [] }: SweepOptions): readonly PlacedCondition[] {
  const conditions: PlacedCondition[] = [];

  // `sweep.where` is one condition or a list of conditions.
  const written = valueAt(scenario.data, ['sweep', 'where']);
  const selectsCase = scenario.set.some(({ path }) => caseNames(scenario.data, path));
  const isList = Array.isArray(written);
  const texts = (isList ? written : [written]).filter((text): text is string => typeof text === 'string');
  for (const [i, text] of texts.entries()) {
    const place = placeIn(scenario, isList ? ['sweep', 'where', i] : ['sweep', 'where']);
    conditions.push({ text, place, mayBeAlwaysTrue: vary.length > 0 || selectsCase });
  }

  for (const text of where) conditions.push({ text, place: { kind: 'flag', flag: '--where' }, mayBeAlwaysTrue: false });
  return conditions;
}

/** The first cell, and those that differ from it in one group. */
function firstCellAndNeighbours(groups: readonly (readonly AxisCell[])[]): readonly AxisCell[] {
  const first = groups.map((group) => group[0]!);
  return [first.flat(), ...groups.flatMap((group, i) => group.slice(1).map((other) => first.with(i, other).flat()))];
}

/** Picks a few cells in which every value of every axis occurs: for each value, the first cell that has it. */
function oneForEachValue(cells: readonly AxisCell[]): readonly AxisCell[] {
  const seen = new Set<object>();
  return cells.filter((cell) => {
    const isNew = cell.some(({ value }) => !seen.has(value));
    for (const { value } of cell) seen.add(value);
    return isNew;
  });
}

/** The text of a condition, and where it was written. */
interface PlacedCondition {
  readonly text: string;
  readonly place: ErrorPlace;
  /** Set for a condition of the file if `--vary` is given, which may have changed the axes that the condition was written for. */
  readonly mayBeAlwaysTrue: boolean;
}

/** A sweep before its conditions are applied. */
interface UnfilteredSweep {
  readonly cells: readonly AxisCell[];
  /** The scenario's data, without the values of any cell. */
  readonly data: unknown;
  readonly choices: Choices;
  readonly set: readonly Setting[];
}

/** The cells that meet all conditions. A condition that no cell meets, or that every cell meets, is probably a slip and gets an error. */
function cellsThatMeet(
  conditions: readonly PlacedCondition[],
  sweep: UnfilteredSweep,
): { readonly cells: readonly AxisCell[]; readonly errors: readonly ScenarioError[] } {
  const errors: ScenarioError[] = [];
  let remaining = sweep.cells;
  for (const condition of conditions) {
    const { met, error } = evaluate(condition, sweep);
    remaining = remaining.filter((cell) => met.has(cell));
    if (error !== undefined) errors.push(error);
  }

  if (errors.length === 0 && remaining.length === 0) {
    const message = 'expected conditions that some cells meet, but no cell meets all of them';
    errors.push({ place: conditions[0]!.place, path: '', message, hint: 'leave one of them out' });
  }
  return { cells: remaining, errors };
}

/** Evaluates one condition for all cells, regardless of the other conditions. A condition that cannot be read leaves out no cell. */
function evaluate(
  { text, place, mayBeAlwaysTrue }: PlacedCondition,
  { cells, data, choices, set }: UnfilteredSweep,
): { readonly met: ReadonlySet<AxisCell>; readonly error?: ScenarioError } {
  const path = place.kind === 'flag' ? '' : 'sweep.where';
  const firstCell = cells[0]!;
  try {
    const condition = readCondition(text, { choices, data, axes: firstCell.map(({ axis }) => axis.path) });
    const met = new Set(cells.filter(memoized(condition, data, set)));
    if (met.size === 0) {
      const message = `expected a condition that some cells meet, but "${text}" is never true`;
      return {
        met,
        error: { place, path, message, hint: comparedValuesText(condition, withCell(data, firstCell), choices) },
      };
    }
    if (met.size === cells.length && !mayBeAlwaysTrue) {
      const message = `expected a condition that leaves out some cells, but "${text}" is always true`;
      return { met, error: { place, path, message, hint: 'remove it' } };
    }
    return { met };
  } catch (error) {
    if (!(error instanceof BadCondition)) throw error;
    const hint = error.hint ?? 'such as network.members.egress.delay < client.request-timeout';
    return { met: new Set(cells), error: { place, path, message: error.message, hint } };
  }
}

/**
 * Returns a cached test of whether a cell meets the condition. Only named cases, and axes in the sections that the condition reads, such as `network`,
 * can change the result, so cells that agree in those axes share one evaluation.
 */
function memoized(condition: Condition, data: unknown, set: readonly Setting[]): (cell: AxisCell) => boolean {
  const fixed = Object.fromEntries(set.map(({ path, value }) => [path, value]));
  const sections = new Set(condition.paths.map((path) => parsePath(path)![0]));
  const cache = new Map<string, boolean>();
  return (cell) => {
    const related = cell.filter(({ axis }) => axis.cases || sections.has(parsePath(axis.path)![0]));
    const key = JSON.stringify(related.map(({ value }) => value.text));
    const holds = cache.getOrInsertComputed(key, () =>
      condition.holds(withCell(data, related), { ...fixed, ...valuesByPath(related) }),
    );
    return holds;
  };
}

/** A hint with the values that a condition compares: `in the first cell, network.members.egress.delay is 15ms, and ...`. */
function comparedValuesText({ paths }: Condition, firstCellData: unknown, choices: Choices): string {
  if (paths.length === 0) return 'a cell has one case of each axis: combine several cases with "or"';
  const values = [...new Set(paths)].map((path) => {
    const option = optionAt(firstCellData, parsePath(path)!, choices);
    const value = 'missing' in option ? undefined : (option.written ?? option.optional);
    return `${path} is ${typeof value === 'object' ? JSON.stringify(value) : value}`;
  });
  return `in the first cell, ${values.join(', and ')}`;
}
