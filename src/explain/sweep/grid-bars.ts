/*
 * The bar chart of a sweep that has no numeric x axis. It has two forms:
 *
 * - *Groups*: one axis gives the categories, and another one a bar in each. Five releases by two balancers are five pairs of bars.
 * - *Rows*: one horizontal bar per value of an axis, and a panel for each combination of the other axes. It suits a single axis, many
 *   compared values, and categories whose results are too far apart for one scale.
 *
 * A *grid* is one metric over all cells.
 */

import { greatest, max } from 'd3-array';
import { sharesScale, spansWideRange } from '../../report/figures/axis.ts';
import type { Bar, BarPanel, CategoryFigureSpec } from '../../report/figures/bar-figure.ts';
import { sentences } from '../../words/list.ts';
import { axisTitle, labelOf, type WordedAxis } from './axis-words.ts';
import type { AxisRoles } from './figure-layout.ts';
import { bestCellsOf, type Grid } from './grid.ts';
import { leftOutText, limitPanels, MAX_ROWS, nameBy, type Plotted, type PlottedCell } from './plotted.ts';

export function gridBars(grid: Grid, plotted: Plotted, roles: AxisRoles): CategoryFigureSpec {
  const { title, layout, areRatios } = plotted;
  const categoryAxis = roles.x ?? defaultCategoryAxis(grid, plotted, roles);
  const bars = categoryAxis ? groupedBars(categoryAxis, plotted, roles) : rowBars(grid, plotted, roles);
  // Balancers share one scale however far apart the categories are, so short bars may need a log scale.
  const areBalancersGrouped = categoryAxis !== undefined && roles.series?.hasBalancers === true;
  const wouldVanish = areBalancersGrouped && spansWideRange(plotted.values.map(({ interval }) => interval.mean));
  return {
    title,
    ...bars,
    isShared: layout.panels !== undefined,
    origin: areRatios ? 1 : 0,
    isLogarithmic: layout.log === undefined ? wouldVanish : layout.log === 'y',
  };
}

/** With more bars in a group, the eye has to search the legend. Rows have their names beside them. */
const MAX_GROUP_SIZE = 4;

/** The longest of the axes that would otherwise become panels, if its values can be compared on one scale. Balancers always stay together. */
function defaultCategoryAxis(
  grid: Grid,
  { values, layout }: Plotted,
  { series, panels }: AxisRoles,
): WordedAxis | undefined {
  if (series === undefined || series.values.length > MAX_GROUP_SIZE || areSamples(grid, layout)) return undefined;
  const axis = greatest(
    panels.filter(({ path }) => path !== layout.panels),
    (each) => each.values.length,
  );
  if (axis === undefined || series.hasBalancers) return axis;
  const categories = [...Map.groupBy(values, ({ cell }) => cell[axis.path]!).values()];
  return sharesScale(categories.map((own) => max(own, ({ interval }) => interval.mean)!)) ? axis : undefined;
}

/** Whether the cells are taken as samples, which have no axis to compare along. Each cell then gets its own row. */
function areSamples({ compared }: Grid, layout: Plotted['layout']): boolean {
  return compared === undefined && !layout.series && !layout.panels;
}

/** The maximum total length of the names below vertical bars. More does not fit the width of a paper's column. */
const MAX_UPRIGHT_CHARACTERS = 48;

function groupedBars(
  axis: WordedAxis,
  { label, values, layout }: Plotted,
  roles: AxisRoles,
): Omit<CategoryFigureSpec, 'title'> {
  const present = new Set(values.map(({ cell }) => cell[axis.path]));
  const all = axis.values.filter(({ value }) => present.has(value));
  const shown = all.slice(0, MAX_ROWS);
  const categories = shown.map((each) => each.label);

  const seriesName = nameBy(roles.series ? [roles.series] : []);
  const seriesNames = [...new Set(values.map(seriesName))];
  const panelOf = ([title, cells]: readonly [string, readonly PlottedCell[]]): BarPanel => {
    const series = seriesNames.map((name) => {
      const own = new Map(
        cells.filter((each) => seriesName(each) === name).map((each) => [each.cell[axis.path], each]),
      );
      // In a chart of ratios, the line at 1 represents the baseline. Its series stays, empty, so that colours match other
      // figures.
      if (own.size > 0 && [...own.values()].every(({ isBaseline }) => isBaseline)) return { name, bars: [] };
      return { name, bars: shown.map(({ value }) => own.get(value)).map((found) => found && barOf(found)) };
    });
    return { title, label, series };
  };
  const { panels, note } = limitPanels([...Map.groupBy(values, nameBy(roles.panels.filter((each) => each !== axis)))]);

  const longest = max(categories, (name) => name.length) ?? 0;
  return {
    categories,
    categoryTitle: axisTitle(axis),
    aside: `by ${axis.quantity}`,
    isUpright: layout.x !== undefined || (longest + 1) * categories.length <= MAX_UPRIGHT_CHARACTERS,
    panels: panels.map(panelOf),
    note: sentences(leftOutText(shown.length, all.length, 'values'), note),
  };
}

function rowBars(
  grid: Grid,
  { label, values, layout, areRatios }: Plotted,
  roles: AxisRoles,
): Omit<CategoryFigureSpec, 'title'> {
  const axis = areSamples(grid, layout) ? undefined : roles.series;
  const rowOf = areSamples(grid, layout)
    ? nameBy(grid.axes.filter((each) => each.values.length > 1))
    : ({ cell }: PlottedCell) => (axis ? labelOf(axis, cell[axis.path]) : '');
  const all = [...new Set(values.map(rowOf))];
  const categories = all.slice(0, MAX_ROWS);

  const bestCells = bestCellsOf(grid, areRatios || roles.series !== grid.compared ? [] : values);
  const isBest = (each: PlottedCell | undefined) => each && bestCells.get(each)?.interval.mean === each.interval.mean;
  const panelOf = ([title, cells]: readonly [string, readonly PlottedCell[]]): BarPanel => {
    const found = categories.map((row) => cells.find((each) => rowOf(each) === row));
    // If all are equal, none stands out.
    const hasBest = !found.every(isBest);
    const bars = found.map((each) => (each ? { ...barOf(each), isBest: hasBest && isBest(each) } : 'missing'));
    return { title, label, series: [{ name: '', bars }] };
  };
  const { panels, note } = limitPanels([...Map.groupBy(values, nameBy(areSamples(grid, layout) ? [] : roles.panels))]);

  return {
    categories,
    categoryTitle: axis && axisTitle(axis),
    aside: axis && `by ${axis.quantity}`,
    panels: panels.map(panelOf),
    note: sentences(leftOutText(categories.length, all.length, 'values'), note),
  };
}

export function barOf({ interval, dots }: PlottedCell): Bar {
  const { mean, ciLow, ciHigh, isLowerBound, notInjected } = interval;
  return { estimate: [mean, ciLow, ciHigh], isLowerBound, isStarred: Boolean(notInjected), runs: dots };
}
