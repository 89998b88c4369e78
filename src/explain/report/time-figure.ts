/* The figure of `--x time`: the requests that each member received during the first replication of each cell, and who led. */

import type { LinePanel, PanelFigureSpec } from '../../report/line-figure.js';
import { STAR_NOTE } from '../../report/numbers.js';
import { missedFaultsOf } from '../../run/measuring/bounds.js';
import type { CellResult } from '../../run/sweep/cell.js';
import { sentences } from '../../words/list.js';
import type { Grid } from './grid.js';
import { limitPanels, nameBy } from './plotted.js';

const TITLE = 'Requests per second';

/** All panels are on one scale. */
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
      runs.some(isStarred) ? STAR_NOTE : '',
      panels.some(({ leaders }) => leaders === undefined) ? 'Runs of etcdsim 1.1.0 have not recorded who led.' : '',
    ),
  };
}
