import { readableLabels } from '../../report/cells.js';
import { COLORS } from '../../report/colors.js';
import { boundSign, hasMissedFault, whyIncomparable } from '../../report/comparison-words.js';
import { cellLabel } from '../../report/difference-text.js';
import { CARD, FILL, GRID, INK, px, SOFT, svgDocument, textAt, textWidth } from '../../report/figure-frame.js';
import { STAR_NOTE } from '../../report/numbers.js';
import { isIncomparable } from '../../run/judging/harm.js';
import type { DifferenceRow } from '../../run/result.js';
import { isSignificant } from '../../run/sweep/many-comparisons.js';
import { sentences } from '../../words/list.js';

const BOX = { width: 46, height: 17, gap: 26 } as const;
const HEAD = { size: 10, turn: -35 } as const;
/** Height and width of a rotated text, relative to its length: sine and cosine of the angle. */
const [UP, ACROSS] = [0.574, 0.819];
/** Number of cells side by side; further cells go into the next line. */
const MAX_COLUMNS = 30;
const TOP = 78;
const EDGE = 20;
const LESS = COLORS['member-1'].light;
const MORE = COLORS['member-2'].light;
/** How strong the colour is, from small to large differences. */
const OPACITIES = [0.1, 0.25, 0.48, 0.75, 1] as const;
/** The smallest difference for each colour, as a share of the baseline. */
const SHADE_THRESHOLDS = [0, 0.05, 0.15, 0.3, 0.6] as const;

const LEGEND =
  'In percent of the baseline (absolute where that is 0); blue: lower, orange: higher; "=": not significant.';

/**
 * All differences on one page. Each metric has a block, with one line per value and one box per cell. A box has the
 * difference in per cent of the baseline, or "=" on grey if it is not significant.
 *
 * @param rows of several metrics, in the order of the blocks
 */
export function differenceMap(rows: readonly DifferenceRow[], title: string): string {
  const prefix = commonPrefix([...new Set(rows.map(({ scenario }) => scenario))]);
  const legend = sentences(
    LEGEND,
    rows.some(isIncomparable) ? `"?": ${whyIncomparable(rows)}.` : '',
    rows.some(hasMissedFault) ? STAR_NOTE : '',
  );
  let y = TOP;
  let width = 2 * EDGE + Math.max(textWidth(title, { size: 17, bold: true }), textWidth(legend, { size: 12 }));
  const blocks: string[] = [];
  for (const metric of new Set(rows.map((row) => row.metric))) {
    const own = rows.filter((row) => row.metric === metric);
    const cells = [...new Set(own.map(cellLabel))];
    for (let from = 0; from < cells.length; from += MAX_COLUMNS) {
      const columns = cells.slice(from, from + MAX_COLUMNS);
      const { svg, right, bottom } = block(own, columns, { heading: `${metric} (${own[0]!.unit})`, prefix, top: y });
      blocks.push(svg);
      y = bottom + BOX.gap;
      width = Math.max(width, right + 20);
    }
  }
  return svgDocument({ width, height: y, title }, [
    textAt(EDGE, 34, title, { size: 17, bold: true }),
    textAt(EDGE, 56, legend, { size: 12, color: SOFT }),
    ...blocks,
  ]);
}

/** The scenario's name that all others begin with; empty if there is none. */
function commonPrefix(scenarios: readonly string[]): string {
  const shortest = scenarios.reduce((least, name) => (name.length < least.length ? name : least), scenarios[0] ?? '');
  return scenarios.length > 1 && scenarios.every((name) => name.startsWith(shortest)) ? shortest : '';
}

interface BlockPlace {
  readonly heading: string;
  readonly prefix: string;
  readonly top: number;
}

function block(rows: readonly DifferenceRow[], cells: readonly string[], { heading, prefix, top }: BlockPlace) {
  const values = [...new Set(rows.map(({ value }) => value))];
  const labels = readableLabels(values);
  const namesWidth = Math.max(160, ...labels.map((label) => 18 + textWidth(label, { size: 12 })));
  const left = (column: number): number => namesWidth + column * BOX.width;
  const names = cells.map((label) => headOf(label, prefix));
  const longest = names.reduce((most, { leaf }) => Math.max(most, textWidth(leaf, HEAD)), 0);
  // Rotated column headings must not overlap the block's heading and the names of the groups.
  const firstLine = top + 48 + longest * UP;
  const heads = names.flatMap(({ group, leaf }, i) => [
    textAt(left(i) + BOX.width / 2, firstLine - 6, leaf, HEAD),
    ...(group === names[i - 1]?.group || group === ''
      ? []
      : [
          textAt(left(i) + 4, top + 34, group, { size: 11, bold: true }),
          `<path d="M${px(left(i))},${px(top + 24)}V${px(firstLine + values.length * BOX.height)}" stroke="${GRID}"/>`,
        ]),
  ]);
  const lines = values.map((value, line) => {
    const y = firstLine + line * BOX.height;
    const boxes = cells.map((label, i) => {
      const row = rows.find((each) => each.value === value && cellLabel(each) === label);
      return row === undefined ? '' : box(row, left(i), y);
    });
    return textAt(namesWidth - 8, y + 13, labels[line]!, { anchor: 'end', size: 12 }) + boxes.join('');
  });
  return {
    svg: textAt(EDGE, top + 14, heading, { size: 13, bold: true }) + heads.join('') + lines.join(''),
    // The last rotated headings extend beyond the boxes.
    right: left(cells.length) + longest * ACROSS,
    bottom: firstLine + values.length * BOX.height,
  };
}

function box(row: DifferenceRow, x: number, y: number): string {
  const ratio = row.baselineMean === 0 ? Number.NaN : row.difference / row.baselineMean;
  const differs = isSignificant(row) && row.difference !== 0;
  const shade = Number.isNaN(ratio) ? 2 : SHADE_THRESHOLDS.findLastIndex((step) => Math.abs(ratio) >= step);
  const fill = differs ? (row.difference < 0 ? LESS : MORE) : FILL;
  const opacity = differs ? ` fill-opacity="${OPACITIES[shade]}"` : '';
  const color = differs && shade >= 3 ? CARD : differs ? INK : SOFT;
  const text = differs
    ? boundSign(row).trim() + signed(Number.isNaN(ratio) ? row.difference : ratio * 100)
    : isIncomparable(row)
      ? '?'
      : '=';
  return (
    `<rect x="${px(x + 0.5)}" y="${px(y + 0.5)}" width="${BOX.width - 1}" height="${BOX.height - 1}" fill="${fill}"${opacity}/>` +
    textAt(x + BOX.width / 2, y + 12.5, hasMissedFault(row) ? `${text}*` : text, {
      anchor: 'middle',
      size: 10.5,
      color,
    })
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
