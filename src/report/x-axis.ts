import { extent, max, pairs } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { log } from '../engine/index.js';
import { textWidth } from './figure-frame.js';
import { type Tick, tickTexts } from './plot-frame.js';

interface AxisLayout {
  /** Where the least and the greatest value stand, px. */
  readonly range: readonly [number, number];
  readonly isLogarithmic: boolean;
  /** About how many ticks at round numbers it has. */
  readonly count: number;
  /** With at most this many distinct values, the ticks are at the values instead. */
  readonly mostOwn: number;
  /** Follows the last tick; empty: nothing. */
  readonly unit: string;
}

interface XAxis {
  readonly x: (value: number) => number;
  readonly ticks: readonly Tick[];
}

/** The horizontal axis of a line chart. It spans the values, and its ticks never overlap. */
export function xAxis(values: readonly number[], { range, isLogarithmic, count, mostOwn, unit }: AxisLayout): XAxis {
  const dataValues = distinct(values);
  const [low = 1, high = 1] = [dataValues[0], dataValues.at(-1)];
  // d3's logarithm differs between engines.
  const transform = isLogarithmic ? log : (value: number) => value;
  const scale = scaleLinear([transform(low), transform(high)], range);
  const x = (value: number): number => scale(transform(value));
  const roundValues = isLogarithmic ? powersBetween(low, high) : scale.ticks(count);
  // Points that are spaced by factors, such as 0.316, make poor ticks.
  const areRound =
    !isLogarithmic || dataValues.every((value) => Number.isInteger(value) || Number(value.toPrecision(2)) === value);
  const tickValues =
    dataValues.length <= mostOwn && areRound ? dataValues : roundValues.length < 2 ? [low, high] : roundValues;
  const texts = tickTexts(
    tickValues.map((value) => String(Number(value.toPrecision(6)))),
    unit,
  );
  return { x, ticks: withoutOverlaps(tickValues.map((value, i) => ({ at: x(value), text: texts[i]! }))) };
}

/** Whether values span a factor of 30 or more, and are spread more evenly on a log axis than on a linear one. */
export function isSpreadByFactors(values: readonly number[]): boolean {
  const dataValues = distinct(values);
  if (dataValues.length < 3 || dataValues[0]! <= 0 || dataValues.at(-1)! < 30 * dataValues[0]!) return false;
  return widestGap(dataValues.map((value) => log(value))) < widestGap(dataValues);
}

function distinct(values: readonly number[]): readonly number[] {
  return [...new Set(values)].sort((a, b) => a - b);
}

/** The widest gap between neighbours, as a share of the axis. */
function widestGap(sorted: readonly number[]): number {
  const [low, high] = extent(sorted) as [number, number];
  return max(pairs(sorted, (a, b) => b - a))! / (high - low);
}

/** 1, 2, 5, 10, 20, ... */
export const ROUND_NUMBERS: readonly number[] = Array.from({ length: 41 }, (_, i) =>
  [1, 2, 5].map((digit) => Number(`${digit}e${i - 20}`)),
).flat();

/** Powers of ten; where there are few, also their doubles and halves. */
export function powersBetween(low: number, high: number): readonly number[] {
  const roundValues = ROUND_NUMBERS.filter((value) => value >= low && value <= high);
  const powers = roundValues.filter((value) => value.toExponential().startsWith('1'));
  return powers.length > 2 ? powers : roundValues;
}

/** Leaves out ticks that would run into a neighbour. The last one stays, since it has the unit, and so does the first if it can. */
function withoutOverlaps(ticks: readonly Tick[]): readonly Tick[] {
  const areApart = (left: Tick, right: Tick): boolean =>
    right.at - left.at >= textWidth(left.text + right.text) / 2 + 6;
  const kept = ticks.slice(-1);
  for (const tick of ticks.slice(0, -1).reverse()) {
    if (areApart(tick, kept[0]!) && (tick === ticks[0] || areApart(ticks[0]!, tick))) kept.unshift(tick);
  }
  return kept;
}
