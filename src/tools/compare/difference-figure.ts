import { scaleLinear } from 'd3-scale';
import { groupBy } from '../../engine/index.js';
import { readableLabels } from '../../report/cells.js';
import { COLORS } from '../../report/colors.js';
import { boundSign, hasMissedFault, whyIncomparable } from '../../report/comparison-words.js';
import { cellLabel } from '../../report/difference-text.js';
import { GRID, INK, lineAt, px, SOFT, svgDocument, textAt, textWidth } from '../../report/figure-frame.js';
import { isIncomparable } from '../../run/judging/harm.js';
import type { DifferenceRow } from '../../run/result.js';
import { isSignificant } from '../../run/sweep/many-comparisons.js';

const PANEL = { width: 240, line: 17, head: 40, foot: 30, gap: 60 } as const;
const COLUMNS = 5;
/** Height of the title and the legend. */
const TOP = 84;
const LESS = COLORS['member-1'].light;
const MORE = COLORS['member-2'].light;
const NONE = SOFT;
const EDGE = 20;

/**
 * Paired differences of one metric, with one panel per cell and one line per value. A line has a dot and its interval,
 * in grey if the interval contains 0. Each panel has its own scale. Cells without any difference are left out.
 */
export function differenceFigure(rows: readonly DifferenceRow[], title: string): string {
  const all = groupBy(rows, cellLabel);
  const cells = new Map(
    [...all].filter(([, own]) =>
      own.some((row) => row.ciLow !== 0 || row.ciHigh !== 0 || isIncomparable(row) || hasMissedFault(row)),
    ),
  );
  if (cells.size === 0) return withoutDifference(title);
  const values = [...new Set(rows.map(({ value }) => value))];
  const panelHeight = PANEL.head + values.length * PANEL.line + PANEL.foot;
  const columns = Math.min(COLUMNS, cells.size);
  const panelRows = Math.ceil(cells.size / COLUMNS);
  const labelsWidth = Math.max(160, ...readableLabels(values).map((label) => 20 + textWidth(label, { size: 12 })));
  const panelsWidth = labelsWidth + columns * (PANEL.width + PANEL.gap);
  const omitted = all.size - cells.size;
  const heading =
    omitted === 0 ? title : `${title} (${omitted} of ${all.size} cells without any difference are omitted)`;
  const width = Math.max(panelsWidth, 2 * EDGE + textWidth(heading, { size: 17, bold: true }), 660);
  const totalHeight = TOP + panelRows * panelHeight;
  const panels = [...cells].map(([label, cell], i) => {
    const left = labelsWidth + (i % COLUMNS) * (PANEL.width + PANEL.gap);
    const top = TOP + Math.floor(i / COLUMNS) * panelHeight;
    return panel(label, cell, values, { left, top, hasLabels: i % COLUMNS === 0 });
  });
  return svgDocument({ width, height: totalHeight, title: heading }, [
    textAt(EDGE, 34, heading, { size: 17, bold: true }),
    LEGEND,
    ...panels,
  ]);
}

/** Scripts expect a file for each metric, whatever its values are. */
function withoutDifference(title: string): string {
  const width = 2 * EDGE + textWidth(title, { size: 17, bold: true });
  return svgDocument({ width, height: TOP, title }, [
    textAt(EDGE, 34, title, { size: 17, bold: true }),
    textAt(EDGE, 60, 'No difference in any cell.', { size: 12 }),
  ]);
}

const LEGEND = [
  ['less', LESS],
  ['more', MORE],
  ['not significant: the interval includes 0', NONE],
]
  .map(([text, color], i) => {
    const x = EDGE + i * 84;
    return (
      lineAt(x, 58, x + 26, 58, color!, 2) +
      `<circle cx="${x + 13}" cy="58" r="3.5" fill="${color}"/>` +
      textAt(x + 34, 62, text!, { size: 12, color: SOFT })
    );
  })
  .join('');

function panel(
  label: string,
  cell: readonly DifferenceRow[],
  values: readonly string[],
  { left, top, hasLabels }: { readonly left: number; readonly top: number; readonly hasLabels: boolean },
): string {
  const low = cell.reduce((least, row) => Math.min(least, row.ciLow), 0);
  const high = cell.reduce((most, row) => Math.max(most, row.ciHigh), 0);
  const x = scaleLinear()
    .domain(high > low ? [low, high] : [-1, 1])
    .nice(4)
    .range([left, left + PANEL.width]);
  const bottom = top + PANEL.head + values.length * PANEL.line;
  const format = x.tickFormat(4);
  const ticks = x
    .ticks(4)
    .map(
      (value) =>
        `<path d="M${px(x(value))},${px(top + PANEL.head - 4)}V${px(bottom)}" stroke="${value === 0 ? INK : GRID}"/>` +
        textAt(x(value), bottom + 14, format(value), { anchor: 'middle', size: 11, color: SOFT }),
    );
  const labels = readableLabels(values);
  const body = values.map((value, i) => {
    const y = top + PANEL.head + (i + 0.5) * PANEL.line;
    const name = hasLabels ? textAt(left - 10, y + 4, labels[i]!, { anchor: 'end', size: 12 }) : '';
    const row = cell.find((each) => each.value === value);
    if (row === undefined) return name;
    const color = !isSignificant(row) ? NONE : row.difference < 0 ? LESS : MORE;
    if (isIncomparable(row)) return name + textAt(left + 4, y + 4, whyIncomparable([row]), { size: 12, color: SOFT });
    if (boundSign(row) !== '')
      return name + textAt(x(row.difference), y + 4, boundSign(row).trim(), { anchor: 'middle', bold: true, color });
    return (
      `${name}<path d="M${px(x(row.ciLow))},${px(y)}H${px(x(row.ciHigh))}" stroke="${color}" stroke-width="2"/>` +
      `<circle cx="${px(x(row.difference))}" cy="${px(y)}" r="3.5" fill="${color}"/>`
    );
  });
  const [scenario, ...rest] = label.split(', ');
  return (
    textAt(left, top + 14, scenario + (cell.some(hasMissedFault) ? ' (a fault was not injected)' : ''), {
      size: 11,
      color: SOFT,
    }) +
    textAt(left, top + 29, rest.join(', '), { size: 12, bold: true }) +
    ticks.join('') +
    body.join('')
  );
}
