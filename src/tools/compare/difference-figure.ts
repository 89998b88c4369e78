/*
 * The figure of `compare` for one metric: its paired differences, with one panel per cell and one row per value. A row has a dot and its
 * interval, in grey if the interval contains 0. Each panel has its own scale. Cells without any difference are left out.
 *
 * A *value* is one of the compared alternatives, such as a balancer, and its difference is from the baseline value. A *cell* is
 * a scenario with one combination of its other varied settings.
 */

import { max } from 'd3-array';
import { isIncomparable } from '../../analysis/judging/harm.ts';
import { isSignificant } from '../../analysis/statistics/many-comparisons.ts';
import { boundSign, hasMissedFault, whyIncomparable } from '../../explain/sweep/comparison-words.ts';
import { cellLabel } from '../../explain/sweep/difference-text.ts';
import { readableLabels } from '../../report/cells.ts';
import { type Axis, rowAxis, TICK_FONT, valueAxis } from '../../report/figures/axis.ts';
import { drawChart, type Panel, type Plot } from '../../report/figures/chart.ts';
import { COLORS } from '../../report/figures/colors.ts';
import { SOFT, textAt, textWidth } from '../../report/figures/figure-frame.ts';
import { circleAt, pointKey } from '../../report/figures/marks.ts';
import { pageSheet, WIDTH } from '../../report/figures/plot-frame.ts';
import { whisker } from '../../report/figures/whisker.ts';
import type { DifferenceRow } from '../../run/result.ts';

const PANEL_WIDTH = 290;
const MAX_COLUMNS = 5;
const LOWER_COLOR = COLORS['member-1'].light;
const HIGHER_COLOR = COLORS['member-2'].light;
const LEGEND = { less: LOWER_COLOR, more: HIGHER_COLOR, 'not significant: the adjusted interval includes 0': SOFT };

export function differenceFigure(rows: readonly DifferenceRow[], title: string): string {
  const all = [...Map.groupBy(rows, cellLabel)];
  const cells = all.filter(([, own]) =>
    own.some((row) => row.ciLow !== 0 || row.ciHigh !== 0 || isIncomparable(row) || hasMissedFault(row)),
  );
  // Scripts expect a file for each metric, whatever its values are.
  if (cells.length === 0)
    return drawChart({ title, subtitle: 'No difference in any cell.', keys: [], panels: [] }, pageSheet());

  const values = [...new Set(rows.map(({ value }) => value))];
  const names = readableLabels(values);
  const width = 70 + max(names, (name) => textWidth(name))! + Math.min(MAX_COLUMNS, cells.length) * PANEL_WIDTH;
  const sheet = pageSheet(Math.max(WIDTH, width));
  const y = rowAxis(names, { rowHeight: 17 }, sheet);
  const omitted = all.length - cells.length;
  const chart = {
    title,
    note: omitted === 0 ? '' : `${omitted} of ${all.length} cells without any difference are omitted.`,
    keys: Object.entries(LEGEND).map(([name, color]) => pointKey(name, color, (x, y) => dotAt(x, y, color))),
    maxColumns: MAX_COLUMNS,
    panels: cells.map(([label, own]) => panelOf(label, own, { y, values })),
  };
  return drawChart(chart, sheet);
}

/** @param values the value of each row of `y` */
function panelOf(
  label: string,
  rows: readonly DifferenceRow[],
  { y, values }: { readonly y: Axis; readonly values: readonly string[] },
): Panel {
  const x = valueAxis([], {
    label: '',
    includes: rows.flatMap(({ ciLow, ciHigh, difference }) => [ciLow, ciHigh, difference]),
  });
  const rowMarks = (row: DifferenceRow, plot: Plot): string => {
    const at = plot.y(values.indexOf(row.value));
    if (isIncomparable(row))
      return textAt(plot.left + 4, at + 4, whyIncomparable([row]), { ...TICK_FONT, color: SOFT });
    let color: string = row.difference < 0 ? LOWER_COLOR : HIGHER_COLOR;
    if (!isSignificant(row)) color = SOFT;
    const bound = boundSign(row).trim();
    if (bound !== '') return textAt(plot.x(row.difference), at + 4, bound, { anchor: 'middle', bold: true, color });
    const interval = whisker([row.ciLow, row.ciHigh], color, {
      axis: x.ends,
      scale: plot.x,
      at,
      direction: 'horizontal',
    });
    return interval + dotAt(plot.x(row.difference), at, color);
  };
  const title = rows.some(hasMissedFault) ? `${label} (a fault was not injected)` : label;
  return { title, x, y, room: { right: 36 }, marks: (plot) => rows.map((row) => rowMarks(row, plot)) };
}

function dotAt(x: number, y: number, color: string): string {
  return circleAt(x, y, 3.5, `fill="${color}"`);
}
