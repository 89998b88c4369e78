import type { Checks } from '../checks.js';
import { type Choices, SHIPPED_CHOICES } from '../choices.js';
import type { SweepAxis, SweepConfig } from '../config.js';
import type { ScenarioDocument } from '../document.js';
import type { ErrorPlace, ScenarioError } from '../error.js';
import type { Problem } from '../issues.js';
import { optionAt } from '../option-at.js';
import { parsePath, valueAt } from '../path.js';
import { type AppliedSetting, placeOf, type Setting } from '../settings.js';
import { writtenAxes } from './axes.js';
import { cellProblems, validAxes, withCell } from './axis-errors.js';
import { arrangeBalancerAxes } from './balancer-axes.js';
import { type AxisCell, combinations, freeGroups } from './cells.js';
import { BadCondition, type Condition, readCondition } from './condition.js';
import { withValues } from './values.js';

export interface SweepOptions extends Checks {
  /** Axes in addition to the file's; one with the same path replaces the file's. */
  readonly vary?: readonly SweepAxis[] | undefined;
  /** Conditions in addition to the file's. */
  readonly where?: readonly string[] | undefined;
  /** `ignored` skips the sweep, as for a single run; `by-value` checks each axis value once. Default: all cells are checked. */
  readonly sweep?: 'ignored' | 'by-value' | undefined;
}

interface ReadScenario {
  readonly document: ScenarioDocument;
  /** After `--set`. */
  readonly data: unknown;
  readonly settings: readonly AppliedSetting[];
  readonly problems: readonly Problem[];
  readonly seed: string;
  readonly set: readonly Setting[];
}

export interface SweepReading extends Omit<SweepConfig, 'replications'> {
  readonly errors: readonly ScenarioError[];
  readonly warnings?: readonly ScenarioError[];
}

const MAX_CELLS = 1_000_000;
/** In a sweep with more cells, each value is checked by itself instead of each cell. */
const MAX_CELLS_CHECKED = 2000;

/** Reads the axes of a sweep, draws its samples, leaves out what its conditions exclude, and checks the cells. */
export function readSweep(scenario: ReadScenario, options: SweepOptions): SweepReading {
  const { document, data, settings, problems, seed } = scenario;
  const { vary = [], choices = SHIPPED_CHOICES } = options;
  const place = (...path: readonly string[]) => placeOf({ path, message: '' }, document, settings);
  const written = writtenAxes(document, data, settings, vary);
  const samples = valueAt(data, ['sweep', 'samples']);
  const { axes, errors } = withValues(written, data, choices, {
    samples: typeof samples === 'number' && samples >= 1 ? Math.min(samples, MAX_CELLS) : undefined,
    samplesPlace: place('sweep', 'samples'),
    seed,
  });
  const arranged = arrangeBalancerAxes(axes, { ...scenario, choices });
  const { valid, errors: axisErrors } = validAxes(arranged.axes, data);
  const groups = freeGroups(valid);
  const cellCount = groups.reduce((product, group) => product * group.length, 1);
  const reading = { axes: configOf(groups), errors: [...errors, ...arranged.errors, ...axisErrors] };
  if (cellCount > MAX_CELLS) {
    const message = `expected at most ${MAX_CELLS} cells, found ${cellCount}`;
    const hint = 'use larger steps, or draw samples: ranges without a step, and sweep.samples';
    return {
      ...reading,
      errors: [...reading.errors, { place: place('sweep', 'axes'), path: 'sweep.axes', message, hint }],
    };
  }
  const conditions = conditionsOf(scenario, options);
  const isFullProduct = conditions.length === 0 && valid.every(({ isSampled }) => !isSampled);
  if (isFullProduct) {
    const checksEveryCell = options.sweep !== 'by-value' && cellCount <= MAX_CELLS_CHECKED;
    const checked = checksEveryCell ? combinations(groups) : groups.flat();
    const found = cellProblems(valid.length === 0 ? [] : checked, data, problems, options);
    return { ...reading, errors: [...reading.errors, ...found.errors], warnings: found.warnings };
  }
  // A condition may need an axis that has problems.
  if (reading.errors.length > 0) return reading;
  const { cells, errors: unmet } = cellsThatMeet(conditions, { cells: combinations(groups), data, choices });
  const checked = options.sweep !== 'by-value' && cells.length <= MAX_CELLS_CHECKED ? cells : oneForEachValue(cells);
  const found = cellProblems(checked, data, problems, options);
  return {
    ...reading,
    cells: cells.map((cell) => Object.fromEntries(cell.map(({ axis, value }) => [axis.path, value.text]))),
    errors: [...unmet, ...found.errors],
    warnings: found.warnings,
  };
}

/** Every value of each axis once. Axes that are sampled together stand beside each other, as in the cells. */
function configOf(groups: readonly (readonly AxisCell[])[]): SweepAxis[] {
  return groups.flatMap((group) =>
    group[0]!.map(({ axis: { path, values, isLogarithmic } }) => ({
      path,
      values: [...new Set(values.map(({ text }) => text))],
      ...(isLogarithmic && { isLogarithmic }),
    })),
  );
}

function conditionsOf({ document, data, settings }: ReadScenario, { vary = [], where = [] }: SweepOptions) {
  const written = valueAt(data, ['sweep', 'where']);
  const isList = Array.isArray(written);
  const texts = (isList ? written : [written]).filter((text): text is string => typeof text === 'string');
  const fromFile = texts.map((text, i): PlacedCondition => {
    const path = ['sweep', 'where', ...(isList ? [i] : [])];
    return { text, place: placeOf({ path, message: '' }, document, settings), isOptional: vary.length > 0 };
  });
  const fromFlags = where.map(
    (text): PlacedCondition => ({ text, place: { kind: 'flag', flag: '--where' }, isOptional: false }),
  );
  return [...fromFile, ...fromFlags];
}

/** For each value of each axis, the first cell that has it. */
function oneForEachValue(cells: readonly AxisCell[]): readonly AxisCell[] {
  const seen = new Set<object>();
  return cells.filter((cell) => {
    const isNew = cell.some(({ value }) => !seen.has(value));
    for (const { value } of cell) seen.add(value);
    return isNew;
  });
}

interface PlacedCondition {
  readonly text: string;
  readonly place: ErrorPlace;
  /** Whether it may be true of all cells, since `--vary` has changed the axes that it was written for. */
  readonly isOptional: boolean;
}

interface Sweep {
  readonly cells: readonly AxisCell[];
  /** The scenario without its axes. */
  readonly data: unknown;
  readonly choices: Choices;
}

/** The cells that meet all conditions. A condition that all cells meet, or none, is an error. */
function cellsThatMeet(
  conditions: readonly PlacedCondition[],
  { cells, data, choices }: Sweep,
): { readonly cells: readonly AxisCell[]; readonly errors: readonly ScenarioError[] } {
  const errors: ScenarioError[] = [];
  let remaining = cells;
  const paths = cells[0]!.map(({ axis }) => axis.path);
  for (const { text, place, isOptional } of conditions) {
    const complain = (message: string, hint = 'such as network.members.egress.delay < client.request-timeout') =>
      errors.push({ place, path: place.kind === 'flag' ? '' : 'sweep.where', message, hint });
    try {
      const condition = readCondition(text, { choices, axes: paths });
      const meets = memoized(condition, data);
      const met = new Set(cells.filter(meets));
      remaining = remaining.filter((cell) => met.has(cell));
      if (met.size === 0)
        complain(
          `expected a condition that some cells meet, but "${text}" is never true`,
          example(condition, withCell(data, cells[0]!), choices),
        );
      else if (met.size === cells.length && !isOptional)
        complain(`expected a condition that leaves out some cells, but "${text}" is always true`, 'remove it');
    } catch (error) {
      if (!(error instanceof BadCondition)) throw error;
      complain(error.message, error.hint);
    }
  }
  if (errors.length === 0 && remaining.length === 0) {
    const { place } = conditions[0]!;
    const message = 'expected conditions that some cells meet, but no cell meets all of them';
    errors.push({ place, path: '', message, hint: 'leave one of them out' });
  }
  return { cells: remaining, errors };
}

/** Remembers the answer for the values that it depends on: those in the sections of the paths that are compared. */
function memoized(condition: Condition, data: unknown): (cell: AxisCell) => boolean {
  const sections = new Set(condition.paths.map((path) => parsePath(path)![0]));
  const known = new Map<string, boolean>();
  return (cell) => {
    const related = cell.filter(({ axis }) => sections.has(parsePath(axis.path)![0]));
    const key = JSON.stringify(related.map(({ value }) => value.text));
    const answer = known.get(key) ?? condition.holds(withCell(data, related));
    known.set(key, answer);
    return answer;
  };
}

/** `network.members.egress.delay is 15ms, client.request-timeout is 0s` */
function example({ paths }: Condition, data: unknown, choices: Choices): string {
  const values = [...new Set(paths)].map((path) => {
    const option = optionAt(data, parsePath(path)!, choices);
    const value = 'missing' in option ? undefined : (option.written ?? option.optional);
    return `${path} is ${typeof value === 'object' ? JSON.stringify(value) : value}`;
  });
  return `in the first cell, ${values.join(', and ')}`;
}
