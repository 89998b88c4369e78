/*
 * The summary of a sweep that does not ask which value is better. It gives means, and leaves significance tests to the table.
 *
 * A sweep along one numeric axis is described as a *trend*: "Throughput: 40/s with clients = 1, 900/s with clients = 10, and 300/s with
 * clients = 100." A sweep of random samples, or of a single cell, is described by the range of its means.
 */

import { greatest, least } from 'd3-array';
import type { AxisComparison } from '../../analysis/judging/comparison.ts';
import { omitsUnanswered } from '../../analysis/judging/cut-short.ts';
import { meansText, meanText, rangeText } from '../../report/numbers.ts';
import { countText } from '../../words/number.ts';
import { describeCell } from './axis-words.ts';
import { hidesDifference, isNotable, type ResultSentences } from './comparison-words.ts';
import { type Grid, gridCells, gridTitle, unitText } from './grid.ts';
import { numberOf } from './scatter.ts';
import { meansOf, type ShownMean, type SweepComparison } from './sweep-comparison.ts';

/**
 * Whether to describe a comparison as a trend. That needs one numeric axis with at least three values and no baseline, and a
 * clear difference between the means that the summary would quote. No difference may be due to unanswered requests.
 */
export function isTrend(comparison: SweepComparison): boolean {
  const { grid, rows } = comparison;
  if (grid.compared !== undefined || rows.length < 2 || !rows.some(({ outcome }) => isNotable(outcome))) return false;
  if (rows.some(({ paired }) => paired?.isCutShort)) return false;
  const quoted = quotedPoints(comparison).filter(({ value }) => value !== comparison.reference);
  return quoted.some(({ row }) => isNotable(row.outcome));
}

/** The mean at one value of the axis. */
interface Point {
  readonly value: string;
  readonly mean: ShownMean;
  /** The row of the table that has the mean. */
  readonly row: AxisComparison;
}

/** Factor by which a mean in between must exceed both ends to count as a peak or a valley. */
const EXTREMUM_FACTOR = 1.1;

/** The points to quote: the two ends of the axis, and then the peak or valley between them, if there is one. */
function quotedPoints({ grid, axis, rows, reference }: SweepComparison): readonly Point[] {
  const first = rows.find(({ outcome }) => !hidesDifference(outcome))!;
  const points: Point[] = [{ value: reference, mean: meansOf(first)[1]!, row: first }];
  for (const row of rows) {
    const [mean] = meansOf(row);
    if (mean !== undefined) points.push({ value: row.value, mean, row });
  }
  const ends = [least, greatest].map((pick) => pick(points, ({ value }) => numberOf(axis, value))!);
  if (points.some(({ mean }) => mean.isLowerBound || mean.notInjected)) return ends;
  // Errors seem to fall again where requests hang instead of failing.
  if (omitsUnanswered(grid.cells, grid.metric)) return ends;

  const endMeans = ends.map(({ mean }) => mean.mean);
  const [lowest, highest] = [least, greatest].map((pick) => pick(points, ({ mean }) => mean.mean)!) as [Point, Point];
  const intervalOf = ({ value, row }: Point) => (value === reference ? row.reference! : row.own!);
  if (intervalOf(highest).ciLow > EXTREMUM_FACTOR * Math.max(...endMeans)) return [...ends, highest];
  return intervalOf(lowest).ciHigh * EXTREMUM_FACTOR < Math.min(...endMeans) ? [...ends, lowest] : ends;
}

/** The rows whose means `trendText` quotes. */
export function trendRows(comparison: SweepComparison): readonly AxisComparison[] {
  return isTrend(comparison) ? quotedPoints(comparison).map(({ row }) => row) : [];
}

/** @param comparison must satisfy `isTrend` */
export function trendText(comparison: SweepComparison): string {
  const { grid, axis } = comparison;
  const text = ({ value, mean }: Point): string => {
    const caveat = mean.notInjected ? ' (did not run as planned)' : '';
    return `${meanText(mean, unitText(grid, grid.metric))} ${describeCell([axis], { [axis.path]: value })}${caveat}`;
  };
  const [first, last, between] = quotedPoints(comparison) as readonly [Point, Point, Point?];
  return `${gridTitle(grid)}: ${text(first)}, ${between ? `${text(between)}, ` : ''}and ${text(last)}.`;
}

/** For a sweep in which no two cells differ in one axis alone: the only mean, or the range of all. */
export function rangeAnswer(grid: Grid): ResultSentences {
  const cells = gridCells(grid);
  if (cells.length === 0) return { answer: 'Nothing was measured.' };
  const unit = unitText(grid, grid.metric);
  const means = cells.map(({ interval }) => interval);
  const range = `${gridTitle(grid)}: ${meansText(means, unit)}`;
  if (cells.length === 1) {
    const { ciLow, ciHigh, n, isLowerBound } = means[0]!;
    const interval = `The 95 % confidence interval over ${n} runs is ${rangeText([ciLow, ciHigh], unit)}.`;
    return { answer: `${range}.`, detail: n > 1 && !isLowerBound ? interval : '' };
  }
  return { answer: `${range}, over the ${countText(cells.length)} cells.` };
}
