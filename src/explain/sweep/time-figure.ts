/*
 * The figures of `--x time`, from the first replication of each cell: the chosen metric with the faults shaded, or else the requests
 * that each member received, and who led.
 *
 * An asterisk marks a run in which a planned fault was not injected.
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { spansWideRange } from '../../report/figures/axis.ts';
import type { LinePanel, PanelFigureSpec } from '../../report/figures/line-figure.ts';
import { missedFaultsOf } from '../../run/measuring/bounds.ts';
import { declarationOf } from '../../run/measuring/metrics.ts';
import { pointsOf } from '../../run/measuring/outcomes.ts';
import { pathsSetBy } from '../../scenario/sweep/cases.ts';
import { sentences } from '../../words/list.ts';
import { figureTitle } from '../report/metric-words.ts';
import { titleIn } from '../report/successful-latency.ts';
import { cdfRoles, type FigureLayout } from './figure-layout.ts';
import type { Grid } from './grid.ts';
import { unansweredText } from './latency-cdf.ts';
import { limitPanels, nameBy, starNoteOf } from './plotted.ts';

const TITLE = 'Requests per second';

/** The request rate of each member over time, with one panel per cell. All panels share a scale. */
export function timeFigure({ axes, cells, metric }: Grid): PanelFigureSpec | undefined {
  const titleOf = nameBy(axes.filter(({ values }) => values.length > 1));
  const runs = cells.filter(({ requestRates }) => requestRates !== undefined);
  if (runs.length === 0) return undefined;
  const isStarred = (run: CellResult): boolean => missedFaultsOf(run, metric).length > 0;
  const panelOf = (run: CellResult): LinePanel => {
    const { stepSec, members, leaders } = run.requestRates!;
    const series = Object.entries(members).map(([name, rates]) => ({
      name,
      points: rates.map((rate, i) => [(i + 1) * stepSec, rate] as const),
    }));
    return { title: titleOf(run) + (isStarred(run) ? '*' : ''), series, leaders };
  };
  const { panels, note } = limitPanels(runs.map(panelOf));
  return {
    title: TITLE,
    aside: 'by member, over time',
    xLabel: 'Time',
    xUnit: 's',
    xEnds: [0],
    yLabel: TITLE,
    panels,
    isShared: true,
    note: sentences(
      note,
      starNoteOf(runs),
      panels.some(({ leaders }) => leaders === undefined) ? 'etcdsim 1.1.0 did not record which member led.' : '',
    ),
  };
}

/** Each cell is a line. Cells with different faults get different panels, unless the user puts them into one. */
export function metricTimeFigure(grid: Grid, metric: string, layout: FigureLayout): PanelFigureSpec {
  const runs = grid.cells.filter(({ outcomes }) => outcomes !== undefined);
  const faultAxes = grid.scenario.axes.filter(
    (axis) => axis.path !== layout.series && pathsSetBy(axis).some((path) => path.startsWith('faults')),
  );
  const { series } = cdfRoles(
    grid.axes.filter(({ path }) => !faultAxes.some((axis) => axis.path === path)),
    layout,
    grid.compared?.path,
  );
  const isStarred = (run: CellResult): boolean => missedFaultsOf(run, metric).length > 0;

  const panelOf = ([title, panelRuns]: readonly [string, readonly CellResult[]]): LinePanel => {
    const faults = new Map(
      panelRuns.flatMap(({ outcomes }) => outcomes!.faults).map((each) => [`${each.name} ${each.fromSec}`, each]),
    );
    const lines = panelRuns.map((run) => {
      const points = pointsOf(run.outcomes!, metric);
      return {
        name: nameBy(series ? [series] : [])(run),
        points,
        starred: isStarred(run) ? points.slice(-1).map(([sec]) => sec) : [],
      };
    });
    return { title, series: lines, faults: [...faults.values()].sort((a, b) => a.fromSec - b.fromSec) };
  };
  const panelAxes = grid.axes.filter((axis) => axis !== series && axis.values.length > 1);
  const { panels, note } = limitPanels([...Map.groupBy(runs, nameBy(panelAxes))].map(panelOf));

  const quantity = figureTitle(metric, titleIn(grid.cells, metric));
  const isLatency = declarationOf(metric)?.unit === 'ms';
  const values = runs.flatMap(({ outcomes }) => pointsOf(outcomes!, metric).map(([, value]) => value));
  return {
    title: `${quantity}, over time`,
    xLabel: metric === 'throughput' ? 'Time' : 'Send time',
    xUnit: 's',
    xEnds: [0, ...runs.map(({ outcomes }) => outcomes!.endSec)],
    yLabel: `${quantity} (${isLatency ? 'ms' : '/s'})`,
    isYLogarithmic: layout.log?.includes('y') ?? (isLatency && spansWideRange(values)),
    panels,
    isShared: true,
    hasLegend: true,
    note: sentences('Each line is one run.', isLatency ? unansweredText(runs) : '', note, starNoteOf(runs)),
  };
}
