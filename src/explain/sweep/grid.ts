/*
 * A *grid* is one metric over all cells of a sweep. This file computes each cell's mean, words the caveats about the means, and builds
 * a report's table of means.
 *
 * A run *missed* a fault (`notInjected`) if a planned fault never took place. Comparisons between cells are in sweep-comparison.ts.
 */

import { max, min } from 'd3-array';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { omitsUnanswered } from '../../analysis/judging/cut-short.ts';
import { meaningIn } from '../../analysis/judging/metric-meaning.ts';
import { compareRuns } from '../../analysis/judging/paired-runs.ts';
import { type Estimate, estimateOf } from '../../analysis/statistics/estimate.ts';
import { censoringText, decimalsFor, groupsText, misleadingMeanText, unitSuffix } from '../../report/numbers.ts';
import { missedFaultsOf } from '../../run/measuring/bounds.ts';
import { settingsOfCell } from '../../scenario/sweep/cell-settings.ts';
import { capital, sentences } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import { metricTitle } from '../report/metric-words.ts';
import type { RunList } from '../report/run-list.ts';
import type { SectionCell, SectionRow, SectionTable } from '../report/section.ts';
import {
  INCLUDING_FAILED,
  isChangedByFailures,
  SUCCESSFUL_ONLY,
  successfulText,
  titleIn,
} from '../report/successful-latency.ts';
import { captionOf, describeCell, describeCells, labelOf, type VariedScenario, type WordedAxis } from './axis-words.ts';
import { unansweredNote } from './comparison-words.ts';

export interface Grid {
  readonly scenario: VariedScenario;
  readonly axes: readonly WordedAxis[];
  /** One entry per run, so several per cell. */
  readonly cells: readonly CellResult[];
  readonly metric: string;
  /** The Kubernetes release, if all cells use the same one. */
  readonly release?: string | undefined;
  /** The axis whose values are compared with each other, such as the balancer, if there is one. */
  readonly compared: WordedAxis | undefined;
  /** Looks up the value that was measured for a cell on a real cluster, if any. */
  readonly measured?: ((cell: CellResult['cell']) => number | undefined) | undefined;
  /** Whether that measurement was held out while the model was built. */
  readonly isHeldOut?: ((cell: CellResult['cell']) => boolean) | undefined;
}

export interface GridCell {
  readonly cell: CellResult['cell'];
  /** The mean over the cell's runs, with its confidence interval. */
  readonly interval: Estimate;
  readonly runs: readonly CellResult[];
  readonly measured: number | undefined;
}

/** An axis with more values gets rows instead of columns. */
const MAX_COLUMNS = 4;

/** The metric's mean in each cell, in the order of the sweep. */
export function gridCells({ cells, metric, measured }: Grid): readonly GridCell[] {
  return [...Map.groupBy(cells, ({ cell }) => JSON.stringify(cell)).values()].flatMap((group) => {
    const { cell } = group[0]!;
    if (!group.some(({ metrics }) => metric in metrics)) return [];
    const interval = estimateOf(group, { metric, unit: unitOf({ cells: group, metric }) });
    return [{ cell, runs: group, interval, measured: measured?.(cell) }];
  });
}

/** A caveat names at most this many cases, and counts the rest. */
const MAX_NAMED = 2;

/** `With pick leader, 4 of 4 did not finish.` Empty if every run has an exact value. */
export function unfinishedText(grid: Grid, cells = gridCells(grid)): string {
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const texts = [...Map.groupBy(cells, ({ interval }) => censoringText(interval))].flatMap(([what, group]) => {
    if (what === '') return [];
    const { cell: first } = group[0]!;
    const common = axes.filter(({ path }) => group.every(({ cell }) => cell[path] === first[path]));
    // One sentence will do if it holds for all cells with these settings.
    const coversAllMatches =
      cells.filter(({ cell }) => common.every(({ path }) => cell[path] === first[path])).length === group.length;
    const descriptions = coversAllMatches
      ? [describeCell(common, first) || (group.length > 1 ? 'in each cell' : '')]
      : group.map(({ cell }) => describeCell(axes, cell));
    return descriptions.map((where) => `${where && `${capital(where)}, `}${what}.`);
  });
  const omitted = texts.length - MAX_NAMED;
  return sentences(
    ...texts.slice(0, MAX_NAMED),
    omitted > 0 ? `${capital(counted(omitted, 'more case has', 'more cases have'))} such runs.` : '',
  );
}

/** Names the cells in which one of the metrics leaves out unanswered requests. Empty if there is none. */
export function unansweredText(grid: Grid, metrics: readonly string[] = [grid.metric]): string {
  const isAffected = (runs: readonly CellResult[]): boolean => metrics.some((metric) => omitsUnanswered(runs, metric));
  if (!isAffected(grid.cells)) return '';
  const cells = gridCells(grid);
  const affected = cells.filter(({ runs }) => isAffected(runs));
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  return affected.length === 0 ? '' : unansweredNote(describeCells(axes, affected, cells));
}

/** Names the cells whose runs missed a fault, whether or not those runs have a value for the metric. */
export function missedFaultsText(grid: Grid): string {
  if (grid.cells.every((run) => missedFaultsOf(run, grid.metric).length === 0)) return '';
  // Give every run a dummy value, so that `unfinishedText` reports only the missed faults.
  const plain = { [grid.metric]: { value: 0, unit: '' } };
  const cells = grid.cells.map((run) => ({ ...run, metrics: { ...run.metrics, ...plain } }));
  return unfinishedText({ ...grid, cells });
}

/** Names the cells whose runs fall into separate groups, and gives the groups. Empty if there is none. */
export function groupedText(grid: Grid, cells: readonly GridCell[]): string {
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const grouped = cells.filter(({ interval }) => interval.groups !== undefined);
  const texts = grouped.slice(0, MAX_NAMED).map(({ cell, interval }) => {
    const where = describeCell(axes, cell);
    return capital(`${where && `${where}, `}${misleadingMeanText(interval.groups!, unitText(grid, grid.metric))}`);
  });
  const omitted = grouped.length - texts.length;
  return sentences(
    ...texts,
    omitted > 0 ? `${capital(counted(omitted, 'more cell has', 'more cells have'))} such groups.` : '',
  );
}

/** The axis along which a line is drawn: the numeric one with the most values, other than `compared`. */
export function longestNumericAxis(
  axes: readonly WordedAxis[],
  compared: WordedAxis | undefined,
): WordedAxis | undefined {
  return axes
    .filter((axis) => axis !== compared && axis.values.length > 1)
    .filter(({ values }) => values.every(({ number }) => number !== undefined))
    .sort((a, b) => b.values.length - a.values.length)[0];
}

/**
 * One row per combination of the axes, with the values of one short axis side by side. Each mean opens a run of its cell.
 *
 * @param failedIn the run of a cell that fails an assertion, if there is one. It is opened instead of replication 0
 */
export function gridTable(
  grid: Grid,
  runs: RunList,
  failedIn?: (cell: CellResult['cell']) => CellResult | undefined,
): SectionTable {
  const { scenario, axes, compared } = grid;
  const all = gridCells(grid);
  const varied = axes.filter(({ values }) => values.length > 1);
  const fitting = varied.length > 1 && compared ? varied.filter(({ values }) => values.length <= MAX_COLUMNS) : [];
  const columnAxis = fitting.find((axis) => axis === compared) ?? fitting[0];
  const columns = columnAxis?.values.map(({ value }) => value) ?? [undefined];
  const rowAxes = axes.filter((axis) => axis !== columnAxis);

  const fractions = all.map(({ interval }) => Math.abs(interval.mean)).filter((mean) => !Number.isInteger(mean));
  const hasMeasured = all.some(({ measured }) => measured !== undefined);
  // A comparison with measurements needs one more digit, since the two values are close.
  const decimals = Math.max(decimalsFor(min(fractions) ?? 0, hasMeasured ? 3 : 2), decimalsFor(max(fractions) ?? 0, 3));
  const hasFailures = isChangedByFailures(grid.cells, grid.metric);
  const withDetails = (mean: SectionCell, { successful = '', measured = '' } = {}): SectionCell[] => [
    mean,
    ...(hasFailures ? [successful] : []),
    ...(hasMeasured ? [{ text: measured, look: 'soft' } as const] : []),
  ];
  const valueCells = (found: GridCell | undefined): SectionCell[] => {
    if (found === undefined) return withDetails('');
    const values = settingsOfCell(found.cell, scenario.axes);
    const run = runs.add(scenario.text, [...scenario.set, ...values], {
      replication: failedIn?.(found.cell)?.replication,
    });
    const text = estimateText(found.interval, decimals, unitText(grid, grid.metric));
    const successful = successfulText({ cells: found.runs, metric: grid.metric }, found.cell);
    return withDetails({ text, run }, { successful, measured: found.measured?.toFixed(decimals) ?? '' });
  };

  const cellsByRow = Map.groupBy(all, ({ cell }) => JSON.stringify(rowAxes.map(({ path }) => cell[path])));
  const rows = [...cellsByRow.values()].map((group): SectionRow => {
    const labels = rowAxes.map((axis) => labelOf(axis, group[0]!.cell[axis.path]));
    const found = columns.map((value) => group.find(({ cell }) => !columnAxis || cell[columnAxis.path] === value));
    return { cells: [...(labels.length === 0 ? [''] : labels), ...found.flatMap(valueCells)] };
  });
  const names = rowAxes.length === 0 ? [''] : rowAxes.map(({ name }) => name);
  const heads = columns
    .map((value) => (columnAxis ? captionOf(columnAxis, value) : metricTitle(grid.metric)))
    .map((head) => (hasFailures ? head + INCLUDING_FAILED : head));
  const details = { successful: SUCCESSFUL_ONLY, measured: 'measured' };
  return { head: [...names, ...heads.flatMap((head) => withDetails(head, details))], rows };
}

/** A mean with its caveats: `45.1 s; two groups: ...`. */
function estimateText(estimate: Estimate, decimals: number, unit: string): string {
  const censoring = censoringText(estimate, unit);
  if (estimate.isLowerBound) return censoring;
  const groups = estimate.groups ? groupsText(estimate.groups, unit) : '';
  return [`${estimate.mean.toFixed(decimals)}${unit}`, censoring, groups].filter((text) => text !== '').join('; ');
}

/**
 * For each cell, the best of those that differ from it in the compared axis alone. There is none if the metric has no better
 * direction, if the best mean is a lower bound or owes its lead to unanswered requests, or if the cell missed a fault.
 */
export function bestCellsOf(
  { compared, metric, cells }: Grid,
  all: readonly GridCell[],
): ReadonlyMap<GridCell, GridCell> {
  const { better } = meaningIn(cells, metric);
  if (compared === undefined || better === 'neither') return new Map();
  const sign = better === 'higher' ? -1 : 1;
  const groups = Map.groupBy(all, ({ cell }) => JSON.stringify({ ...cell, [compared.path]: '' }));
  return new Map(
    [...groups.values()].flatMap((group) => {
      const ranked = group.filter(({ interval }) => !interval.notInjected);
      if (ranked.length < Math.min(2, group.length)) return [];
      const best = ranked.reduce((a, b) => (sign * b.interval.mean < sign * a.interval.mean ? b : a));
      const isCutShort = ranked.some(({ runs }) => compareRuns(runs, best.runs, { metric, unit: '' })?.isCutShort);
      return best.interval.isLowerBound || isCutShort ? [] : ranked.map((each) => [each, best] as const);
    }),
  );
}

/** The title of the grid's metric. That of `total`, the start-up time, also names the Kubernetes release. */
export function gridTitle(grid: Grid): string {
  const { metric, release } = grid;
  return metric === 'total' && release ? `${metricTitle(metric)} of ${release}` : titleIn(grid.cells, metric);
}

export function unitOf({ cells, metric }: Pick<Grid, 'cells' | 'metric'>): string {
  return cells.find(({ metrics }) => metric in metrics)?.metrics[metric]?.unit ?? '';
}

/** What follows a value of a metric: ` ms`, `/s`, or nothing. */
export function unitText({ cells }: Pick<Grid, 'cells'>, metric: string): string {
  return unitSuffix(unitOf({ cells, metric }));
}
