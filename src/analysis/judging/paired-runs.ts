/*
 * Compares one metric between two cells of a sweep. Replication r of both cells has the same random numbers, so these runs form a
 * *pair*, and the confidence interval comes from the differences within pairs.
 *
 * The result flags what makes it unreliable: a pair in which only one run has a value (*broken*), a fault that was never injected, a
 * lower bound, and requests that were still open at the end.
 */

import { missedFaultsOf, valueIn } from '../../run/measuring/bounds.ts';
import type { DifferenceRow, PairedComparison, Ratio } from '../../run/result.ts';
import { confidenceInterval, mean } from '../../run/statistics/statistics.ts';
import type { CellResult } from './cell.ts';
import { isCutShort, isUnderstated } from './cut-short.ts';
import { meaningOf } from './metric-meaning.ts';
import { ratioOfMeans } from './ratio.ts';

/** All that a comparison reads of a run. */
export type PairableRun = Pick<CellResult, 'replication' | 'metrics'>;

export interface ComparedMetric extends Pick<DifferenceRow, 'metric' | 'unit'> {
  /** The significance level for the interval of the difference; default: 0.05. */
  readonly error?: number | undefined;
}

/**
 * The difference and the ratio between a cell's runs and the baseline's. A count of events, such as errors, is 0 in a run that
 * does not report it. Other metrics are compared only where both runs have them.
 *
 * @returns undefined if no pair has both values
 */
export function compareRuns(
  runs: readonly PairableRun[],
  baseline: readonly PairableRun[],
  { metric, unit, error }: ComparedMetric,
): PairedComparison | undefined {
  const partners = new Map(baseline.map((run) => [run.replication, run]));
  const pairs: (readonly [own: number, base: number])[] = [];
  const pairedRuns: PairableRun[] = [];
  let hasUnequalFaults = false;
  let brokenPairs = 0;
  for (const run of runs) {
    const partner = partners.get(run.replication);
    if (partner === undefined) continue;
    hasUnequalFaults ||= missedFaultsOf(run, metric).join() !== missedFaultsOf(partner, metric).join();
    const [own, base] = [valueIn(run, { metric, unit }), valueIn(partner, { metric, unit })];
    if (own !== undefined && base !== undefined) {
      pairs.push([own, base]);
      pairedRuns.push(run);
    } else if (own !== base) brokenPairs++;
  }
  if (pairs.length === 0) return undefined;

  const [own, base] = [sideOf(runs, metric), sideOf(baseline, metric)];
  const { mean: difference, ...interval } = confidenceInterval(
    pairs.map(([x, y]) => x - y),
    error,
  );
  const ratio = hasUnequalFaults || brokenPairs > 0 ? undefined : withBound(ratioOfMeans(pairs), own, base);

  // The speed-up is the ratio itself for a rate, and its inverse for a duration.
  const inverse = () => withBound(ratioOfMeans(pairs.map(([x, y]) => [y, x])), base, own);
  const meaning = runs.find((run) => metric in run.metrics)?.metrics[metric]?.meaning;
  const { better, isSpeed } = meaningOf({ metric, meaning });
  const speedup = ratio && isSpeed && (better === 'higher' ? ratio : inverse());
  const ownValues = pairedRuns.map(({ metrics }) => metrics[metric]);
  const baseValues = pairedRuns.map(({ replication }) => partners.get(replication)!.metrics[metric]);
  return {
    metric,
    unit,
    mean: mean(pairs.map(([x]) => x)),
    baselineMean: mean(pairs.map(([, y]) => y)),
    difference,
    ...interval,
    ...(own.isLowerBound && { isLowerBound: true }),
    ...(base.isLowerBound && { isBaselineLowerBound: true }),
    ...(own.notInjected > 0 && { notInjected: own.notInjected }),
    ...(base.notInjected > 0 && { baselineNotInjected: base.notInjected }),
    ...(hasUnequalFaults && { hasUnequalFaults }),
    ...(brokenPairs > 0 && { brokenPairs }),
    ...(isCutShort(metric, ownValues, baseValues) && { isCutShort: true }),
    ...(meaning && { meaning }),
    ...(ratio && { ratio }),
    ...(speedup && { speedup }),
  };
}

/** Whether any run of one cell has a lower bound, and how many of its runs missed a fault. */
interface Side {
  readonly isLowerBound: boolean;
  /** Whether its true mean is higher: it is a lower bound, or leaves out many open requests. */
  readonly isTooLow: boolean;
  readonly notInjected: number;
}

function sideOf(runs: readonly PairableRun[], metric: string): Side {
  const values = runs.map(({ metrics }) => metrics[metric]);
  const isLowerBound = values.some((found) => found?.isLowerBound);
  return {
    isLowerBound,
    isTooLow: isLowerBound || isUnderstated(metric, values),
    notInjected: runs.filter((run) => missedFaultsOf(run, metric).length > 0).length,
  };
}

/** If one mean is too low, the ratio is a bound too and has no interval. If both are, there is no ratio. */
function withBound(ratio: Ratio | undefined, numerator: Side, denominator: Side): Ratio | undefined {
  if (ratio === undefined || (numerator.isTooLow && denominator.isTooLow)) return undefined;
  if (!numerator.isTooLow && !denominator.isTooLow) return ratio;
  return { ...ratio, ciLow: Number.NaN, ciHigh: Number.NaN, bound: numerator.isTooLow ? 'lower' : 'upper' };
}
