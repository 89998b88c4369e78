/*
 * Decides what a comparison of two cells has shown, before anything is said about it. `sweep`, `merge`, `compare`, `advise`, reports
 * and the playground all get their outcome here, and explain/sweep/comparison-words.ts puts it into words.
 *
 * Terms:
 * - A cell of a sweep, or a design, is compared with a *reference* cell.
 * - A pair is *missing* if one of its runs has not been made, as in a shard. It is *broken* if only one of its runs has a value,
 *   such as the breakdown of a start-up that did not end. The other pairs are then the *survivors*.
 *
 * Example: in three pairs, pick leader starts in 84, 83 and 85 s, and round robin in 104, 103 and 106 s. The outcome is `different`,
 * and pick leader is better. With only the first two pairs of the three that were planned, it is `not-comparable`.
 */

import { valuesOf } from '../../run/measuring/bounds.ts';
import { GOALS } from '../../run/measuring/metrics.ts';
import type { PairedComparison } from '../../run/result.ts';
import { SIGNIFICANCE_LEVEL } from '../../run/statistics/statistics.ts';
import { type Estimate, estimateOf } from '../statistics/estimate.ts';
import { adjustedSignificanceLevel } from '../statistics/many-comparisons.ts';
import type { CellResult } from './cell.ts';
import { isPodStart } from './cut-short.ts';
import { isCertain, isIncomparable, isMaterial } from './harm.ts';
import { meaningOf } from './metric-meaning.ts';
import { type ComparedMetric, compareRuns, type PairableRun } from './paired-runs.ts';

export type Outcome =
  | Different
  /** A test ran, on at least two pairs, and its interval includes 0. */
  | { readonly kind: 'no-significant-difference' }
  /** The two values of every pair are equal. */
  | { readonly kind: 'identical' }
  | { readonly kind: 'not-comparable'; readonly reason: Obstacle };

export interface Different {
  readonly kind: 'different';
  /** Whether the cell's mean is lower or higher than the reference's. */
  readonly direction: 'lower' | 'higher';
  /** Undefined if neither direction is better in this metric. */
  readonly winner: 'cell' | 'reference' | undefined;
  /** False for a single pair: the difference was observed, but is not known to be significant. */
  readonly isTested: boolean;
  /** Whether the difference is large enough for users to notice; see harm.ts. */
  readonly isMaterial: boolean;
}

/** Why two cells cannot be compared. */
export type Obstacle =
  | 'missing-runs'
  /** The reference was never planned, because a condition of the sweep excludes it. */
  | 'no-reference'
  /** In no pair do both runs have a value. */
  | 'no-value'
  | 'survivors-only'
  /** A fault was injected in only one run of a pair. */
  | 'unequal-faults'
  /** The same fault was never injected in either cell, or the workload never began. */
  | 'not-injected'
  /** A duration had not ended when a run did, which leaves the order of the means unknown. */
  | 'lower-bound'
  /** The lower mean leaves out requests that were unanswered at the end. */
  | 'unanswered'
  /** The lower mean leaves out pods that never started. */
  | 'unstarted'
  /** There is only one pair, which allows no test, and its values are close. */
  | 'single-pair';

export interface CellComparison {
  readonly outcome: Outcome;
  /** The means and the difference of the pairs that have both values; undefined if there is no such pair. */
  readonly paired: PairedComparison | undefined;
  readonly missingPairs: number;
  /** The mean over all runs of the cell (`own`) and of the reference, paired or not; undefined if no run has a value. */
  readonly own: Estimate | undefined;
  readonly reference: Estimate | undefined;
}

/** Classifies the paired difference between a cell (`mean`) and its reference (`baselineMean`). */
export function outcomeOf(row: PairedComparison): Outcome {
  if (row.hasUnequalFaults) return notComparable('unequal-faults');
  if (row.notInjected && row.baselineNotInjected) return notComparable('not-injected');
  if (row.brokenPairs) return notComparable('survivors-only');
  if (row.isCutShort) return notComparable(isPodStart(row.metric) ? 'unstarted' : 'unanswered');
  if (isIncomparable(row)) return notComparable('lower-bound');
  if (row.difference === 0 && row.ciLow === row.ciHigh) return { kind: 'identical' };

  const isTested = row.n > 1;
  const isNoticeable = isMaterial(row.metric, row.mean, row.baselineMean);
  if (!isTested && !(isCertain(row) && isNoticeable)) return notComparable('single-pair');
  if (!isCertain(row)) return { kind: 'no-significant-difference' };

  const direction = row.difference < 0 ? 'lower' : 'higher';
  const { better } = meaningOf(row);
  let winner: Different['winner'];
  if (better !== 'neither') winner = direction === better ? 'cell' : 'reference';
  return { kind: 'different', direction, winner, isTested, isMaterial: isNoticeable };
}

/** A difference above this fraction of the larger mean is worth more replications. Runs with a fault often differ by less. */
const UNDECIDED_RATIO = 0.2;

export function relativeDifference({ difference, mean, baselineMean }: PairedComparison): number {
  return Math.abs(difference) / Math.max(Math.abs(mean), Math.abs(baselineMean));
}

/** Whether a difference is not significant, but would matter if it were real. That shows too few runs, not the lack of an effect. */
export function isUndecided({ outcome, paired }: Pick<CellComparison, 'outcome' | 'paired'>): boolean {
  if (outcome.kind !== 'no-significant-difference' || paired === undefined) return false;
  return relativeDifference(paired) > UNDECIDED_RATIO && isMaterial(paired.metric, paired.mean, paired.baselineMean);
}

/** The results of a start-up, a rollout and a benchmark. */
const RESULTS: readonly string[] = [...GOALS, 'benchmark_requests_per_second'];
/** In such a result, a difference of this fraction of the larger mean is worth finding. */
const WORTH_FINDING_RATIO = 0.1;

/**
 * Whether more replications could decide the result of a start-up, rollout or benchmark: no cell differs yet, but an interval includes
 * a difference that is worth finding. Other metrics are left out, since most of their intervals are that wide even for equal designs.
 */
export function isResultOpen(rows: readonly Pick<CellComparison, 'outcome' | 'paired'>[]): boolean {
  if (rows.some(({ outcome }) => outcome.kind === 'different' && outcome.isMaterial)) return false;
  return rows.some(({ outcome, paired }) => {
    if (outcome.kind !== 'no-significant-difference' || !paired || !RESULTS.includes(paired.metric)) return false;
    return Math.max(-paired.ciLow, paired.ciHigh) > WORTH_FINDING_RATIO * Math.max(paired.mean, paired.baselineMean);
  });
}

const notComparable = (reason: Obstacle): Outcome => ({ kind: 'not-comparable', reason });

interface ComparisonOptions extends ComparedMetric {
  /**
   * How many replications each cell is to have; default: as many as both have. While a run is missing, nothing is concluded from the
   * others: the jobs that a batch system kills are the slow ones, so the runs that are there are no random sample.
   */
  readonly replications?: number | undefined;
}

/** Compares the runs of one cell with those of its reference. */
export function compareCells(
  runs: readonly PairableRun[],
  reference: readonly PairableRun[],
  options: ComparisonOptions,
): CellComparison {
  const partners = new Set(reference.map(({ replication }) => replication));
  const pairs = runs.filter(({ replication }) => partners.has(replication)).length;
  const planned = options.replications ?? Math.max(1, Math.min(runs.length, reference.length));
  const missingPairs = Math.max(0, planned - pairs);
  const paired = compareRuns(runs, reference, options);

  let outcome = paired === undefined ? notComparable('no-value') : outcomeOf(paired);
  if (missingPairs > 0) outcome = notComparable('missing-runs');

  const estimate = (side: readonly PairableRun[]) =>
    valuesOf(side, options).length === 0 ? undefined : estimateOf(side, options);
  return { outcome, paired, missingPairs, own: estimate(runs), reference: estimate(reference) };
}

/** Compares plain values, one per replication. A run that had nothing to measure is undefined. */
export function compareValues(
  metric: string,
  values: readonly (number | undefined)[],
  reference: readonly (number | undefined)[],
): CellComparison {
  const asRuns = (side: typeof values): readonly PairableRun[] =>
    side.map((value, replication) => ({
      replication,
      metrics: value === undefined ? {} : { [metric]: { value, unit: '' } },
    }));
  return compareCells(asRuns(values), asRuns(reference), { metric, unit: '' });
}

/** The comparison of one cell of a sweep with the cell that differs from it in the compared axis alone. */
export interface AxisComparison extends CellComparison {
  /** All axis values of the cell. `value` is that of the compared axis. */
  readonly cell: CellResult['cell'];
  readonly value: string;
  /** Whether the interval of the difference is wider than a plain 95 % interval, to allow for multiple comparisons. */
  readonly isAdjusted: boolean;
}

interface AxisOptions extends ComparedMetric {
  readonly axis: string;
  /** The value of the axis that all others are compared with. */
  readonly reference: string;
  /** Caps the adjusted significance level, for a metric that was chosen from several. */
  readonly maxError?: number | undefined;
  /** All runs of the whole sweep; default: those that have results. */
  readonly planned?: readonly Pick<CellResult, 'cell'>[] | undefined;
}

/**
 * Compares every cell of a sweep with its reference. Unless `options.error` gives a significance level, the tests together have a
 * false discovery rate of 5 %.
 *
 * @returns in the order of the sweep, without the references themselves
 */
export function compareAlong(results: readonly CellResult[], options: AxisOptions): readonly AxisComparison[] {
  const { axis, reference, planned = results, maxError = 1 } = options;
  const keyOf = ({ cell }: Pick<CellResult, 'cell'>): string => JSON.stringify(cell);
  const [resultsByCell, plannedByCell] = [Map.groupBy(results, keyOf), Map.groupBy(planned, keyOf)];

  const sides = [];
  for (const [key, plannedRuns] of plannedByCell) {
    const { cell } = plannedRuns[0]!;
    if (cell[axis] === reference) continue;
    const partnerKey = keyOf({ cell: { ...cell, [axis]: reference } });
    // With `--until`, two cells may have different numbers of replications.
    const replications = Math.min(plannedRuns.length, plannedByCell.get(partnerKey)?.length ?? 0);
    sides.push({
      cell,
      replications,
      runs: resultsByCell.get(key) ?? [],
      partners: resultsByCell.get(partnerKey) ?? [],
    });
  }
  const error = Math.min(
    maxError,
    options.error ??
      adjustedSignificanceLevel(sides.flatMap(({ runs, partners }) => compareRuns(runs, partners, options) ?? [])),
  );

  return sides.map(({ cell, replications, runs, partners }) => {
    const comparison = {
      ...compareCells(runs, partners, { ...options, error, replications }),
      cell,
      value: cell[axis]!,
      isAdjusted: error < SIGNIFICANCE_LEVEL,
    };
    return replications > 0 ? comparison : { ...comparison, outcome: notComparable('no-reference') };
  });
}
