/*
 * Stores the simulated results of `etcdsim reproduce`, and derives the statistics that are compared with real measurements.
 *
 * A `Runs` object declares the runs of one scenario, and is the key to their results. Example:
 * `average(RUNS, 'throughput')(results, { 'workload.clients': '8' })` is the mean throughput of the runs with 8 clients,
 * with its confidence interval. An `Interval` has its point estimate in `mean`, even a median.
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { ratioOfMeans } from '../../analysis/judging/ratio.ts';
import { withoutMisleadingInterval } from '../../analysis/statistics/many-comparisons.ts';
import { confidenceInterval, type Interval, mean, median, quantile } from '../../run/statistics/statistics.ts';
import type { Cell, RunMetrics, Runs } from './runs.ts';

/** The name of a metric, or a function that calculates one for each run. */
export type Metric = string | ((run: RunMetrics) => number);

/** A simulated value, from the runs of one cell. */
type Estimate = (results: Results, cell?: Cell) => Interval;

/** The results of a suite's runs. */
export class Results {
  private readonly samples = new Map<Runs, { readonly cell: Cell; readonly sample: RunMetrics }[]>();
  /** The complete results of the runs, except for `Runs` with a custom `simulate` function. */
  readonly cells = new Map<Runs, readonly CellResult[]>();
  /** The runs that `values` read last. The runner uses this to link a row of the report to a run. */
  asked: { readonly runs: Runs; readonly cell: Cell } | undefined;

  add(runs: Runs, cell: Cell, sample: RunMetrics): void {
    this.samples.getOrInsert(runs, []).push({ cell, sample });
  }

  /**
   * One value per run.
   *
   * `cell` selects runs by the values on their axes. Paths that are not axes are labels, and ignored here.
   * Runs without the metric are left out: where no leader was elected, there is no time of its election.
   */
  values(runs: Runs, metric: Metric, cell: Cell = {}): number[] {
    const settings = Object.entries(cell);
    const found = (this.samples.get(runs) ?? []).filter((each) =>
      settings.every(([path, value]) => (each.cell[path] ?? value) === value),
    );
    this.asked = { runs, cell: found[0]?.cell ?? {} };
    const values = found
      .map(({ sample }) => (typeof metric === 'string' ? sample[metric] : metric(sample)))
      .filter((value) => value !== undefined && !Number.isNaN(value));
    if (values.length === 0) throw new Error(`no ${metric} in ${runs.scenario} with ${JSON.stringify(cell)}`);
    return values as number[];
  }

  /** All metrics of each run. */
  samplesOf(runs: Runs): readonly RunMetrics[] {
    return (this.samples.get(runs) ?? []).map(({ sample }) => sample);
  }

  mean(runs: Runs, metric: Metric, cell?: Cell): number {
    return mean(this.values(runs, metric, cell));
  }
}

/** Turns a statistic into a function that, given runs and a metric, returns an `Estimate`. */
const estimate =
  (intervalOf: (values: readonly number[]) => Interval) =>
  (runs: Runs, metric: Metric): Estimate =>
  (results, cell) =>
    withoutMisleadingInterval(intervalOf(results.values(runs, metric, cell)));

/** The mean over the runs. */
export const average = estimate(confidenceInterval);

/** The median of the runs, with an interval from order statistics: right for any distribution, but wide with few runs. */
export const medianRun = estimate(medianInterval);

/** The median of a few runs, with the interval of their mean around it. */
export const medianOfFew = estimate((values) => {
  const middle = median(values);
  const { mean: centre, ciLow, ciHigh, n } = confidenceInterval(values);
  return { mean: middle, ciLow: middle - (centre - ciLow), ciHigh: middle + (ciHigh - centre), n };
});

/** The share of runs in which `holds` is true of the metric. */
export const shareOfRuns = (runs: Runs, metric: Metric, holds: (value: number) => boolean) =>
  estimate((values) => shareInterval(values.filter(holds).length, values.length))(runs, metric);

/** The ratio of two cells' means. Its confidence interval pairs the runs that have the same seed. */
export const pairedRatio =
  (runs: Runs, metric: Metric, numerator: Cell, denominator: Cell): Estimate =>
  (results) => {
    const below = results.values(runs, metric, denominator);
    const above = results.values(runs, metric, numerator);
    const { ciLow = Number.NaN, ciHigh = Number.NaN } = ratioOfMeans(above.map((value, i) => [value, below[i]!])) ?? {};
    return { mean: mean(above) / mean(below), ciLow, ciHigh, n: above.length };
  };

/** A value without an interval around it. */
export function exactly(value: number, n = 1): Interval {
  return { mean: value, ciLow: value, ciHigh: value, n };
}

/** Median with its 95 % interval from order statistics (the binomial distribution's normal limit). @param values at least one */
export function medianInterval(values: readonly number[]): Interval {
  const sorted = Float64Array.from(values).sort();
  const n = sorted.length;
  // The rank of the median has a standard deviation of sqrt(n) / 2, and 0.98 = 1.96 / 2.
  const half = 0.98 * Math.sqrt(n);
  const at = (index: number): number => sorted[Math.min(n - 1, Math.max(0, index))]!;
  return {
    mean: quantile(sorted, 0.5),
    ciLow: at(Math.floor((n - 1) / 2 - half)),
    ciHigh: at(Math.ceil((n - 1) / 2 + half)),
    n,
  };
}

/** `count` of `n` independent samples as a share, 0..1, with Wilson's interval. @param z normal quantile; default: 95 % */
export function shareInterval(count: number, n: number, z = 1.96): Interval {
  const share = count / n;
  const square = z * z;
  const centre = (share + square / (2 * n)) / (1 + square / n);
  const half = (z / (1 + square / n)) * Math.sqrt((share * (1 - share)) / n + square / (4 * n * n));
  // Rounding errors must not move the limits beyond 0 or 1, or past the share itself.
  return {
    mean: share,
    ciLow: Math.max(0, Math.min(share, centre - half)),
    ciHigh: Math.min(1, Math.max(share, centre + half)),
    n,
  };
}
