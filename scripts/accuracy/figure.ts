/*
 * The figure of the page "Accuracy": every row's simulated value against its measured one, on log axes, by role. Over twelve decades, a
 * factor of two is invisible, so a second panel shows the ratio of the two. Values beyond an axis are drawn at its end, and rows that were
 * measured as 0 are left out.
 *
 * A *row* compares one simulated value with its reference. Its *role* is `validation` (a held-out measurement), `calibration` (a
 * measurement that may have shaped the model) or `analytic` (a formula or another simulator).
 */

import { agreementByRole, percentText } from '../../src/report/accuracy.ts';
import type { Axis } from '../../src/report/figures/axis.ts';
import { drawChart, type Panel, type Plot } from '../../src/report/figures/chart.ts';
import { COLORS } from '../../src/report/figures/colors.ts';
import { CARD, lineAt, SOFT } from '../../src/report/figures/figure-frame.ts';
import { circleAt, pointKey } from '../../src/report/figures/marks.ts';
import { pageSheet } from '../../src/report/figures/plot-frame.ts';
import type { ReproduceRow, Role } from '../../src/run/result.ts';

const LOOKS: Readonly<Record<Role, { readonly color: string; readonly radius: number; readonly opacity: number }>> = {
  validation: { color: COLORS['member-2'].light, radius: 3.6, opacity: 1 },
  calibration: { color: COLORS['member-1'].light, radius: 2.4, opacity: 0.45 },
  analytic: { color: COLORS['member-3'].light, radius: 2.4, opacity: 0.55 },
};
const VALUE_TICKS = [
  ['0.001', 1e-3],
  ['1', 1],
  ['1000', 1e3],
  ['10⁶', 1e6],
  ['10⁹', 1e9],
] as const;
const RATIO_TICKS = [
  ['≤ ¼', 1 / 4],
  ['½', 1 / 2],
  ['1', 1],
  ['2', 2],
  ['4', 4],
] as const;

export function accuracyFigure(all: readonly ReproduceRow[], width?: number): string {
  const sheet = pageSheet(width);
  const roles = agreementByRole(all);
  // The strongest evidence is drawn last, on top.
  const rows = roles.toReversed().flatMap(({ role }) => all.filter((row) => row.role === role && row.measured > 0));
  const chart = {
    title: 'Simulated against measured',
    subtitle: 'one dot per row, in its own unit',
    keys: roles.map(({ role, rows }) => pointKey(`${role} (${rows})`, LOOKS[role].color, (x, y) => dotAt(x, y, role))),
    maxColumns: sheet.isNarrow ? 1 : 2,
    plotHeight: (plotWidth: number) => plotWidth,
    panels: [valuePanel(rows), ratioPanel(rows)],
  };
  return drawChart(chart, sheet);
}

/** A log axis from its first tick to its last. */
function logAxis(ticks: readonly (readonly [text: string, value: number])[], label: string): Axis {
  const ends = [ticks[0]![1], ticks.at(-1)![1]] as const;
  return { ends, label, isLogarithmic: true, ticks: () => ticks.map(([text, value]) => ({ text, value })) };
}

function valuePanel(rows: readonly ReproduceRow[]): Panel {
  return {
    x: logAxis(VALUE_TICKS, 'measured'),
    y: { ...logAxis(VALUE_TICKS, 'simulated'), hasGrid: true },
    marks: ({ left, right, top, bottom, x, y }) => [
      lineAt(left, bottom, right, top, SOFT),
      ...rows.map((row) => dotAt(x(row.measured), y(row.simulated), row.role)),
    ],
  };
}

/** One column per role, in which its rows stand side by side. */
function ratioPanel(rows: readonly ReproduceRow[]): Panel {
  const roles = agreementByRole(rows);
  const ticks = roles.map(({ role, errors }, value) => ({
    value,
    text: `${role}\nworst ${percentText(errors!.worst)}`,
  }));
  const columnMarks = (role: Role, column: number, { x, y }: Plot): readonly string[] => {
    const own = rows.filter((row) => row.role === role);
    const offsetOf = (i: number): number => 0.84 * ((i + 0.5) / own.length - 0.5);
    return own.map((row, i) => dotAt(x(column + offsetOf(i)), y(row.simulated / row.measured), role));
  };
  return {
    x: { ends: [-0.5, roles.length - 0.5], label: '', ticks: () => ticks },
    y: { ...logAxis(RATIO_TICKS, 'simulated ÷ measured'), hasGrid: true, origin: 1 },
    marks: (plot) => roles.flatMap(({ role }, column) => columnMarks(role, column, plot)),
  };
}

function dotAt(x: number, y: number, role: Role): string {
  const { color, radius, opacity } = LOOKS[role];
  const look = opacity === 1 ? `stroke="${CARD}" stroke-width="0.8"` : `opacity="${opacity}"`;
  return circleAt(x, y, radius, `fill="${color}" ${look}`);
}
