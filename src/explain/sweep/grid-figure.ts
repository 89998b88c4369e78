/*
 * Chooses the kind of figure for a sweep, and distributes its cells among lines and panels. report/figures/figure.ts draws the result.
 *
 * A *grid* is one metric over all cells. Each axis has a *role* in the figure: x axis, series or panels (figure-layout.ts).
 */

import { spansWideRange, suitsLogScale } from '../../report/figures/axis.ts';
import type { PaperFigure } from '../../report/figures/figure.ts';
import type { HeatMapSpec } from '../../report/figures/heat-map.ts';
import type { LinePanel } from '../../report/figures/line-figure.ts';
import type { FigureSeries } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import { axisTitle, type WordedAxis } from './axis-words.ts';
import { type AxisRoles, axisRoles, isNumeric, MAX_LINES } from './figure-layout.ts';
import type { Grid, GridCell } from './grid.ts';
import { gridBars } from './grid-bars.ts';
import { limitPanels, MAX_PANELS, nameBy, type Plotted, starNoteOf } from './plotted.ts';
import { rankSettings, sampledAxes } from './sample-ranking.ts';
import { dotsOf, marksOf, numberOf } from './scatter.ts';

/** Every cell of a sweep: lines along an axis of numbers, a heat map, or else bars. Undefined for a single cell. */
export function gridFigure(grid: Grid, plotted: Plotted): PaperFigure | undefined {
  const { values: all, layout } = plotted;
  if (all.length < 2) return undefined;
  const values = layout.log?.includes('y') ? all.filter(({ interval }) => interval.mean > 0) : all;
  const roles = axisRoles(grid.axes, layout, grid.compared?.path);
  const figure = figureBuilder(roles, layout)(grid, { ...plotted, values }, roles);
  const hasSomeDots = values.some(({ dots }) => dots) && !values.every(({ dots }) => dots);
  const note = sentences(
    figure.note,
    values.length < all.length ? 'A log scale cannot show values of 0, so they are left out.' : '',
    values.some(({ interval }) => interval.notInjected) ? starNoteOf(grid.cells) : '',
    hasSomeDots && !layout.heatMap ? 'Individual runs are shown where they fall into separate groups.' : '',
    plotted.note,
  );
  return note === '' ? figure : { ...figure, note };
}

function figureBuilder(
  { x }: AxisRoles,
  layout: Plotted['layout'],
): (grid: Grid, plotted: Plotted, roles: AxisRoles) => PaperFigure {
  if (x !== undefined && layout.heatMap) return heatMap;
  return x !== undefined && isNumeric(x) ? lineFigure : gridBars;
}

/** Lines along the numeric x axis, or a scatter plot if each line would have only one point. */
function lineFigure(grid: Grid, { title, label, values, layout, areRatios }: Plotted, roles: AxisRoles): PaperFigure {
  const { axes } = grid;
  const { log } = layout;
  const along = roles.x!;
  const means = values.map(({ interval }) => interval.mean);
  const isSpread = (axis: WordedAxis): boolean =>
    axis.isLogarithmic || suitsLogScale(axis.values.flatMap(({ number }) => number ?? []));

  // The titles and scales of a figure that has `axis` as its x axis.
  const frameOf = (axis: WordedAxis) => ({
    title,
    aside: `by ${axis.quantity}`,
    xLabel: axisTitle(axis),
    xUnit: axis.unit,
    yLabel: label,
    isLogarithmic: log?.includes('x') ?? isSpread(axis),
    // Over a log x axis alone, proportional growth would look exponential.
    isYLogarithmic: log?.includes('y') ?? (isSpread(axis) && spansWideRange(means)),
    yOrigin: areRatios ? 1 : 0,
    isShared: layout.panels !== undefined,
  });
  const seriesAxes = roles.series ? [roles.series] : [];
  // Randomly sampled cells differ in all axes at once, so they are drawn as dots.
  const isScatter =
    values.length > 1 && Map.groupBy(values, nameBy([...seriesAxes, ...roles.panels])).size === values.length;
  if (isScatter) {
    const { legendAxes, scatterAxis = along } = scatterRoles(grid, layout, roles);
    const dots = (group: readonly GridCell[]) => dotsOf(scatterAxis, group, (cell) => nameBy(legendAxes)({ cell }));
    const series = dots(values);
    if (series.length <= MAX_LINES && !layout.panels) return { ...frameOf(scatterAxis), series };
    const panels = layout.panels
      ? [...Map.groupBy(values, nameBy(axes.filter(({ path }) => path === layout.panels)))].map(([title, group]) => ({
          title,
          series: dots(group),
        }))
      : series.map((each) => ({ title: each.name, series: [{ ...each, name: '' }] }));
    return { ...frameOf(scatterAxis), ...limitPanels(panels) };
  }

  // Otherwise each panel has one line per value of the series axis.
  const lineNameOf = nameBy([...seriesAxes, ...roles.panels]);
  const runsByLine = Map.groupBy(grid.cells, lineNameOf);
  const seriesOf = (cells: readonly GridCell[]) =>
    [...Map.groupBy(cells, nameBy(seriesAxes))].flatMap(([name, group]) => [
      withGaps(lineOf(along, name, group), along, runsByLine.get(lineNameOf(group[0]!))),
      ...measuredSeries(grid, along, [name, group]),
    ]);
  if (roles.panels.length === 0 || values.length === 0) return { ...frameOf(along), series: seriesOf(values) };
  const panels: readonly LinePanel[] = [...Map.groupBy(values, nameBy(roles.panels))].map(([title, group]) => ({
    title,
    series: seriesOf(group),
  }));
  return {
    ...frameOf(along),
    ...limitPanels(roles.series || panels.length > MAX_PANELS ? panels : withOtherLinesBehind(panels)),
  };
}

/** Chooses a scatter plot's x axis (the numeric axis that correlates most with the metric) and the axis that gives its colours. */
function scatterRoles(grid: Grid, layout: Plotted['layout'], { series }: AxisRoles) {
  const ranked = [...rankSettings(grid).map(({ axis }) => axis), ...sampledAxes(grid)];
  const categories = ranked.filter(
    (axis) => !isNumeric(axis) && axis.values.length <= MAX_LINES && axis.path !== layout.panels,
  );
  const sampledCategory = categories.find(({ hasBalancers }) => hasBalancers) ?? categories[0];
  const legendAxis = layout.series ? series : (grid.compared ?? sampledCategory);
  const isFree = (axis: WordedAxis): boolean => axis !== legendAxis && axis.path !== layout.panels;
  // `--x` and `--log` were validated against the x axis from `axisRoles`, so either option keeps that axis.
  const isChosen = layout.x !== undefined || layout.log !== undefined;
  const scatterAxis = isChosen ? undefined : ranked.filter(isFree).find(isNumeric);
  return { legendAxes: legendAxis ? [legendAxis] : [], scatterAxis };
}

function heatMap(_grid: Grid, { title, label, values, layout, areRatios }: Plotted, roles: AxisRoles): HeatMapSpec {
  const tileAxis = (axis: WordedAxis) => {
    const hasNumbers = isNumeric(axis);
    const sorted = hasNumbers ? axis.values.toSorted((a, b) => a.number! - b.number!) : axis.values;
    return {
      label: axisTitle(axis) + (hasNumbers && axis.unit ? ` (${axis.unit})` : ''),
      ticks: sorted.map((each) => (hasNumbers ? String(each.number) : each.label)),
      indexOf: (cell: GridCell['cell']) => sorted.findIndex(({ value }) => value === cell[axis.path]),
    };
  };
  const [x, y] = [tileAxis(roles.x!), tileAxis(roles.series!)];
  const { panels: maps, note } = limitPanels(
    [...Map.groupBy(values, nameBy(roles.panels))].map(([title, group]) => ({
      title,
      tiles: group.map(({ cell, interval }) => ({ ...interval, column: x.indexOf(cell), row: y.indexOf(cell) })),
    })),
  );
  return {
    title,
    label,
    x,
    y,
    maps: maps.length > 0 ? maps : [{ title: '', tiles: [] }],
    note,
    isLogarithmic: layout.log?.includes('y') === true,
    areRatios,
  };
}

/** For panels of one line each: adds the other panels' lines as a background, for comparison. */
function withOtherLinesBehind(panels: readonly LinePanel[]): readonly LinePanel[] {
  return panels.map((panel) => ({
    ...panel,
    others: panels.flatMap((other) => (other === panel ? [] : other.series)),
  }));
}

function lineOf(along: WordedAxis, name: string, group: readonly GridCell[]): FigureSeries {
  const points = group.map(
    ({ cell, interval: { mean, ciLow, ciHigh } }) => [numberOf(along, cell[along.path]), mean, ciLow, ciHigh] as const,
  );
  return { name, points: points.sort(([a], [b]) => a - b), ...marksOf(along, group) };
}

/** Marks the cells of a line that ran but are not drawn, so that the line does not suggest a value for them. */
function withGaps(series: FigureSeries, along: WordedAxis, runs: Grid['cells'] = []): FigureSeries {
  const drawn = new Set(series.points.map(([x]) => x));
  const values = new Set(runs.map(({ cell }) => cell[along.path]));
  const gaps = [...values].map((value) => numberOf(along, value)).filter((x) => !drawn.has(x));
  return gaps.length === 0 ? series : { ...series, gaps };
}

/** Measurements of real clusters beside a simulated line: rings, or dots if they were held out from calibration. */
function measuredSeries(
  { isHeldOut }: Grid,
  along: WordedAxis,
  [name, group]: readonly [string, readonly GridCell[]],
): readonly FigureSeries[] {
  const measured = group.filter((each) => each.measured !== undefined);
  return [...Map.groupBy(measured, ({ cell }) => isHeldOut?.(cell) === true)].map(([hasDots, cells]) => ({
    name: `${name}, ${hasDots ? 'measured and held out' : 'measured'}`,
    points: cells.map(({ cell, measured }) => [numberOf(along, cell[along.path]), measured!] as const),
    measured: true,
    hasDots,
  }));
}
