import { groupBy } from '../../engine/index.js';
import { isSpreadByFactors } from '../../report/axis.js';
import type { BarPanel, CategoryFigureSpec } from '../../report/bar-figure.js';
import type { PaperFigure } from '../../report/figure.js';
import type { HeatMapSpec } from '../../report/heat-map.js';
import type { LinePanel } from '../../report/line-figure.js';
import { STAR_NOTE } from '../../report/numbers.js';
import { missedFaultsOf } from '../../run/measuring/bounds.js';
import type { FigureSeries } from '../../run/result.js';
import { sentences } from '../../words/list.js';
import { countText } from '../../words/number.js';
import { axisTitle, labelOf, settingOf, type WordedAxis } from './axis-words.js';
import { type AxisRoles, axisRoles, type FigureLayout, MAX_LINES, METRIC } from './figure-layout.js';
import { bestCellsOf, type Grid, type GridCell, longestNumericAxis } from './grid.js';
import { dotsOf, marksOf, mostTellingAxis, numberOf } from './scatter.js';

/** What a figure shows. */
export interface Plotted {
  /** `Request latency`, and for its axis `Request latency (ms)`. */
  readonly title: string;
  readonly label: string;
  readonly values: readonly GridCell[];
  readonly layout: FigureLayout;
  /** Ratios lie around 1, and none of them is the best. */
  readonly areRatios?: boolean;
  readonly note: string;
}

/** Maximum number of panels. A note says how many are omitted. */
const MAX_PANELS = 36;
const MAX_ROWS = 60;

/** Every cell of a sweep: lines along an axis of numbers, a heat map, or else bars. Undefined for a single cell. */
export function gridFigure(grid: Grid, plotted: Plotted): PaperFigure | undefined {
  const { values: all, layout } = plotted;
  if (all.length < 2) return undefined;
  const values = layout.log?.includes('y') ? all.filter(({ interval }) => interval.mean > 0) : all;
  const roles = axisRoles(grid.axes, layout, grid.compared?.path);
  const draw = roles.x === undefined ? bars : layout.heatMap ? heatMap : lines;
  const figure = draw(grid, { ...plotted, values }, roles);
  const note = sentences(
    figure.note,
    values.length < all.length ? 'A log scale cannot show values of 0, so they are left out.' : '',
    values.some(({ interval }) => interval.notInjected) ? STAR_NOTE : '',
    plotted.note,
  );
  return note === '' ? figure : { ...figure, note };
}

function lines(grid: Grid, { title, label, values, layout, areRatios }: Plotted, roles: AxisRoles): PaperFigure {
  const { axes, compared } = grid;
  const { log } = layout;
  const along = roles.x!;
  const means = values.map(({ interval }) => interval.mean);
  const frameOf = (axis: WordedAxis) => ({
    title,
    aside: `by ${axis.quantity}`,
    xLabel: axisTitle(axis),
    xUnit: axis.unit,
    yLabel: label,
    isLogarithmic:
      log?.includes('x') ??
      (axis.isLogarithmic || isSpreadByFactors(axis.values.flatMap(({ number }) => number ?? []))),
    isYLogarithmic: log?.includes('y') ?? (axis.isLogarithmic === true && isSpreadByFactors(means)),
    yOrigin: areRatios ? 1 : 0,
    isShared: layout.panels !== undefined,
  });
  const seriesAxes = roles.series ? [roles.series] : [];
  // Samples differ in all axes at once, so they are drawn as dots.
  const isScatter =
    values.length > 1 && groupBy(values, nameBy([...seriesAxes, ...roles.panels])).size === values.length;
  if (isScatter) {
    const legendAxes = layout.series ? seriesAxes : axes.filter((axis) => axis === compared);
    const scatterAxis =
      (layout.x || log
        ? undefined
        : mostTellingAxis(
            axes.filter((axis) => !legendAxes.includes(axis)),
            values,
          )) ?? along;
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

function heatMap(_grid: Grid, { title, label, values, layout }: Plotted, roles: AxisRoles): HeatMapSpec {
  const tileAxis = (axis: WordedAxis) => {
    const isNumeric = longestNumericAxis([axis], undefined) !== undefined;
    const sorted = isNumeric ? axis.values.toSorted((a, b) => a.number! - b.number!) : axis.values;
    return {
      label: axisTitle(axis) + (isNumeric && axis.unit ? ` (${axis.unit})` : ''),
      ticks: sorted.map((each) => (isNumeric ? String(each.number) : each.label)),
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

/** The requests that each member received during the first replication of each cell, all on one scale. */
export function timeFigure({ axes, cells, metric }: Grid): PaperFigure | undefined {
  const titleOf = nameBy(axes.filter(({ values }) => values.length > 1));
  const runs = cells.filter(({ requestRates }) => requestRates !== undefined);
  const isStarred = (run: (typeof runs)[number]): boolean => missedFaultsOf(run, metric).length > 0;
  const { panels, note } = limitPanels(
    runs.map((run): LinePanel => {
      const { stepSec, members } = run.requestRates!;
      const series = Object.entries(members).map(([name, rates]) => ({
        name,
        points: rates.map((rate, i) => [(i + 1) * stepSec, rate] as const),
      }));
      return { title: titleOf(run) + (isStarred(run) ? '*' : ''), series };
    }),
  );
  if (panels.length === 0) return undefined;
  const title = 'Requests per second';
  return {
    title,
    aside: 'by member, over time',
    xLabel: 'Time',
    xUnit: 's',
    yLabel: title,
    panels,
    isShared: true,
    note: sentences(note, runs.some(isStarred) ? STAR_NOTE : ''),
  };
}

function nameBy(axes: readonly WordedAxis[]): (found: Pick<GridCell, 'cell'>) => string {
  return ({ cell }) =>
    axes.map((axis) => (axis.path === METRIC ? labelOf : settingOf)(axis, cell[axis.path])).join(', ');
}

/** Each panel of a single line has the others behind it. */
function withOtherLinesBehind(panels: readonly LinePanel[]): readonly LinePanel[] {
  return panels.map((panel) => ({
    ...panel,
    others: panels.flatMap((other) => (other === panel ? [] : other.series)),
  }));
}

function limitPanels<Panel>(panels: readonly Panel[]): { readonly panels: readonly Panel[]; readonly note?: string } {
  if (panels.length <= MAX_PANELS) return { panels };
  return { panels: panels.slice(0, MAX_PANELS), note: leftOutText(MAX_PANELS, panels.length, 'panels') };
}

function leftOutText(shown: number, all: number, what: string): string {
  return `These are the first ${shown} of ${countText(all)} ${what}. The tables have all values.`;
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

/** One bar per compared value, and one panel per combination of the other axes. */
function bars(
  grid: Grid,
  { title, label, values: all, layout, areRatios }: Plotted,
  roles: AxisRoles,
): CategoryFigureSpec {
  const { series } = roles;
  // Samples have no axis to compare, so each is a row.
  const areSamples = grid.compared === undefined && !layout.series && !layout.panels;
  const rowOf = areSamples
    ? nameBy(grid.axes.filter(({ values }) => values.length > 1))
    : ({ cell }: GridCell) => (series ? labelOf(series, cell[series.path]) : '');
  const allRows = [...new Set(all.map(rowOf))];
  const rows = allRows.slice(0, MAX_ROWS);
  const bestCells = bestCellsOf(grid, areRatios || series !== grid.compared ? [] : all);
  const groups = groupBy(all, nameBy(areSamples ? [] : roles.panels));
  const { panels, note } = limitPanels(
    [...groups].map(([title, group]): BarPanel => {
      const found = rows.map((row) => group.find((each) => rowOf(each) === row));
      const isBest = (each: GridCell | undefined) => each && bestCells.get(each)?.interval.mean === each.interval.mean;
      const bars = found.map((each) => {
        if (each === undefined) return 'missing';
        const { mean, ciLow, ciHigh, isLowerBound, notInjected } = each.interval;
        const marks = { isLowerBound, isStarred: Boolean(notInjected), isBest: isBest(each) && !found.every(isBest) };
        return { estimate: [mean, ciLow, ciHigh] as const, ...marks };
      });
      return { title, label, series: [{ name: '', bars }] };
    }),
  );
  return {
    categories: rows,
    panels,
    title,
    isShared: layout.panels !== undefined,
    origin: areRatios ? 1 : 0,
    categoryTitle: series && !areSamples ? axisTitle(series) : undefined,
    aside: series && !areSamples ? `by ${series.quantity}` : undefined,
    note: allRows.length > rows.length ? leftOutText(rows.length, allRows.length, 'values') : note,
  };
}
