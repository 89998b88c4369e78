/*
 * Decides whether trials agree with *runs* (simulations of the same scenario).
 *
 * A metric is accepted within its *band*: the range of the runs, widened around their mean by one *factor* for all metrics. The
 * runs themselves give the factor: each stands in for a trial and is judged against the others, and the factor is the smallest
 * that rejects no more of them than `FALSE_ALARM_RATIO`. That assumes no distribution, and allows for correlated metrics.
 * Source: the maximum statistic of Westfall and Young (1993), calibrated as in conformal prediction.
 *
 * Example: the runs give 8 to 14 ms with a mean of 10 ms. With a factor of 2, a single trial is accepted from 6 to 18 ms.
 */

import { deviation } from 'd3-array';
import { Stream } from '../../engine/index.ts';
import { isOfFamily } from '../../run/measuring/metric-key.ts';
import type { ReproduceRow } from '../../run/result.ts';
import { mean, median } from '../../run/statistics/statistics.ts';
import { LEASE_COUNTS, type MetricValues, MILESTONES, TIMES_TO_LEADER, unitOf } from './observed.ts';

/** How often a correct simulation is rejected, over all its metrics. */
export const FALSE_ALARM_RATIO = 0.05;

/** Simulated runs per trial. With fewer than 39, a single unusual run decides the factor. */
export const REPLICATIONS = 40;

/**
 * A margin beyond the simulated range for systematic errors, such as the speed of the machine. `share` is relative to the end of
 * the range, and `amount` is in the metric's unit (ms for latencies, s for other durations). The larger of the two counts.
 */
interface Tolerance {
  readonly share: number;
  readonly amount: number;
}

export const TOLERANCES = {
  latency: { share: 0.1, amount: 1 },
  election: { share: 0.1, amount: 0.05 },
  outage: { share: 0.1, amount: 0.25 },
  startUp: { share: 0.1, amount: 1 },
  /** One request may be in flight at the moment of a fault. */
  requests: { share: 0, amount: 1 },
  /** One lease renewal may be in flight at the moment of a fault. */
  leases: { share: 0, amount: 1 },
  /** Counts of rare events, such as leader changes, have to be within the simulated range. */
  events: { share: 0, amount: 0 },
} as const satisfies Record<string, Tolerance>;

function kindOf(metric: string): keyof typeof TOLERANCES {
  const unit = unitOf(metric);
  if (unit === 'ms') return 'latency';
  if (isOfFamily(metric, ...LEASE_COUNTS)) return 'leases';
  if (unit === 'count') return metric === 'leader_changes' || metric === 'leases_lost' ? 'events' : 'requests';
  if (MILESTONES.includes(metric)) return 'startUp';
  return TIMES_TO_LEADER.includes(metric) ? 'election' : 'outage';
}

/** The simulated values of one metric. */
export interface SimulatedRange {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/** @param values at least one */
export function rangeOf(values: readonly number[]): SimulatedRange {
  return { median: median(values), min: Math.min(...values), max: Math.max(...values) };
}

/** The values of one metric in all runs that have it. A kind of request that never succeeded has no latency. */
export function valuesIn(runs: readonly MetricValues[], metric: string): readonly number[] {
  return runs.map((values) => values[metric]).filter((value) => value !== undefined);
}

interface Limits {
  readonly from: number;
  readonly to: number;
}

/** The greatest of 40 normal draws lies about this many standard deviations above their mean. */
const NORMAL_REACH = 2.2;
/** Ends the search for the number of trials that are needed. */
const MAX_TRIALS = 100;

/** The values of one metric that are accepted, given its simulated values. `centre` is their mean. */
class Band {
  readonly centre: number;
  private readonly kind: keyof typeof TOLERANCES;
  private readonly min: number;
  private readonly max: number;
  private readonly deviation: number;

  /** @param values at least one */
  constructor(metric: string, values: readonly number[]) {
    this.kind = kindOf(metric);
    this.min = Math.min(...values);
    this.max = Math.max(...values);
    // Clamp the mean, since rounding can put the mean of equal values outside of their range.
    this.centre = Math.min(Math.max(mean(values), this.min), this.max);
    this.deviation = deviation(values) ?? 0;
  }

  /**
   * The accepted interval for the mean of `trials` trials. On each side, the wider of these two limits counts:
   *
   *     centre ± factor * spread
   *     centre ± (reach + tolerance)
   */
  limits({ factor, trials }: { readonly factor: number; readonly trials: number }): Limits {
    const { centre, min, max } = this;
    const { share, amount } = TOLERANCES[this.kind];
    // These are centre ± reach, written so that one trial gives exactly the ends of the range.
    const low = min + (centre - min - this.reach(min, trials));
    const high = max - (max - centre - this.reach(max, trials));
    const from = Math.min(centre - factor * this.spread(min, trials), low - Math.max(share * low, amount));
    const to = Math.max(centre + factor * this.spread(max, trials), high + Math.max(share * high, amount));
    if (this.kind === 'events') return { from: Math.max(from, min), to: Math.min(to, max) };
    return { from: Math.max(from, 0), to };
  }

  /** The smallest factor that accepts each of the measured values, and their mean; Infinity if no factor does. */
  factorFor(values: readonly number[]): number {
    const needed = (value: number, trials: number): number => {
      const accepts = (factor: number): boolean => isWithin(value, this.limits({ factor, trials }));
      if (accepts(1)) return 1;
      if (!accepts(Number.MAX_SAFE_INTEGER)) return Number.POSITIVE_INFINITY;
      return Math.abs(value - this.centre) / this.spread(value > this.centre ? this.max : this.min, trials);
    };
    return Math.max(needed(mean(values), values.length), ...values.map((value) => needed(value, 1)));
  }

  /** The number of trials needed to reject half and twice the simulated value. `NEGLIGIBLE` differences need not be detected. */
  trialsToDistinguish(factor: number): number {
    const { centre, min, max, kind } = this;
    const isWide = (end: number, difference: number, trials: number): boolean =>
      (kind === 'events' ? 1 : factor) * this.spread(end, trials) > Math.max(difference, NEGLIGIBLE[kind]);
    let trials = 1;
    while (trials < MAX_TRIALS && (isWide(max, centre, trials) || isWide(min, centre / 2, trials))) trials++;
    return trials;
  }

  /**
   * How far the mean of n = `runs` runs may lie from the centre by chance, towards `end` (the minimum or maximum). This blends
   * the observed extreme, which holds for n = 1, with that of a normal distribution, which the mean approaches for large n:
   *
   *     w * (w * |end - centre| + (1 - w) * NORMAL_REACH * deviation), where w = 1 / sqrt(n)
   */
  private reach(end: number, runs: number): number {
    const weight = 1 / Math.sqrt(runs);
    return weight * (weight * Math.abs(end - this.centre) + (1 - weight) * NORMAL_REACH * this.deviation);
  }

  /** `reach`, but for counts of requests at least the standard error of a Poisson count: real requests never keep exact time. */
  private spread(end: number, trials: number): number {
    return Math.max(this.reach(end, trials), this.kind === 'requests' ? Math.sqrt(this.centre / trials) : 0);
  }
}

/** By kind of metric and in its unit, a difference that is too small to be worth more trials. */
const NEGLIGIBLE = { latency: 1, election: 0.25, outage: 1, startUp: 1, requests: 10, leases: 2, events: 1 } as const;

const isWithin = (value: number, { from, to }: Limits): boolean => value >= from && value <= to;

const metricsOf = (all: readonly MetricValues[]): readonly string[] => [...new Set(all.flatMap(Object.keys))];

/** Whether a trial has a metric that no run has, or lacks one that every run has. */
function isOneSided(metric: string, trials: readonly MetricValues[], runs: readonly MetricValues[]): boolean {
  const [measured, simulated] = [valuesIn(trials, metric).length, valuesIn(runs, metric).length];
  return (measured > 0 && simulated === 0) || (measured < trials.length && simulated === runs.length);
}

/** The smallest factor with which the runs accept all metrics of the trials; at least 1. */
function factorFor(metrics: readonly string[], trials: readonly MetricValues[], runs: readonly MetricValues[]): number {
  const factors = metrics.map((metric) => {
    if (isOneSided(metric, trials, runs)) return Number.POSITIVE_INFINITY;
    const measured = valuesIn(trials, metric);
    return measured.length === 0 ? 1 : new Band(metric, valuesIn(runs, metric)).factorFor(measured);
  });
  return Math.max(1, ...factors);
}

/** The number of random groups of runs that are drawn if there are several trials. */
const GROUPS = 200;

/** Groups of indexes of runs. Each group in turn plays the trials, and is judged against the other runs. */
function standIns({ runs, trials }: { readonly runs: number; readonly trials: number }): readonly Set<number>[] {
  const size = Math.min(trials, Math.floor(runs / 2));
  if (size <= 1) return Array.from({ length: size * runs }, (_, i) => new Set([i]));
  const stream = new Stream('verify/stand-ins');
  return Array.from({ length: GROUPS }, () => {
    const group = new Set<number>();
    while (group.size < size) group.add(stream.below(runs));
    return group;
  });
}

/** The acceptance rule, calibrated for one number of trials. */
export interface Rule {
  readonly runs: readonly MetricValues[];
  /** The factor by which the ranges are widened; at least 1. */
  readonly factor: number;
  /** The estimated probability of rejecting a correct simulation. It is above `FALSE_ALARM_RATIO` if the runs are too few. */
  readonly falseAlarmRatio: number;
}

/** Calibrates the factor. @param runs at least one */
export function ruleOf(runs: readonly MetricValues[], trials = 1): Rule {
  const metrics = metricsOf(runs);
  // The factor that each group of stand-ins would need, largest first.
  const factors = standIns({ runs: runs.length, trials })
    .map((group) =>
      factorFor(
        metrics,
        runs.filter((_, i) => group.has(i)),
        runs.filter((_, i) => !group.has(i)),
      ),
    )
    .sort((a, b) => (a === b ? 0 : b - a));
  // How many stand-ins may be rejected. The real trial counts as one more draw, which may be the most unusual of all.
  const rejected = Math.max(0, Math.floor(FALSE_ALARM_RATIO * (factors.length + 1)) - 1);
  const factor = factors.slice(rejected).find(Number.isFinite) ?? 1;
  const ratio = (factors.filter((each) => each > factor).length + 1) / (factors.length + 1);
  return { runs, factor, falseAlarmRatio: Math.max(ratio, 1 / (runs.length + 1)) };
}

/** `zero`: 0 on both sides, which is no evidence. `cannot-tell`: half or twice the simulated value would be accepted too. */
export type MetricOutcome = 'agrees' | 'disagrees' | 'zero' | 'cannot-tell';

/** The comparison of one metric. A value that the trials or the runs lack is NaN. */
export interface MetricVerdict extends Limits {
  readonly metric: string;
  /** The mean of `trials`, which `from` and `to` apply to. */
  readonly measured: number;
  readonly trials: readonly number[];
  /** The median of the runs, or their mean if there are several trials. */
  readonly simulated: number;
  readonly min: number;
  readonly max: number;
  readonly outcome: MetricOutcome;
  /** Set for `cannot-tell`: the number of trials that would decide. */
  readonly trialsNeeded?: number;
}

/** Judges every metric that a trial has, or that all runs have. The rule must be calibrated for this number of trials. */
export function judgeValues(trials: readonly MetricValues[], { runs, factor }: Rule): readonly MetricVerdict[] {
  return metricsOf([...trials, ...runs]).flatMap((metric): readonly MetricVerdict[] => {
    const [trialValues, simulated] = [valuesIn(trials, metric), valuesIn(runs, metric)];
    const isMissing = isOneSided(metric, trials, runs);
    if (trialValues.length === 0 && !isMissing) return [];
    const real = { metric, measured: trialValues.length === 0 ? NaN : mean(trialValues), trials: trialValues };
    if (simulated.length === 0) {
      return [{ ...real, simulated: NaN, min: NaN, max: NaN, from: NaN, to: NaN, outcome: 'disagrees' }];
    }
    const band = new Band(metric, simulated);
    const { min, max, median: middle } = rangeOf(simulated);
    const limits = band.limits({ factor, trials: Math.max(1, trialValues.length) });
    const verdict = { ...real, simulated: trialValues.length > 1 ? band.centre : middle, min, max, ...limits };
    if (isMissing || band.factorFor(trialValues) > factor) return [{ ...verdict, outcome: 'disagrees' }];
    const trialsNeeded = band.trialsToDistinguish(factor);
    if (trialsNeeded > trialValues.length) return [{ ...verdict, outcome: 'cannot-tell', trialsNeeded }];
    return [{ ...verdict, outcome: real.measured === 0 && middle === 0 ? 'zero' : 'agrees' }];
  });
}

/** A verdict as a row of the accuracy tables of `etcdsim reproduce`. `ciLow` and `ciHigh` are the ends of the simulated range. */
export function rowOf(verdict: MetricVerdict): Omit<ReproduceRow, 'suite' | 'cell'> {
  const { metric, measured, simulated, min, max, from, to, outcome } = verdict;
  const unit = unitOf(metric);
  const absolute = unit === 'count' || measured === 0;
  const scale = absolute ? 1 : measured;
  return {
    name: metric,
    unit,
    measured,
    simulated,
    ciLow: min,
    ciHigh: max,
    error: (simulated - measured) / scale,
    tolerance: (measured < simulated ? simulated - from : to - simulated) / scale,
    status: outcome === 'disagrees' ? 'miss' : 'ok',
    role: 'validation',
    absolute,
  };
}
