/*
 * Shows where a control plane's start-up time goes, as one stacked bar per cell.
 *
 * The parts of a bar are the `breakdown_*` metrics, in the order of a request's path. Beside each bar is the number of
 * sequential requests, which multiplies every delay: 360 requests that each need a round trip of 90 ms to a quorum spend 32 s
 * on replication.
 */

import { mean } from 'd3-array';
import type { Stack, StackFigureSpec } from '../../report/figures/stack-figure.ts';
import { STAR_NOTE } from '../../report/numbers.ts';
import { capital, listed, sentences } from '../../words/list.ts';
import { counted, countText } from '../../words/number.ts';
import { metricPhrase } from '../report/metric-words.ts';
import { BREAKDOWN_HEADING, BREAKDOWN_TITLES, SEQUENTIAL_REQUESTS } from '../why/breakdown.ts';
import { axisTitle, labelOf, type WordedAxis } from './axis-words.ts';
import { type FigureLayout, METRIC } from './figure-layout.ts';
import { type Grid, gridTitle } from './grid.ts';
import { barOf } from './grid-bars.ts';
import { leftOutText, limitPanels, MAX_ROWS, nameBy, type PlottedCell, plottedCells } from './plotted.ts';

const PARTS = Object.keys(BREAKDOWN_TITLES);

/** Whether these metrics are drawn as a stack: they have all parts, and the layout asks for no other kind of figure. */
export function isStacked(
  metrics: readonly string[],
  { x, series = METRIC, panels, log = 'none', heatMap }: FigureLayout,
): boolean {
  const isOtherKind = x !== undefined || series !== METRIC || panels === METRIC || log !== 'none' || heatMap;
  return !isOtherKind && PARTS.every((part) => metrics.includes(part));
}

export function breakdownFigure(grid: Grid, layout: FigureLayout): StackFigureSpec {
  // A start-up that did not end has no parts, so its time must not count in the whole either.
  const ended = grid.cells.filter(({ metrics }) => PARTS.every((part) => part in metrics));
  const totals = { ...grid, cells: ended, metric: 'total' };

  // The compared axis changes fastest, so that the bars to be compared are neighbours.
  const varied = grid.axes
    .filter(({ values }) => values.length > 1)
    .sort((a, b) => Number(a === grid.compared) - Number(b === grid.compared));
  const valueIndex = (axis: WordedAxis, { cell }: PlottedCell): number =>
    axis.values.findIndex(({ value }) => value === cell[axis.path]);
  const cells = plottedCells(totals, layout).toSorted(
    (a, b) =>
      varied.map((axis) => valueIndex(axis, a) - valueIndex(axis, b)).find((difference) => difference !== 0) ?? 0,
  );

  // The axis that the layout names for panels gives the panels, and the other axes give the rows.
  const rowAxes = varied.filter(({ path }) => path !== layout.panels);
  const rowOf = ({ cell }: PlottedCell): string => rowAxes.map((axis) => labelOf(axis, cell[axis.path])).join(', ');
  const allRows = [...new Set(cells.map(rowOf))];
  const rowNames = allRows.slice(0, MAX_ROWS);
  const { panels, note } = limitPanels([
    ...Map.groupBy(cells, nameBy(varied.filter(({ path }) => path === layout.panels))),
  ]);
  const stacksOf = (panelCells: readonly PlottedCell[]) =>
    rowNames.map((name) => panelCells.find((each) => rowOf(each) === name)).map((found) => found && stackOf(found));

  const unfinished = grid.cells.length - ended.length;
  return {
    title: BREAKDOWN_HEADING,
    aside: rowAxes.length === 0 ? undefined : `by ${listed(rowAxes.map(({ quantity }) => quantity))}`,
    label: `${gridTitle(totals)} (s)`,
    parts: PARTS.map((part) => metricPhrase(part)),
    rowNames,
    rowsTitle: capital(rowAxes.map((axis) => axisTitle(axis).toLowerCase()).join(', ')),
    // Runs of etcdsim 1.1.0 and before did not count sequential requests.
    besideTitle: ended.some(({ metrics }) => SEQUENTIAL_REQUESTS in metrics) ? 'sequential requests' : undefined,
    panels: panels.map(([title, panelCells]) => ({ title, stacks: stacksOf(panelCells) })),
    note: sentences(
      leftOutText(rowNames.length, allRows.length, 'cells'),
      note,
      unfinished > 0
        ? `Left out: ${counted(unfinished, 'run')} without a breakdown, such as a start-up that did not end.`
        : '',
      cells.some(({ interval }) => interval.notInjected) ? STAR_NOTE : '',
    ),
  };
}

function stackOf(cell: PlottedCell): Stack {
  const meanOf = (metric: string) => mean(cell.runs, ({ metrics }) => metrics[metric]?.value);
  const requests = meanOf(SEQUENTIAL_REQUESTS);
  return {
    values: PARTS.map((part) => meanOf(part)!),
    whole: barOf(cell),
    beside: requests === undefined ? undefined : countText(Math.round(requests)),
  };
}
