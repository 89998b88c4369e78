/*
 * The charts of a run under Kubernetes, whose verdict counts API calls instead of requests to etcd. They draw the run's *outcomes*: one
 * value for each interval of time, from the calls that were sent in it.
 */

import { line, text } from '@observablehq/plot';
import { max, sum } from 'd3-array';
import { metricText } from '../../explain/verdict/key-metrics.ts';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { pointsOf } from '../../run/measuring/outcomes.ts';
import { millisecondsText } from '../../words/duration.ts';
import { countedInDigits } from '../../words/number.ts';
import type { Chart } from './chart.ts';
import { bucketFinder, stackedBars } from './rate-chart.ts';
import type { Rates } from './request-rates.ts';

const seriesOf = ({ recording }: JudgedRun, metric: string): readonly (number | null)[] =>
  recording.outcomes?.series[metric] ?? [];

/** One series as the values of its intervals, divided by `divisor`. */
function ratesOf(run: JudgedRun, metric: string, divisor = 1): Rates {
  const values = Float64Array.from(seriesOf(run, metric), (value) => (value ?? 0) / divisor);
  return { widthSec: run.recording.outcomes?.stepSec ?? 1, perSec: [values] };
}

const failureRates = (run: JudgedRun): Rates => ratesOf(run, 'api_calls_failed', run.recording.outcomes?.stepSec);
const failureCount = (run: JudgedRun): number => sum(seriesOf(run, 'api_calls_failed'));

export const apiLatencyChart: Chart = {
  name: 'api-calls',
  title: () => 'Latency of API calls',
  unit: 'ms',
  byMember: undefined,
  height: 110,
  relevance: (run) => (run.summary.isApi && seriesOf(run, 'api_latency_p99').length > 0 ? 'first' : 'none'),
  axisMax: (run) => max(seriesOf(run, 'api_latency_p99'), (ms) => ms) ?? 0,

  marks({ run: { recording } }) {
    if (recording.outcomes === undefined) return [];
    const [median, p99] = ['median', 'p99'].map((name) => pointsOf(recording.outcomes!, `api_latency_${name}`));
    const style = { stroke: 'var(--ink)', strokeWidth: 1.4, clip: true } as const;
    return [
      line(median, style),
      line(p99, { ...style, strokeDasharray: '3 3' }),
      text(['median, and p99 (dashed)'], {
        frameAnchor: 'top-right',
        fill: 'var(--soft)',
        stroke: 'var(--card)',
        fontSize: 11.5,
      }),
    ];
  },

  summary({ result }) {
    const [count, p99] = ['api_calls', 'api_latency_p99'].map((metric) => metricText(result, metric) ?? 'unknown');
    return `${count} API calls, with a p99 of ${p99}.`;
  },

  finder: ({ run, ...scene }) =>
    bucketFinder(ratesOf(run, 'api_latency_p99'), scene, (interval) => {
      const [median, p99] = ['median', 'p99'].map((name) => seriesOf(run, `api_latency_${name}`)[interval]);
      if (typeof median !== 'number' || typeof p99 !== 'number') return 'no API call';
      return `median ${millisecondsText(median)}, p99 ${millisecondsText(p99)}`;
    }),
};

export const apiErrorChart: Chart = {
  name: 'api-errors',
  title: () => 'Failed API calls per second',
  unit: '',
  byMember: undefined,
  height: 48,
  relevance: (run) => (run.summary.isApi && failureCount(run) > 0 ? 'first' : 'none'),
  axisMax: (run) => max(failureRates(run).perSec[0]!) ?? 0,
  marks: ({ run }) => [stackedBars(failureRates(run), ['var(--trouble)'])],
  summary: (run) => `${countedInDigits(failureCount(run), 'API call')} failed.`,
  finder: ({ run, ...scene }) =>
    bucketFinder(failureRates(run), scene, (interval) => `${seriesOf(run, 'api_calls_failed')[interval]} failed`),
};
