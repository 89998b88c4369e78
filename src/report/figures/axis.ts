/*
 * The axes of all figures: where they end, where a value stands, and which ticks fit. Each kind of figure picks two per panel, and
 * chart.ts draws them.
 *
 * - `valueAxis` is for results. It includes 0, or 1 for ratios, and holds every confidence interval (see whisker.ts).
 * - `spanAxis` is for a setting or for time. It goes from the minimum to the maximum.
 * - `columnAxis`, `rowAxis` and `tileAxis` are for categories. The middle of category i is at the value i.
 */

import { extent, max, pairs, range } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { log } from '../../engine/index.ts';
import { textWidth, wrapText } from './figure-frame.ts';
import { LINE_HEIGHT, type Sheet } from './plot-frame.ts';
import { clampTo, type Ends, furthestShown } from './whisker.ts';

export interface Axis {
  /** The values at the left and the right end, or at the bottom and the top. */
  readonly ends: Ends;
  /** The title of the axis; empty for none. */
  readonly label: string;
  /** The ticks that fit. */
  ticks(room: TickRoom): readonly Tick[];
  readonly isLogarithmic?: boolean;
  /** Whether each tick has a line across the plot. */
  readonly hasGrid?: boolean;
  /** A value that gets a dark line, unless it is 0. Ratios are read against a line at 1. */
  readonly origin?: number;
  /** Keeps both ends this far from the plot's edges, px. */
  readonly inset?: number;
  /** Set if the ticks are the names of rows. The label then stands above them. */
  readonly rowHeight?: number;
}

export interface Tick {
  readonly value: number;
  /** May have several lines. */
  readonly text: string;
  /** Whether it is slanted, since it is wider than its column. */
  readonly isSlanted?: boolean;
}

export interface TickRoom {
  /** The length of the axis, px. */
  readonly length: number;
  /** The room along the axis that a tick with this text needs, px. */
  sizeOf(text: string): number;
}

/** Turns a value into a position, px. */
export type Scale = (value: number) => number;

/** A value, with the ends of its confidence interval if it has one. */
export type Estimated = readonly [value: number, low?: number | undefined, high?: number | undefined];

export const TICK_FONT = { size: 12 } as const;

/** Maps values to pixels, clamped to the axis. @param positions the pixel positions of the axis's two ends */
export function scaleOf({ ends, isLogarithmic }: Pick<Axis, 'ends' | 'isLogarithmic'>, positions: Ends): Scale {
  // d3's logarithm differs between engines.
  const transform = isLogarithmic ? log : (value: number) => value;
  const linear = scaleLinear([transform(ends[0]), transform(ends[1])], positions);
  const limits = extent(ends) as Ends;
  return (value) => linear(transform(clampTo(limits, value)));
}

/** The ends of an interval; the value itself if it has none. */
export function intervalOf([value, low = value, high = value]: Estimated): Ends {
  return Number.isFinite(low) && Number.isFinite(high) ? [low, high] : [value, value];
}

/** The unit in a label: `s` for `time until all is up (s)`. */
export function unitOf(label: string): string {
  return /\(([^)]+)\)$/.exec(label)?.[1] ?? '';
}

export interface AxisCaption {
  /** The quantity, with its unit in parentheses. */
  readonly label: string;
  /** Whether the figure's heading names the quantity. The label is then left out, and the last tick has the unit. */
  readonly isInHeading?: boolean;
  readonly isLogarithmic?: boolean | undefined;
}

function labelOf({ label, isInHeading, isLogarithmic }: AxisCaption): string {
  if (isInHeading) return '';
  if (!isLogarithmic) return label;
  return unitOf(label) === '' ? `${label} (log scale)` : label.replace(/\)$/, ', log scale)');
}

/** Appends the unit to the last tick, if the axis has no label. */
function withUnit(ticks: readonly Tick[], { label, isInHeading }: AxisCaption): readonly Tick[] {
  const unit = isInHeading ? unitOf(label).replace(/^(?=[^/])/, ' ') : '';
  return ticks.map((tick, i) => (i === ticks.length - 1 ? { ...tick, text: tick.text + unit } : tick));
}

interface ValueOptions extends AxisCaption {
  /** A value that a linear axis includes; default: 0. */
  readonly origin?: number | undefined;
  /** Further values that it includes however far away they are, such as single runs or a threshold. */
  readonly includes?: readonly number[];
}

/** About how many steps an axis of results has. */
const VALUE_STEPS = 5;

/** The axis of results. It is logarithmic only if all values are above 0. */
export function valueAxis(estimates: readonly Estimated[], options: ValueOptions): Axis {
  const { origin = 0, includes = [] } = options;
  const [lowest = 0, highest = 0] = extent(estimates, ([value]) => value);
  if (options.isLogarithmic && lowest > 0) return logValueAxis(estimates, [lowest, highest], options);

  // A time or a count is never below 0, although its interval may be.
  const isPositive = highest > 0 && lowest >= 0;
  const shown = estimates
    .flatMap(intervalOf)
    .map((end) => (isPositive ? clampTo([0, furthestShown(highest)], end) : end));
  const [low, high] = extent([...shown, ...includes, origin]) as Ends;
  // Pad a ratio axis, so that the line at 1 is not mistaken for the plot's edge, and a tiny difference does not fill the plot.
  // The padding stops at 0, since no ratio is negative.
  const margin = origin === 0 ? 0 : Math.max(0.02 * (high - low), 0.05 * origin - (high - low) / 2);
  const ends = [Math.min(low, Math.max(0, origin - margin)), Math.max(high, origin + margin)] as const;
  const linear = scaleLinear([ends[0], ends[1] > ends[0] ? ends[1] : ends[0] + 1], [0, 1]).nice(VALUE_STEPS);
  const format = linear.tickFormat(VALUE_STEPS);
  const all = linear.ticks(VALUE_STEPS).map((value) => ({ value, text: format(value) }));
  return {
    ends: linear.domain() as [number, number],
    label: labelOf({ ...options, isLogarithmic: false }),
    hasGrid: true,
    origin,
    ticks: (room) => everyNth(all, room, { caption: options, keeping: origin }),
  };
}

function logValueAxis(estimates: readonly Estimated[], [lowestValue, highestValue]: Ends, options: ValueOptions): Axis {
  const { origin = 0, includes = [] } = options;
  // An interval may reach 0, which a log axis cannot show.
  const limits: Ends = [lowestValue / furthestShown(1), furthestShown(highestValue)];
  const shown = estimates.flatMap(intervalOf).map((end) => clampTo(limits, end));
  const [lowest, highest] = extent([...shown, ...includes, origin].filter((value) => value > 0)) as Ends;
  // The line at 1 must not be mistaken for the plot's edge.
  const low = ROUND_NUMBERS.findLast((each) => each <= lowest && each !== origin) ?? lowest;
  const high = ROUND_NUMBERS.find((each) => each > highest) ?? highest;
  const axis = { ends: [low, high], isLogarithmic: true, label: labelOf(options), hasGrid: true, origin } as const;
  const all = withUnit(logTicksBetween(low, high).map(plainTick), options);
  return { ...axis, ticks: (room) => withoutOverlaps(all, axis, room) };
}

interface SpanOptions extends AxisCaption {
  /** Whether the ticks stand at the values themselves if there are few. Otherwise they stand at round numbers. */
  readonly hasOwnTicks?: boolean;
}

/** With more values than these, ticks stand at round numbers. */
const MAX_OWN_TICKS = 8;
/** About how far apart ticks at round numbers are, px. */
const TICK_DISTANCE = 60;

/** The axis of a setting, or of time. */
export function spanAxis(values: readonly number[], options: SpanOptions): Axis {
  const { isLogarithmic = false, hasOwnTicks = false } = options;
  const distinctValues = distinct(values);
  const [low = 1, high = 1] = [distinctValues[0], distinctValues.at(-1)];
  const axis = { ends: [low, high], isLogarithmic, label: labelOf(options) } as const;
  // Log-spaced values, such as 0.316, make poor ticks.
  const isRound = (value: number): boolean => Number.isInteger(value) || Number(value.toPrecision(2)) === value;
  const ticksAtValues =
    hasOwnTicks && distinctValues.length <= MAX_OWN_TICKS && (!isLogarithmic || distinctValues.every(isRound));
  return {
    ...axis,
    ticks(room) {
      const count = clampTo([3, 8], Math.round(room.length / TICK_DISTANCE));
      const round = isLogarithmic ? logTicksBetween(low, high) : scaleLinear([low, high], [0, 1]).ticks(count);
      let chosen = round.length < 2 ? distinct([low, high]) : round;
      if (ticksAtValues) chosen = distinctValues;
      return withoutOverlaps(withUnit(chosen.map(plainTick), options), axis, room);
    },
  };
}

/** Whether values are above 0, and span a factor of 30 or more. */
export function spansWideRange(values: readonly number[]): boolean {
  const [low = 0, high = 0] = extent(values);
  return low > 0 && high >= 30 * low;
}

/** Whether values span a factor of 30 or more, and are spread more evenly on a log axis than on a linear one. */
export function suitsLogScale(values: readonly number[]): boolean {
  const distinctValues = distinct(values);
  if (distinctValues.length < 3 || !spansWideRange(distinctValues)) return false;
  return widestGap(distinctValues.map((value) => log(value))) < widestGap(distinctValues);
}

/** Categories from left to right. Their names are wrapped, or slanted if a word is wider than its column. */
export function columnAxis(names: readonly string[], label: string): Axis {
  return {
    ends: [-0.5, names.length - 0.5],
    label,
    ticks({ length }) {
      const width = length / names.length - 4;
      const wrapped = names.map((name) => wrapText(name, { width, ...TICK_FONT }));
      const isSlanted = wrapped.flat().some((line) => textWidth(line, TICK_FONT) > width);
      return names.map((name, value) => ({ value, isSlanted, text: isSlanted ? name : wrapped[value]!.join('\n') }));
    },
  };
}

/** The names of rows may take this share of a figure's width. Longer ones are wrapped. */
export const MAX_NAME_SHARE = 0.42;

interface RowOptions {
  readonly label?: string | undefined;
  /** The minimum height of a row, px. A name with several lines may need more. */
  readonly rowHeight: number;
}

/** Categories from the top down. */
export function rowAxis(names: readonly string[], { label = '', rowHeight }: RowOptions, { left, right }: Sheet): Axis {
  const wrapped = names.map((name) => wrapText(name, { width: MAX_NAME_SHARE * (right - left), ...TICK_FONT }));
  return {
    ends: [names.length - 0.5, -0.5],
    label,
    rowHeight: Math.max(rowHeight, LINE_HEIGHT * (max(wrapped, (lines) => lines.length) ?? 1) + 1),
    ticks: () => wrapped.map((lines, value) => ({ value, text: lines.join('\n') })),
  };
}

/** The tiles of a heat map, from left to right or from the bottom up. Ticks that do not fit are left out. */
export function tileAxis(names: readonly string[], label: string): Axis {
  const all = names.map((text, value) => ({ value, text }));
  return { ends: [-0.5, names.length - 0.5], label, ticks: (room) => everyNth(all, room, { caption: { label } }) };
}

/** Every tick, every second one, and so on: as many of these evenly spaced ticks as fit. The one at `keeping` stays. */
function everyNth(
  all: readonly Tick[],
  { length, sizeOf }: TickRoom,
  { caption, keeping }: { readonly caption: AxisCaption; readonly keeping?: number },
): readonly Tick[] {
  const anchor = Math.max(
    0,
    all.findIndex(({ value }) => value === keeping),
  );
  const distance = length / Math.max(1, all.length - (keeping === undefined ? 0 : 1));
  const candidates = range(1, all.length + 1).map((n) => ({ n, kept: all.filter((_, i) => (i - anchor) % n === 0) }));
  const fitting = candidates.find(({ n, kept }) =>
    pairs(withUnit(kept, caption)).every(([a, b]) => (sizeOf(a.text) + sizeOf(b.text)) / 2 <= n * distance),
  );
  return withUnit(fitting?.kept ?? [], caption);
}

/** Leaves out ticks that would run into a neighbour. The last one stays, since it has the unit, and so does the first if it can. */
function withoutOverlaps(
  ticks: readonly Tick[],
  axis: Pick<Axis, 'ends' | 'isLogarithmic'>,
  { length, sizeOf }: TickRoom,
): readonly Tick[] {
  const scale = scaleOf(axis, [0, length]);
  const areApart = (first: Tick, second: Tick): boolean =>
    scale(second.value) - scale(first.value) >= (sizeOf(first.text) + sizeOf(second.text)) / 2;
  const kept = ticks.slice(-1);
  for (const tick of ticks.slice(0, -1).reverse()) {
    if (areApart(tick, kept[0]!) && (tick === ticks[0] || areApart(ticks[0]!, tick))) kept.unshift(tick);
  }
  return kept;
}

function plainTick(value: number): Tick {
  return { value, text: String(Number(value.toPrecision(6))) };
}

function distinct(values: readonly number[]): readonly number[] {
  return [...new Set(values)].sort((a, b) => a - b);
}

/** The widest gap between neighbours, as a share of the axis. */
function widestGap(sorted: readonly number[]): number {
  return max(pairs(sorted, (a, b) => b - a))! / (sorted.at(-1)! - sorted[0]!);
}

/** 1, 2, 5, 10, 20, ... */
const ROUND_NUMBERS = range(-20, 21).flatMap((power) => [1, 2, 5].map((digit) => Number(`${digit}e${power}`)));

/** Powers of ten; where there are few, also their doubles and halves; and within less than a decade, evenly spaced numbers. */
function logTicksBetween(low: number, high: number): readonly number[] {
  const round = ROUND_NUMBERS.filter((value) => value >= low && value <= high);
  const powers = round.filter((value) => value.toExponential().startsWith('1'));
  if (powers.length > 2) return powers;
  return round.length > 2 ? round : scaleLinear([low, high], [0, 1]).ticks(VALUE_STEPS);
}

export const OWN_SCALES = 'Each panel has its own scale.';

/** Panels whose maxima differ by more than this factor get separate scales, since a shared one would flatten the small values. */
const MAX_SCALE_RATIO = 6;

/** Whether panels can share a scale. @param highest the highest value of each */
export function sharesScale(highest: readonly number[]): boolean {
  const positive = highest.filter((value) => value > 0);
  return Math.max(0, ...positive) <= MAX_SCALE_RATIO * Math.min(...positive);
}
