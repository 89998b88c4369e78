/*
 * Reads from a run's summary how long its users waited. damage.ts compares these times between runs with and without a fault.
 *
 * A *wait* is a metric that says how long one party waits: the mean of a headline latency, such as that of one stream or one watcher,
 * or the duration of a *goal*, such as a benchmark. The mean latency of all requests cannot replace the waits, because it hides a
 * small stream and has no watch events.
 *
 * Example: a follower's delay makes its watch events take 227 ms instead of 9 ms, and no request is slower. Only the wait
 * `watch_event_latency_agents_mean` shows that harm.
 */

import { parseMetric } from '../../../run/measuring/metric-key.ts';
import { declarationOf, GOALS } from '../../../run/measuring/metrics.ts';
import type { RunSummary } from '../../../run/summary/summary.ts';

/** The mean latency as etcd's tools print it. For `benchmark watch-latency`, no other metric covers the watch events. */
const BENCHMARK_MEAN = 'benchmark_average';

/** `benchmark txn-mixed` reports its duration and its mean latency twice, under names such as `benchmark_reads: total`. */
export function mixedBenchmarkWait(
  metric: string,
): { readonly requests: string; readonly isDuration: boolean } | undefined {
  const [, requests, value] = /^benchmark_(reads|writes): (total|average)$/.exec(metric) ?? [];
  return requests === undefined ? undefined : { requests, isDuration: value === 'total' };
}

/** The names of the waits that a run has measured. The goals come first, since a run that has one is about that goal. */
export function waitsOf({ metrics }: RunSummary): readonly string[] {
  const means = Object.keys(metrics).filter((name) => {
    if (name === BENCHMARK_MEAN || mixedBenchmarkWait(name) !== undefined) return true;
    const { isSpeed, headline } = declarationOf(name) ?? {};
    const { family, labels, statistic } = parseMetric(name);
    // A plug-in's `latency_put` looks like the latency of a stream, but may have any unit. Every stream also counts its errors.
    const isOfPlugIn = family === 'latency_*' && !(`errors_${labels.subject}` in metrics);
    return isSpeed && headline && statistic === 'mean' && !isOfPlugIn;
  });
  return [...GOALS.filter((name) => name in metrics), ...means];
}

/** The length of a wait, µs. It is a lower bound if the run ended before its goal, and NaN if the run lacks the metric. */
export function waitUsIn({ metrics, bounds }: RunSummary, metric: string): number {
  const isInSeconds = declarationOf(metric)?.unit === 's' || mixedBenchmarkWait(metric)?.isDuration;
  const usPerUnit = isInSeconds ? 1e6 : 1e3;
  return (metrics[metric] ?? bounds?.[metric] ?? Number.NaN) * usPerUnit;
}

/** Whether the run ended before the wait did. @param metric undefined for a damage that is no wait */
export function isWaitUnfinished({ bounds }: RunSummary, metric: string | undefined): boolean {
  return metric !== undefined && bounds?.[metric] !== undefined;
}
