/*
 * Looks up what a difference in a metric means: whether lower or higher is better, and whether the metric is a speed. Everything that
 * names a winner or a speed-up asks here.
 *
 * The metrics of a run are declared in ../measuring/metrics.json, and those of a drill in `DRILL_METRICS`. A plug-in declares its own
 * metrics when it reports them, and the declaration is stored with each value, so that `merge` and the playground need no plug-in.
 *
 * Example: `time_to_quota` is in seconds, but higher is better, and it is no speed. So 8 GiB wins against 2 GiB, without a speed-up.
 */

import { parseMetric } from '../../run/measuring/metric-key.ts';
import { declarationOf } from '../../run/measuring/metrics.ts';
import type { MetricMeaning, RunResult } from '../../run/result.ts';
import { DRILL_METRICS } from './assertions.ts';

const NO_WINNER: MetricMeaning = { better: 'neither', isSpeed: false };

interface NamedMetric {
  readonly metric: string;
  /** What a plug-in has declared. It takes precedence over a pattern such as `*_latency`. */
  readonly meaning?: MetricMeaning | undefined;
}

/** A metric that nothing declares has no winner. Neither has the number of samples of a quantity, such as `put_latency_count`. */
export function meaningOf({ metric, meaning }: NamedMetric): MetricMeaning {
  if (meaning !== undefined) return meaning;
  const { family, statistic, drill } = parseMetric(metric);
  if (statistic === 'count') return NO_WINNER;

  // The totals that `withHarmTotals` adds to a run, such as `lost_leases`, are the same quantities as in a drill.
  const ofDrills = DRILL_METRICS.find(({ name }) => name === (drill === undefined ? metric : family));
  return (drill === undefined ? declarationOf(metric) : undefined) ?? ofDrills ?? NO_WINNER;
}

/** The meaning of a metric that some of these runs have. */
export function meaningIn(runs: readonly Pick<RunResult, 'metrics'>[], metric: string): MetricMeaning {
  return meaningOf({ metric, meaning: runs.find((run) => metric in run.metrics)?.metrics[metric]?.meaning });
}
