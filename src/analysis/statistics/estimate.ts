/*
 * Averages a metric over runs, without hiding that some of their values are incomplete. The tables, charts and comparisons of sweeps get
 * their means here. run/measuring/bounds.ts lists the ways in which a value can be incomplete.
 *
 * Example: an outage lasts 2 s and 4 s in two runs, and over 30 s in a third. The estimate is "over 12 s", with `unfinished: 1` and
 * no confidence interval. Dropping the third run would have given 3 s.
 */

import { hasAborted, missedFaultsOf, type NamedMetric, type Runs, valuesOf } from '../../run/measuring/bounds.ts';
import { notInjectedIn } from '../../run/measuring/not-injected.ts';
import type { Censoring } from '../../run/result.ts';
import { confidenceInterval, type Interval } from '../../run/statistics/statistics.ts';
import { separateGroups } from './groups.ts';

/** The mean of a metric with its confidence interval, and with notes on the runs whose values are incomplete. */
export interface Estimate extends Interval, Censoring {}

/** @param runs at least one of them must have the metric */
export function estimateOf(runs: Runs, named: NamedMetric): Estimate {
  const values = valuesOf(runs, named);
  const estimate: { -readonly [Key in keyof Estimate]: Estimate[Key] } = confidenceInterval(values);
  if (values.length < runs.length) estimate.missing = runs.length - values.length;

  const missedFaults = runs.map((run) => missedFaultsOf(run, named.metric)).filter((faults) => faults.length > 0);
  if (missedFaults.length > 0) {
    estimate.notInjected = missedFaults.length;
    estimate.missedFaults = [...new Set(missedFaults.flat())];
    const parts = runs.flatMap(({ metrics }) => notInjectedIn(metrics));
    estimate.notInjectedReasons = [...new Map(parts.map((part) => [JSON.stringify(part), part])).values()];
  }

  const bounds = runs.map(({ metrics }) => metrics[named.metric]).filter((value) => value?.isLowerBound);
  if (bounds.length > 0) {
    // If one value is a lower bound, so is the mean. Its error is unknown, so its interval gets no width.
    estimate.ciLow = estimate.mean;
    estimate.ciHigh = estimate.mean;
    estimate.isLowerBound = true;
    estimate.unfinished = bounds.length;
    // A *thin* bound comes from a run that sent too few writes to tell.
    if (bounds.every((bound) => bound!.isThin)) estimate.isThin = true;
    if (bounds.some((bound) => bound!.hasOverloadedStream)) estimate.hasOverloadedStream = true;
    if (runs.some((run) => run.metrics[named.metric]?.isLowerBound && hasAborted(run))) estimate.hasAborted = true;
    return estimate;
  }

  // If the values fall into separate groups, the mean may describe none of the runs.
  const groups = separateGroups(values);
  if (groups !== undefined) estimate.groups = groups;
  return estimate;
}
