import { sum } from 'd3-array';
import { exactValues } from '../measuring/bounds.js';
import { isOfFamily } from '../measuring/metric-key.js';
import { matches } from '../measuring/metrics.js';
import type { DifferenceRow, RunResult } from '../result.js';
import { isOpen, isSignificant } from '../sweep/many-comparisons.js';

/** A difference is material if it is at least `least`, in the metric's unit, and at least `share` of the higher value. */
interface Threshold {
  readonly least: number;
  readonly share: number;
}

/** The counts of a workload's streams that show harm to leases and watches, by family. */
const STREAM_HARMS = {
  lost_leases: ['leases_lost_*'],
  overdue_leases: ['leases_overdue_*'],
  late_events: ['watch_events_missing_*', 'watch_events_late_*'],
} as const;

/**
 * What can harm the users of a cluster, the worst first. Less is better in all these metrics. Those of drills are listed without the
 * prefix that names the drill.
 */
const HARMS = {
  'lost writes': { metrics: ['acknowledged_writes_lost'], least: 0, share: 0 },
  unavailability: {
    metrics: ['no_writes', 'recovery', 'no_controllers', 'without_controller_manager', 'without_scheduler'],
    least: 0.5,
    share: 0.2,
  },
  leases: { metrics: ['lost_leases', 'overdue_leases'], least: 0.5, share: 0.2 },
  'failed requests': { metrics: ['failed_requests', 'api_calls_failed', 'errors'], least: 1, share: 0.2 },
  watches: { metrics: ['late_events', 'user_watch_gap'], least: 1, share: 0.2 },
  latency: { metrics: [], least: 0, share: 0.01 },
} as const satisfies Readonly<Record<string, Threshold & { readonly metrics: readonly string[] }>>;

export type HarmClass = keyof typeof HARMS;

/** The worst first. */
export const HARM_ORDER = Object.keys(HARMS) as readonly HarmClass[];

/** A metric that belongs to no other harm counts as latency. */
export function harmClassOf(metric: string): HarmClass {
  return HARM_ORDER.find((harm) => isOfFamily(metric, ...HARMS[harm].metrics)) ?? 'latency';
}

/** A metric's rank by its harm: 0 is the worst. */
export const rankOf = (metric: string): number => HARM_ORDER.indexOf(harmClassOf(metric));

/** Patterns as in `--metrics`, which cover the metrics of plug-ins too. */
const MORE_IS_BETTER = [
  'throughput*',
  'operations*',
  'check_passed',
  'forecast_right',
  'benchmark_requests_per_second',
];

export function isMoreBetter(metric: string): boolean {
  return MORE_IS_BETTER.some((pattern) => matches(pattern, metric));
}

/** Whether the better of two values is the faster one: a latency, the duration of a workload, or a throughput. */
export function isSpeed(metric: string, unit: string): boolean {
  if (unit === '1/s') return isMoreBetter(metric);
  return (unit === 's' || unit === 'ms') && metric !== 'longest_gap' && harmClassOf(metric) === 'latency';
}

/** The most general first. They decide between designs that do not differ in a worse harm. */
export const LATENCIES: readonly string[] = [
  ...['total', 'rollout', 'api_latency_mean', 'wait_mean', 'benchmark_average', 'api_latency_p99', 'wait_p99'],
  'pod_start_mean',
];

/** Whether the difference between two values of a metric is material. */
export function isMaterial(metric: string, one: number, other: number): boolean {
  const { least, share } = HARMS[harmClassOf(metric)];
  const gap = Math.abs(one - other);
  return gap > 0 && gap >= least && gap >= share * Math.max(Math.abs(one), Math.abs(other));
}

/** A count in a single run may differ by this much by chance. */
export const CHANCE_COUNT = 5;

/** Whether a difference is significant. A single pair of runs has no interval, so any difference counts, except one of a few events. */
export function isCertain(row: DifferenceRow): boolean {
  if (row.n > 1) return isSignificant(row);
  return (
    row.unit !== 'count' ||
    ['lost writes', 'leases'].includes(harmClassOf(row.metric)) ||
    Math.abs(row.difference) > CHANCE_COUNT
  );
}

/** Whether a difference can decide between two designs. */
export function isDecisive(row: DifferenceRow): boolean {
  return !isOpen(row) && isCertain(row) && isMaterial(row.metric, row.mean, row.baselineMean);
}

/** Whether a missed fault or a lower bound keeps two values from being compared. A bound loses only if it is decisively the higher one already. */
export function isIncomparable(row: DifferenceRow): boolean {
  return (row.hasUnequalFaults ?? row.isLowerBound ?? row.isBaselineLowerBound ?? false) && !isDecisive(row);
}

/** Whether the higher of two values is at least one and a half times the lower, which is mentioned even if it is not significant. */
export function isLarge(row: DifferenceRow): boolean {
  const { metric, mean, baselineMean } = row;
  return (
    !isOpen(row) &&
    isMaterial(metric, mean, baselineMean) &&
    Math.max(mean, baselineMean) >= 1.5 * Math.min(mean, baselineMean)
  );
}

type Run = Pick<RunResult, 'metrics'>;

/** Under Kubernetes, API calls count instead of requests to etcd. */
function failureCounts({ metrics }: Run): readonly [failed: number, unanswered: number] {
  const names = 'api_calls' in metrics ? ['api_calls_failed', 'api_calls_unanswered'] : ['errors', 'unanswered'];
  return names.map((name) => metrics[name]?.value ?? 0) as [number, number];
}

/** The sums of `STREAM_HARMS` over all streams. */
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
 * Gives all runs the totals by which harms are compared, if any has such harm: those of the streams, and `failed_requests` if a request
 * stayed unanswered. Otherwise a hang would beat an error.
 */
export function withHarmTotals<Of extends Run>(runs: readonly Of[]): readonly Of[] {
  const hasUnanswered = runs.some((run) => failureCounts(run)[1] > 0);
  const totals = runs.map(
    (run): Readonly<Record<string, number>> => ({
      ...streamHarmsOf(exactValues(run.metrics)),
      failed_requests: hasUnanswered ? sum(failureCounts(run)) : 0,
    }),
  );
  const names = Object.keys(totals[0] ?? {}).filter((name) => totals.some((each) => each[name]));
  if (names.length === 0) return runs;
  return runs.map((run, i) => {
    const added = names.map((name) => [name, { value: totals[i]![name], unit: 'count' }]);
    return { ...run, metrics: { ...run.metrics, ...Object.fromEntries(added) } };
  });
}

/** The metrics of the harms above latency that are not 0 in all of these runs, the worst harm first. @param runs see `withHarmTotals` */
export function harmMetricsOf(runs: readonly Run[]): readonly string[] {
  const has = (metric: string): boolean =>
    runs.some(({ metrics }) => metrics[metric]?.value || metrics[metric]?.isLowerBound);
  const names = HARM_ORDER.flatMap((harm): readonly string[] => HARMS[harm].metrics).filter(has);
  // `failed_requests` includes the other counts of failures.
  const isIncluded = (name: string): boolean => harmClassOf(name) === 'failed requests' && name !== 'failed_requests';
  return names.includes('failed_requests') ? names.filter((name) => !isIncluded(name)) : names;
}
