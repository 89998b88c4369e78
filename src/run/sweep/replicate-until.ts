import { groupBy } from '../../engine/index.js';
import { valuesOf } from '../measuring/bounds.js';
import { hasLowerBound } from '../measuring/metrics.js';
import type { CellResult } from './cell.js';
import { halfWidth, type Precision } from './precision.js';
import { confidenceInterval, type Interval } from './statistics.js';

/**
 * Replications of every cell before the first look at its intervals.
 *
 * Whoever stops as soon as an interval is narrow stops too often where it is narrow by chance, and the interval then misses the
 * true mean more often than 5 % of the time. Few looks, and none too early, keep that loss small. Of normally distributed
 * metrics, intervals cover the mean in at least 94 % of cases with 15 replications first, in 93.5 % with 10, in 92 % with 5.
 *
 * Sources: Law, Simulation Modeling and Analysis, 5th edition, §9.4.1 (at least 10); Chow and Robbins, On the asymptotic theory
 * of fixed-width sequential confidence intervals for the mean, 1965. A test repeats the measurement.
 */
export const FIRST_REPLICATIONS = 15;

/** Default maximum of replications per cell. */
export const MAX_REPLICATIONS = 200;

/** A cell whose interval is still too wide. */
export interface Shortfall {
  readonly cell: CellResult['cell'];
  readonly metric: string;
  readonly unit: string;
  readonly interval: Interval;
  readonly within: string;
  /** How many replications would probably do; undefined where no number does. */
  readonly replications: number | undefined;
}

/**
 * How many replications a cell should have, given the results of those it has; no more than it has if that is enough.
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
  const needed = shortfallsOf(results, precisions).map(({ replications = maxReplications }) => replications);
  if (needed.length === 0) return done;
  // An early estimate of what is needed may be far too high. If it is far too low, many more looks would follow.
  return Math.min(maxReplications, 2 * done, Math.max(Math.ceil(1.1 * done), ...needed));
}

/** Every cell and metric whose interval is wider than it should be. @param cells in the order of the sweep */
export function shortfalls(cells: readonly CellResult[], precisions: readonly Precision[]): readonly Shortfall[] {
  const groups = groupBy(cells, ({ cell }) => JSON.stringify(cell));
  return [...groups.values()].flatMap((results) => shortfallsOf(results, precisions));
}

function shortfallsOf(results: readonly CellResult[], precisions: readonly Precision[]): readonly Shortfall[] {
  return precisions.flatMap((precision): Shortfall[] => {
    const { metric, within } = precision;
    const unit = results.find(({ metrics }) => metric in metrics)?.metrics[metric]?.unit;
    // What a cell does not measure, or does not finish, does not become more exact.
    if (unit === undefined || hasLowerBound(results, metric)) return [];
    const interval = confidenceInterval(valuesOf(results, { metric, unit }));
    const actualHalfWidth = (interval.ciHigh - interval.ciLow) / 2;
    const wantedHalfWidth = halfWidth(precision, { mean: interval.mean, unit });
    if (interval.n > 1 && actualHalfWidth <= wantedHalfWidth) return [];
    const factor = actualHalfWidth / wantedHalfWidth;
    const isPossible = interval.n > 1 && wantedHalfWidth > 0;
    // An interval narrows with the square root of the number of replications.
    const replications = isPossible ? Math.ceil(results.length * factor * factor) : undefined;
    return [{ cell: results[0]!.cell, metric, unit, interval, within, replications }];
  });
}
