import { deviation } from 'd3-array';
import { Stream } from '../../engine/index.js';
import { isOfFamily } from '../measuring/metric-key.js';
import type { ReproduceRow } from '../result.js';
import { mean, median } from '../sweep/statistics.js';
import { LEASE_COUNTS, MILESTONES, TIMES_TO_LEADER, unitOf, type Values } from './observed.js';

/*
 * The rule by which trials (measurements of a real cluster) and simulated runs agree.
 *
 * A metric is accepted within the range of the runs, widened around their mean by one factor for all metrics. The runs themselves give
 * the factor: each stands in for a trial and is judged against the others, and the factor is the smallest that rejects no more of them
 * than `FALSE_ALARM_RATIO`. That assumes no distribution, and allows for metrics that move together.
 * Source: the maximum statistic of Westfall and Young (1993), calibrated as in conformal prediction.
 */

/** How often a correct simulation is rejected, over all its metrics. */
export const FALSE_ALARM_RATIO = 0.05;

/** Simulated runs per trial. With fewer than 39, a single unusual run decides the factor. */
export const REPLICATIONS = 40;

/** Errors that are not chance, such as the speed of the machine: the share or the amount beyond the range, whichever is more. */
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
  /** So may one renewal. */
  leases: { share: 0, amount: 1 },
  /** These never leave the simulated range. */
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
  readonly least: number;
  readonly most: number;
}

/** @param values at least one */
export function rangeOf(values: readonly number[]): SimulatedRange {
  return { median: median(values), least: Math.min(...values), most: Math.max(...values) };
}

/** The values of one metric in all runs that have it. A kind of request that never succeeded has no latency. */
export function valuesIn(runs: readonly Values[], metric: string): readonly number[] {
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

/** What the simulated values of one metric accept. */
class Band {
  readonly centre: number;
  private readonly kind: keyof typeof TOLERANCES;
  private readonly least: number;
  private readonly most: number;
  private readonly deviation: number;

  /** @param values at least one */
  constructor(metric: string, values: readonly number[]) {
    this.kind = kindOf(metric);
    this.least = Math.min(...values);
    this.most = Math.max(...values);
    // The sum of equal values may be rounded.
    this.centre = Math.min(Math.max(mean(values), this.least), this.most);
    this.deviation = deviation(values) ?? 0;
  }

  /** What is accepted of the mean of some trials. */
  limits({ factor, trials }: { readonly factor: number; readonly trials: number }): Limits {
    const { centre, least, most } = this;
    const { share, amount } = TOLERANCES[this.kind];
    const low = least + (centre - least - this.reach(least, trials));
    const high = most - (most - centre - this.reach(most, trials));
    const from = Math.min(centre - factor * this.spread(least, trials), low - Math.max(share * low, amount));
    const to = Math.max(centre + factor * this.spread(most, trials), high + Math.max(share * high, amount));
    if (this.kind === 'events') return { from: Math.max(from, least), to: Math.min(to, most) };
    return { from: Math.max(from, 0), to };
  }

  /** The smallest factor that accepts each of some trials and their mean; Infinity if none does. */
  factorFor(values: readonly number[]): number {
    const needed = (value: number, trials: number): number => {
      const accepts = (factor: number): boolean => isWithin(value, this.limits({ factor, trials }));
      if (accepts(1)) return 1;
      if (!accepts(Number.MAX_SAFE_INTEGER)) return Number.POSITIVE_INFINITY;
      return Math.abs(value - this.centre) / this.spread(value > this.centre ? this.most : this.least, trials);
    };
    return Math.max(needed(mean(values), values.length), ...values.map((value) => needed(value, 1)));
  }

  /** How many trials tell the simulated value from its half and its double, apart from differences too small to matter. */
  trialsToDistinguish(factor: number): number {
    const { centre, least, most, kind } = this;
    const isWide = (end: number, difference: number, trials: number): boolean =>
      (kind === 'events' ? 1 : factor) * this.spread(end, trials) > Math.max(difference, NEGLIGIBLE[kind]);
    let trials = 1;
    while (trials < MAX_TRIALS && (isWide(most, centre, trials) || isWide(least, centre / 2, trials))) trials++;
    return trials;
  }

  /** How far chance takes the mean of some runs towards one end of the range. The more they are, the more normal is their mean. */
  private reach(end: number, runs: number): number {
    const weight = 1 / Math.sqrt(runs);
    return weight * (weight * Math.abs(end - this.centre) + (1 - weight) * NORMAL_REACH * this.deviation);
  }

  /** Real requests never keep exact time, so their counts vary by a Poisson count's standard deviation at least. */
  private spread(end: number, trials: number): number {
    return Math.max(this.reach(end, trials), this.kind === 'requests' ? Math.sqrt(this.centre / trials) : 0);
  }
}

/** Nobody runs more trials to see a smaller difference. */
const NEGLIGIBLE = { latency: 1, election: 0.25, outage: 1, startUp: 1, requests: 10, leases: 2, events: 1 } as const;

const isWithin = (value: number, { from, to }: Limits): boolean => value >= from && value <= to;

const metricsOf = (all: readonly Values[]): readonly string[] => [...new Set(all.flatMap(Object.keys))];

/** Whether a trial has a metric that no run has, or lacks one that every run has. */
function isOneSided(metric: string, trials: readonly Values[], runs: readonly Values[]): boolean {
  const [measured, simulated] = [valuesIn(trials, metric).length, valuesIn(runs, metric).length];
  return (measured > 0 && simulated === 0) || (measured < trials.length && simulated === runs.length);
}

function factorFor(metrics: readonly string[], trials: readonly Values[], runs: readonly Values[]): number {
  const factors = metrics.map((metric) => {
    if (isOneSided(metric, trials, runs)) return Number.POSITIVE_INFINITY;
    const measured = valuesIn(trials, metric);
    return measured.length === 0 ? 1 : new Band(metric, valuesIn(runs, metric)).factorFor(measured);
  });
  return Math.max(1, ...factors);
}

/** How many groups of runs stand in for several trials. */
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

/** What some simulated runs accept of a number of trials. */
export interface Rule {
  readonly runs: readonly Values[];
  /** The factor by which the ranges are widened; at least 1. */
  readonly factor: number;
  /** Above `FALSE_ALARM_RATIO` if the runs are too few. */
  readonly falseAlarmRatio: number;
}

/** @param runs at least one */
export function ruleOf(runs: readonly Values[], trials = 1): Rule {
  const metrics = metricsOf(runs);
  const factors = standIns({ runs: runs.length, trials })
    .map((group) =>
      factorFor(
        metrics,
        runs.filter((_, i) => group.has(i)),
        runs.filter((_, i) => !group.has(i)),
      ),
    )
    .sort((a, b) => (a === b ? 0 : b - a));
  // The real trial is one more draw, which may be the most unusual of all.
  const rejected = Math.max(0, Math.floor(FALSE_ALARM_RATIO * (factors.length + 1)) - 1);
  const factor = factors.slice(rejected).find(Number.isFinite) ?? 1;
  const ratio = (factors.filter((each) => each > factor).length + 1) / (factors.length + 1);
  return { runs, factor, falseAlarmRatio: Math.max(ratio, 1 / (runs.length + 1)) };
}

/** `zero`: 0 on both sides, which is no evidence. `cannot-tell`: half or twice the simulated value would be accepted too. */
export type MetricOutcome = 'agrees' | 'disagrees' | 'zero' | 'cannot-tell';

/** One metric of a comparison. What a side does not have is NaN. */
export interface MetricVerdict extends Limits {
  readonly metric: string;
  /** The mean of `trials`, which `from` and `to` apply to. */
  readonly measured: number;
  readonly trials: readonly number[];
  /** The median of the runs; beside several trials, their mean. */
  readonly simulated: number;
  readonly least: number;
  readonly most: number;
  readonly outcome: MetricOutcome;
  /** Set if it cannot tell. */
  readonly trialsNeeded?: number;
}

/** Judges every metric that a trial has, or that all runs have. @param rule for that many trials */
export function judgeValues(trials: readonly Values[], { runs, factor }: Rule): readonly MetricVerdict[] {
  return metricsOf([...trials, ...runs]).flatMap((metric): readonly MetricVerdict[] => {
    const [own, simulated] = [valuesIn(trials, metric), valuesIn(runs, metric)];
    const isMissing = isOneSided(metric, trials, runs);
    if (own.length === 0 && !isMissing) return [];
    const real = { metric, measured: own.length === 0 ? NaN : mean(own), trials: own };
    if (simulated.length === 0) {
      return [{ ...real, simulated: NaN, least: NaN, most: NaN, from: NaN, to: NaN, outcome: 'disagrees' }];
    }
    const band = new Band(metric, simulated);
    const { least, most, median: middle } = rangeOf(simulated);
    const limits = band.limits({ factor, trials: Math.max(1, own.length) });
    const both = { ...real, simulated: own.length > 1 ? band.centre : middle, least, most, ...limits };
    if (isMissing || band.factorFor(own) > factor) return [{ ...both, outcome: 'disagrees' }];
    const trialsNeeded = band.trialsToDistinguish(factor);
    if (trialsNeeded > own.length) return [{ ...both, outcome: 'cannot-tell', trialsNeeded }];
    return [{ ...both, outcome: real.measured === 0 && middle === 0 ? 'zero' : 'agrees' }];
  });
}

/** A row like those of `reproduce`. `ciLow` and `ciHigh` are the ends of the simulated range. */
export function rowOf(verdict: MetricVerdict): Omit<ReproduceRow, 'suite' | 'cell'> {
  const { metric, measured, simulated, least, most, from, to, outcome } = verdict;
  const unit = unitOf(metric);
  const absolute = unit === 'count' || measured === 0;
  const scale = absolute ? 1 : measured;
  return {
    name: metric,
    unit,
    measured,
    simulated,
    ciLow: least,
    ciHigh: most,
    error: (simulated - measured) / scale,
    tolerance: (measured < simulated ? simulated - from : to - simulated) / scale,
    status: outcome === 'disagrees' ? 'miss' : 'ok',
    role: 'validation',
    absolute,
  };
}
