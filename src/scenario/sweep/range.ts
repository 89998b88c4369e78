/*
 * Expands a range into the values that a sweep tries for one setting: `0ms..30ms,step=15ms` gives 0ms, 15ms and 30ms. A range
 * without `step`, `factor` or `points` is sampled at random instead.
 */

import { exp, log, withoutUnitGap } from '../../engine/index.ts';
import { MAX_AXIS_VALUES } from './declaration.ts';
import { QuantityWriter, readQuantities } from './quantity.ts';

/** A range as written, either as `0ms..60ms,step=15ms` or as the map `{ from: 0ms, to: 60ms, step: 15ms }`. */
export interface WrittenRange {
  readonly from: string;
  readonly to: string;
  /** What is added to get the next value. */
  readonly step?: string | undefined;
  /** What a value is multiplied by to get the next. */
  readonly factor?: string | undefined;
  /** How many values there are, both ends included. */
  readonly points?: string | undefined;
  /** `linear` or `log`. */
  readonly scale?: string | undefined;
}

export interface RangeProblem {
  readonly problem: string;
  readonly hint?: string | undefined;
}

/** All values of a range; or, for sampling, the value at a fraction 0..1 of the way between its ends. */
export type AxisRange =
  { readonly values: readonly string[] } | { readonly valueAt: (fraction: number, samples: number) => string };

const OPTIONS: readonly string[] = ['step', 'factor', 'points', 'scale'];
const ENDS = /^((?:\d|\.\d)[^\s,]*?)\.\.((?:\d|\.\d)[^\s,]*)$/;

/** Recognises the parts of `0ms..60ms,step=15ms`, which were separated by commas; undefined for a list of plain values. */
export function writtenRange([ends = '', ...options]: readonly string[]): WrittenRange | RangeProblem | undefined {
  const [, from, to] = ENDS.exec(ends.trim().split('..').map(withoutUnitGap).join('..')) ?? [];
  if (from === undefined || to === undefined) return undefined;
  const given: Record<string, string> = {};
  for (const option of options) {
    const [, name = '', value = ''] = /^([\w-]*) ?= ?(.*)$/.exec(option.trim()) ?? [];
    if (!OPTIONS.includes(name)) {
      const hint = `such as ${from}..${to},points=5`;
      return { problem: `expected step=, factor=, points= or scale= after a range, found "${option.trim()}"`, hint };
    }
    given[name] = value;
  }
  return { from, to, ...given };
}

/** @param isWhole whether only whole numbers make sense */
export function readRange(range: WrittenRange, { isWhole }: { readonly isWhole: boolean }): AxisRange | RangeProblem {
  const { from, to, step, factor, points } = range;
  const quantities = readQuantities([from, to, ...(step === undefined ? [] : [step])]);
  const problem = formProblem(range) ?? (quantities === undefined ? unitProblem(range) : undefined);
  if (problem !== undefined) return problem;
  const [{ value: low }, { value: high }, stepSize] = quantities as readonly [Quantity, Quantity, Quantity | undefined];
  const isLog = isLogarithmic(range);
  const badBounds = boundsProblem(range, { low, high, step: stepSize?.value });
  if (badBounds !== undefined) return badBounds;

  const writer = new QuantityWriter(quantities!);
  const ratio = high / low;
  const interpolate = (fraction: number): number =>
    isLog ? low * exp(fraction * log(ratio)) : low + fraction * (high - low);

  // With a step or factor, go from the lower end until the upper end is passed.
  if (stepSize !== undefined || factor !== undefined) {
    const values = [low];
    // A sum of steps that is above the end by a rounding error is the end.
    const isWithin = (value: number): boolean => value <= high * (1 + 1e-12);
    const next = (i: number): number =>
      stepSize === undefined ? values[i]! * Number(factor) : low + (i + 1) * stepSize.value;
    while (isWithin(next(values.length - 1)) && values.length <= MAX_AXIS_VALUES) values.push(next(values.length - 1));
    return distinctWithinLimit(values.map((value) => writer.write(isWhole ? Math.round(value) : value)));
  }

  // With a number of points, space them evenly on the scale. The distance to the next point decides how a value is rounded.
  if (points !== undefined) {
    const intervals = Math.min(Number(points) - 1, MAX_AXIS_VALUES);
    const inner = Array.from({ length: intervals - 1 }, (_, i) => {
      const value = interpolate((i + 1) / intervals);
      return isWhole ? writer.write(Math.round(value)) : writer.write(value, interpolate((i + 2) / intervals) - value);
    });
    return distinctWithinLimit([writer.write(low), ...inner, writer.write(high)]);
  }

  // Otherwise the range is sampled.
  return {
    valueAt(fraction, samples) {
      // Each whole number gets an equal part of a linear scale.
      if (isWhole && !isLog) return writer.write(low + Math.floor(fraction * (high - low + 1)));
      const value = interpolate(fraction);
      if (isWhole) return writer.write(Math.round(value));
      const text = writer.write(value, 10 * Math.abs(interpolate(fraction + 1 / samples) - value));
      // Near an end, rounding may lead out of the range.
      const written = readQuantities([text, from, to])![0]!.value;
      return written >= low && written <= high ? text : writer.write(written < low ? low : high);
    },
  };
}

type Quantity = NonNullable<ReturnType<typeof readQuantities>>[number];

export function isLogarithmic({ factor, scale }: WrittenRange): boolean {
  return factor !== undefined || scale === 'log';
}

function formProblem({ from, to, step, factor, points, scale }: WrittenRange): RangeProblem | undefined {
  const [end, by] = to.split('..');
  if (by !== undefined) {
    return { problem: `expected two ends, found ${from}..${to}`, hint: `did you mean ${from}..${end},step=${by}?` };
  }
  if (scale !== undefined && scale !== 'linear' && scale !== 'log') {
    return { problem: `expected the scale linear or log, found ${scale}` };
  }
  if ([step, factor, points].filter((each) => each !== undefined).length > 1) {
    return { problem: 'expected only one of step, factor and points' };
  }
  if (step !== undefined && scale === 'log') {
    return { problem: 'expected factor or points on a logarithmic scale, found step', hint: 'such as factor=2' };
  }
  if (factor !== undefined && !(Number(factor) > 1)) return { problem: `expected a factor above 1, found ${factor}` };
  const isCount = points === undefined || (/^\d+$/.test(points) && Number(points) >= 2);
  return isCount ? undefined : { problem: `expected at least 2 points, found ${points}` };
}

function unitProblem({ from, to, step }: WrittenRange): RangeProblem {
  const found = [from, to, ...(step === undefined ? [] : [step])].join(', ');
  return { problem: `expected numbers with units of one kind, found ${found}`, hint: 'as in 0ms..1s,step=100ms' };
}

function boundsProblem(
  range: WrittenRange,
  { low, high, step = 1 }: { readonly low: number; readonly high: number; readonly step: number | undefined },
): RangeProblem | undefined {
  const { from, to } = range;
  if (low === high) return { problem: `expected two different ends, found ${from} twice` };
  if (low > high) return { problem: `expected the smaller end first, found ${from}`, hint: `begin with ${to}` };
  if (step <= 0) return { problem: `expected a step above 0, found ${range.step}` };
  if (low > 0 || !isLogarithmic(range)) return undefined;
  const hint = 'begin with the smallest value that matters';
  return { problem: `expected a logarithmic range to begin above 0, found ${from}`, hint };
}

function distinctWithinLimit(values: readonly string[]): AxisRange | RangeProblem {
  if (values.length <= MAX_AXIS_VALUES) return { values: [...new Set(values)] };
  return { problem: `expected at most ${MAX_AXIS_VALUES} values, found more`, hint: 'use larger steps' };
}
