import { type Assertion, readAmount } from './assertions.js';
import { type Measured, metricsQuestion } from './probes/index.js';
import type { MetricValue } from './result.js';
import type { RunOutput, RunSoFar } from './run.js';
import type { Question } from './tasks/simulate.js';

/** How many samples each remaining second is assumed to have at most, as a multiple of the busiest one so far. */
const GROWTH = 2;

/**
 * The metrics of a run that ends as soon as it has failed one of some assertions. It then has only the metrics that failed, as
 * lower bounds.
 *
 * A count or a maximum can only grow. A mean or a quantile is bounded by letting all later samples be 0, and by assuming that
 * there are no more of them than `GROWTH` allows.
 */
export function untilFailedQuestion(assertions: readonly Assertion[]): Question<Measured> {
  const bounded = assertions.filter(({ comparison }) => !comparison.startsWith('>'));
  if (bounded.length === 0) return metricsQuestion(undefined);
  return {
    about: ['until failed', bounded.map(({ metric, comparison, limit }) => [metric, comparison, limit])],
    observe(_, { stop }) {
      const busiest = bounded.map(() => ({ count: 0, perSec: 0 }));
      const bounds: Record<string, MetricValue> = {};
      const isOver = ({ startUs, endUs, measurements }: RunSoFar): boolean => {
        const leftSec = (startUs + stop.afterUs - endUs) / 1e6;
        for (const [i, assertion] of bounded.entries()) {
          const seen = busiest[i]!;
          const count = measurements.samplesOf(assertion.metric);
          seen.perSec = Math.max(seen.perSec, count - seen.count);
          seen.count = count;
          const bound = measurements.lowerBound(assertion.metric, Math.ceil(GROWTH * seen.perSec * leftSec));
          if (bound !== undefined && isExceeded(assertion, bound)) bounds[assertion.metric] = bound;
        }
        return Object.keys(bounds).length > 0;
      };
      const answer = ({ result: { metrics } }: RunOutput): Measured =>
        Object.keys(bounds).length > 0 ? { metrics: bounds, untilStopped: metrics } : { metrics };
      return Object.assign(answer, { isOver });
    },
  };
}

function isExceeded({ comparison, limit }: Assertion, { value, unit }: MetricValue): boolean {
  const most = typeof limit === 'number' ? limit : readAmount(limit, unit);
  return typeof most === 'number' && (comparison === '<' ? value >= most : value > most);
}
