/*
 * The rules for "which design is better?": which metrics matter most, and how large a difference has to be to count.
 * `sweep`, `compare`, `drill` and the playground use them to choose their headline.
 *
 * Terms:
 * - A *design* is one of the things that are compared, such as a balancer or a cluster size.
 * - A *harm class* groups the metrics that users feel in the same way. The classes are ranked, from lost writes down to latency.
 * - A *difference row* compares one metric between a design (`mean`) and the baseline design (`baselineMean`), over `n` pairs of runs.
 * - A difference is *open* if its direction is unknown, because the lower mean is only a lower bound, because the runs did not meet the
 *   same faults, or because only some of them have a value.
 *
 * Example: design A has 4.0 s without writes and 30 failed requests; design B has 4.4 s and 10. The outages differ by less than
 * 0.5 s, which is not material. The failed requests differ materially, so they decide for B, whatever the latencies are.
 */

import { sum } from 'd3-array';
import { exactValues } from '../../run/measuring/bounds.ts';
import { isOfFamily } from '../../run/measuring/metric-key.ts';
import type { PairedComparison, RunResult } from '../../run/result.ts';
import { isOpen, isSignificant } from '../statistics/many-comparisons.ts';

/** How large a difference has to be to be material. It has to reach both numbers. */
interface Threshold {
  /** In the unit of the metric: seconds, or a count. */
  readonly minDifference: number;
  /** As a fraction of the higher of the two values. */
  readonly minRatio: number;
}

/**
 * Totals over the streams of a mixed workload. A *stream* is one named part of that workload, and has metrics of its own, such as
 * `leases_lost_sessions`. Each key is the name of a total, and its value lists the metric families that are added up.
 */
const STREAM_HARMS = {
  lost_leases: ['leases_lost_*'],
  overdue_leases: ['leases_overdue_*'],
  late_events: ['watch_events_missing_*', 'watch_events_late_*'],
} as const;

/**
 * The harm classes, the worst first, with their metrics and thresholds. Lower is better in every metric that is listed.
 * A drill's metric, such as `drill.leader-dies.no_writes`, belongs to the class of its last part.
 */
const HARMS = {
  'lost writes': { metrics: ['acknowledged_writes_lost'], minDifference: 0, minRatio: 0 },
  unavailability: {
    metrics: ['no_writes', 'recovery', 'no_controllers', 'without_controller_manager', 'without_scheduler'],
    minDifference: 0.5,
    minRatio: 0.2,
  },
  leases: { metrics: ['lost_leases', 'overdue_leases'], minDifference: 0.5, minRatio: 0.2 },
  'failed requests': {
    metrics: ['failed_requests', 'api_calls_failed', 'errors', 'pods_never_started'],
    minDifference: 1,
    minRatio: 0.2,
  },
  watches: { metrics: ['late_events', 'user_watch_gap'], minDifference: 1, minRatio: 0.2 },
  latency: { metrics: [], minDifference: 0, minRatio: 0.01 },
} as const satisfies Readonly<Record<string, Threshold & { readonly metrics: readonly string[] }>>;

export type HarmClass = keyof typeof HARMS;

/** The names of the harm classes, the worst first. */
export const HARM_ORDER = Object.keys(HARMS) as readonly HarmClass[];

/** The harm class of a metric. Every metric that `HARMS` does not list counts as latency. */
export function harmClassOf(metric: string): HarmClass {
  return HARM_ORDER.find((harm) => isOfFamily(metric, ...HARMS[harm].metrics)) ?? 'latency';
}

/** The position of a metric's harm class: 0 for lost writes, 5 for latency. */
export const rankOf = (metric: string): number => HARM_ORDER.indexOf(harmClassOf(metric));

/**
 * The latency metrics that decide between designs if no worse harm class does. The first one that the runs have is used, so the
 * most general come first. `total` is the start-up time of a control plane, and `wait` the latency of all requests to etcd.
 */
export const LATENCIES: readonly string[] = [
  'total',
  'rollout',
  'api_latency_mean',
  'wait_mean',
  'benchmark_average',
  'api_latency_p99',
  'wait_p99',
  'pod_start_mean',
];

/** Whether the difference between two values of a metric is material. */
export function isMaterial(metric: string, one: number, other: number): boolean {
  const { minDifference, minRatio } = HARMS[harmClassOf(metric)];
  const gap = Math.abs(one - other);
  return gap > 0 && gap >= minDifference && gap >= minRatio * Math.max(Math.abs(one), Math.abs(other));
}

/** In a single pair of runs, a count may differ by this much by chance. */
export const CHANCE_COUNT = 5;

/**
 * Whether a difference is unlikely to be chance. With several pairs of runs, that means significant. A single pair has no
 * confidence interval, so there every difference counts, except a count that differs by a few events.
 */
export function isCertain(row: PairedComparison): boolean {
  if (row.n > 1) return isSignificant(row);
  if (row.unit !== 'count') return true;

  // Even one lost write or lease is no accident.
  const harmClass = harmClassOf(row.metric);
  if (harmClass === 'lost writes' || harmClass === 'leases') return true;
  return Math.abs(row.difference) > CHANCE_COUNT;
}

/** Whether a difference can decide between two designs: its direction is known, it is no chance, and it is material. */
export function isDecisive(row: PairedComparison): boolean {
  return !isOpen(row) && isCertain(row) && isMaterial(row.metric, row.mean, row.baselineMean);
}

/**
 * Whether the two means of a row cannot be compared, because the runs did not meet the same faults, because a pair lacks a value,
 * because unanswered requests account for the difference (cut-short.ts), or because a mean is only a lower bound.
 * There is one exception: a lower bound that is already decisively the higher value can be
 * compared, since a longer run could only raise it further.
 */
export function isIncomparable(row: PairedComparison): boolean {
  if (row.hasUnequalFaults || row.brokenPairs || row.isCutShort) return true;
  return (row.isLowerBound || row.isBaselineLowerBound) === true && !isDecisive(row);
}

/** Whether one mean is at least 1.5 times the other. A summary mentions such a difference even if it is not significant. */
export function isLarge(row: PairedComparison): boolean {
  const { metric, mean, baselineMean } = row;
  if (isOpen(row) || !isMaterial(metric, mean, baselineMean)) return false;
  return Math.max(mean, baselineMean) >= 1.5 * Math.min(mean, baselineMean);
}

type Run = Pick<RunResult, 'metrics'>;

/** The requests of a run that did not succeed. Under Kubernetes these are API calls, and otherwise requests to etcd. */
function unsuccessfulRequests({ metrics }: Run): { readonly failed: number; readonly unanswered: number } {
  const count = (name: string): number => metrics[name]?.value ?? 0;
  if ('api_calls' in metrics) return { failed: count('api_calls_failed'), unanswered: count('api_calls_unanswered') };
  return { failed: count('errors'), unanswered: count('unanswered') };
}

/** Computes the totals of `STREAM_HARMS` from the values of a run's metrics. */
export function streamHarmsOf(
  values: Readonly<Record<string, number>>,
): Readonly<Record<keyof typeof STREAM_HARMS, number>> {
  const names = Object.keys(values);
  const total = (families: readonly string[]): number =>
    sum(names, (name) => (isOfFamily(name, ...families) ? values[name] : 0));
  const { lost_leases, overdue_leases, late_events } = STREAM_HARMS;
  return { lost_leases: total(lost_leases), overdue_leases: total(overdue_leases), late_events: total(late_events) };
}

/**
 * Adds the totals by which harm classes are compared to the metrics of runs that are about to be compared:
 *
 * - the totals over all streams, such as `lost_leases`;
 * - `failed_requests`, the sum of failed and unanswered requests, but only if some run has an unanswered request. Without this sum,
 *   a design whose requests hang would beat a design whose requests fail.
 *
 * A total is added to all runs, or to none if it is 0 in all of them.
 */
export function withHarmTotals<Of extends Run>(runs: readonly Of[]): readonly Of[] {
  const hasUnanswered = runs.some((run) => unsuccessfulRequests(run).unanswered > 0);
  const totalsByRun = runs.map((run): Readonly<Record<string, number>> => {
    const { failed, unanswered } = unsuccessfulRequests(run);
    return { ...streamHarmsOf(exactValues(run.metrics)), failed_requests: hasUnanswered ? failed + unanswered : 0 };
  });

  const nonZero = Object.keys(totalsByRun[0] ?? {}).filter((name) => totalsByRun.some((totals) => totals[name]));
  if (nonZero.length === 0) return runs;

  return runs.map((run, i) => {
    const metrics = { ...run.metrics };
    for (const name of nonZero) metrics[name] = { value: totalsByRun[i]![name]!, unit: 'count' };
    return { ...run, metrics };
  });
}

/**
 * The metrics that show a harm worse than latency in at least one of the runs, the worst class first.
 *
 * @param runs as `withHarmTotals` returns them
 */
export function harmMetricsOf(runs: readonly Run[]): readonly string[] {
  const showsHarm = (metric: string): boolean =>
    runs.some(({ metrics }) => metrics[metric]?.value || metrics[metric]?.isLowerBound);
  const names = HARM_ORDER.flatMap((harm): readonly string[] => HARMS[harm].metrics).filter(showsHarm);
  if (!names.includes('failed_requests')) return names;

  // `failed_requests` includes these two metrics, so they would say the same thing twice.
  return names.filter((name) => name !== 'api_calls_failed' && name !== 'errors');
}
