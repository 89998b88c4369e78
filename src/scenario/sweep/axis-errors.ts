/*
 * Validates a sweep, and attributes each problem to the value that caused it.
 *
 * A value of an axis may be a *named case*, which sets several settings. `data` is the base scenario as plain data, before
 * a cell is applied. A *place* is a line of the file, or a flag.
 */

import { shellWord } from '../../words/shell.ts';
import { type Checks, checkData } from '../checks.ts';
import { choiceOptionAt, kindChosenAt, withoutForeignOptions } from '../choice-options.ts';
import { SHIPPED_CHOICES } from '../choices.ts';
import type { ScenarioError } from '../error.ts';
import { lineToPaste } from '../examples.ts';
import { type Problem, toError } from '../issues.ts';
import { formatPath, parsePath, startsWith } from '../path.ts';
import { applySetting, type MemberChange, memberProblems } from '../settings.ts';
import { pathsSetBy } from './cases.ts';
import { valueToSet } from './cell-settings.ts';
import type { AxisCell } from './cells.ts';
import {
  axisBelowMisplacedKey,
  axisInListItem,
  axisOfFaults,
  axisOfTranslations,
  axisOfWords,
  type MeantAxis,
} from './meant-axis.ts';
import type { Axis } from './values.ts';

/** Separates the axes that are well formed and do not overlap from the others, for which it returns errors. */
export function validAxes(axes: readonly Axis[], data: unknown): { valid: Axis[]; errors: ScenarioError[] } {
  const errors: ScenarioError[] = [];
  const valid: Axis[] = [];
  for (const axis of axes) {
    const own = ownErrors(axis, data);
    // An axis with a wrong path may not overlap once the path is corrected.
    if (own.length === 0) own.push(...overlaps(axis, valid, data));
    errors.push(...own);
    if (own.length === 0) valid.push(axis);
  }
  return { valid, errors };
}

export interface CellProblems {
  /** The errors that some cell has, but the base scenario does not. */
  readonly errors: readonly ScenarioError[];
  readonly warnings: readonly ScenarioError[];
  /** The scenario's own problems that no cell has, and its disabled settings that have an effect in some cell. */
  readonly fixedByAxes: readonly Problem[];
  /** The scenario as it is in the first cell; undefined without cells. */
  readonly firstCell: unknown;
}

interface CellChecks extends Checks {
  /** As in `memberProblems`. */
  readonly refusesLoss: boolean;
}

/** Checks cells as scenarios. @param baseProblems the scenario's own problems */
export function cellProblems(
  cells: readonly AxisCell[],
  data: unknown,
  baseProblems: readonly Problem[],
  checks: CellChecks,
): CellProblems {
  const errors: ScenarioError[] = [];
  const warnings: ScenarioError[] = [];
  const known = new Set(baseProblems.map(problemKey));
  const inCells = new Set<string>();
  /** The paths of the settings that are disabled in every cell so far, and the first warning about each disabled setting. */
  let alwaysDisabled: readonly string[] | undefined;
  const firstDisabled = new Map<string, { readonly problem: Problem; readonly cell: AxisCell }>();
  const errorIn = (cell: AxisCell, problem: Problem): ScenarioError =>
    axisError(problem, cell, data, (value) => isCausedBy(problem, value, data, checks));
  let firstCell: unknown;
  for (const cell of cells) {
    const paths = cell.map(({ axis }) => axis.path);
    const memberChanges: MemberChange[] = [];
    const cellData = withoutForeignOptions(
      withCell(data, cell, memberChanges),
      paths,
      checks.choices ?? SHIPPED_CHOICES,
    );
    firstCell ??= cellData;
    const { problems, disabledPaths = [] } = checkData(cellData, checks);
    alwaysDisabled = (alwaysDisabled ?? disabledPaths).filter((path) => disabledPaths.includes(path));
    // Other errors would only follow from a refused number of members.
    const ofMembers = memberProblems(memberChanges, cellData, checks.refusesLoss);
    for (const problem of ofMembers.some(({ isWarning }) => !isWarning) ? ofMembers : [...ofMembers, ...problems]) {
      inCells.add(problemKey(problem));
      const path = formatPath(problem.path);
      if (problem.isDisabled && !firstDisabled.has(path)) firstDisabled.set(path, { problem, cell });
      if ((problem.isWarning && !problem.isCorrected) || known.has(problemKey(problem))) continue;
      known.add(problemKey(problem));
      (problem.isWarning ? warnings : errors).push(errorIn(cell, problem));
    }
  }

  for (const [path, { problem, cell }] of firstDisabled) {
    if (alwaysDisabled!.includes(path) && !known.has(problemKey(problem))) warnings.push(errorIn(cell, problem));
  }
  const isFixed = (problem: Problem): boolean =>
    !inCells.has(problemKey(problem)) ||
    (problem.isDisabled === true && !alwaysDisabled!.includes(formatPath(problem.path)));
  return { errors, warnings, fixedByAxes: cells.length === 0 ? [] : baseProblems.filter(isFixed), firstCell };
}

/** The scenario as it is in a cell. @param memberChanges is filled with those of the cell's values */
export function withCell(data: unknown, cell: AxisCell, memberChanges: MemberChange[] = []): unknown {
  return cell.reduce((changed, { axis, value }) => {
    const applied = applySetting(changed, { path: axis.path, value: valueToSet(axis, value.text) });
    if ('problem' in applied) return changed;
    memberChanges.push(...applied.memberChanges);
    return applied.data;
  }, data);
}

function ownErrors(axis: Axis, data: unknown): ScenarioError[] {
  const errors: ScenarioError[] = [];
  const notVaried = [axis.path, ...pathsSetBy(axis)].find((path) => NOT_VARIED.includes(path.split('.')[0]!));
  if (notVaried !== undefined) {
    const message = `expected an axis that a run depends on, found ${notVaried}`;
    const hint = 'such as network.members.egress.delay or client.balancer';
    return [{ place: axis.place, path: axis.path, message, hint }];
  }
  const seen = new Set<string>();
  for (const value of axis.values) {
    if (seen.has(value.text) && !axis.isSampled) {
      const message = `expected each value once, found ${value.text} a second time`;
      errors.push({ place: value.place, path: axis.path, message, hint: 'remove it' });
    }
    seen.add(value.text);
    const applied = applySetting(data, { path: axis.path, value: value.text });
    // A wrong path is wrong with every value.
    if (!('problem' in applied) || errors.at(-1)?.message === applied.problem) continue;
    const error = { place: value.place, path: axis.path, message: applied.problem, hint: applied.hint };
    const meant = axisInListItem(axis, data);
    errors.push(meant === undefined ? error : withMeantAxis(error, meant));
  }
  return errors;
}

/** If one axis sets a value inside that of another, the later one would undo the earlier. */
function overlaps(axis: Axis, others: readonly Axis[], data: unknown): readonly ScenarioError[] {
  for (const other of others) {
    const shared = pathsSetBy(other).find((earlier) => pathsSetBy(axis).some((later) => overlap(earlier, later)));
    if (shared === undefined && other.path !== axis.path) continue;
    const message = `expected independent axes, found one that overlaps with ${other.path}`;
    const hint = shared && (axis.cases ?? other.cases) ? `set ${shared} in only one of the two` : 'vary one of the two';
    const error = { place: axis.place, path: axis.path, message, hint };
    const meant = other.cases ? undefined : axisInListItem(axis, data);
    return [meant?.needs === undefined ? error : withMeantAxis(error, meant)];
  }
  return [];
}

function overlap(earlier: string, later: string): boolean {
  const kind = kindChosenAt(earlier);
  if (kind !== undefined && choiceOptionAt(later)?.kind === kind) return false;
  const [a, b] = [parsePath(earlier), parsePath(later)];
  return a !== undefined && b !== undefined && (startsWith(a, b) || startsWith(b, a));
}

const NOT_VARIED = ['name', 'description', 'sweep'];

/** Whether applying this one value to the base scenario produces the problem. */
function isCausedBy(problem: Problem, { axis, value }: AxisCell[number], data: unknown, checks: CellChecks): boolean {
  const applied = applySetting(data, { path: axis.path, value: value.text });
  if ('problem' in applied) return false;
  const ofMembers = memberProblems(applied.memberChanges, applied.data, checks.refusesLoss);
  return [...ofMembers, ...checkData(applied.data, checks).problems].map(problemKey).includes(problemKey(problem));
}

/**
 * Reports a cell's problem at the axis whose path it concerns, or else at the value that causes it alone, or else at the last
 * axis. The message names all of the cell's values if no single one is the cause.
 */
function axisError(
  problem: Problem,
  cell: AxisCell,
  data: unknown,
  causesItAlone: (value: AxisCell[number]) => boolean,
): ScenarioError {
  const related = cell.find(({ axis, value }) => {
    if (value.placeOfProblem) return value.placeOfProblem(problem) !== undefined;
    const path = parsePath(axis.path) ?? [];
    return startsWith(problem.path, path) || startsWith(path, problem.path);
  });
  const blamed = related ?? cell.find(causesItAlone) ?? cell[cell.length - 1]!;
  // An unknown key is wrong whatever its value.
  const place = related && problem.atKey ? blamed.axis.place : blamed.value.place;
  const error = errorInSweep(problem, blamed.value.placeOfProblem?.(problem) ?? place);

  // If the axis's path is wrong, suggest the axis that was probably meant.
  const inListItem = related && axisInListItem(related.axis, data);
  // If the problem lies within the item, the path has reached the item and is not at fault.
  const reachesItem = problem.path.some((key) => typeof key === 'number');
  if (inListItem !== undefined && !reachesItem) return withMeantAxis(error, inListItem);
  if (related && problem.atKey && !related.axis.cases && formatPath(problem.path) === related.axis.path)
    return withAxisExamples(problem, related.axis, data);
  if (related && problem.atKey && !related.axis.cases) {
    const meant = axisBelowMisplacedKey(problem.path, related.axis, data);
    if (meant !== undefined) return withMeantAxis(error, meant);
  }
  if (related?.axis.path === 'faults' && !related.axis.cases) {
    const meant = axisOfFaults(
      related.axis.values.map(({ text }) => text),
      data,
    );
    if (meant !== undefined) return withMeantAxis(error, meant);
  }
  if (related && causesItAlone(related)) return error;
  const values = (causesItAlone(blamed) ? [blamed] : cell).map(({ axis, value }) => `${axis.path}=${value.text}`);
  return { ...error, message: `${error.message} (with ${values.join(', ')})` };
}

/** An axis has paths, as a flag does, so the hint for an unknown key does not say into which section its line goes. */
function errorInSweep(problem: Problem, place: ScenarioError['place']): ScenarioError {
  const error = toError(problem, place);
  const hint = problem.atKey ? problem.advise?.('flag').hint : undefined;
  return hint === undefined ? error : { ...error, hint };
}

/** The error for an axis with an unknown path. A suggested `--set PATH=FIRST_VALUE` is rewritten as an axis with all values. */
function withAxisExamples(problem: Problem, { place, values }: Axis, data: unknown): ScenarioError {
  const error = errorInSweep(problem, place);
  const texts = values.map(({ text }) => text);
  const translated = axisOfTranslations(problem.path, texts, data);
  if (translated !== undefined) return { ...withMeantAxis(error, translated), hint: error.hint! };
  const flagExamples = problem.advise?.('flag').examples ?? [];
  const examples = error.examples?.map((line, i) => {
    const [, path, value] = /^--set ([\w.-]+)=(.*)$/.exec(flagExamples[i] ?? '') ?? [];
    // The example has the value as YAML reads it, which turns the version 1.20 into 1.2.
    const isFirstValue = value === texts[0] || Number(value) === Number(texts[0]);
    if (!isFirstValue || !/^[\w.,%/-]{1,60}$/.test(texts.join())) return line;
    return place.kind === 'flag' ? `--vary ${shellWord(`${path}=${texts.join()}`)}` : `${path}: [${texts.join(', ')}]`;
  });
  const isAxisFound = examples?.some((line, i) => line !== error.examples![i]);
  const meant = isAxisFound ? undefined : (axisOfFaults(texts, data) ?? axisOfWords(texts, data));
  if (meant !== undefined) return withMeantAxis(error, meant);
  return examples ? { ...error, examples } : error;
}

/** Replaces the error's hint by the suggested axis, and by the setting that this axis `needs`, if any. */
function withMeantAxis(error: ScenarioError, { path, values, needs }: MeantAxis): ScenarioError {
  const { kind } = error.place;
  const axis =
    kind === 'flag' ? `--vary ${shellWord(`${path}=${values.join()}`)}` : `"${path}": [${values.join(', ')}]`;
  if (needs === undefined) return { ...error, hint: `did you mean ${path}?`, examples: [axis] };
  return {
    ...error,
    hint: `set ${formatPath(needs.path)}, and vary ${path}`,
    examples: [lineToPaste(needs, kind), axis],
  };
}

function problemKey(problem: Problem): string {
  return `${formatPath(problem.path)}: ${problem.message}`;
}
