/*
 * Phrases for the output of `etcdsim limit`, which varies one setting to find where the scenario's assertions begin to fail.
 *
 * A *point* is one value of that setting, and a *reading* is the result of one assertion in the worst run. A *drill* is a
 * standard failure, such as a leader crash. The comments show examples of each function's output.
 */

import { drills } from '../../analysis/drills/index.ts';
import { drillNameOf } from '../../analysis/judging/assertions.ts';
import { ABORTED } from '../../analysis/judging/judgement.ts';
import { percentText } from '../../analysis/judging/lost-work.ts';
import { amountText, metricPhrase } from '../../explain/report/metric-words.ts';
import { boundText } from '../../report/numbers.ts';
import { parseMetric } from '../../run/measuring/metric-key.ts';
import { countText } from '../../words/number.ts';
import type { Point, SearchRange } from './range.ts';
import { type AssertionReading, STOPPED, type VariantResult } from './variant-runner.ts';

/** Names for settings whose last key is too vague. The others are named after that key, as in sweeps. */
const QUANTITIES: Readonly<Record<string, string>> = {
  'cluster.cpu.speed': 'CPU speed',
  'cluster.disk.fsync': 'fsync latency',
  'cluster.raft.quota-backend-bytes': 'storage quota',
  'network.clients.egress.delay': 'client one-way delay',
  'network.members.egress.delay': 'one-way delay',
  'network.zones.rtt': 'zone RTT',
  'network.zones.jitter': 'jitter between zones',
  'network.zones.loss': 'packet loss between zones',
  'workload.jobs': 'job creation rate',
  'workload.pods': 'pod creation rate',
  'workload.rate': 'request rate',
};

/** `nodes`, `one-way delay`, `election timeout`. */
export function settingName({ path }: SearchRange): string {
  return QUANTITIES[path] ?? path.split('.').at(-1)!.replaceAll('-', ' ');
}

/** Whether the setting counts things: its name is a plural, and its range ends at a plain integer. */
function isCount(range: SearchRange): boolean {
  return settingName(range).endsWith('s') && /^\d+$/.test(range.high.text) && !range.path.endsWith('loss');
}

/** `number of nodes`, `one-way delay`. */
export function quantityText(range: SearchRange): string {
  return `${isCount(range) ? 'number of ' : ''}${settingName(range)}`;
}

/** `7,400 nodes`, `a one-way delay of 15 ms`. */
export function settingText(range: SearchRange, point: Point): string {
  const name = settingName(range);
  if (isCount(range)) return `${pointText(point)} ${point.value === 1 ? name.slice(0, -1) : name}`;
  // The article follows the sound: "an fsync latency", but "a one-way delay".
  return `${/^(?!one)(?:[aeio]|fsync|rtt)/.test(name) ? 'an' : 'a'} ${name} of ${pointText(point)}`;
}

/** `7,400`, `15 ms`, `200/s`, `10 min`. */
export function pointText({ text }: Point): string {
  return text
    .replace(/^\d{4,}(?![\d.])/, (digits) => countText(Number(digits)))
    .replace(/(?<=\d)m$/, 'min')
    .replace(/(?<=\d)(?=[a-zA-Zµ%])/, ' ');
}

/** `API call latency (p99)`, `time without writes (leader crash)`. */
export function metricText({ assertion, lacksZone }: AssertionReading): string {
  const drill = drills.find(({ name }) => name === drillNameOf(assertion));
  return drill
    ? metricPhrase(parseMetric(assertion.metric).quantity, [lacksZone ? 'machine outage' : drill.title])
    : metricPhrase(assertion.metric);
}

/** `< 1 s`, `< 2 s in 90 % of runs` */
export function thresholdText({ assertion, threshold, unit }: AssertionReading): string {
  const { comparison, limit, percentOfRuns } = assertion;
  const suffix = percentOfRuns === undefined ? '' : ` in ${percentOfRuns} % of runs`;
  return `${comparison} ${threshold === undefined ? limit : amountText(threshold, unit)}${suffix}`;
}

export function readingText(reading: AssertionReading): string {
  if (reading.finding === STOPPED) return 'not checked';
  if (reading.finding?.kind === 'lost-work') return `${percentText(reading.finding.share)} lost`;
  return reading.worst === undefined ? 'not measured' : boundText(reading) + amountText(reading.worst, reading.unit);
}

/** `API call latency (p99) is 6.13 s`, `the number of failed requests is 3`. */
export function readingClause(reading: AssertionReading): string {
  const name = metricText(reading);
  // A metric without a title is called by its key.
  const isCounted = reading.unit === 'count' && !name.includes('_');
  const { finding } = reading;
  if (finding?.kind === 'lost-work') return `${name} is within its limit, but ${finding.why}`;
  const why = finding?.kind === 'not-measured' && finding.why === ABORTED ? ` (${ABORTED})` : '';
  return `${isCounted ? 'the number of ' : ''}${name} is ${readingText(reading)}${why}`;
}

export function outcomeText({ passes, unchecked }: VariantResult): string {
  return passes ? 'passes' : unchecked === undefined ? 'fails' : 'not checked';
}
