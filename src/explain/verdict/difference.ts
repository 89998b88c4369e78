/*
 * The playground's headline when a run is compared with a pinned one: "30 ms more one-way delay costs 53 s at the start." That is one
 * pair of runs, so it says what was observed. `significanceText` adds the test when the playground has made more pairs.
 */

import { compareValues } from '../../analysis/judging/comparison.js';
import { isCutShort } from '../../analysis/judging/cut-short.js';
import { exactValue } from '../../run/measuring/bounds.js';
import { parseMetric } from '../../run/measuring/metric-key.js';
import { durationText } from '../../words/duration.js';
import { capital } from '../../words/list.js';
import { counted, countText, countWord } from '../../words/number.js';
import { resultText } from '../sweep/comparison-words.js';
import type { Verdict, VerdictMetric } from './answer.js';
import { metricText } from './key-metrics.js';
import { spreadText } from './range.js';
import { type JudgedRun, verdictOf } from './verdict.js';

/** Smaller differences are not worth a sentence. */
const MIN_CHANGE_RATIO = 0.03;
/** Safety violations are not compared. */
const INCOMPARABLE = ['acknowledged_writes_lost'];

/** What is said in place of a difference that is due to unanswered requests. */
export const CUT_SHORT = {
  answer: 'The runs cannot be compared.',
  reason: 'Requests were still unanswered at the end. Give them a timeout, or run both for longer.',
} as const;

interface DifferenceVerdict extends Verdict {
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
  const { figure: headline } = verdict;
  if (headline === undefined || INCOMPARABLE.includes(headline.metric)) return undefined;
  const [now, before] = [run, other].map(({ result }) => exactValue(result.metrics[headline.metric]));
  if (now === undefined || before === undefined) return undefined;
  if (isCutShort([run.result.metrics[headline.metric]], [other.result.metrics[headline.metric]])) {
    return { ...CUT_SHORT, figure: undefined, difference: now - before };
  }
  const isSame = Math.abs(now - before) <= MIN_CHANGE_RATIO * Math.max(Math.abs(before), 1e-9);
  const was = metricText(other.result, headline.metric)!;
  const instead = `${verdict.answer.slice(0, -1)}, ${isSame ? 'and' : 'instead of'} ${was}${isSame ? ' without the change' : ''}.`;
  return {
    answer: isSame ? `${subject} makes no difference.` : differenceText(now - before, headline, subject),
    reason: `${instead}${writeLatencyText(run, other, headline)}`,
    figure: headline,
    difference: isSame ? 0 : now - before,
  };
}

export function differenceText(difference: number, { metric, unit }: VerdictMetric, subject: string): string {
  const isMore = difference > 0;
  const size = Math.abs(difference);
  const more = isMore ? 'more' : 'fewer';
  if (unit === 'count') {
    const noun = metric === 'api_calls_failed' ? 'API call' : 'request';
    return size === 1 ? `One ${more} ${noun} fails.` : `${capital(countWord(size))} ${more} ${noun}s fail.`;
  }
  if (unit === 'rate') return `${countText(Number(size.toPrecision(2)))} ${more} responses per second.`;
  const verb = isMore ? 'costs' : 'saves';
  // `total`, the start-up time, is in seconds; the other times are in milliseconds.
  if (metric === 'total') return `${subject} ${verb} ${durationText(size * 1e6)} at start-up.`;
  const per = metric === 'put_latency_mean' ? ' per write' : parseMetric(metric).statistic ? ' per request' : '';
  return `${subject} ${verb} ${durationText(size * 1000)}${per}.`;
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
  let [sum, count] = [0, 0];
  for (let row = 0; row < kind.length; row++) {
    if (error[row] !== -1 || !['txn', 'put'].includes(kinds[kind[row]!]!)) continue;
    sum += endedUs[row]! - issuedUs[row]!;
    count++;
  }
  return count === 0 ? undefined : sum / count;
}

/**
 * What further pairs of runs show of a difference: `significant: 52 to 54 s in five pairs of runs`.
 *
 * @param values of replications with the change, at least two
 * @param others without it, each with the same random numbers; as many
 */
export function significanceText(
  values: readonly number[],
  others: readonly number[],
  headline: VerdictMetric,
): string {
  const { outcome } = compareValues(headline.metric, values, others);
  const pairs = `in ${counted(values.length, 'pair')} of runs`;
  if (outcome.kind !== 'different') return `${resultText(outcome)} ${pairs}`;
  const sizes = values.map((value, i) => Math.abs(value - others[i]!));
  return `significant: ${spreadText(sizes, headline) ?? 'the same difference'} ${pairs}`;
}
