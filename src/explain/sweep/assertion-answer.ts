/*
 * Says in which cells of a sweep the scenario's assertions fail, or that they pass in all:
 * "Failed: errors = 0, at nodes = 10000 (passed up to nodes = 5000)."
 *
 * A `CellResult` is one run of a cell. A *line* is a set of cells that differ only along one numeric axis.
 */

import { type Assertion, appliesTo } from '../../analysis/judging/assertions.ts';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { missesUnanswered } from '../../analysis/judging/judgement.ts';
import { lostWorkNote, withNote } from '../../analysis/judging/lost-work.ts';
import { judgeCells } from '../../analysis/judging/tolerance.ts';
import { startsOverQuota } from '../../scenario/resolve.ts';
import { capital, listed, sentences } from '../../words/list.ts';
import { counted, countText } from '../../words/number.ts';
import type { Headline } from '../report/section.ts';
import { scenarioIn, settingOf, type WordedAxis } from './axis-words.ts';
import { type Grid, longestNumericAxis } from './grid.ts';
import { numberOf } from './scatter.ts';

/** A cell passes unless more of its replications fail than an assertion tolerates. */
interface JudgedCell {
  readonly cell: CellResult['cell'];
  readonly runs: readonly CellResult[];
  readonly passes: boolean;
}

/** The metric to chart: that of the first assertion that fails, or else the first asserted metric that is not always 0. */
export function assertedMetric({
  assertions = [],
  cells,
}: {
  readonly assertions?: readonly Assertion[];
  readonly cells: readonly CellResult[];
}): string | undefined {
  const measured = assertions.filter(({ metric }) => cells.every(({ metrics }) => metric in metrics));
  // A count that is 0 everywhere makes no chart.
  const varies = ({ metric }: Assertion): boolean => cells.some(({ metrics }) => metrics[metric]!.value !== 0);
  const fails = (assertion: Assertion): boolean => judgeCells(assertion, cells).failed.length > 0;
  return (measured.find(fails) ?? measured.find(varies))?.metric;
}

/** Maximum number of cells, or lines of cells, to list. */
const MAX_NAMED = 4;

/**
 * Where in a sweep its assertions fail. Undefined if it has none, or only one cell, which passes.
 *
 * @param planned all runs of the sweep, if the grid has only some of them. No cell is then said to have passed.
 */
export function assertionAnswer(
  grid: Grid,
  all: readonly Assertion[],
  planned?: readonly Pick<CellResult, 'cell'>[],
): Headline | undefined {
  const isPartial = planned !== undefined && planned.length > grid.cells.length;
  const failedBy = new Map(all.map((each) => [each, judgeCells(each, grid.cells, planned).failed]));
  const fails = (assertion: Assertion): boolean => failedBy.get(assertion)!.length > 0;
  const failedRuns = new Set([...failedBy.values()].flat().map(({ run }) => run));
  const isDecided = (each: Assertion) => !grid.cells.some((run) => missesUnanswered(each, run));
  const assertions = all.filter((each) => isDecided(each) || fails(each));
  // A cell without any assertion neither passes nor fails.
  const asserted = grid.cells.filter((run) => assertions.some((each) => appliesTo(each, run)));
  const judged = [...Map.groupBy(asserted, ({ cell }) => JSON.stringify(cell)).values()].map(
    (runs): JudgedCell => ({ cell: runs[0]!.cell, runs, passes: !runs.some((run) => failedRuns.has(run)) }),
  );
  if ((judged.length < 2 || isPartial) && judged.every(({ passes }) => passes)) return undefined;

  // The sentence's subject is the assertions that fail somewhere, or else all of them.
  const failing = assertions.filter(fails);
  const named = failing.length > 0 ? failing : assertions;
  // If cells have different assertions, none is named: a passing cell may lack the assertion that fails elsewhere.
  const differByCell = assertions.some(({ onlyIn }) => onlyIn !== undefined);
  const subject = differByCell ? "the cells' assertions" : listed(named.map(({ text }) => text));
  const passingRuns = judged.flatMap(({ passes, runs }) => (passes ? runs : []));
  const lostWork = lostWorkNote(named, passingRuns);
  if (failing.length === 0) {
    const verb = named.length === 1 && !differByCell ? 'passes' : 'pass';
    const pass = `${differByCell ? capital(subject) : subject} ${verb} in ${allCellsText(judged)}`;
    return { answer: `${withNote(pass, lostWork)}.`, reason: '' };
  }
  if (judged.length === 1 && !isPartial)
    return { answer: `Failed: ${listed(failing.map(({ text }) => text))}.`, reason: '' };

  // Several assertions may each fail in other cells.
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const link = named.length > 1 && !differByCell ? '; at least one of them fails' : ',';
  const where = isPartial
    ? `at least ${cellsText(
        axes,
        judged.filter(({ passes }) => !passes),
      )}`
    : failedCellsText(axes, judged);
  const note = isPartial || lostWork === '' ? '' : `In the cells that pass, ${lostWork}.`;
  return { answer: `Failed: ${subject}${link} ${where}.`, reason: sentences(note, quotaText(grid, axes, judged)) };
}

function allCellsText({ length }: readonly JudgedCell[]): string {
  return length === 2 ? 'both cells' : `all ${countText(length)} cells`;
}

/** `in all 4 cells`, `with disk = slow (passed with disk = ssd)` */
function failedCellsText(axes: readonly WordedAxis[], judged: readonly JudgedCell[]): string {
  const [passed, failed] = [judged.filter(({ passes }) => passes), judged.filter(({ passes }) => !passes)];
  if (passed.length === 0) return `in ${allCellsText(judged)}`;

  // With few lines, say where along the numeric axis each line fails.
  const xAxis = longestNumericAxis(axes, undefined);
  const otherAxes = axes.filter((axis) => axis !== xAxis);
  const lines = [...Map.groupBy(judged, ({ cell }) => settingsText(otherAxes, cell))];
  if (xAxis !== undefined && lines.length <= MAX_NAMED && lines.length < judged.length) {
    return lines
      .filter(([, line]) => line.some(({ passes }) => !passes))
      .map(([name, line]) => sentences(name && `with ${name}`, lineText(xAxis, line)))
      .join('; ');
  }

  // Otherwise name the failing and the passing cells, if they are few.
  return sentences(
    failed.length <= MAX_NAMED
      ? cellsText(axes, failed)
      : `in ${countText(failed.length)} of ${countText(judged.length)} cells`,
    passed.length <= MAX_NAMED ? `(passed ${cellsText(axes, passed)})` : '',
  );
}

/** `with disk = slow`, or `in seven cells` if there are too many to name. */
function cellsText(axes: readonly WordedAxis[], cells: readonly JudgedCell[]): string {
  if (axes.length === 0 || cells.length > MAX_NAMED) return `in ${counted(cells.length, 'cell')}`;
  const texts = cells.map(({ cell }) => settingsText(axes, cell));
  return `with ${axes.length === 1 ? listed(texts) : texts.join('; ')}`;
}

function settingsText(axes: readonly WordedAxis[], cell: JudgedCell['cell']): string {
  return listed(axes.map((axis) => settingOf(axis, cell[axis.path])));
}

/** Where a line fails: `at nodes = 8000 and above (passed up to nodes = 5000)`. @param line has a failing cell */
function lineText(along: WordedAxis, line: readonly JudgedCell[]): string {
  const sorted = line.toSorted((a, b) => numberOf(along, a.cell[along.path]) - numberOf(along, b.cell[along.path]));
  const at = (i: number): string => settingOf(along, sorted[i]!.cell[along.path]);
  const changes = [...sorted.keys()].filter((i) => i > 0 && sorted[i]!.passes !== sorted[i - 1]!.passes);
  const [change] = changes;
  if (change === undefined) return `at every value of ${along.name}`;
  if (changes.length > 1) return `at ${listed([...sorted.keys()].filter((i) => !sorted[i]!.passes).map(at))}`;
  return sorted[0]!.passes
    ? `at ${at(change)}${change < sorted.length - 1 ? ' and above' : ''} (passed up to ${at(change - 1)})`
    : `at ${at(change - 1)}${change > 1 ? ' and below' : ''} (passed from ${at(change)})`;
}

/** Maximum number of cells to parse, since each takes milliseconds. */
const MAX_PARSED_CELLS = 50;

/** Warns of failing cells whose database starts over its quota, since that masks the effect of the swept settings. */
function quotaText({ scenario }: Grid, axes: readonly WordedAxis[], judged: readonly JudgedCell[]): string {
  const failed = judged.filter(({ passes }) => !passes);
  if (failed.length > MAX_PARSED_CELLS) return '';
  const full = failed.filter(({ cell }) => {
    const ofCell = scenarioIn(scenario, cell);
    return ofCell !== undefined && startsOverQuota(ofCell);
  });
  if (full.length === 0) return '';
  const where = full.length === failed.length ? 'wherever it fails' : `in ${full.length} of the cells that fail`;
  const only = `with ${settingsText(axes, full[0]!.cell)}`;
  return capital(`${full.length === 1 ? only : where}, the database is over its quota from the start.`);
}
