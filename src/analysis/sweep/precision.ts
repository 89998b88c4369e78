/*
 * Parses the argument of `sweep --until`, which repeats runs until the confidence interval of a metric's mean is narrow enough.
 */

import { type OptionType, readValue } from '../../engine/index.ts';
import { withMedian } from '../../run/measuring/metric-search.ts';
import { declarationOf, RUN_METRICS } from '../../run/measuring/metrics.ts';

/** How narrow the 95 % interval of a metric's mean has to be: `total: 1%` is at most 1 % of the mean to either side. */
export interface Precision {
  readonly metric: string;
  /** As written: `1%`, `50ms`. */
  readonly within: string;
}

/** A precision that cannot be read, or has a unit that its metric does not have. */
export class BadPrecision extends Error {
  override readonly name = 'BadPrecision';
}

const PERCENT = /^(\d+(?:\.\d+)?|\.\d+) ?%$/;

/** Reads `total: 1%` or `put_latency: 0.5ms`. The metric may be a plug-in's. @throws BadPrecision */
export function readPrecision(text: string): Precision {
  // Names of metrics may contain colons.
  const match = /^(.+)[:=]\s*([^:=]+)$/.exec(text.trim());
  if (match === null) {
    throw new BadPrecision(`"${text}": expected a metric and its precision, as in total: 1%`);
  }
  const name = match[1]!.trim();

  // A sampled quantity such as `put_latency` has several metrics. Its bare name means the mean.
  const isSampled = RUN_METRICS.some((declared) => declared.sampled && declared.name === name);
  const precision = { metric: isSampled ? `${name}_mean` : withMedian(name), within: match[2]!.trim() };

  // If the metric's unit is known, reject a bad amount now, before any run.
  const unit = declarationOf(precision.metric)?.unit;
  if (unit !== undefined) halfWidth(precision, { mean: 1, unit });
  return precision;
}

interface Unit {
  readonly type: OptionType;
  /** What the parsed value is divided by. Durations are parsed to µs, so this is 1,000 for a metric in ms. */
  readonly divisor: number;
}

const UNITS: Readonly<Record<string, Unit>> = {
  s: { type: { type: 'duration' }, divisor: 1e6 },
  ms: { type: { type: 'duration' }, divisor: 1e3 },
  '1/s': { type: { type: 'rate' }, divisor: 1 },
  bytes: { type: { type: 'size' }, divisor: 1 },
  'bytes/s': { type: { type: 'byte-rate' }, divisor: 1 },
};
const PLAIN: Unit = { type: { type: 'number', above: 0 }, divisor: 1 };

/** The largest allowed distance from the mean to an end of its interval, in the metric's unit. @throws BadPrecision */
export function halfWidth({ metric, within }: Precision, { mean, unit }: { mean: number; unit: string }): number {
  const percent = PERCENT.exec(within);
  if (percent !== null) return checkedWidth((Number(percent[1]) / 100) * Math.abs(mean), Number(percent[1]), metric);
  const { type, divisor } = UNITS[unit] ?? PLAIN;
  const { value, problems } = readValue(type, type === PLAIN.type ? Number(within) : within);
  if (problems.length === 0) return checkedWidth((value as number) / divisor, value as number, metric);
  const hint = problems[0]!.hint;
  throw new BadPrecision(
    `${metric}: ${within}: expected a percentage, or ${problems[0]!.expected}${hint === undefined ? '' : `\nhint: ${hint}`}`,
  );
}

function checkedWidth(width: number, written: number, metric: string): number {
  if (written > 0) return width;
  throw new BadPrecision(`${metric}: expected more than 0: a confidence interval never shrinks to 0`);
}
