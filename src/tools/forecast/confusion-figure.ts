import { sum } from 'd3-array';
import { STATES } from '../../model/forecast/features.ts';
import { COLORS } from '../../report/figures/colors.ts';
import { CARD, INK, px, SOFT, svgDocument, textAt } from '../../report/figures/figure-frame.ts';
import type { Evaluation } from './evaluation.ts';

const CELL = { width: 104, height: 66 } as const;
const LEFT = 128;
const TOP = 108;
const EDGE = 28;

/**
 * Draws the confusion matrix of a classifier of the leader's state: one row per true state, and one column per predicted state.
 * Darker cells hold a larger share of their row.
 */
export function confusionSvg({ name, scores }: Evaluation): string {
  const width = LEFT + CELL.width * STATES.length + EDGE;
  const height = TOP + CELL.height * STATES.length + EDGE;
  const parts = [
    textAt(EDGE, 42, name, { size: 19, bold: true }),
    textAt(EDGE, 66, 'rows: true state; columns: predicted state', { color: SOFT }),
  ];
  STATES.forEach((state, i) => {
    const column = LEFT + CELL.width * (i + 0.5);
    const row = TOP + CELL.height * (i + 0.5);
    parts.push(textAt(column, TOP - 12, state, { anchor: 'middle', color: SOFT }));
    parts.push(textAt(LEFT - 12, row + 4, state, { anchor: 'end', color: SOFT }));
  });
  scores.confusion.forEach((row, truth) => {
    const total = sum(row);
    row.forEach((count, predicted) => {
      const share = total === 0 ? 0 : count / total;
      const [x, y] = [LEFT + CELL.width * predicted, TOP + CELL.height * truth];
      const [centerX, centerY] = [x + CELL.width / 2 - 1, y + CELL.height / 2 - 1];
      const color = share > 0.6 ? CARD : INK;
      parts.push(
        `<rect x="${px(x)}" y="${px(y)}" width="${CELL.width - 2}" height="${CELL.height - 2}" rx="4" fill="${COLORS['member-1'].light}" fill-opacity="${(0.06 + share * 0.9).toFixed(2)}"/>`,
        textAt(centerX, centerY, `${Math.round(share * 1000) / 10} %`, {
          anchor: 'middle',
          size: 14,
          bold: true,
          color,
        }),
        textAt(centerX, centerY + 17, String(count), { anchor: 'middle', size: 12, color }),
      );
    });
  });
  return svgDocument({ width, height, title: `${name}: confusion matrix` }, parts);
}
