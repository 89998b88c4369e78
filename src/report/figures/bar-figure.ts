/*
 * Bar charts, vertical (*upright*) or horizontal. Several series form a group of bars in each category.
 *
 * A bar says that its length matters, so it starts at 0. Ratios and values on a log scale have no such start, and are dots instead.
 *
 * Example: the categories are five releases of Kubernetes, and the series are two balancers. That gives five pairs of bars.
 *
 * A *sheet* is the output medium: a web *page* or a printed *paper*. *Marks* are the SVG elements that show data, *keys* are
 * legend entries, and a *look* is a series' colour and pattern. A *lower bound* is a duration that had not ended when its run
 * did.
 */

import { max } from 'd3-array';
import type { BarFigureSpec } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import { boundText, decimalsFor, significantDigitsText } from '../numbers.ts';
import {
  type Axis,
  columnAxis,
  type Estimated,
  intervalOf,
  OWN_SCALES,
  rowAxis,
  sharesScale,
  TICK_FONT,
  valueAxis,
} from './axis.ts';
import type { Chart, LegendKey, Panel, Plot } from './chart.ts';
import { INK, SOFT, textAt, textWidth } from './figure-frame.ts';
import {
  type Box,
  barAt,
  boundArrowAt,
  boxKey,
  jitterOf,
  markerAt,
  pointKey,
  RUN_KEY,
  rectangleAt,
  runDotAt,
  type SeriesLook,
} from './marks.ts';
import type { Sheet } from './plot-frame.ts';
import { looksByName } from './series-names.ts';
import { whisker } from './whisker.ts';

export interface CategoryFigureSpec {
  readonly title: string;
  /** A short text beside the title. */
  readonly aside?: string | undefined;
  readonly note?: string | undefined;
  readonly categories: readonly string[];
  /** The setting whose values the categories are. */
  readonly categoryTitle?: string | undefined;
  /** The same categories under different conditions, or with different metrics. */
  readonly panels: readonly BarPanel[];
  /** Whether the categories are the x axis. Default: they are rows, which suits long names. */
  readonly isUpright?: boolean;
  /** One scale for all panels, even if some bars then vanish. */
  readonly isShared?: boolean | undefined;
  /** What values are read against: 1 for ratios. Default: 0. */
  readonly origin?: number;
  readonly isLogarithmic?: boolean;
}

export interface BarPanel {
  /** Shown above the panel, unless empty. */
  readonly title: string;
  /** What the bars show, with its unit in brackets. */
  readonly label: string;
  readonly series: readonly BarSeries[];
  /** Whether the whiskers show a range of observed values. Otherwise they are confidence intervals, which may end in an arrow. */
  readonly isRange?: boolean | undefined;
}

export interface BarSeries {
  /** Series with the same name look alike in all panels. A series with an empty name has no legend entry. */
  readonly name: string;
  /** Bars of measured values are outlined, and those of simulated values are filled. */
  readonly measured?: boolean;
  /** One per category. `missing` prints "not measured", and undefined leaves a gap. A series without bars takes no room. */
  readonly bars: readonly (Bar | 'missing' | undefined)[];
}

export interface Bar {
  readonly estimate: Estimated;
  readonly isLowerBound?: boolean | undefined;
  /** Whether the bar gets an asterisk, since a planned fault was not injected in its runs. */
  readonly isStarred?: boolean | undefined;
  /** Whether the bar is highlighted on a page. */
  readonly isBest?: boolean | undefined;
  /** The values of single runs, which are drawn as small dots. */
  readonly runs?: readonly number[] | undefined;
}

/** Groups of plain values in one panel. */
export function fromBarSpec({ title, aside, yLabel, groups, series }: BarFigureSpec): CategoryFigureSpec {
  const withBars = series.map((each) => ({
    ...each,
    bars: each.values.map((value) => ({ estimate: [value] as const })),
  }));
  return {
    title,
    aside,
    categories: groups,
    isUpright: true,
    panels: [{ title: '', label: yLabel, series: withBars }],
  };
}

/** What the marks of all panels have in common. */
interface BarStyle {
  readonly sheet: Sheet;
  readonly looks: ReadonlyMap<string, SeriesLook>;
  readonly isUpright: boolean;
  readonly areDots: boolean;
  /** The decimals of the values above upright bars: enough for three significant digits of the highest. */
  readonly decimals: number;
}

export function barChart(figure: CategoryFigureSpec, sheet: Sheet): Chart {
  const { panels, isUpright = false, origin = 0, isLogarithmic = false } = figure;
  const all = panels.flatMap(({ series }) => series);
  const means = panels.flatMap(barsOf).map(({ estimate }) => estimate[0]);
  const decimals = means.every(Number.isInteger) ? 0 : decimalsFor(max(means)!, 3);
  const style = { sheet, looks: looksByName(all), isUpright, areDots: origin !== 0 || isLogarithmic, decimals };
  const categories = categoryAxisOf(figure, sheet);

  const hasOneQuantity = panels.every(({ label }) => label === panels[0]!.label);
  const highest = panels.map((panel) => max(barsOf(panel), ({ estimate }) => estimate[0]) ?? 0);
  const isShared = figure.isShared || isLogarithmic || (hasOneQuantity && sharesScale(highest));
  const shared = isShared && panels.length > 0 ? valueAxisOf(panels, figure, sheet) : undefined;

  return {
    title: figure.title,
    aside: figure.aside,
    note: sentences(hasOneQuantity && !isShared ? OWN_SCALES : '', figure.note),
    keys: [...legendKeysOf(all, style), ...(panels.flatMap(barsOf).some(({ runs }) => runs?.length) ? [RUN_KEY] : [])],
    maxColumns: maxColumnsOf(figure, sheet),
    panels: panels.map((panel): Panel => {
      const values = shared ?? valueAxisOf([panel], figure, sheet);
      const marks = (plot: Plot) => panelMarks(panel, { ...plot, values }, style);
      if (isUpright)
        return { title: panel.title, x: categories, y: values, room: { above: sheet.isPaper ? 0 : 10 }, marks };
      const textsWidth = max(barsOf(panel), (bar) => textWidth(textOf(bar, style), TICK_FONT)) ?? 0;
      return { title: panel.title, x: values, y: categories, room: { right: textsWidth + 8 }, marks };
    }),
  };
}

/** An upright bar needs about this much room to be read, px. */
const MIN_BAR_ROOM = 16;

function maxColumnsOf({ panels, categories, isUpright }: CategoryFigureSpec, sheet: Sheet): number {
  if (sheet.isNarrow) return 1;
  const maxColumnCount = sheet.isPaper ? 4 : 3;
  if (!isUpright) return maxColumnCount;
  const panelWidth = 50 + MIN_BAR_ROOM * categories.length * (max(panels, ({ series }) => series.length) ?? 1);
  return Math.max(1, Math.min(maxColumnCount, Math.floor(sheet.width / panelWidth)));
}

function barsOf({ series }: BarPanel): readonly Bar[] {
  return series.flatMap(({ bars }) => bars.filter((bar) => typeof bar === 'object'));
}

function categoryAxisOf(figure: CategoryFigureSpec, sheet: Sheet): Axis {
  const { categories, categoryTitle = '', panels } = figure;
  if (figure.isUpright) return columnAxis(categories, categoryTitle);
  const perRow = max(panels, ({ series }) => series.length) ?? 1;
  let barRoom = categories.length * panels.length * perRow > 8 ? 23 : 36;
  if (sheet.isPaper) barRoom = 19;
  const rowHeight = perRow === 1 ? barRoom : perRow * (sheet.isPaper ? 12 : 16) + 8;
  // On a page, the heading names the setting.
  return rowAxis(categories, { label: sheet.isPaper ? categoryTitle : '', rowHeight }, sheet);
}

function valueAxisOf(panels: readonly BarPanel[], figure: CategoryFigureSpec, { isPaper }: Sheet): Axis {
  // A lower bound far above the rest only says how long its run was. Its horizontal bar is cut off, and its text has the value.
  const highest = max(panels.flatMap(barsOf), ({ estimate, isLowerBound }) => (isLowerBound ? 0 : estimate[0])) ?? 0;
  const fits = (bar: Bar): boolean =>
    !bar.isLowerBound ||
    figure.isUpright === true ||
    bar.estimate[0] <= highest ||
    sharesScale([highest, bar.estimate[0]]);
  const bars = panels.flatMap(barsOf).filter(fits);
  const ranges = panels
    .filter(({ isRange }) => isRange)
    .flatMap(barsOf)
    .filter(fits);
  const headroom = panels.flatMap(barsOf).every(fits) ? [] : [1.5 * highest];
  return valueAxis(
    bars.map(({ estimate }) => estimate),
    {
      label: panels[0]!.label,
      isInHeading: !isPaper && (!figure.isUpright || figure.aside !== undefined),
      isLogarithmic: figure.isLogarithmic,
      origin: figure.origin,
      includes: [
        ...headroom,
        ...bars.flatMap(({ runs = [] }) => runs),
        ...ranges.flatMap(({ estimate }) => intervalOf(estimate)),
      ],
    },
  );
}

function legendKeysOf(all: readonly BarSeries[], style: BarStyle): readonly LegendKey[] {
  const byName = new Map(
    all.filter(({ name, bars }) => name !== '' && bars.length > 0).map((each) => [each.name, each]),
  );
  return [...byName.values()].map((series) => {
    const look = style.looks.get(series.name)!;
    if (style.areDots) return pointKey(series.name, look.color, (x, y) => markerAt(x, y, look));
    return { ...boxKey(series.name, (box) => shapeOf(box, series, style)), color: look.color };
  });
}

function shapeOf(box: Box, { name, measured }: BarSeries, { looks, sheet }: BarStyle, opacity?: number): string {
  const look = looks.get(name)!;
  if (measured) return rectangleAt(box, `fill="none" stroke="${look.color}" stroke-width="2"`);
  return barAt(box, look, sheet, opacity);
}

/** The text at the end of a bar. In a paper, values are read off the axis, unless a horizontal bar is only a lower bound. */
function textOf(bar: Bar, { sheet, isUpright, decimals }: BarStyle): string {
  const star = bar.isStarred ? '*' : '';
  if (isUpright) return (sheet.isPaper || bar.isLowerBound ? '' : bar.estimate[0].toFixed(decimals)) + star;
  return sheet.isPaper && !bar.isLowerBound
    ? star
    : `${boundText(bar)}${significantDigitsText(bar.estimate[0], 3)}${star}`;
}

interface BarPlot extends Plot {
  readonly values: Axis;
}

/** The bars of a category take this share of its room. */
const GROUP_SHARE = 0.76;
const MAX_THICKNESS = { upright: 80, horizontal: 22 } as const;

function panelMarks(panel: BarPanel, plot: BarPlot, style: BarStyle): readonly string[] {
  const series = panel.series.filter(({ bars }) => bars.length > 0);
  const { isUpright, sheet } = style;
  const across = isUpright ? plot.x : plot.y;
  const categoryRoom = Math.abs(across(0.5) - across(-0.5));
  const thickness = Math.min(
    MAX_THICKNESS[isUpright ? 'upright' : 'horizontal'],
    (GROUP_SHARE * categoryRoom) / series.length,
  );
  const bars = barsOf(panel);
  const hasBest = !sheet.isPaper && bars.some(({ isBest }) => isBest);
  const doTextsFit = !isUpright || bars.every((bar) => textWidth(textOf(bar, style), TICK_FONT) <= thickness);

  const parts: string[] = [];
  for (const [i, each] of series.entries()) {
    for (const [category, bar] of each.bars.entries()) {
      const at = across(category) + (i - (series.length - 1) / 2) * thickness;
      if (bar === undefined) continue;
      if (bar === 'missing') {
        const look = { ...TICK_FONT, color: sheet.soft };
        parts.push(
          isUpright
            ? textAt(at + 4, plot.bottom - 6, 'not measured', { ...look, turn: -90 })
            : textAt(plot.left + 6, at + 4, 'not measured', look),
        );
        continue;
      }
      let opacity: number | undefined;
      if (hasBest) opacity = bar.isBest ? 0.95 : 0.4;
      const text = doTextsFit ? textOf(bar, style) : '*'.repeat(Number(bar.isStarred === true));
      parts.push(barMarks(bar, { series: each, at, thickness, opacity, text }, plot, style));
    }
  }
  return parts;
}

interface BarPlacement {
  readonly series: BarSeries;
  /** The position of the bar's middle, across the axis of values. */
  readonly at: number;
  readonly thickness: number;
  readonly opacity: number | undefined;
  readonly text: string;
}

/** One bar or dot, with its whisker, its single runs and its text. */
function barMarks(
  bar: Bar,
  { series, at, thickness, opacity, text }: BarPlacement,
  plot: BarPlot,
  style: BarStyle,
): string {
  const { isUpright, areDots } = style;
  const look = style.looks.get(series.name)!;
  const scale = isUpright ? plot.y : plot.x;
  const pointAt = (value: number, offset = 0): [x: number, y: number] =>
    isUpright ? [at + offset, scale(value)] : [scale(value), at + offset];
  const { estimate, runs = [] } = bar;
  const [value] = estimate;
  const interval = intervalOf(estimate);

  const [[x1, y1], [x2, y2]] = [pointAt(0, -0.46 * thickness), pointAt(value, 0.46 * thickness)];
  const direction = isUpright ? 'vertical' : 'horizontal';
  const parts = [
    areDots ? markerAt(...pointAt(value), look) : shapeOf({ x: [x1, x2], y: [y1, y2] }, series, style, opacity),
    whisker(interval, areDots ? look.color : INK, { axis: plot.values.ends, scale, at, direction }),
    ...runs.map((run, i) => runDotAt(...pointAt(run, Math.min(24, 0.7 * thickness) * jitterOf(i)))),
  ];
  if (isUpright && bar.isLowerBound) parts.push(boundArrowAt(...pointAt(value), INK));

  // The text stands beyond everything else.
  const [x, y] = pointAt(Math.max(value, interval[1], max(runs) ?? value));
  const font = { ...TICK_FONT, bold: bar.isBest === true && !style.sheet.isPaper, halo: true };
  if (text !== '' && isUpright) parts.push(textAt(x, y - 6, text, { ...font, anchor: 'middle', color: SOFT }));
  else if (text !== '') parts.push(textAt(x + 7, y + 4, text, font));
  return parts.join('');
}
