/* Explains why a text that is evidently meant as a table of RTTs was not read. */

import { type Row, tablesIn } from '../../../cli/table.ts';
import type { NearMiss } from './format.ts';
import { isTime } from './times.ts';

/** Such as `a ↔ b`, `a -> b`, `Paris to Rome`, `a/b` or `m1-m2`. */
const TWO_NAMES = /^[\p{L}\d][^↔→⇄<>]*?(?:[↔→⇄⟷⇔–—/]|<?[-=]+>|<>| - | to )\s*[\p{L}\d]|^[a-z]+-?\d+[-_:][a-z]+-?\d+$/iu;

const hasTime = ({ cells }: Row): boolean => cells.slice(1).some(isTime);

/** Looks for a layout that people use, but that `import` does not read. */
export function unsupportedLayoutIn(text: string): NearMiss | undefined {
  for (const { rows, comments } of tablesIn(text)) {
    const withTimes = rows.filter(hasTime);
    if (withTimes.length === 0 || withTimes.length < rows.length / 2) continue;

    const rowNames = new Set(withTimes.map(({ cells: [name = ''] }) => name.toLowerCase()));
    const namesRow = (cell: string): boolean => !isTime(cell) && rowNames.has(cell.toLowerCase());
    const header = comments.findLast(({ line, cells }) => line < withTimes[0]!.line && cells.slice(1).some(namesRow));
    if (header !== undefined) {
      return {
        line: header.line,
        why: 'the header begins with #, so it is a comment, and the matrix has no column names',
        hint: 'begin the header with a word instead of #, as in: ms,m1,m2,m3',
      };
    }

    const pairCells = withTimes.map(({ cells }) => cells.find((cell) => /\p{L}/u.test(cell) && TWO_NAMES.test(cell)));
    if (pairCells.every((cell) => cell !== undefined)) {
      return {
        line: withTimes[0]!.line,
        why: `"${pairCells[0]}" has both members in one cell`,
        hint: 'give each member a column of its own, as in: m1,m2,10ms',
      };
    }
  }
  return undefined;
}
