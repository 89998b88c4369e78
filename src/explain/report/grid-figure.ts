/*
 * Chooses the figure of a sweep, and shares its cells out among lines and panels. figure-layout.ts gives each axis its role, grid-bars.ts
 * has the figures along categories, and report/figure.ts draws the result.
 */

import { groupBy } from '../../engine/index.js';
import { isSpreadByFactors, spansFactors } from '../../report/axis.js';
import type { PaperFigure } from '../../report/figure.js';
import type { HeatMapSpec } from '../../report/heat-map.js';
import type { LinePanel } from '../../report/line-figure.js';
import type { FigureSeries } from '../../run/result.js';
import { sentences } from '../../words/list.js';
import { axisTitle, type WordedAxis } from './axis-words.js';
import { type AxisRoles, axisRoles, isNumeric, MAX_LINES } from './figure-layout.js';
import type { Grid, GridCell } from './grid.js';
import { gridBars } from './grid-bars.js';
import { limitPanels, MAX_PANELS, nameBy, type Plotted, starNoteOf } from './plotted.js';
import { rankSettings, sampledAxes } from './sample-ranking.js';
import { dotsOf, marksOf, numberOf } from './scatter.js';

/** Every cell of a sweep: lines along an axis of numbers, a heat map, or else bars. Undefined for a single cell. */
export function gridFigure(grid: Grid, plotted: Plotted): PaperFigure | undefined {
  const { values: all, layout } = plotted;
  if (all.length < 2) return undefined;
  const values = layout.log?.includes('y') ? all.filter(({ interval }) => interval.mean > 0) : all;
  const roles = axisRoles(grid.axes, layout, grid.compared?.path);
  const figure = kindOf(roles, layout)(grid, { ...plotted, values }, roles);
  const hasSomeDots = values.some(({ dots }) => dots) && !values.every(({ dots }) => dots);
  const note = sentences(
    figure.note,
    values.length < all.length ? 'A log scale cannot show values of 0, so they are left out.' : '',
    values.some(({ interval }) => interval.notInjected) ? starNoteOf(grid.cells) : '',
    hasSomeDots && !layout.heatMap ? 'Single runs are shown where they fall into separate groups.' : '',
    plotted.note,
  );
  return note === '' ? figure : { ...figure, note };
}

function kindOf(
  { x }: AxisRoles,
  layout: Plotted['layout'],
): (grid: Grid, plotted: Plotted, roles: AxisRoles) => PaperFigure {
  if (x !== undefined && layout.heatMap) return heatMap;
  return x !== undefined && isNumeric(x) ? lines : gridBars;
}

function lines(grid: Grid, { title, label, values, layout, areRatios }: Plotted, roles: AxisRoles): PaperFigure {
  const { axes } = grid;
  const { log } = layout;
  const along = roles.x!;
  const means = values.map(({ interval }) => interval.mean);
  const isSpread = (axis: WordedAxis): boolean =>
    axis.isLogarithmic || isSpreadByFactors(axis.values.flatMap(({ number }) => number ?? []));
  const frameOf = (axis: WordedAxis) => ({
    title,
    aside: `by ${axis.quantity}`,
    xLabel: axisTitle(axis),
    xUnit: axis.unit,
    yLabel: label,
    isLogarithmic: log?.includes('x') ?? isSpread(axis),
    // Over a log x axis alone, proportional growth would look exponential.
    isYLogarithmic: log?.includes('y') ?? (isSpread(axis) && spansFactors(means)),
    yOrigin: areRatios ? 1 : 0,
    isShared: layout.panels !== undefined,
  });
  const seriesAxes = roles.series ? [roles.series] : [];
  // Samples differ in all axes at once, so they are drawn as dots.
  const isScatter =
    values.length > 1 && groupBy(values, nameBy([...seriesAxes, ...roles.panels])).size === values.length;
  if (isScatter) {
    const { legendAxes, scatterAxis = along } = scatterRoles(grid, layout, roles);
    const dots = (group: readonly GridCell[]) => dotsOf(scatterAxis, group, (cell) => nameBy(legendAxes)({ cell }));
    const series = dots(values);
    if (series.length <= MAX_LINES && !layout.panels) return { ...frameOf(scatterAxis), series };
    const panels = layout.panels
      ? [...groupBy(values, nameBy(axes.filter(({ path }) => path === layout.panels)))].map(([title, group]) => ({
          title,
          series: dots(group),
        }))
      : series.map((each) => ({ title: each.name, series: [{ ...each, name: '' }] }));
    return { ...frameOf(scatterAxis), ...limitPanels(panels) };
  }
  const seriesOf = (cells: readonly GridCell[]) =>
    [...groupBy(cells, nameBy(seriesAxes))].flatMap(([name, group]) => [
      lineOf(along, name, group),
      ...measuredOf(grid, along, [name, group]),
    ]);
  if (roles.panels.length === 0 || values.length === 0) return { ...frameOf(along), series: seriesOf(values) };
  const panels: readonly LinePanel[] = [...groupBy(values, nameBy(roles.panels))].map(([title, group]) => ({
    title,
    series: seriesOf(group),
  }));
  return {
    ...frameOf(along),
    ...limitPanels(roles.series || panels.length > MAX_PANELS ? panels : withOtherLinesBehind(panels)),
  };
}

/** A scatter plot runs along the number that the metric follows most closely. Its colours are the values that are compared. */
function scatterRoles(grid: Grid, layout: Plotted['layout'], { series }: AxisRoles) {
  const ranked = [...rankSettings(grid).map(({ axis }) => axis), ...sampledAxes(grid)];
  const categories = ranked.filter(
    (axis) => !isNumeric(axis) && axis.values.length <= MAX_LINES && axis.path !== layout.panels,
  );
  const sampledCategory = categories.find(({ hasBalancers }) => hasBalancers) ?? categories[0];
  const legendAxis = layout.series ? series : (grid.compared ?? sampledCategory);
  const isFree = (axis: WordedAxis): boolean => axis !== legendAxis && axis.path !== layout.panels;
  // The options have been checked against the x axis that `axisRoles` gives.
  const isChosen = layout.x !== undefined || layout.log !== undefined;
  const scatterAxis = isChosen ? undefined : ranked.filter(isFree).find(isNumeric);
  return { legendAxes: legendAxis ? [legendAxis] : [], scatterAxis };
}

function heatMap(_grid: Grid, { title, label, values, layout }: Plotted, roles: AxisRoles): HeatMapSpec {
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
    [...groupBy(values, nameBy(roles.panels))].map(([title, group]) => ({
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
  };
}

/** Each panel of a single line has the others behind it. */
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

/** The measurements beside a line: rings, and dots for those that were held out. */
function measuredOf(
  { isHeldOut }: Grid,
  along: WordedAxis,
  [name, group]: readonly [string, readonly GridCell[]],
): readonly FigureSeries[] {
  const measured = group.filter((each) => each.measured !== undefined);
  return [...groupBy(measured, ({ cell }) => isHeldOut?.(cell) === true)].map(([hasDots, cells]) => ({
    name: `${name}, ${hasDots ? 'measured and held out' : 'measured'}`,
    points: cells.map(({ cell, measured }) => [numberOf(along, cell[along.path]), measured!] as const),
    measured: true,
    hasDots,
  }));
}
