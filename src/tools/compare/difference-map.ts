/*
 * `summary.svg` of `compare`: all differences on one page. Each metric has a panel, with one row per value and one box per cell. A box has
 * the difference in per cent of the baseline, or "=" on grey if it is not significant.
 *
 * A *value* is one of the compared alternatives, such as a balancer. A *cell* is a scenario with one combination of its other
 * varied settings.
 */

import { max, range } from 'd3-array';
import { isIncomparable } from '../../analysis/judging/harm.ts';
import { isSignificant } from '../../analysis/statistics/many-comparisons.ts';
import { boundSign, hasMissedFault, whyIncomparable } from '../../explain/sweep/comparison-words.ts';
import { cellLabel } from '../../explain/sweep/difference-text.ts';
import { readableLabels } from '../../report/cells.ts';
import { type Axis, columnAxis, rowAxis } from '../../report/figures/axis.ts';
import { drawChart, type Panel, type Plot } from '../../report/figures/chart.ts';
import { COLORS } from '../../report/figures/colors.ts';
import { CARD, FILL, GRID, INK, lineAt, SOFT, textAt, textWidth } from '../../report/figures/figure-frame.ts';
import { rectangleAt } from '../../report/figures/marks.ts';
import { pageSheet, WIDTH } from '../../report/figures/plot-frame.ts';
import { STAR_NOTE } from '../../report/numbers.ts';
import type { DifferenceRow } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';

const BOX = { width: 46, height: 17 } as const;
/** Number of cells side by side; further cells go into the next panel. */
const MAX_COLUMNS = 30;
/** A figure of the usual width has room for this many boxes of a readable size. */
const MIN_COLUMNS = 6;
/** Room above the boxes for the names of groups of cells, px. */
const GROUP_NAMES_HEIGHT = 16;
const LOWER_COLOR = COLORS['member-1'].light;
const HIGHER_COLOR = COLORS['member-2'].light;
/** How strong the colour is, from small to large differences. */
const OPACITIES = [0.1, 0.25, 0.48, 0.75, 1] as const;
/** The smallest difference for each colour, as a share of the baseline. */
const SHADE_THRESHOLDS = [0, 0.05, 0.15, 0.3, 0.6] as const;

const LEGEND =
  'In percent of the baseline (absolute where that is 0); blue: lower, orange: higher; "=": not significant.';

/** @param rows of several metrics, in the order of the panels */
export function differenceMap(rows: readonly DifferenceRow[], title: string): string {
  const subtitle = sentences(
    LEGEND,
    rows.some(isIncomparable) ? `"?": ${whyIncomparable(rows)}.` : '',
    rows.some(hasMissedFault) ? STAR_NOTE : '',
  );
  const byMetric = [...Map.groupBy(rows, ({ metric }) => metric).values()];
  const maxCells = max(byMetric, (own) => new Set(own.map(cellLabel)).size) ?? 0;
  const columns = Math.min(MAX_COLUMNS, Math.max(MIN_COLUMNS, maxCells));
  const values = [...new Set(rows.map(({ value }) => value))];
  const names = readableLabels(values);
  const sheet = pageSheet(Math.max(WIDTH, 90 + (max(names, (name) => textWidth(name)) ?? 0) + columns * BOX.width));
  const layout = {
    y: rowAxis(names, { rowHeight: BOX.height }, sheet),
    values,
    columns,
    prefix: commonPrefix([...new Set(rows.map(({ scenario }) => scenario))]),
  };

  const panels = byMetric.flatMap((own) => {
    const cells = [...new Set(own.map(cellLabel))];
    return range(0, cells.length, columns).map((from) => panelOf(own, cells.slice(from, from + columns), layout));
  });
  return drawChart({ title, subtitle, keys: [], panels }, sheet);
}

/** The scenario's name that all others begin with; empty if there is none. */
function commonPrefix(scenarios: readonly string[]): string {
  const shortest = scenarios.reduce((best, name) => (name.length < best.length ? name : best), scenarios[0] ?? '');
  return scenarios.length > 1 && scenarios.every((name) => name.startsWith(shortest)) ? shortest : '';
}

/** What all panels have in common. */
interface MapLayout {
  readonly y: Axis;
  /** The value of each row. */
  readonly values: readonly string[];
  /** The number of boxes that fill the width. */
  readonly columns: number;
  /** Left out of the scenarios' names. */
  readonly prefix: string;
}

/** @param rows of one metric */
function panelOf(
  rows: readonly DifferenceRow[],
  cells: readonly string[],
  { y, values, columns, prefix }: MapLayout,
): Panel {
  const heads = cells.map((label) => headOf(label, prefix));
  const marks = (plot: Plot): readonly string[] => {
    const parts: string[] = [];
    for (const [column, { group }] of heads.entries()) {
      if (group === '' || group === heads[column - 1]?.group) continue;
      const left = plot.x(column - 0.5);
      parts.push(
        textAt(left + 4, plot.top - 5, group, { size: 11, bold: true }),
        lineAt(left, plot.top - GROUP_NAMES_HEIGHT, left, plot.bottom, GRID),
      );
    }
    for (const row of rows) {
      const column = cells.indexOf(cellLabel(row));
      if (column >= 0) parts.push(box(row, { column, line: values.indexOf(row.value) }, plot));
    }
    return parts;
  };
  const x = columnAxis(
    range(columns).map((column) => heads[column]?.leaf ?? ''),
    '',
  );
  const above = heads.some(({ group }) => group !== '') ? GROUP_NAMES_HEIGHT : 0;
  return { title: `${rows[0]!.metric} (${rows[0]!.unit})`, x, y, room: { above }, marks };
}

function box(
  row: DifferenceRow,
  { column, line }: { readonly column: number; readonly line: number },
  { x, y }: Plot,
): string {
  const ratio = row.baselineMean === 0 ? Number.NaN : row.difference / row.baselineMean;
  const differs = isSignificant(row) && row.difference !== 0;
  const shade = Number.isNaN(ratio) ? 2 : SHADE_THRESHOLDS.findLastIndex((step) => Math.abs(ratio) >= step);
  const fill = differs ? (row.difference < 0 ? LOWER_COLOR : HIGHER_COLOR) : FILL;
  const opacity = differs ? ` fill-opacity="${OPACITIES[shade]}"` : '';
  const color = differs && shade >= 3 ? CARD : differs ? INK : SOFT;
  const text = differs
    ? boundSign(row).trim() + signed(Number.isNaN(ratio) ? row.difference : ratio * 100)
    : isIncomparable(row)
      ? '?'
      : '=';
  const bounds = {
    x: [x(column - 0.5) + 0.5, x(column + 0.5) - 0.5],
    y: [y(line - 0.5) + 0.5, y(line + 0.5) - 0.5],
  } as const;
  const look = { anchor: 'middle', size: 10.5, color };
  return (
    rectangleAt(bounds, `fill="${fill}"${opacity}`) +
    textAt(x(column), y(line) + 4, hasMissedFault(row) ? `${text}*` : text, look)
  );
}

/** A signed whole number, or one decimal for values that would be rounded to 0. */
function signed(value: number): string {
  const size = Math.abs(value);
  const text = size >= 0.95 ? Math.round(size).toString() : size < 0.05 ? '<0.1' : size.toFixed(1);
  return `${value < 0 ? '−' : '+'}${text}`;
}

/** With the prefix `balancers`, `balancers-zones, faults crash leader` becomes `crash leader` in the group `zones`. */
function headOf(label: string, prefix: string): { readonly group: string; readonly leaf: string } {
  const [scenario, ...axes] = label.split(', ');
  const own = scenario!.startsWith(prefix) ? scenario!.slice(prefix.length).replace(/^-/, '') : scenario!;
  const leaf = axes.at(-1)?.startsWith('faults ') ? axes.pop()!.slice('faults '.length) : '';
  const group = [own, ...axes].filter((piece) => piece !== '').join(', ');
  // Without faults the group has one column, which is too narrow for a horizontal name.
  return leaf === '' ? { group: '', leaf: group } : { group: group === '' ? scenario! : group, leaf };
}
