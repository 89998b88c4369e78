/*
 * Says what a passed assertion leaves out. *Lost work* is work that failed or never ended, such as a request that timed out. Lost
 * work is never slow, so a cluster that serves less can have the better latency. metrics.json declares which kinds of lost work can
 * improve each metric. Whatever prints a pass adds the note from this file, which changes no value and no exit code.
 *
 * Example: a leader hangs for 20 s, and the writes that reach it time out. All other writes are fast, so `put_latency_p99 < 100ms`
 * passes, "but 18 % of the requests failed or stayed unanswered".
 */

import { greatest } from 'd3-array';
import { DURATION_UNITS } from '../../run/measuring/measurements.js';
import { drillMetricName, type MetricKey, parseMetric } from '../../run/measuring/metric-key.js';
import { declarationOf, type WorkKind } from '../../run/measuring/metrics.js';
import { listed } from '../../words/list.js';
import { counted } from '../../words/number.js';
import { type Assertion, appliesTo, DRILL_METRICS } from './assertions.js';
import { isUpperBound, type MeasuredValues } from './judgement.js';

type Metrics = MeasuredValues['metrics'];

/** How one kind of lost work is measured and described. `key` is the asserted metric, which may name a stream or a drill. */
interface LostWorkMeasure {
  /** A share or a count; 0 if nothing was lost. */
  amountIn(metrics: Metrics, key: MetricKey): number;
  text(amount: number, key: MetricKey): string;
  /** Set if the amount only says whether work was lost, and not how much. */
  readonly isUncounted?: true;
}

const MEASURES: Readonly<Record<WorkKind, LostWorkMeasure>> = {
  requests: {
    amountIn: (metrics) => (areMerelyQueued(metrics, 'errors') ? 0 : metricValue(metrics, 'failed_request_share')),
    text: (share) => shareText(share, 'the requests'),
  },
  'stream-operations': {
    amountIn(metrics, { labels }) {
      const errors = `errors_${labels.subject}`;
      const lost = areMerelyQueued(metrics, errors) ? 0 : valueWithUnanswered(metrics, errors);
      return lost && lost / (lost + metricValue(metrics, `latency_${labels.subject}_count`));
    },
    text: (share, { labels }) => shareText(share, `the operations of the stream ${labels.subject}`),
  },
  'api-calls': {
    amountIn: (metrics) => metricValue(metrics, 'failed_api_call_share'),
    text: (share) => shareText(share, 'the API calls'),
  },
  'user-calls': {
    amountIn(metrics) {
      const unanswered = metricValue(metrics, 'user_calls_unanswered');
      const lost = metricValue(metrics, 'user_calls_failed') + unanswered;
      return lost && lost / (metricValue(metrics, 'user_calls') + unanswered);
    },
    text: (share) => shareText(share, "the users' calls"),
  },
  'watch-events': {
    amountIn: (metrics, { labels }) => metricValue(metrics, `watch_events_missing_${labels.subject}`),
    text: (count) => `${counted(count, 'watch event')} never arrived`,
  },
  // A disk that stalls for 10 s adds one slow sample to its histogram, in place of the many writes that it would have done.
  'disk-writes': {
    amountIn: (metrics, { quantity }) => Number(metrics[quantity]?.hadSlowDisk ?? false),
    text: (_, { labels }) => `a fault slowed ${labels.subject}'s disk (a stall of any length is only one sample)`,
    isUncounted: true,
  },
  'drill-requests': {
    amountIn: (metrics, { drill }) => metricValue(metrics, drillMetricName(drill!, 'failed_requests')),
    text: (count) => `${counted(count, 'request')} failed or stayed unanswered`,
  },
};

/**
 * The lost work that may have helped these runs to pass these assertions, as a clause to follow "but". Of several runs, it quotes the
 * worst: `up to 18 % of the requests failed or stayed unanswered`.
 *
 * @returns an empty text if no such work was lost
 */
export function lostWorkNote(assertions: readonly Assertion[], runs: readonly MeasuredValues[]): string {
  const clauses = new Set<string>();
  for (const assertion of assertions.filter(isUpperBound)) {
    const key = parseMetric(assertion.metric);
    const judged = runs.filter((run) => appliesTo(assertion, run));
    const kinds = [...workThatImproves(assertion.metric, judged)];
    // Lost requests say something about a disk only if a fault has slowed that disk.
    if (judged.some(({ metrics }) => metrics[assertion.metric]?.hadSlowDisk)) kinds.push('requests');
    for (const kind of kinds) {
      const { amountIn, text, isUncounted } = MEASURES[kind];
      const worst = greatest(judged.map(({ metrics }) => amountIn(metrics, key)));
      if (worst) clauses.add(`${judged.length > 1 && !isUncounted ? 'up to ' : ''}${text(worst, key)}`);
    }
  }
  return listed([...clauses]);
}

/** Joins the statement of a pass and its `lostWorkNote`, which may be empty. */
export function withNote(pass: string, note: string): string {
  return note === '' ? pass : `${pass}, but ${note}`;
}

function workThatImproves(metric: string, runs: readonly MeasuredValues[]): readonly WorkKind[] {
  const { family, labels, statistic, drill } = parseMetric(metric);
  if (statistic === 'count') return [];
  const declared = drill === undefined ? declarationOf(metric) : DRILL_METRICS.find(({ name }) => name === family);
  // A plug-in's `latency_put` looks like the latency of a stream, but every stream also counts its errors.
  const isOfPlugIn =
    declared === undefined ||
    (family === 'latency_*' && !runs.some(({ metrics }) => `errors_${labels.subject}` in metrics));
  if (!isOfPlugIn) return ('improvedByLost' in declared && declared.improvedByLost) || [];

  // Only a plug-in knows which of its sampled durations depend on requests, so each counts as a latency.
  const isDuration = runs.some(({ metrics }) => (metrics[metric]?.unit ?? '') in DURATION_UNITS);
  return statistic !== undefined && isDuration ? ['requests'] : [];
}

/**
 * Whether a count of errors is 0, and its unanswered operations only wait in a queue that does not grow. Even a stream that keeps up
 * has a long queue now and then, and those operations are not lost.
 */
function areMerelyQueued(metrics: Metrics, errors: string): boolean {
  return metrics[errors]?.value === 0 && metrics[errors].areUnansweredQueued === true && !('backlog_growth' in metrics);
}

const metricValue = (metrics: Metrics, metric: string): number => metrics[metric]?.value ?? 0;

function valueWithUnanswered(metrics: Metrics, metric: string): number {
  return metrics[metric]?.withUnanswered ?? metricValue(metrics, metric);
}

function shareText(share: number, work: string): string {
  // Two digits would round 99.7 % up to all of the work.
  const percent = Number((100 * share).toPrecision(share > 0.99 ? 4 : 2));
  return `${percent} % of ${work} failed or stayed unanswered`;
}
