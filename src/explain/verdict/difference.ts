/*
 * The playground's headline when a run is compared with a pinned one: "30 ms more one-way delay costs 53 s at the start." That is one
 * pair of runs, so it says what was observed. paired-result.ts has the result of several pairs.
 */

import { sum } from 'd3-array';
import { isCutShort, isUnderstated } from '../../analysis/judging/cut-short.ts';
import { exactValue } from '../../run/measuring/bounds.ts';
import { parseMetric } from '../../run/measuring/metric-key.ts';
import { declarationOf, GOALS } from '../../run/measuring/metrics.ts';
import { countedIn } from '../../run/recording/counted.ts';
import type { MetricValue, Ratio } from '../../run/result.ts';
import { durationText } from '../../words/duration.ts';
import { capital } from '../../words/list.ts';
import { countText, countWord } from '../../words/number.ts';
import { metricPhrase, metricTitle } from '../report/metric-words.ts';
import { boundWords } from '../sweep/comparison-words.ts';
import type { Verdict, VerdictMetric } from './answer.ts';
import { metricText } from './key-metrics.ts';
import { type JudgedRun, verdictOf } from './verdict.ts';

/** Smaller differences are not worth a sentence. */
const MIN_CHANGE_RATIO = 0.03;
/** Safety violations are not compared. */
const INCOMPARABLE = ['acknowledged_writes_lost'];

/** What is said in place of a difference that is due to open requests. */
export const CUT_SHORT = {
  answer: 'The runs cannot be compared.',
  reason: 'Requests were still open at the end. Give them a timeout, or run both for longer.',
} as const;

/** The metric of a comparison, and whether the size of its difference is only a bound. */
export type ComparedMetric = VerdictMetric & { readonly bound?: Ratio['bound'] };

interface DifferenceVerdict extends Verdict {
  readonly figure: ComparedMetric | undefined;
  /** The run's value minus the other run's; 0 if the difference is negligible. */
  readonly difference: number;
}

/**
 * Sums up what a change costs or saves: `30 ms more one-way delay costs 53 s at the start.`
 *
 * @param subject what was changed, as the start of a sentence: `30 ms more one-way delay`
 * @returns undefined if the two runs have no metric in common
 */
export function differenceVerdict(
  run: JudgedRun,
  other: JudgedRun,
  subject = 'The change',
): DifferenceVerdict | undefined {
  const verdict = verdictOf(run);
  if (INCOMPARABLE.includes(verdict.figure?.metric ?? '')) return undefined;
  const valuesOf = ({ metric }: VerdictMetric) => [run, other].map(({ result }) => exactValue(result.metrics[metric]));
  // A verdict may be about something that has no metric, such as slow requests.
  const candidates = verdict.figure === undefined ? generalMetrics(run) : [verdict.figure];
  const headline = candidates.find((each) => !valuesOf(each).includes(undefined));
  if (headline === undefined) return undefined;
  const [now, before] = valuesOf(headline) as [number, number];
  const [found, foundBefore] = [run, other].map(({ result }) => result.metrics[headline.metric]);

  const bound = boundOfDifference(headline.metric, [found!], [foundBefore!]);
  if (bound === 'unknown') return { ...CUT_SHORT, figure: undefined, difference: now - before };

  const isSame = Math.abs(now - before) <= MIN_CHANGE_RATIO * Math.max(Math.abs(before), 1e-9);
  // An unchanged mean does not show that the verdict's own subject, such as slow requests, is unchanged.
  if (isSame && headline !== verdict.figure) return undefined;
  const was = metricText(other.result, headline.metric)!;
  const own =
    headline === verdict.figure
      ? verdict.answer.slice(0, -1)
      : `${metricTitle(headline.metric)}: ${metricText(run.result, headline.metric)}`;
  const instead = `${own}, ${isSame ? 'and' : 'instead of'} ${was}${isSame ? ' without the change' : ''}.`;
  return {
    answer: isSame ? `${subject} makes no difference.` : differenceText(now - before, { ...headline, bound }, subject),
    reason: `${instead}${writeLatencyText(run, other, headline)}`,
    figure: { ...headline, ...(bound && { bound }) },
    difference: isSame ? 0 : now - before,
  };
}

/** If open requests would raise one of the two latencies, the difference is only a bound. If they would raise both, it is unknown. */
export function boundOfDifference(
  metric: string,
  own: readonly MetricValue[],
  other: readonly MetricValue[],
): Ratio['bound'] | 'unknown' {
  const [isOwnLow, isOtherLow] = [isUnderstated(metric, own), isUnderstated(metric, other)];
  if ((isOwnLow && isOtherLow) || isCutShort(metric, own, other)) return 'unknown';
  if (!isOwnLow && !isOtherLow) return undefined;
  const isOwnHigher = sum(own, ({ value }) => value) >= sum(other, ({ value }) => value);
  return isOwnLow === isOwnHigher ? 'lower' : 'upper';
}

/** The duration of the workload's goal, such as a rollout, or else the mean latency. */
function generalMetrics({ summary }: JudgedRun): readonly VerdictMetric[] {
  return [...GOALS, summary.isApi ? 'api_latency_mean' : 'wait_mean'].map((metric) => ({ metric, unit: 'time' }));
}

export function differenceText(difference: number, { metric, unit, bound }: ComparedMetric, subject: string): string {
  const isMore = difference > 0;
  const size = Math.abs(difference);
  const more = isMore ? 'more' : 'fewer';
  if (unit === 'count') {
    const noun = metric === 'api_calls_failed' ? 'API call' : 'request';
    if (size === 1) return `One ${more} ${noun} fails.`;
    // A mean need not be a whole number.
    const count = Number.isInteger(size) ? capital(countWord(size)) : countText(Number(size.toPrecision(3)));
    return `${count} ${more} ${noun}s fail.`;
  }
  if (unit === 'rate') return `${countText(Number(size.toPrecision(2)))} ${more} responses per second.`;
  const verb = isMore ? 'costs' : 'saves';
  const time = boundWords(bound) + durationText(size * (declarationOf(metric)?.unit === 's' ? 1e6 : 1000));
  if (metric === 'total') return `${subject} ${verb} ${time} at start-up.`;
  if (metric === 'put_latency_mean') return `${subject} ${verb} ${time} per write.`;
  const isPerRequest = parseMetric(metric).statistic === 'mean';
  return `${subject} ${verb} ${time} ${isPerRequest ? 'per request' : `of ${metricPhrase(metric)}`}.`;
}

/** For a start-up, a sentence that compares the mean write latency of the two runs. */
function writeLatencyText(run: JudgedRun, other: JudgedRun, { metric }: VerdictMetric): string {
  if (metric !== 'total') return '';
  const [now, before] = [meanWriteUs(run), meanWriteUs(other)];
  return now === undefined || before === undefined
    ? ''
    : ` A write takes ${durationText(now)} on average, instead of ${durationText(before)}.`;
}

function meanWriteUs({ recording }: JudgedRun): number | undefined {
  const { columns, kinds } = recording.requests;
  const { issuedUs, endedUs, error, kind } = columns;
  const isCounted = countedIn(recording);
  let [sum, count] = [0, 0];
  for (let row = 0; row < kind.length; row++) {
    if (error[row] !== -1 || !isCounted(row) || !['txn', 'put'].includes(kinds[kind[row]!]!)) continue;
    sum += endedUs[row]! - issuedUs[row]!;
    count++;
  }
  return count === 0 ? undefined : sum / count;
}
