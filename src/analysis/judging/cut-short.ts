/*
 * Decides whether the end of the runs, rather than the designs, accounts for a difference.
 *
 * Latencies and error counts cover only the requests that ended, so a design whose requests hang looks good. A metric's
 * `withUnanswered` is its value if those requests count too. A comparison is *cut short* if counting them would remove over half of
 * the difference. Asking for a reversed order would not be enough, since the requests of a run's last second never count.
 *
 * Example: A has 11 errors. B has none, but 49 unanswered requests. B does not win.
 */

import { sum } from 'd3-array';
import type { MetricValue, RunResult } from '../../run/result.ts';

/** One metric in each run of a design. A count that a run does not report is 0. */
type MetricValues = readonly (MetricValue | undefined)[];

const MIN_REMAINING_RATIO = 0.5;

/** Both lists must cover the same replications. */
export function isCutShort(own: MetricValues, reference: MetricValues): boolean {
  const differenceIn = (read: (found: MetricValue | undefined) => number | undefined): number =>
    sum(own, read) - sum(reference, read);
  const difference = differenceIn((found) => found?.value);
  const remaining = differenceIn((found) => found?.withUnanswered ?? found?.value);
  return difference !== 0 && remaining / difference < MIN_REMAINING_RATIO;
}

/** Whether a metric is about the starts of pods. Such a metric leaves out pods that never started, rather than unanswered requests. */
export const isPodStart = (metric: string): boolean => metric.startsWith('pod_start');

/** Whether the metric would be higher in one of these runs if its unanswered requests counted. */
export function omitsUnanswered(runs: readonly Pick<RunResult, 'metrics'>[], metric: string): boolean {
  return runs.some(({ metrics }) => metrics[metric]?.withUnanswered !== undefined);
}
