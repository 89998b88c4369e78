/*
 * Turns the description of a figure into SVG, for a web page or for a printed paper. A `Sheet` has the size and style of either.
 *
 * A description is plain data. The file of its kind turns it into a `Chart`, and chart.ts draws that.
 */

import { max } from 'd3-array';
import type { BarFigureSpec, FigureSpec } from '../../run/result.ts';
import type { Axis } from './axis.ts';
import { type BandFigureSpec, bandChart } from './band-figure.ts';
import { barChart, type CategoryFigureSpec, fromBarSpec } from './bar-figure.ts';
import { type Chart, drawChart, type Panel } from './chart.ts';
import { type HeatMapSpec, heatMapChart } from './heat-map.ts';
import { lineChart, type PanelFigureSpec } from './line-figure.ts';
import { pageSheet, paperSheet, type Sheet } from './plot-frame.ts';
import { fromRankSpec, type RankFigureSpec } from './rank-figure.ts';
import { type RunFigureSpec, runChart } from './run-figure.ts';
import { type StackFigureSpec, stackChart } from './stack-figure.ts';

/** What can also be drawn for a paper. */
export type PaperFigure =
  FigureSpec | PanelFigureSpec | CategoryFigureSpec | RankFigureSpec | StackFigureSpec | HeatMapSpec;

export type Figure = PaperFigure | BarFigureSpec | BandFigureSpec | RunFigureSpec;

/** What the user wants in place of a figure's title and the labels of its axes. */
export interface OwnLabels {
  readonly title?: string | undefined;
  readonly xLabel?: string | undefined;
  readonly yLabel?: string | undefined;
}

/** A figure with the user's own labels, if any. */
export type Labelled<Of> = Of & { readonly own?: OwnLabels };

/** @param width px; default: that of a page or a slide */
export function figureSvg(figure: Labelled<Figure>, width?: number): string {
  const sheet = pageSheet(width);
  return drawChart(relabelled(chartOf(figure, sheet), figure.own), sheet);
}

/** A figure for print: one column wide, or two if it has many panels or bars. Text is 8 pt, and only a user's own title is shown. */
export function paperSvg(figure: Labelled<PaperFigure | RunFigureSpec>): string {
  const sheet = paperSheet({ isWide: needsTwoColumns(figure) });
  return drawChart(relabelled(chartOf(figure, sheet), figure.own), sheet);
}

/** Applies the user's labels. An axis is relabelled only where it has the same label as in the first panel. */
function relabelled(chart: Chart, { title, xLabel, yLabel }: OwnLabels = {}): Chart {
  // Panels that share an axis have to go on sharing one object.
  const copies = new Map<Axis, Axis>();
  const axisOf = (panel: Panel, side: 'x' | 'y', label: string | undefined): Axis => {
    const axis = panel[side];
    if (label === undefined || axis.label !== chart.panels[0]![side].label) return axis;
    return copies.getOrInsertComputed(axis, () => ({ ...axis, label }));
  };
  const panels = chart.panels.map((panel) => ({
    ...panel,
    x: axisOf(panel, 'x', xLabel),
    y: axisOf(panel, 'y', yLabel),
  }));
  if (title === undefined) return { ...chart, panels };
  // On a page, the heading may be all that names the metric.
  return { ...chart, panels, title, hasOwnTitle: true, aside: [chart.title, chart.aside].filter(Boolean).join(' ') };
}

/** Tells the kind of a figure by its fields, and builds its chart. */
export function chartOf(figure: Figure, sheet: Sheet): Chart {
  if ('leaderships' in figure) return runChart(figure, sheet);
  if ('maps' in figure) return heatMapChart(figure, sheet);
  if ('bands' in figure) return bandChart(figure, sheet);
  if ('parts' in figure) return stackChart(figure, sheet);
  if ('categories' in figure) return barChart(figure, sheet);
  if ('rows' in figure) return barChart(fromRankSpec(figure), sheet);
  if ('groups' in figure) return barChart(fromBarSpec(figure), sheet);
  return lineChart('panels' in figure ? figure : { ...figure, panels: [{ title: '', series: figure.series }] }, sheet);
}

/** More upright bars than these are too thin in one column. */
const MAX_BARS_IN_COLUMN = 20;

function needsTwoColumns(figure: PaperFigure | RunFigureSpec): boolean {
  if ('maps' in figure) return figure.maps.length > 1;
  // The legend of a stack would fill half of one column.
  if ('parts' in figure) return true;
  if (!('panels' in figure)) return false;
  const { length } = figure.panels;
  if ('xLabel' in figure) return length > 2;
  if (!('categories' in figure) || !figure.isUpright) return length > 1;
  const bars = length * figure.categories.length * (max(figure.panels, ({ series }) => series.length) ?? 0);
  return length > 2 || bars > MAX_BARS_IN_COLUMN;
}
