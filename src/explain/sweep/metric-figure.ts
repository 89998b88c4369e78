/*
 * The figure of `--x METRIC`: one metric against another, such as latency against throughput.
 *
 * Each cell of the sweep is a point. A line joins the cells in the order of the sweep's numeric axis, so it turns back where more load
 * gives less throughput. Without such an axis, the cells are dots.
 */

import type { PanelFigureSpec } from '../../report/figures/line-figure.ts';
import { unitSuffix } from '../../report/numbers.ts';
import type { FigureSeries } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import { figureTitle } from '../report/metric-words.ts';
import { axisRoles } from './figure-layout.ts';
import { type Grid, gridCells, gridTitle, unfinishedText, unitOf } from './grid.ts';
import { limitPanels, nameBy, type Plotted, type PlottedCell, starNoteOf } from './plotted.ts';
import { sampledAxes } from './sample-ranking.ts';
import { numberOf } from './scatter.ts';

/**
 * @param xGrid the sweep's results for the x metric; the second parameter has those for the y metric
 * @returns undefined if no cell has both metrics
 */
export function metricFigure(
  xGrid: Grid,
  { title, label, values, layout, note }: Plotted,
): PanelFigureSpec | undefined {
  const [isLogarithmic, isYLogarithmic] = [layout.log?.includes('x') === true, layout.log?.includes('y') === true];
  const xByCell = new Map(gridCells(xGrid).map(({ cell, interval }) => [JSON.stringify(cell), interval.mean]));
  const xOf = ({ cell }: PlottedCell): number => xByCell.get(JSON.stringify(cell)) ?? Number.NaN;
  const drawn = values.filter((each) => (isLogarithmic ? xOf(each) > 0 : !Number.isNaN(xOf(each))));
  if (drawn.length === 0) return undefined;

  // Build the series and panels. Randomly sampled axes all change at once, so no line can follow them.
  const sampled = sampledAxes(xGrid);
  const roles = axisRoles(
    xGrid.axes.filter((axis) => !sampled.includes(axis)),
    layout,
    xGrid.compared?.path,
  );
  const along = sampled.length === 0 ? roles.x : undefined;
  const position = (each: PlottedCell): number => (along ? numberOf(along, each.cell[along.path]) : xOf(each));
  const seriesOf = ([name, cells]: readonly [string, readonly PlottedCell[]]): FigureSeries => ({
    name,
    hasDots: along === undefined,
    points: cells
      .toSorted((a, b) => position(a) - position(b))
      .map((each) => [xOf(each), each.interval.mean, each.interval.ciLow, each.interval.ciHigh]),
    bounds: cells.filter(({ interval }) => interval.isLowerBound).map(xOf),
    starred: cells.filter(({ interval }) => interval.notInjected).map(xOf),
    runs: cells.flatMap((each) => (each.dots ?? []).map((value) => [xOf(each), value] as const)),
  });
  const limited = limitPanels(
    [...Map.groupBy(drawn, nameBy(roles.panels))].map(([name, cells]) => ({
      title: name,
      series: [...Map.groupBy(cells, nameBy(roles.series ? [roles.series] : []))].map(seriesOf),
    })),
  );

  const steps = along?.values.toSorted((a, b) => a.number! - b.number!);
  const xBounds = gridCells(xGrid).filter(({ interval }) => interval.isLowerBound);
  return {
    title,
    xLabel: figureTitle(xGrid.metric, gridTitle(xGrid)),
    xUnit: unitSuffix(unitOf(xGrid)).trim(),
    // Setting `xEnds` also puts the ticks at round numbers instead of at the means.
    xEnds: [isLogarithmic ? xOf(drawn[0]!) : 0],
    yLabel: label,
    isLogarithmic,
    isYLogarithmic,
    isShared: true,
    hasLegend: true,
    panels: limited.panels,
    note: sentences(
      steps && `Each line goes from ${along!.name} = ${steps[0]!.label} to ${steps.at(-1)!.label}.`,
      drawn.length < values.length ? 'Cells without an x value are left out.' : '',
      drawn.some(({ interval }) => interval.notInjected) ? starNoteOf(xGrid.cells) : '',
      xBounds.length > 0 ? `On the x axis: ${unfinishedText(xGrid)}` : '',
      limited.note,
      note,
    ),
  };
}
