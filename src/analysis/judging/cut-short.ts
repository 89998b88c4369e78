/*
 * Decides whether the end of the runs, rather than the designs, accounts for a difference.
 *
 * Latencies and error counts cover only the requests that ended, so a design whose requests hang looks good. A metric's
 * `withUnanswered` is its value if those requests count too. A comparison is *cut short* if counting them would remove over half of
 * the difference. Asking for a reversed order would not be enough, since the requests of a run's last second never count.
 *
 * An overloaded design has few unanswered requests, since it has no unusual waits, but many open ones. Its latency is *understated*
 * if they would raise it by over half (`withOpen`), and then they all count. Such a design can still lose, but it cannot tie.
 * If many requests were lost, the open ones may be about to fail too. They then do not count in a latency of successful requests.
 *
 * Example: A has 11 errors. B has none, but 49 unanswered requests. B does not win.
 */

import { sum } from 'd3-array';
import type { MetricValue, RunResult } from '../../run/result.ts';
import { includesFailed } from './lost-work.ts';

/** One metric in each run of a design. A count that a run does not report is 0. */
type MetricValues = readonly (MetricValue | undefined)[];

const MIN_REMAINING_RATIO = 0.5;
/** Nearly every run ends with open requests, which matter only if they would raise a latency by this factor. */
const MAX_RISE = 1.5;
/** Two values that differ by at most this share of the higher one would pass for a tie. */
const TIE_RATIO = 0.2;
/** From this share of lost requests, the open ones are not counted. */
const MIN_LOST_SHARE = 0.01;

const totalOf = (values: MetricValues): number => sum(values, (found) => found?.value);

function withOpenOf(metric: string, found: MetricValue | undefined): number {
  const { value = 0, withOpen = value, lostShare = 0 } = found ?? {};
  return lostShare >= MIN_LOST_SHARE && !includesFailed(metric) ? value : withOpen;
}

export function isUnderstated(metric: string, values: MetricValues): boolean {
  return sum(values, (found) => withOpenOf(metric, found)) > MAX_RISE * Math.abs(totalOf(values));
}

/** The sum of the values, including the requests that they leave out. */
function fullTotalOf(metric: string, values: MetricValues): number {
  const countsOpen = isUnderstated(metric, values);
  return sum(values, (found) => {
    const { value = 0, withUnanswered = value } = found ?? {};
    return countsOpen ? Math.max(withUnanswered, withOpenOf(metric, found)) : withUnanswered;
  });
}

/** Both lists must cover the same replications. */
export function isCutShort(metric: string, own: MetricValues, reference: MetricValues): boolean {
  const difference = totalOf(own) - totalOf(reference);
  const isTie = Math.abs(difference) <= TIE_RATIO * Math.max(totalOf(own), totalOf(reference));
  if (isTie && isUnderstated(metric, own) !== isUnderstated(metric, reference)) return true;
  const remaining = fullTotalOf(metric, own) - fullTotalOf(metric, reference);
  return difference !== 0 && remaining / difference < MIN_REMAINING_RATIO;
}

/** Whether a metric is about the starts of pods. Such a metric leaves out pods that never started, rather than unanswered requests. */
export const isPodStart = (metric: string): boolean => metric.startsWith('pod_start');

/** Whether the metric would be higher in one of these runs if its unanswered requests counted, or is understated. */
export function omitsUnanswered(runs: readonly Pick<RunResult, 'metrics'>[], metric: string): boolean {
  return runs.some(
    ({ metrics }) => metrics[metric]?.withUnanswered !== undefined || isUnderstated(metric, [metrics[metric]]),
  );
}
