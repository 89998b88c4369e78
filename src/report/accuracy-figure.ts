import { scaleLinear, scaleLog } from 'd3-scale';
import type { ReproduceRow, Role } from '../run/result.js';
import { agreementByRole, percentText } from './accuracy.js';
import { COLORS } from './colors.js';
import { CARD, GRID, lineAt, px, SOFT, svgDocument, textAt } from './figure-frame.js';
import { edgeOf, type Heading, headingHeight, headingParts, WIDTH } from './plot-frame.js';

const LOOKS: Readonly<Record<Role, { readonly color: string; readonly radius: number; readonly opacity: number }>> = {
  validation: { color: COLORS['member-2'].light, radius: 3.6, opacity: 1 },
  calibration: { color: COLORS['member-1'].light, radius: 2.4, opacity: 0.45 },
  analytic: { color: COLORS['member-3'].light, radius: 2.4, opacity: 0.55 },
};
const VALUE_DOMAIN = [1e-3, 1e9] as const;
const VALUE_TICKS = { '0.001': 1e-3, '1': 1, '1000': 1e3, '10⁶': 1e6, '10⁹': 1e9 };
const RATIO_DOMAIN = [1 / 4, 4] as const;
const RATIO_TICKS = { '≤ ¼': 1 / 4, '½': 1 / 2, '1': 1, '2': 2, '4': 4 };
/** Room for the ticks and the label of an axis, px. */
const AXIS_MARGIN = 58;

/** A square with the data, px. */
interface Panel {
  readonly left: number;
  readonly top: number;
  readonly size: number;
}

/**
 * Every row's simulated value against its measured one, on log axes, by role. Over twelve decades, a factor of two is invisible, so a
 * second panel shows the ratio of the two. Values beyond an axis are drawn at its end; rows that were measured as 0 are left out.
 */
export function accuracyFigure(all: readonly ReproduceRow[], width = WIDTH): string {
  const roles = agreementByRole(all);
  const heading: Heading = {
    width,
    title: 'Simulated against measured',
    yLabel: 'one dot per row, in its own unit',
    xLabel: '',
    keys: roles.map(({ role, rows }) => ({ name: `${role} (${rows})`, color: LOOKS[role].color, isMeasured: false })),
  };
  const isStacked = width < WIDTH;
  const edge = edgeOf(width);
  const size = (width - 2 * edge) / (isStacked ? 1 : 2) - AXIS_MARGIN - 8;
  const first: Panel = { left: edge + AXIS_MARGIN, top: headingHeight(heading) + 18, size };
  const second = isStacked
    ? { ...first, top: first.top + size + AXIS_MARGIN + 12 }
    : { ...first, left: width - edge - size };
  // The strongest evidence is drawn last, on top.
  const rows = roles.toReversed().flatMap(({ role }) => all.filter((row) => row.role === role && row.measured > 0));
  return svgDocument({ width, height: second.top + size + AXIS_MARGIN + 6, title: heading.title }, [
    ...headingParts(heading),
    ...valuePanel(rows, first),
    ...ratioPanel(rows, second),
  ]);
}

function valuePanel(rows: readonly ReproduceRow[], panel: Panel): readonly string[] {
  const { left, top, size } = panel;
  const x = scaleLog(VALUE_DOMAIN, [left, left + size]).clamp(true);
  const y = scaleLog(VALUE_DOMAIN, [top + size, top]).clamp(true);
  return [
    ...yAxis(panel, VALUE_TICKS, y, 'simulated'),
    ...Object.entries(VALUE_TICKS).map(([text, value]) => labelBelow(panel, x(value), text)),
    labelBelow(panel, left + size / 2, 'measured', 2),
    lineAt(left, top + size, left + size, top, SOFT),
    ...rows.map((row) => dot(row, x(row.measured), y(Math.max(row.simulated, VALUE_DOMAIN[0])))),
  ];
}

function ratioPanel(rows: readonly ReproduceRow[], panel: Panel): readonly string[] {
  const { left, top, size } = panel;
  const y = scaleLog(RATIO_DOMAIN, [top + size, top]).clamp(true);
  const roles = agreementByRole(rows);
  const columnWidth = size / roles.length;
  return [
    ...yAxis(panel, RATIO_TICKS, y, 'simulated ÷ measured'),
    lineAt(left, y(1), left + size, y(1), SOFT),
    ...roles.flatMap(({ role, errors }, column) => {
      const roleRows = rows.filter((row) => row.role === role);
      const x = scaleLinear(
        [0, roleRows.length],
        [left + column * columnWidth + 8, left + (column + 1) * columnWidth - 8],
      );
      const middle = left + (column + 0.5) * columnWidth;
      return [
        labelBelow(panel, middle, role),
        labelBelow(panel, middle, `worst ${percentText(errors!.worst)}`, 2),
        ...roleRows.map((row, i) => dot(row, x(i + 0.5), y(Math.max(row.simulated / row.measured, RATIO_DOMAIN[0])))),
      ];
    }),
  ];
}

function yAxis(
  { left, top, size }: Panel,
  ticks: Readonly<Record<string, number>>,
  y: (value: number) => number,
  label: string,
): readonly string[] {
  return [
    ...Object.entries(ticks).flatMap(([text, value]) => [
      lineAt(left, y(value), left + size, y(value), GRID),
      textAt(left - 8, y(value) + 4.5, text, { anchor: 'end', color: SOFT }),
    ]),
    textAt(left - 46, top + size / 2, label, { anchor: 'middle', color: SOFT, turn: -90 }),
  ];
}

function labelBelow({ top, size }: Panel, x: number, text: string, line = 1): string {
  return textAt(x, top + size + 4 + 19 * line, text, { anchor: 'middle', color: SOFT, size: 12 });
}

function dot({ role }: ReproduceRow, x: number, y: number): string {
  const { color, radius, opacity } = LOOKS[role];
  const look = opacity === 1 ? `stroke="${CARD}" stroke-width="0.8"` : `opacity="${opacity}"`;
  return `<circle cx="${px(x)}" cy="${px(y)}" r="${radius}" fill="${color}" ${look}/>`;
}
