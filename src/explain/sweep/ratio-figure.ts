/*
 * Plots each cell of a sweep as a ratio to its *baseline*: the cell that differs only in having the baseline value, such as round
 * robin, on one axis. For a metric of speed, the ratio is the speed-up.
 */

import { meaningIn } from '../../analysis/judging/metric-meaning.ts';
import { compareRuns } from '../../analysis/judging/paired-runs.ts';
import type { SweepBaseline } from '../../analysis/sweep/baseline.ts';
import type { PaperFigure } from '../../report/figures/figure.ts';
import type { Ratio } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import { figureTitle, metricTitle } from '../report/metric-words.ts';
import { settingOf } from './axis-words.ts';
import { axisRoles, type FigureLayout } from './figure-layout.ts';
import { type Grid, type GridCell, gridCells, gridTitle, unansweredText, unitOf } from './grid.ts';
import { gridFigure } from './grid-figure.ts';

/** @returns undefined if no cell but the baseline has a ratio */
export function ratioFigure(grid: Grid, baseline: SweepBaseline, layout: FigureLayout): PaperFigure | undefined {
  const all = gridCells(grid);
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const axis = axes.find(({ path }) => path === baseline.axis)!;
  const isBaseline = ({ cell }: GridCell): boolean => cell[axis.path] === baseline.value;
  const { isSpeed } = meaningIn(grid.cells, grid.metric);

  // As a line or a bar, the baseline shows where 1 is. As a panel, it would show nothing.
  const isPanel = axisRoles(axes, layout, grid.compared?.path).panels.includes(axis);
  const drawn = isPanel ? all.filter((each) => !isBaseline(each)) : all;
  const runsByCell = new Map(all.map(({ cell, runs }) => [JSON.stringify(cell), runs]));
  const metricAndUnit = { metric: grid.metric, unit: unitOf(grid) };
  const values = drawn.flatMap((each) => {
    const baselineRuns = runsByCell.get(JSON.stringify({ ...each.cell, [axis.path]: baseline.value })) ?? [];
    const ratio = compareRuns(each.runs, baselineRuns, metricAndUnit)?.[isSpeed ? 'speedup' : 'ratio'];
    return ratioAsCell(each, ratio).map((cell) => ({ ...cell, isBaseline: isBaseline(each) }));
  });
  if (values.every(isBaseline)) return undefined;

  const omitted = drawn.length - values.length;
  const leftOut =
    omitted === 0 ? '' : `Left out: ${counted(omitted, 'cell')} without a ratio, or with only an upper bound.`;
  const note = sentences(leftOut, unansweredText(grid));
  const quantity = `${isSpeed ? 'speed-up over' : 'ratio to'} ${settingOf(axis, baseline.value)}`;
  const title = `${figureTitle(grid.metric, gridTitle(grid))}: ${quantity}`;
  const label = `${figureTitle(grid.metric, metricTitle(grid.metric))}: ${quantity}`;
  return gridFigure(grid, { title, label, values, layout, areRatios: true, note });
}

/** The cell with the ratio in place of its mean; empty if the ratio is missing or only an upper bound. */
function ratioAsCell(
  { cell, runs, interval: { n, notInjected } }: GridCell,
  ratio: Ratio | undefined,
): readonly GridCell[] {
  if (ratio === undefined || ratio.bound === 'upper') return [];
  const { value: mean, bound } = ratio;
  const [ciLow, ciHigh] = Number.isNaN(ratio.ciLow) ? [mean, mean] : [ratio.ciLow, ratio.ciHigh];
  return [
    {
      cell,
      runs,
      measured: undefined,
      interval: { mean, ciLow, ciHigh, n, ...(bound && { isLowerBound: true }), ...(notInjected && { notInjected }) },
    },
  ];
}
