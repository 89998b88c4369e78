/*
 * The one routine that draws every figure: heading, legend, panels in a grid, their axes, and the note. A kind of figure, such as
 * line-figure.ts, only describes a `Chart`: two axes per panel (axis.ts), and a function that draws its marks (marks.ts).
 *
 * Terms:
 * - A *panel* is one plot with its title and its axes. The *plot* is the rectangle for the data.
 * - Panels *share* an axis if they have the same object. Only the first panel of each row then shows the y axis's ticks.
 * - The *sheet* is the output medium: a web *page* or a printed *paper*. *Marks* are the SVG elements that show data.
 * - The *gutter* is the room at the left of a plot, for the y axis's ticks.
 *
 * Example: one dot at (2, 5).
 *
 *     const x = spanAxis([0, 4], { label: 'Delay (ms)' });
 *     const y = valueAxis([[5]], { label: 'Latency (ms)' });
 *     const marks = (plot: Plot) => [circleAt(plot.x(2), plot.y(5), 4, `fill="${INK}"`)];
 *     drawChart({ title: 'Latency', keys: [], panels: [{ x, y, marks }] }, pageSheet());
 */

import { max, range, sum } from 'd3-array';
import { type Axis, MAX_NAME_SHARE, type Scale, scaleOf, TICK_FONT, type Tick } from './axis.ts';
import { GRID, INK, px, textAt, textWidth, wrapText } from './figure-frame.ts';
import { type Drawn, documentOf, drawHeading, type FigureWords, LINE_HEIGHT, type Sheet } from './plot-frame.ts';

export interface Chart extends FigureWords {
  readonly keys: readonly LegendKey[];
  readonly panels: readonly Panel[];
  /** The maximum number of panels side by side; default: 1. */
  readonly maxColumns?: number;
  /** The height of a plot of this width, px. Plots with rows are as high as their rows; others have a default. */
  readonly plotHeight?: (width: number) => number;
}

/** An entry of the legend. */
export interface LegendKey {
  readonly name: string;
  /** The colour of the name on a page. */
  readonly color?: string;
  /** Whether the entry begins a new row of the legend. */
  readonly startsRow?: boolean;
  readonly sampleWidth: number;
  /** Draws what the marks look like, from `x` to the right, and centred on `y`. */
  sample(x: number, y: number): string;
}

export interface Panel {
  readonly title?: string;
  readonly x: Axis;
  readonly y: Axis;
  /** Room around the plot into which the marks may reach, px. */
  readonly room?: { readonly right?: number; readonly above?: number };
  marks(plot: Plot): readonly string[];
}

/** The rectangle for the data, px from the upper left corner of the figure, and where values stand in it. */
export interface Plot {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  readonly x: Scale;
  readonly y: Scale;
}

export function drawChart(chart: Chart, sheet: Sheet): string {
  const heading = drawHeading(chart, sheet);
  const legend = drawLegend(chart.keys, heading.bottom, sheet);
  const panels = chart.panels.length === 0 ? { ...legend, parts: [] } : drawPanels(chart, legend.bottom, sheet);
  const parts = [...heading.parts, ...legend.parts, ...panels.parts].filter((part) => part !== '');
  return documentOf(chart, { parts, bottom: panels.bottom }, sheet);
}

/** Keys from left to right, in as many rows as they need. */
function drawLegend(keys: readonly LegendKey[], top: number, { left, right, isPaper }: Sheet): Drawn {
  const parts: string[] = [];
  let [x, rowTop, bottom] = [left, top, top];
  for (const { name, color = INK, startsRow, sampleWidth, sample } of keys) {
    const style = { size: 13, bold: !isPaper && color !== INK, color: isPaper ? INK : color };
    const indent = sampleWidth === 0 ? 0 : sampleWidth + 5;
    const lines = wrapText(name, { width: right - left - indent, ...style });
    const width = indent + maxLineWidth(lines, style);
    if (x > left && (startsRow || x + width > right)) [x, rowTop] = [left, bottom];
    parts.push(sample(x, rowTop + 9) + linesAt(x + indent, rowTop + 13.5, lines, style));
    bottom = Math.max(bottom, rowTop + Math.max(1, lines.length) * LINE_HEIGHT + (isPaper ? 2 : 6));
    x += width + (isPaper ? 14 : 20);
  }
  return { parts, bottom };
}

const PANEL_GAP = 12;
/** The distance between a plot and the ticks at its left. */
const TICK_GAP = 7;

/** The horizontal layout, which all rows of panels have in common. */
interface Columns {
  /** The left edge of the plots in each column. */
  readonly lefts: readonly number[];
  readonly plotWidth: number;
  /** The room at the right of each plot. */
  readonly rightRoom: number;
}

function drawPanels(chart: Chart, top: number, sheet: Sheet): Drawn {
  const { panels, maxColumns = 1 } = chart;
  // Four panels are two and two, not three and one.
  const rowCount = Math.ceil(panels.length / maxColumns);
  const columnCount = Math.ceil(panels.length / rowCount);
  const rows = range(rowCount).map((row) => panels.slice(row * columnCount, (row + 1) * columnCount));

  // A label that all panels have in common is written once.
  const { x, y } = panels[0]!;
  const xLabel = panels.every((panel) => panel.x.label === x.label) ? x.label : '';
  const yLabel = y.rowHeight === undefined && panels.every((panel) => panel.y.label === y.label) ? y.label : '';

  // The height follows from the width, and the width from the room that the ticks and the label need at that height.
  const roughWidth = (sheet.right - sheet.left) / columnCount - 60;
  const roughHeight = plotHeightOf(chart, roughWidth, sheet);
  const yLabelLines = wrapLabel(yLabel, rowCount * (roughHeight + 30));
  const start = sheet.left + (yLabel === '' ? 0 : yLabelLines.length * LINE_HEIGHT + 2);
  const columns = columnsOf(rows, { start, width: roughWidth, height: roughHeight, yLabel }, sheet);
  const height = plotHeightOf(chart, columns.plotWidth, sheet);

  const parts: string[] = [];
  const middles: number[] = [];
  let bottom = top;
  for (const row of rows) {
    const rowTop = bottom + (sheet.isPaper && row === rows[0] ? 0 : 8);
    const drawn = drawRow(row, { ...columns, top: rowTop, height, xLabel, yLabel }, sheet);
    parts.push(...drawn.parts);
    middles.push(drawn.middle);
    bottom = drawn.bottom;
  }

  const [first, last] = [columns.lefts[0]!, columns.lefts.at(-1)! + columns.plotWidth];

  // Draw the shared labels, centred on all plots.
  const below = drawXLabel(xLabel, { middle: (first + last) / 2, top: bottom }, sheet);
  parts.push(...below.parts, drawYLabel(yLabelLines, sheet.left, (middles[0]! + middles.at(-1)!) / 2, sheet));
  return { parts, bottom: below.bottom };
}

function plotHeightOf({ panels, plotHeight }: Chart, width: number, { isPaper, isNarrow }: Sheet): number {
  const { rowHeight, ends } = panels[0]!.y;
  if (rowHeight !== undefined) return rowHeight * Math.abs(ends[1] - ends[0]);
  if (plotHeight !== undefined) return plotHeight(width);
  if (!isPaper && panels.length === 1) return isNarrow ? 210 : 300;
  return Math.min(190, Math.max(110, 0.65 * width));
}

/** The last tick of an x axis reaches beyond its plot by about this much. */
const OVERHANG = { paper: 13, page: 18 } as const;

/** A first estimate of the layout, from which the columns are computed. */
interface RoughLayout {
  /** Where the first gutter begins. */
  readonly start: number;
  /** About the size of each plot. */
  readonly width: number;
  readonly height: number;
  /** The label that all panels have in common, which needs no room in the gutters. */
  readonly yLabel: string;
}

/** Sizes each column's gutter and the right margin for the widest ticks, and divides the remaining width equally among the plots. */
function columnsOf(rows: readonly (readonly Panel[])[], rough: RoughLayout, sheet: Sheet): Columns {
  const { start } = rough;
  const gutters = rows[0]!.map(() => 0);
  for (const row of rows) {
    for (const [column, { x, y }] of row.entries()) {
      const ticksRoom = showsYTicks(row, column) ? gutterWidthOf(y, rough, sheet) : 0;
      gutters[column] = Math.max(
        gutters[column]!,
        ticksRoom,
        column === 0 ? slantOverhang(x, rough.width) : tickOverhang(x, rough.width, 'left') - PANEL_GAP / 2,
      );
    }
  }
  const rightRoom = Math.max(
    OVERHANG[sheet.isPaper ? 'paper' : 'page'],
    ...rows.flat().map(({ room }) => room?.right ?? 0),
    ...rows.flat().map(({ x }) => tickOverhang(x, rough.width, 'right')),
  );
  const free = sheet.right - start - sum(gutters) - (gutters.length - 1) * PANEL_GAP;
  const plotWidth = Math.max(20, free / gutters.length - rightRoom);
  const lefts = gutters.map(
    (_, column) => start + sum(gutters.slice(0, column + 1)) + column * (plotWidth + rightRoom + PANEL_GAP),
  );
  return { lefts, plotWidth, rightRoom };
}

function showsYTicks(row: readonly Panel[], column: number): boolean {
  return row[column]!.y !== row[column - 1]?.y;
}

function gutterWidthOf(y: Axis, { height, yLabel }: Pick<RoughLayout, 'height' | 'yLabel'>, sheet: Sheet): number {
  const tickLines = yTicksOf(y, height).flatMap(({ text }) => text.split('\n'));
  const ticksWidth = maxLineWidth(tickLines, TICK_FONT);
  if (y.rowHeight !== undefined)
    return Math.max(ticksWidth, 1.08 * maxLineWidth(rowsTitleOf(y, sheet), BOLD)) + TICK_GAP + 2;
  return ticksWidth + TICK_GAP + 2 + (y.label === yLabel ? 0 : LINE_HEIGHT + 2);
}

const BOLD = { size: 13, bold: true } as const;

/** The lines above the names of rows, which say what the rows are. */
function rowsTitleOf({ rowHeight, label }: Axis, { left, right }: Sheet): readonly string[] {
  return rowHeight === undefined || label === ''
    ? []
    : wrapText(label, { width: MAX_NAME_SHARE * (right - left), ...BOLD });
}

interface RowLayout extends Columns {
  readonly top: number;
  /** The height of each plot. */
  readonly height: number;
  /** The labels that all panels have in common; empty: there is none. */
  readonly xLabel: string;
  readonly yLabel: string;
}

/** Draws one row of panels. `middle` is the y coordinate of the plots' centre. */
function drawRow(row: readonly Panel[], layout: RowLayout, sheet: Sheet): Drawn & { readonly middle: number } {
  const { lefts, plotWidth, rightRoom, height, xLabel, yLabel } = layout;
  const titleStyle = sheet.isPaper ? { size: 13, anchor: 'middle' } : BOLD;
  const titles = row.map(({ title = '' }) => wrapTitle(title, { width: plotWidth + rightRoom + 8, ...titleStyle }));
  const rowsTitle = rowsTitleOf(row[0]!.y, sheet);
  const above = max(row, ({ room }) => room?.above ?? 0)!;
  const titlesHeight = max(titles, (lines) => lines.length)! * LINE_HEIGHT + above;
  const top = layout.top + Math.max(titlesHeight, rowsTitle.length * LINE_HEIGHT) + 9;
  const middle = top + height / 2;

  const parts = [linesAbove(lefts[0]! - TICK_GAP, top - 6, rowsTitle, { ...BOLD, anchor: 'end' })];
  let bottom = top + height;
  for (const [column, panel] of row.entries()) {
    const left = lefts[column]!;
    const plot = plotOf(panel, { left, right: left + plotWidth, top, bottom: top + height });
    const centre = left + plotWidth / 2;
    const hasYTicks = showsYTicks(row, column);
    const xAxis = drawXAxis(panel.x, plot, sheet);
    const below = drawXLabel(
      panel.x.label === xLabel ? '' : panel.x.label,
      { middle: centre, top: xAxis.bottom, width: plotWidth + rightRoom },
      sheet,
    );
    if (hasYTicks && panel.y.rowHeight === undefined && panel.y.label !== yLabel) {
      parts.push(drawYLabel([panel.y.label], left - gutterWidthOf(panel.y, layout, sheet), middle, sheet));
    }
    parts.push(
      linesAbove(sheet.isPaper ? centre : left, top - above - 8, titles[column]!, titleStyle),
      ...drawYAxis(panel.y, { ...plot, hasYTicks }, sheet),
      ...xAxis.parts,
      ...below.parts,
      ...panel.marks(plot),
    );
    bottom = Math.max(bottom, below.bottom);
  }
  return { parts, bottom, middle };
}

function plotOf({ x, y }: Panel, area: Omit<Plot, 'x' | 'y'>): Plot {
  const { inset = 0 } = x;
  return { ...area, x: scaleOf(x, [area.left + inset, area.right - inset]), y: scaleOf(y, [area.bottom, area.top]) };
}

function yTicksOf(y: Axis, length: number): readonly Tick[] {
  return y.ticks({ length, sizeOf: () => LINE_HEIGHT + 2 });
}

function drawYAxis(axis: Axis, plot: Plot & { readonly hasYTicks: boolean }, sheet: Sheet): readonly string[] {
  const { left, right, top, bottom, y } = plot;
  const across = (value: number): string => `d="M${px(left)},${px(y(value))}H${px(right)}"`;
  const style = { ...TICK_FONT, anchor: 'end', color: axis.rowHeight === undefined ? sheet.soft : INK };
  const parts = yTicksOf(axis, bottom - top).map(({ value, text }) => {
    const lines = plot.hasYTicks ? text.split('\n') : [];
    const grid = axis.hasGrid ? `<path ${across(value)} stroke="${GRID}"/>` : '';
    return grid + linesAt(left - TICK_GAP, y(value) + 4 - ((lines.length - 1) * LINE_HEIGHT) / 2, lines, style);
  });
  if (axis.origin) parts.push(`<path class="origin" ${across(axis.origin)} stroke="${INK}"/>`);
  if (sheet.isPaper) parts.push(`<path d="M${px(left)},${px(top)}V${px(bottom)}" stroke="${INK}"/>`);
  return parts;
}

/** Slanted ticks are turned by this angle. Their height and width are its sine and cosine times their length. */
const SLANT = { degrees: -40, sine: 0.643, cosine: 0.766 } as const;

function xTicksOf({ ticks, inset = 0 }: Axis, plotWidth: number): readonly Tick[] {
  return ticks({ length: plotWidth - 2 * inset, sizeOf: (text) => textWidth(text, TICK_FONT) + 9 });
}

/** How far the texts of upright ticks reach beyond one edge of their plot. */
function tickOverhang(x: Axis, plotWidth: number, edge: 'left' | 'right'): number {
  const { inset = 0 } = x;
  const scale = scaleOf(x, edge === 'left' ? [inset, plotWidth - inset] : [plotWidth - inset, inset]);
  // Which ticks fit depends on the final width, so all that may be drawn count.
  const ticks = x.hasGrid ? x.ticks({ length: plotWidth, sizeOf: () => 0 }) : xTicksOf(x, plotWidth);
  const upright = ticks.filter(({ isSlanted }) => !isSlanted);
  return max(upright, ({ value, text }) => maxLineWidth(text.split('\n'), TICK_FONT) / 2 - scale(value)) ?? 0;
}

/** How far slanted ticks reach beyond the left edge of their plot. */
function slantOverhang(x: Axis, plotWidth: number): number {
  const scale = scaleOf(x, [0, plotWidth]);
  const slanted = xTicksOf(x, plotWidth).filter(({ isSlanted }) => isSlanted);
  return max(slanted, ({ value, text }) => SLANT.cosine * textWidth(text, TICK_FONT) - scale(value)) ?? 0;
}

function drawXAxis(axis: Axis, { left, right, top, bottom, x }: Plot, sheet: Sheet): Drawn {
  const ticks = xTicksOf(axis, right - left);
  const upright = (value: number): string => `d="M${px(x(value))},${px(top)}V${px(bottom)}"`;
  const style = { ...TICK_FONT, color: sheet.soft };

  const parts: string[] = [];
  let depth = LINE_HEIGHT;
  for (const { value, text, isSlanted } of ticks) {
    if (axis.hasGrid) parts.push(`<path ${upright(value)} stroke="${value === 0 ? sheet.soft : GRID}"/>`);
    const lines = text.split('\n');
    if (isSlanted)
      parts.push(textAt(x(value) + 4, bottom + 14, text, { ...style, anchor: 'end', turn: SLANT.degrees }));
    else parts.push(linesAt(x(value), bottom + 17, lines, { ...style, anchor: 'middle' }));
    depth = Math.max(depth, isSlanted ? 12 + SLANT.sine * textWidth(text, TICK_FONT) : lines.length * LINE_HEIGHT);
  }
  if (axis.origin) parts.push(`<path class="origin" ${upright(axis.origin)} stroke="${INK}"/>`);
  if (sheet.isPaper) {
    const marks = ticks.map(({ value }) => `M${px(x(value))},${px(bottom)}v4`).join('');
    parts.push(`<path d="M${px(left)},${px(bottom)}H${px(right)}${marks}" stroke="${INK}"/>`);
  }
  return { parts, bottom: bottom + depth + 5 };
}

/** @param width the room for it; default: as far as the sheet allows on both sides of `middle` */
function drawXLabel(
  label: string,
  { middle, top, width }: { readonly middle: number; readonly top: number; readonly width?: number },
  { left, right, soft }: Sheet,
): Drawn {
  const lines = wrapLabel(label, width ?? 2 * Math.min(middle - left, right - middle));
  const parts = [linesAt(middle, top + 14, lines, { anchor: 'middle', color: soft })];
  return { parts, bottom: top + (lines.length === 0 ? 0 : lines.length * LINE_HEIGHT + 3) };
}

function drawYLabel(lines: readonly string[], left: number, middle: number, { soft }: Sheet): string {
  const style = { anchor: 'middle', turn: -90, color: soft };
  return lines.map((line, i) => textAt(left + 11 + i * LINE_HEIGHT, middle, line, style)).join('');
}

type TextStyle = NonNullable<Parameters<typeof textAt>[3]>;

/** @param y the baseline of the first line */
function linesAt(x: number, y: number, lines: readonly string[], style: TextStyle): string {
  return lines.map((line, i) => (line === '' ? '' : textAt(x, y + i * LINE_HEIGHT, line, style))).join('');
}

/** @param y the baseline of the last line */
function linesAbove(x: number, y: number, lines: readonly string[], style: TextStyle): string {
  return linesAt(x, y - (lines.length - 1) * LINE_HEIGHT, lines, style);
}

function maxLineWidth(lines: readonly string[], style: TextStyle): number {
  return max(lines, (line) => textWidth(line, style)) ?? 0;
}

/** The lines of a panel's title. One with several settings breaks between them. */
function wrapTitle(title: string, room: Parameters<typeof wrapText>[1]): readonly string[] {
  if (textWidth(title, room) <= room.width) return title === '' ? [] : [title];
  return title.split(/(?<=,) /).flatMap((part) => wrapText(part, room));
}

/** The lines of the label of an axis. They are of similar length, so that the unit does not stand alone. */
function wrapLabel(label: string, width: number): readonly string[] {
  const whole = textWidth(label);
  if (whole <= width) return label === '' ? [] : [label];
  return wrapText(label, { width: Math.min(width, 0.65 * whole), size: 13 });
}
