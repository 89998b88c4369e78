import { area, line } from 'd3-shape';
import type { FigureSeries, FigureSpec } from '../run/result.js';
import { CARD, INK, px, SOFT, textAt, textWidth, wrapText } from './figure-frame.js';
import { boundText, significant } from './numbers.js';
import {
  edgeOf,
  type Heading,
  type Key,
  type PlotArea,
  plotArea,
  plotDocument,
  TICK_LINE,
  tickTexts,
  unitOf,
  WIDTH,
} from './plot-frame.js';
import { colorsByName, counterpart, sourceOf } from './series-names.js';
import { cutEnds, type Ends, whisker } from './whisker.js';
import { xAxis } from './x-axis.js';
import { bandOf, yAxis } from './y-axis.js';

type Point = FigureSeries['points'][number];
type Scale = (value: number) => number;

/** Names beside the lines may take this share of the figure. Longer ones stand above it. */
const MAX_NAME_WIDTH_SHARE = 0.32;
const NAME_FONT = { bold: true, size: 14 } as const;
const NAME_LINE = 18;
const VALUE_LINE = 17;
/** The marks of more points would merge into a thick line. */
const MAX_MARKED = 61;

/**
 * Draws simulated series as lines with their points and 95 % bands or as dots, and measured ones as rings. The vertical axis starts at 0 if possible.
 *
 * Each line has its name at its end.
 */
export function lineFigureSvg(figure: FigureSpec, width = WIDTH): string {
  const { title, aside, xLabel, xUnit, yLabel, series, threshold, isLogarithmic = false } = figure;
  const points = series.flatMap((each) => each.points.filter(isFinitePoint));
  const xs = points.map(([x]) => x);
  const colors = colorsByName(series);
  const named = series.filter((each) => counterpart(each, series) === undefined && each.points.some(isFinitePoint));
  const widest = named.reduce((most, { name }) => Math.max(most, textWidth(name, NAME_FONT)), 0);
  // Dots have no end at which a name could stand.
  const areNamesBeside =
    widest <= width * MAX_NAME_WIDTH_SHARE && named.length <= 12 && named.every(({ hasDots }) => hasDots !== true);
  const hasUnitsOnTicks = aside !== undefined;
  const unit = unitOf(yLabel);
  const heading: Heading = {
    width,
    title,
    aside,
    yLabel: hasUnitsOnTicks ? '' : yLabel,
    xLabel: hasUnitsOnTicks ? '' : xUnit === '' ? xLabel : `${xLabel} (${xUnit})`,
    keys: [
      ...(areNamesBeside
        ? []
        : named
            .filter(({ name }) => name !== '')
            .map(({ name, measured }) => keyOf(name, colors.get(name)!, measured ?? false))),
      ...sourceKeys(series),
    ],
  };
  const vertical = yAxis(points, { ...figure, count: 5, steps: 5 });
  const yTexts = tickTexts(vertical.texts, hasUnitsOnTicks ? unit : '');
  const frame = plotArea(heading, { ticks: yTexts, beside: areNamesBeside ? widest + 16 : 12 });
  const y = vertical.scale([frame.bottom, frame.top]);
  const count = width < WIDTH ? 5 : 8;
  const { x, ticks } = xAxis(xs, {
    range: [frame.left, frame.right],
    isLogarithmic,
    count,
    // The points of a search for a threshold are uneven.
    mostOwn: threshold === undefined ? count : 0,
    unit: hasUnitsOnTicks ? xUnit : '',
  });
  const linesFirst = [...series].sort((a, b) => Number(a.measured ?? false) - Number(b.measured ?? false));
  const notes = figure.note ? wrapText(figure.note, { width: width - 2 * edgeOf(width), size: 13 }) : [];
  const notesTop = frame.bottom + (hasUnitsOnTicks ? 50 : 72);
  return plotDocument(
    heading,
    {
      area: frame,
      x: ticks,
      below: notes.length === 0 ? 0 : notes.length * TICK_LINE + 8,
      y: vertical.ticks.map((value, i) => ({ at: y(value), text: yTexts[i]! })),
    },
    [
      ...originLine(figure, y, frame),
      ...(threshold === undefined ? [] : [thresholdLine(threshold.label, y(threshold.value), frame)]),
      ...linesFirst.map((each) => drawSeries(each, colors.get(each.name)!, { x, y, axis: vertical.ends })),
      ...series.flatMap((each) => pointMarks(each, colors.get(each.name)!, { x, y })),
      ...notes.map((text, i) => textAt(edgeOf(width), notesTop + i * TICK_LINE, text, { color: SOFT })),
      ...(areNamesBeside ? namesBeside(named, { colors, y, left: frame.right + 16, unit }) : []),
    ],
  );
}

/** Ratios are read against a line at 1. */
export function originLine(
  { yOrigin = 0 }: Pick<FigureSpec, 'yOrigin'>,
  y: Scale,
  { left, right }: PlotArea,
): string[] {
  return yOrigin === 0
    ? []
    : [`<path class="origin" d="M${px(left)},${px(y(yOrigin))}H${px(right)}" stroke="${INK}"/>`];
}

function thresholdLine(label: string, y: number, { left, right }: PlotArea): string {
  const dashed = `<path d="M${px(left)},${px(y)}H${px(right)}" stroke="${SOFT}" stroke-width="1.5" stroke-dasharray="6 4"/>`;
  return dashed + textAt(left + 4, y - 7, label, { color: SOFT });
}

function keyOf(name: string, color: string, isMeasured: boolean): Key {
  return { name, color, isMeasured };
}

/** Legend entries for the sources of the measurements that accompany simulated lines. */
function sourceKeys(series: readonly FigureSeries[]): readonly Key[] {
  const sources = series.flatMap((each) => {
    const simulated = counterpart(each, series);
    return simulated === undefined ? [] : [[sourceOf(each, simulated), each.hasDots !== true] as const];
  });
  return [...new Map(sources)].map(([source, isRing]) => keyOf(source, SOFT, isRing));
}

interface Beside {
  readonly colors: ReadonlyMap<string, string>;
  readonly y: Scale;
  readonly left: number;
  readonly unit: string;
}

/** Writes names and last values at the height of the lines' ends, or as near as there is room. */
function namesBeside(series: readonly FigureSeries[], { colors, y, left, unit }: Beside): string[] {
  const ends = series
    .map(({ name, points, bounds }) => {
      const [x, value] = points.filter(isFinitePoint).at(-1)!;
      return { name, value, at: y(value), isLowerBound: bounds?.includes(x) };
    })
    .sort((a, b) => a.at - b.at);
  const isRoomy = ends.every(({ at }, i) => i === 0 || at - ends[i - 1]!.at >= NAME_LINE + VALUE_LINE);
  const hasValues = isRoomy && ends.length > 1 && unit !== '';
  const places = spreadApart(
    ends.map(({ at }) => at),
    NAME_LINE,
  );
  return ends.map(({ name, value }, i) => {
    const at = places[i]! + 4.5;
    const last = hasValues
      ? textAt(left, at + VALUE_LINE, `${boundText(ends[i]!)}${significant(value, 3)} ${unit}`, { color: SOFT })
      : '';
    return textAt(left, at, name, { ...NAME_FONT, color: colors.get(name)! }) + last;
  });
}

/** Moves ascending positions apart until they differ by `gap`, each as little as possible. */
function spreadApart(positions: readonly number[], gap: number): number[] {
  const groups: { sum: number; count: number }[] = [];
  const middle = ({ sum, count }: { sum: number; count: number }) => sum / count;
  for (const position of positions) {
    let group = { sum: position, count: 1 };
    for (;;) {
      const above = groups.at(-1);
      const touches = above !== undefined && middle(group) - middle(above) < ((group.count + above.count) / 2) * gap;
      if (!touches) break;
      groups.pop();
      group = { sum: above.sum + group.sum, count: above.count + group.count };
    }
    groups.push(group);
  }
  return groups.flatMap((group) =>
    Array.from({ length: group.count }, (_, i) => middle(group) + (i - (group.count - 1) / 2) * gap),
  );
}

export function isFinitePoint([x, y]: Point): boolean {
  return Number.isFinite(x) && Number.isFinite(y);
}

interface Scales {
  readonly x: Scale;
  readonly y: Scale;
  /** The ends of the vertical axis. */
  readonly axis: Ends;
}

function drawSeries(series: FigureSeries, color: string, scales: Scales): string {
  const { x, y, axis } = scales;
  const points = series.points.filter(isFinitePoint);
  if (series.measured) return points.map(([dataX, dataY]) => ring(x(dataX), y(dataY), color, series.hasDots)).join('');
  if (series.hasDots) {
    return whiskersOf(points, color, scales) + points.map(([dataX, dataY]) => dot(x(dataX), y(dataY), color)).join('');
  }
  const band = area<Point>()
    .x(([at]) => x(at))
    .y0((point) => y(bandOf(point)[0]))
    .y1((point) => y(bandOf(point)[1]))
    .digits(1);
  const path = line<Point>()
    .x(([at]) => x(at))
    .y(([, value]) => y(value))
    .digits(1);
  const hasBand = points.some(([, , low, high]) => low !== undefined && high !== undefined && high > low);
  const shade = hasBand ? `<path d="${band(points) ?? ''}" fill="${color}" fill-opacity="0.18"/>` : '';
  // A band shows neither the interval of a single point, nor that it goes on beyond the axis.
  const beyondBand = points.filter((point) => points.length === 1 || cutEnds(bandOf(point), axis).includes(true));
  // Smaller than the rings and dots of measurements.
  const marks = (points.length <= MAX_MARKED ? points : []).map(
    ([at, value]) => `<circle cx="${px(x(at))}" cy="${px(y(value))}" r="3.2" fill="${color}"/>`,
  );
  return `${shade}${whiskersOf(beyondBand, color, scales)}<path d="${path(points) ?? ''}" fill="none" stroke="${color}" stroke-width="2.6" stroke-linejoin="round"/>${marks.join('')}`;
}

/** An arrow upwards from each point that is a lower bound, and an asterisk beside each that is starred. */
export function pointMarks(
  { points, bounds = [], starred = [] }: FigureSeries,
  color: string,
  { x, y }: Omit<Scales, 'axis'>,
): readonly string[] {
  const stars = points
    .filter(([at]) => starred.includes(at))
    .map(([at, value]) => textAt(x(at) + 3, y(value) - 1, '*', { size: 18, bold: true, color }));
  const arrows = points
    .filter(([at]) => bounds.includes(at))
    .map(
      ([at, value]) =>
        `<path d="M${px(x(at))},${px(y(value))}v-14m-4,5l4,-5l4,5" fill="none" stroke="${color}" stroke-width="1.8"/>`,
    );
  return [...arrows, ...stars];
}

export function whiskersOf(points: readonly Point[], color: string, { x, y, axis }: Scales): string {
  return points
    .map((point) => whisker(bandOf(point), color, { axis, scale: y, at: x(point[0]), direction: 'vertical' }))
    .join('');
}

function dot(cx: number, cy: number, color: string): string {
  return `<circle cx="${px(cx)}" cy="${px(cy)}" r="4" fill="${color}" fill-opacity="0.75"/>`;
}

function ring(cx: number, cy: number, color: string, isFilled = false): string {
  return `<circle cx="${px(cx)}" cy="${px(cy)}" r="5" fill="${isFilled ? color : CARD}" stroke="${color}" stroke-width="2"/>`;
}
