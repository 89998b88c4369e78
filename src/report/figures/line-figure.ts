/*
 * Lines or dots along an axis of numbers, in one panel or several.
 *
 * A simulated series is a line with its confidence intervals: a band on a page, and whiskers in a paper. A measured series is drawn as
 * rings, in the colour of the line that simulates it. On a page with one panel, each line has its name at its end instead of in a legend.
 *
 * A *sheet* is the output medium: a web *page* or a printed *paper*. *Marks* are the SVG elements that show data, *keys* are
 * legend entries, and a *look* is a series' colour, marker and dashes. A measured series' *counterpart* is the line that
 * simulates it.
 */

import { cross, max, sum } from 'd3-array';
import { area, curveLinear, curveStepAfter, line } from 'd3-shape';
import type { Leaders } from '../../run/measuring/leaderships.ts';
import type { ShadedFault } from '../../run/measuring/outcomes.ts';
import type { FigureSeries, FigureSpec } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import { boundText, significantDigitsText } from '../numbers.ts';
import { type Axis, type Estimated, intervalOf, OWN_SCALES, sharesScale, spanAxis, unitOf, valueAxis } from './axis.ts';
import type { Chart, LegendKey, Panel, Plot } from './chart.ts';
import { type FaultNaming, faultNaming, faultShades } from './fault-marks.ts';
import { px, SOFT, textAt, textWidth } from './figure-frame.ts';
import {
  boundArrowAt,
  jitterOf,
  LEADER_STRIP_PX,
  leaderStrip,
  markerAt,
  pointKey,
  RUN_KEY,
  ringAt,
  runDotAt,
  type SeriesLook,
  strokeAt,
} from './marks.ts';
import type { Sheet } from './plot-frame.ts';
import { counterpart, looksByName, sourceOf } from './series-names.ts';
import { cutEnds, whisker } from './whisker.ts';

/** Small multiples: more lines than one plot can hold, in panels with the same axes. */
export interface PanelFigureSpec extends Omit<FigureSpec, 'series'> {
  readonly panels: readonly LinePanel[];
  /** One vertical scale for all panels, even if some then lie flat. */
  readonly isShared?: boolean;
  /** Keeps the names in the legend, for lines whose ends say little. */
  readonly hasLegend?: boolean;
}

export interface LinePanel {
  /** Shown above the panel, unless empty. */
  readonly title: string;
  /** Series with the same name look alike in all panels. A series with an empty name has no legend entry. */
  readonly series: readonly FigureSeries[];
  /** Drawn in grey behind `series`, for comparison. */
  readonly others?: readonly FigureSeries[];
  /** For series over time that are named after members: who led. */
  readonly leaders?: Leaders | undefined;
  /** For series over time: the faults to shade. */
  readonly faults?: readonly ShadedFault[];
}

type Point = FigureSeries['points'][number];

/** What the marks of all panels have in common. */
interface LineStyle {
  readonly sheet: Sheet;
  readonly looks: ReadonlyMap<string, SeriesLook>;
  /** Whether the points of lines have markers. */
  readonly isMarked: boolean;
}

/** The maximum number of points per line that get markers. More would merge into a thick line. */
const MAX_MARKED = { smallPlot: 15, largePlot: 61 } as const;

export function lineChart(figure: PanelFigureSpec, sheet: Sheet): Chart {
  const { panels, threshold } = figure;
  const all = panels.flatMap(({ series }) => series);
  const isLarge = !sheet.isPaper && panels.length === 1;
  const maxPoints = max(all, ({ points, measured, hasDots }) => (measured || hasDots ? 0 : points.length)) ?? 0;
  const isMarked =
    maxPoints <= MAX_MARKED[isLarge ? 'largePlot' : 'smallPlot'] && !all.some(({ isStepped }) => isStepped);
  const style = { sheet, looks: looksByName(all), isMarked };

  // Names stand beside the lines if they fit. Dots have no end at which a name could stand, and steps all end at the same height.
  const named = all.filter((each) => each.name !== '' && !counterpart(each, all) && each.points.some(isFinitePoint));
  const namesWidth = max(named, ({ name }) => textWidth(name, NAME_FONT)) ?? 0;
  const areNamesBeside =
    isLarge &&
    !figure.hasLegend &&
    namesWidth <= MAX_NAME_SHARE * sheet.width &&
    named.length <= MAX_NAMES_BESIDE &&
    !named.some(({ hasDots, isStepped }) => hasDots || isStepped);

  const { x, ys, isShared } = axesOf(figure, style);
  const maxColumns = maxColumnsOf(panels.length, sheet);
  const rightRoom = areNamesBeside ? namesWidth + 16 : 0;
  const minWidthPx = (sheet.right - sheet.left) / Math.min(panels.length, maxColumns) - 80 - rightRoom;
  const naming = faultNaming(
    panels.map(({ faults = [] }) => faults),
    { minWidthPx, endSec: x.ends[1] },
  );
  return {
    title: figure.title,
    aside: figure.aside,
    note: sentences(isShared ? '' : OWN_SCALES, figure.note),
    keys: [...(areNamesBeside ? [] : seriesKeys(named, style)), ...furtherKeys(all), ...naming.keys],
    maxColumns,
    panels: panels.map(
      (panel, i): Panel => ({
        title: panel.title,
        x,
        y: ys[i]!,
        room: { right: rightRoom, above: roomAbove(panel, naming) },
        marks: (plot) => [
          faultShades(panel.faults ?? [], plot) + naming.draw(panel.faults ?? [], plot),
          threshold ? thresholdLine(threshold, plot) : '',
          ...panelMarks(panel, { ...plot, yAxis: ys[i]! }, style),
          ...(areNamesBeside ? namesBeside(named, plot, { ...style, unit: unitOf(figure.yLabel) }) : []),
        ],
      }),
    ),
  };
}

function roomAbove({ leaders, faults = [] }: LinePanel, naming: FaultNaming): number {
  if (leaders) return LEADER_STRIP_PX;
  return faults.length > 0 ? naming.roomPx : 0;
}

function maxColumnsOf(panelCount: number, { isPaper, isNarrow }: Sheet): number {
  if (isNarrow) return 2;
  return isPaper || panelCount > 9 ? 4 : 3;
}

/** One x axis for all panels, and the y axis of each. */
function axesOf(figure: PanelFigureSpec, { sheet, isMarked }: LineStyle) {
  const { panels, xLabel, xUnit, yLabel, xEnds = [], threshold } = figure;
  const isInHeading = !sheet.isPaper && figure.aside !== undefined;
  const seriesOf = ({ series, others = [] }: LinePanel) => [...series, ...others];
  const pointsOf = (panel: LinePanel) => seriesOf(panel).flatMap(({ points }) => points.filter(isFinitePoint));
  const yAxisOf = (shown: readonly LinePanel[]): Axis => {
    const runs = shown.flatMap(({ series }) => series.flatMap(({ runs = [] }) => runs.map(([, y]) => y)));
    return valueAxis(shown.flatMap(pointsOf).map(estimateOf), {
      label: yLabel,
      isInHeading,
      isLogarithmic: figure.isYLogarithmic,
      origin: figure.yOrigin,
      includes: threshold ? [...runs, threshold.value] : runs,
    });
  };

  const x = spanAxis([...panels.flatMap(pointsOf).map(([at]) => at), ...xEnds], {
    label: xUnit === '' ? xLabel : `${xLabel} (${xUnit})`,
    isInHeading,
    isLogarithmic: figure.isLogarithmic,
    // A search for a threshold tries unevenly spaced values, which make poor ticks.
    hasOwnTicks: threshold === undefined && xEnds.length === 0,
  });
  const highest = panels.map((panel) => max(pointsOf(panel), ([, y]) => y) ?? 0);
  const isShared = figure.isShared || figure.isYLogarithmic || sharesScale(highest);
  const shared = isShared ? yAxisOf(panels) : undefined;
  // Markers and whiskers keep clear of the vertical axis.
  return { x: { ...x, inset: isMarked ? 10 : 0 }, ys: panels.map((panel) => shared ?? yAxisOf([panel])), isShared };
}

function isFinitePoint([x, y]: Point): boolean {
  return Number.isFinite(x) && Number.isFinite(y);
}

function estimateOf([, value, low, high]: Point): Estimated {
  return [value, low, high];
}

/** One key per name, with the line and the marker that its series has. */
function seriesKeys(named: readonly FigureSeries[], { looks, isMarked, sheet }: LineStyle): readonly LegendKey[] {
  return [...new Map(named.map((each) => [each.name, each])).values()].map(({ name, measured, hasDots = false }) => {
    const look = looks.get(name)!;
    if (measured) return pointKey(name, look.color, (x, y) => ringAt(x, y, look.color, { isFilled: hasDots }));
    if (hasDots) return pointKey(name, look.color, (x, y) => markerAt(x, y, look));
    const sample = (x: number, y: number): string =>
      strokeAt(`M${px(x)},${px(y)}h24`, look, sheet) + (isMarked ? markerAt(x + 12, y, look) : '');
    return { name, color: look.color, sampleWidth: 24, sample };
  });
}

/** Keys for the sources of the measurements that accompany simulated lines, and for the dots of single runs. */
function furtherKeys(all: readonly FigureSeries[]): readonly LegendKey[] {
  const keys = new Map<string, LegendKey>();
  for (const each of all) {
    const simulated = counterpart(each, all);
    const source = simulated && sourceOf(each, simulated);
    const isFilled = each.hasDots === true;
    if (source)
      keys.set(
        source,
        pointKey(source, SOFT, (x, y) => ringAt(x, y, SOFT, { isFilled })),
      );
  }
  return [...keys.values(), ...(all.some(({ runs }) => runs?.length) ? [RUN_KEY] : [])];
}

function thresholdLine({ value, label }: NonNullable<FigureSpec['threshold']>, { left, right, y }: Plot): string {
  const dashed = `<path d="M${px(left)},${px(y(value))}H${px(right)}" stroke="${SOFT}" stroke-width="1.5" stroke-dasharray="6 4"/>`;
  return dashed + textAt(left + 4, y(value) - 7, label, { color: SOFT });
}

interface LinePlot extends Plot {
  readonly yAxis: Axis;
}

function panelMarks({ series, others = [], leaders }: LinePanel, plot: LinePlot, style: LineStyle): readonly string[] {
  const { x, y } = plot;
  const colorOf = (name: string): string => style.looks.get(name)?.color ?? SOFT;
  const parts = others
    .flatMap(unbrokenParts)
    .map((each) => `<path d="${pathOf(each, plot)}" fill="none" stroke="${SOFT}" stroke-opacity="0.25"/>`);

  // Simulated series, shifted sideways if their whiskers would overlap.
  const simulated = series.filter(({ measured }) => !measured);
  const dodge = style.sheet.isPaper && style.isMarked && doWhiskersOverlap(simulated, plot) ? DODGE_PX : 0;
  for (const [i, each] of simulated.entries()) {
    const shiftedPlot = { ...plot, x: (value: number) => x(value) + dodge * ((i + 0.5) / simulated.length - 0.5) };
    const color = colorOf(each.name);
    const runs = (each.runs ?? []).map(([at, value], run) =>
      runDotAt(shiftedPlot.x(at) + 12 * jitterOf(run), y(value), color),
    );
    const marks = unbrokenParts(each).map((part) => simulatedMarks(part, shiftedPlot, style));
    parts.push(...marks, runs.join(''), ...caveatMarks(each, color, shiftedPlot));
  }

  // Measured series, as rings on top.
  for (const { name, points, hasDots = false } of series.filter(({ measured }) => measured)) {
    const rings = points
      .filter(isFinitePoint)
      .map(([at, value]) => ringAt(x(at), y(value), colorOf(name), { isFilled: hasDots }));
    parts.push(rings.join(''));
  }
  return leaders ? [...parts, leaderStrip(leaders, colorOf, plot)] : parts;
}

/** Splits a series at its gaps. A point that is left alone becomes a dot, since it has no line. */
function unbrokenParts(series: FigureSeries): readonly FigureSeries[] {
  const { points, gaps } = series;
  if (gaps === undefined) return [series];
  const parts = Map.groupBy(points, ([at]) => gaps.filter((gap) => gap < at).length);
  return [...parts.values()].map((own) => ({ ...series, points: own, ...(own.length === 1 && { hasDots: true }) }));
}

/** Series whose whiskers would hide each other are spread over this width, px. */
const DODGE_PX = 12;

/** Whether two whiskers at the same x have more than a marker's height in common. */
function doWhiskersOverlap(series: readonly FigureSeries[], { y }: Plot): boolean {
  const points = series.flatMap((each) => (each.hasDots ? [] : each.points.filter(isFinitePoint)));
  return cross(points, points).some(([a, b]) => {
    if (a === b || a[0] !== b[0]) return false;
    const [[lowA, highA], [lowB, highB]] = [intervalOf(estimateOf(a)), intervalOf(estimateOf(b))];
    return y(Math.max(lowA, lowB)) - y(Math.min(highA, highB)) > 8;
  });
}

function pathOf({ points, isStepped }: FigureSeries, { x, y }: Plot): string {
  const path = line<Point>(
    ([at]) => x(at),
    ([, value]) => y(value),
  );
  return path.curve(isStepped ? curveStepAfter : curveLinear).digits(1)(points.filter(isFinitePoint)) ?? '';
}

/** A series with its intervals, its line and its markers. */
function simulatedMarks(series: FigureSeries, plot: LinePlot, { looks, isMarked, sheet }: LineStyle): string {
  const { x, y, yAxis } = plot;
  const { hasDots = false, isStepped } = series;
  const look = looks.get(series.name)!;
  const points = series.points.filter(isFinitePoint);
  const intervalAt = (point: Point) => intervalOf(estimateOf(point));

  // A band shows neither the interval of a single point, nor that it goes on beyond the axis.
  const hasWhiskers = hasDots || points.length === 1 || (sheet.isPaper && isMarked);
  const whiskers = points
    .filter((point) => hasWhiskers || cutEnds(intervalAt(point), yAxis.ends).includes(true))
    .map((point) =>
      whisker(intervalAt(point), look.color, { axis: yAxis.ends, scale: y, at: x(point[0]), direction: 'vertical' }),
    );
  const hasBand = !hasWhiskers && points.map(intervalAt).some(([low, high]) => high > low);
  const band = area<Point>(
    ([at]) => x(at),
    (point) => y(intervalAt(point)[0]),
    (point) => y(intervalAt(point)[1]),
  ).curve(isStepped ? curveStepAfter : curveLinear);

  return [
    hasBand ? `<path class="band" d="${band.digits(1)(points)}" fill="${look.color}" fill-opacity="0.18"/>` : '',
    ...whiskers,
    hasDots ? '' : strokeAt(pathOf(series, plot), look, sheet),
    ...(hasDots || isMarked ? points : []).map(([at, value]) => markerAt(x(at), y(value), look)),
  ].join('');
}

/** An up arrow on each point that is a lower bound, and an asterisk on each in whose runs a planned fault was not injected. */
function caveatMarks({ points, bounds = [], starred = [] }: FigureSeries, color: string, { x, y }: Plot): string[] {
  const marks: string[] = [];
  for (const [at, value] of points) {
    if (bounds.includes(at)) marks.push(boundArrowAt(x(at), y(value), color));
    if (starred.includes(at)) marks.push(textAt(x(at) + 3, y(value) - 1, '*', { size: 18, bold: true, color }));
  }
  return marks;
}

/** Names beside the lines may take this share of the figure. Longer ones stand in the legend. */
const MAX_NAME_SHARE = 0.32;
const MAX_NAMES_BESIDE = 12;
const NAME_FONT = { bold: true, size: 14 } as const;
const NAME_LINE = 18;

/** Writes names and last values at the height of the lines' ends, or as near as there is room. */
function namesBeside(
  series: readonly FigureSeries[],
  plot: Plot,
  { looks, unit }: LineStyle & { readonly unit: string },
): string[] {
  const ends = series
    .map(({ name, points, bounds }) => {
      const [x, value] = points.findLast(isFinitePoint)!;
      return { name, value, at: plot.y(value), isLowerBound: bounds?.includes(x) };
    })
    .sort((a, b) => a.at - b.at);
  const isRoomy = ends.every(({ at }, i) => i === 0 || at - ends[i - 1]!.at >= 2 * NAME_LINE);
  const hasValues = isRoomy && ends.length > 1 && unit !== '';
  const labelYs = spreadApart(ends.map(({ at }) => at));
  return ends.map((end, i) => {
    const [x, y] = [plot.right + 10, labelYs[i]! + 4.5];
    const name = textAt(x, y, end.name, { ...NAME_FONT, color: looks.get(end.name)!.color });
    const value = `${boundText(end)}${significantDigitsText(end.value, 3)} ${unit}`;
    return hasValues ? name + textAt(x, y + NAME_LINE, value, { color: SOFT }) : name;
  });
}

/** Moves ascending positions apart until they differ by a line of text, each as little as possible. */
function spreadApart(positions: readonly number[]): number[] {
  // Names that touch form a block, which is centred on the mean of their positions.
  const blocks: number[][] = [];
  const topOf = (block: readonly number[]): number => sum(block) / block.length - ((block.length - 1) * NAME_LINE) / 2;
  const endOf = (block: readonly number[]): number => topOf(block) + block.length * NAME_LINE;
  for (const position of positions) {
    let block = [position];
    while (blocks.length > 0 && topOf(block) < endOf(blocks.at(-1)!)) block = [...blocks.pop()!, ...block];
    blocks.push(block);
  }
  return blocks.flatMap((block) => block.map((_, i) => topOf(block) + i * NAME_LINE));
}
