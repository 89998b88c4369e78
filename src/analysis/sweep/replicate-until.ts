/*
 * Decides how many replications a cell needs for `sweep --until`. planned-runs.ts calls `replicationsWanted` whenever a cell's runs
 * are done, until it asks for no more. The sweep's summary then calls `shortfalls`, to name the cells that are still too imprecise.
 *
 * Terms:
 * - A *precision* limits the *half-width* of a metric's 95 % confidence interval, which is the distance from the mean to either end.
 * - A *look* is one test of whether a cell has reached its precisions. A *shortfall* is a precision that it has not reached.
 *
 * Example: with `--until 'wait: 1%'`, a cell has a half-width of 1.2 % after 15 runs. A half-width shrinks with the square root of the
 * number of runs, so the cell is taken to 15 x 1.2 x 1.2 = 22 runs for the next look.
 */

import { valuesOf } from '../../run/measuring/bounds.ts';
import { hasLowerBound } from '../../run/measuring/metrics.ts';
import { confidenceInterval, type Interval } from '../../run/statistics/statistics.ts';
import type { CellResult } from '../judging/cell.ts';
import { halfWidth, type Precision } from './precision.ts';

/**
 * Replications of every cell before the first look at its intervals.
 *
 * Stopping as soon as an interval is narrow favours intervals that are narrow by chance, and those miss the true mean more often
 * than 5 % of the time. Few looks, and no early ones, keep that effect small. For normally distributed metrics, the intervals
 * cover the mean in at least 94 % of cases if the first look is after 15 replications, in 93.5 % after 10, and in 92 % after 5.
 *
 * Sources: Law, Simulation Modeling and Analysis, 5th edition, §9.4.1 (at least 10); Chow and Robbins, On the asymptotic theory
 * of fixed-width sequential confidence intervals for the mean, 1965. A test repeats the measurement.
 */
export const FIRST_REPLICATIONS = 15;

/** Default maximum of replications per cell. */
export const MAX_REPLICATIONS = 200;

/** From one look to the next, the number of replications grows by at least and at most these factors. */
const MIN_GROWTH = 1.1;
const MAX_GROWTH = 2;

/** A metric of a cell whose interval is still too wide. */
export interface Shortfall {
  readonly cell: CellResult['cell'];
  readonly metric: string;
  readonly unit: string;
  readonly interval: Interval;
  /** The wanted half-width, as written: `1%` or `50ms`. */
  readonly within: string;
  /** How many replications would probably reach it. Undefined if that cannot be estimated, or if no number would. */
  readonly replications: number | undefined;
}

/**
 * How many replications a cell should have in all at its next look. If the cell is precise enough, that is the number it has.
 *
 * The answer depends on the results alone, so a sweep gives the same bytes with any number of workers, and when it is resumed.
 *
 * @param results of one cell
 */
export function replicationsWanted(
  results: readonly CellResult[],
  precisions: readonly Precision[],
  maxReplications: number,
): number {
  const done = results.length;
  if (done < FIRST_REPLICATIONS) return Math.min(FIRST_REPLICATIONS, maxReplications);
  const open = shortfallsOf(results, precisions);
  if (open.length === 0) return done;

  // The metric that needs most decides. A metric without an estimate is assumed to need the maximum.
  const estimate = Math.max(...open.map(({ replications }) => replications ?? maxReplications));
  // An early estimate may be far too high, which would waste runs, or far too low, which would lead to many more looks.
  const atLeast = Math.ceil(MIN_GROWTH * done);
  const atMost = Math.min(MAX_GROWTH * done, maxReplications);
  return Math.min(Math.max(estimate, atLeast), atMost);
}

/**
 * Lists every cell and metric whose interval is wider than it should be.
 *
 * @param results of all cells, in the order of the sweep
 */
export function shortfalls(results: readonly CellResult[], precisions: readonly Precision[]): readonly Shortfall[] {
  const resultsByCell = Map.groupBy(results, ({ cell }) => JSON.stringify(cell));
  return [...resultsByCell.values()].flatMap((ofCell) => shortfallsOf(ofCell, precisions));
}

/** @param results of one cell */
function shortfallsOf(results: readonly CellResult[], precisions: readonly Precision[]): readonly Shortfall[] {
  const found: Shortfall[] = [];
  for (const precision of precisions) {
    const { metric, within } = precision;

    // More runs do not help if no run has the metric, or if in some run it is a lower bound: a duration that had not ended.
    const unit = results.find(({ metrics }) => metric in metrics)?.metrics[metric]?.unit;
    if (unit === undefined || hasLowerBound(results, metric)) continue;

    // A single value gives an interval without width, which says nothing about precision.
    const interval = confidenceInterval(valuesOf(results, { metric, unit }));
    const hasInterval = interval.n > 1;
    const actualHalfWidth = (interval.ciHigh - interval.ciLow) / 2;
    const wantedHalfWidth = halfWidth(precision, { mean: interval.mean, unit });
    if (hasInterval && actualHalfWidth <= wantedHalfWidth) continue;

    // An interval narrows with the square root of the number of replications. It never reaches 0, such as 1 % of a mean of 0.
    let replications: number | undefined;
    if (hasInterval && wantedHalfWidth > 0) {
      const timesTooWide = actualHalfWidth / wantedHalfWidth;
      replications = Math.ceil(results.length * timesTooWide * timesTooWide);
    }
    found.push({ cell: results[0]!.cell, metric, unit, interval, within, replications });
  }
  return found;
}
