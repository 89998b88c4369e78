import { optionValues } from '../../engine/index.js';
import { workloads } from '../../model/workload/index.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import type { Collector } from '../jobs/simulate.js';
import { metricsCollector, type ProbedRun } from '../measuring/probes/index.js';
import type { MetricValue } from '../result.js';
import type { RunOutput, RunSoFar } from '../run.js';
import { type Assertion, readAmount } from './assertions.js';

/** A run at a fixed rate has at most this multiple of the samples that it would have if every second were like its busiest so far. */
const MARGIN = 2;

/**
 * The metrics of a run that ends as soon as it has failed one of some assertions. It then has only the metrics that failed, as
 * lower bounds.
 *
 * A count or a maximum can only grow. A mean or a quantile is bounded by letting all later samples be 0. That takes a limit on
 * their number, which only a fixed request rate gives.
 */
export function untilFailedCollector(assertions: readonly Assertion[]): Collector<ProbedRun> {
  const upperLimits = assertions.filter(({ comparison }) => !comparison.startsWith('>'));
  if (upperLimits.length === 0) return metricsCollector(undefined);
  return {
    // Part of the cache key.
    about: ['until failed', upperLimits.map(({ metric, comparison, limit }) => [metric, comparison, limit])],
    observe(_, scenario) {
      const sampleRates = upperLimits.map(() => ({ count: 0, perSec: 0 }));
      const failedMetrics: Record<string, MetricValue> = {};
      let isRateKnown: boolean | undefined;
      // Called after every simulated second.
      const isOver = ({ startUs, endUs, measurements }: RunSoFar): boolean => {
        // The first second shows the rate, unless a fault disturbs it.
        isRateKnown ??= hasFixedRate(scenario) && scenario.faults.every(({ atUs }) => atUs >= endUs - startUs);
        for (const [i, assertion] of upperLimits.entries()) {
          const seen = sampleRates[i]!;
          const count = measurements.samplesOf(assertion.metric);
          seen.perSec = Math.max(seen.perSec, count - seen.count);
          seen.count = count;
          const maxSamples = Math.ceil((MARGIN * seen.perSec * scenario.stop.afterUs) / 1e6);
          const bound = measurements.lowerBound(assertion.metric, isRateKnown ? maxSamples - count : undefined);
          if (bound !== undefined && isExceeded(assertion, bound)) failedMetrics[assertion.metric] = bound;
        }
        return Object.keys(failedMetrics).length > 0;
      };
      const collect = ({ result: { metrics } }: RunOutput): ProbedRun =>
        Object.keys(failedMetrics).length > 0 ? { metrics: failedMetrics, untilStopped: metrics } : { metrics };
      return Object.assign(collect, { isOver });
    },
  };
}

function hasFixedRate({ workload: { kind, options } }: ResolvedScenario): boolean {
  const workload = workloads.find((each) => each.kind === kind);
  return workload?.hasFixedRate?.(optionValues(workload.options ?? {}, options)) ?? false;
}

function isExceeded({ comparison, limit }: Assertion, { value, unit }: MetricValue): boolean {
  const most = typeof limit === 'number' ? limit : readAmount(limit, unit);
  return typeof most === 'number' && (comparison === '<' ? value >= most : value > most);
}
