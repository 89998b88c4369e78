/* Reads a *pair list*: a table of RTTs in which each row has two members and a time, such as `m1,m2,10ms`. */

import type { Row, Table } from '../../../cli/table.js';
import type { Caption } from './captions.js';
import {
  captionsOf,
  checkDecimalSeparators,
  checkNames,
  checkQuantity,
  isName,
  MEMBER_HEADING,
  PAIR_HINT,
  TableError,
} from './table-rows.js';
import type { Pair, TableCells } from './table-values.js';
import { timeColumn } from './time-column.js';
import { isMissing, isRateUnit, isTime, namesShortUnit } from './times.js';

/** Reads one pair per row. Any text splits at spaces, so with that separator all rows but one have to be pairs. */
export function readPairList(rows: readonly Row[], written: Table): TableCells | undefined {
  const isSpaceSeparated = written.separator === ' ';
  const isPair = ({ cells: [from, to, ...times] }: Row): boolean => isName(from) && isName(to) && times.some(isTime);
  const found = rows.filter(isPair);
  const known = new Set(found.flatMap(({ cells: [from, to] }) => [from, to]));
  // A line with two members but no time is not a heading.
  const hasMember = ({ cells: [from, to] }: Row): boolean =>
    isName(from) && isName(to) && (known.has(from) || known.has(to));
  // Nor is a line with a member and a time, even if its other name cannot be read.
  const isDamaged = ({ cells: [from, to, ...times] }: Row): boolean =>
    !isSpaceSeparated && (known.has(from) || known.has(to)) && times.some(isTime);
  const first = rows.findIndex((row) => isPair(row) || hasMember(row) || isDamaged(row));
  if (found.length === 0 || (isSpaceSeparated && found.length < rows.length - 1)) return undefined;
  // In a matrix, each row has one name and then times.
  const hasTime = ({ cells: [from, ...times] }: Row): boolean => isName(from) && times.some(isTime);
  if (found.length < rows.filter(hasTime).length / 2) return undefined;

  // It is a pair list. Find the column of the times and their unit, then read the rows.
  checkNames(rows, 2);
  const above = rows.slice(0, first);
  const heading = above.at(-1)?.cells ?? [];
  const { index: column, name, isDoubtful } = timeColumn(found, above.at(-1), isSpaceSeparated);
  const titles = above.slice(0, -1).flatMap(({ cells }) => cells);
  // Without a cell above the times, the row above them is a title.
  if (heading[column] === undefined) titles.push(heading[0] ?? '');
  // The next column may hold the unit, as in `m1,m2,940,Mbit/s`.
  const nextCell = found[0]!.cells[column + 1] ?? '';
  if (isRateUnit(nextCell)) titles.unshift(nextCell);
  checkQuantity(titles, heading[column] ?? '');
  checkDecimalSeparators(found.map((row) => ({ row, times: [row.cells[column] ?? ''] })));
  const pairs = rows.slice(first).flatMap((row): Pair[] => {
    const [from = '', to = ''] = row.cells;
    const time = row.cells[column];
    const { line } = row;
    const label = row.cells.slice(2).filter(isLabel).join();
    if (from === to && isName(from)) return [];
    if (isTime(time) && isName(from) && isName(to)) return [{ from, to, time, line, label }];
    const isRemark = !isTime(time) && !(isName(from) && isName(to));
    if (isRemark || (isMissing(time) && !hasMember(row))) return [];
    if (isMissing(time)) return [{ from, to, time: undefined, line }];
    throw new TableError(
      row,
      `expected two members and a time, found ${row.cells.map((cell) => `"${cell}"`).join(', ')}`,
      PAIR_HINT,
    );
  });
  const used = rows.filter((row) => isPair(row) || hasMember(row));
  const captions = captionsOf(written, rows[first]!.line, used).flatMap((caption) =>
    caption.line === above.at(-1)?.line ? lastCaptions(caption, { heading, column, isSpaceSeparated }) : caption,
  );
  const doubt = `the RTTs are read from ${name}, but another column has numbers too; give the right one the heading RTT`;
  const warnings = isDoubtful ? [{ line: found[0]!.line, text: doubt }] : [];
  return { pairs, captions, choices: name === undefined ? [] : [name], warnings };
}

/** A cell that tells the samples of a series apart: a timestamp, a weekday, or a numbered run. */
const SAMPLE_NAME =
  /\d[:/-]\d|^(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?$|^(?:run|sample|try|trial|round|day)[-_ ]?\d+$/i;

/** Whether a cell is a text such as `max` or `backup`. Rows with different labels are not one series. */
const isLabel = (cell: string): boolean => /^\p{L}/u.test(cell) && !SAMPLE_NAME.test(cell) && !isMissing(cell);

/** What the row directly above a list of pairs says. It may be a heading, or a title that happens to contain the separator. */
function lastCaptions(
  whole: Caption,
  { heading, column, isSpaceSeparated }: { heading: readonly string[]; column: number; isSpaceSeparated: boolean },
): readonly Caption[] {
  const ownCell = heading[column] ?? '';
  const hasEnds = heading.slice(0, 2).every((cell) => MEMBER_HEADING.test(cell));
  // In a title such as "Sites: eu, us", a part after a comma is no unit.
  if (ownCell === '' || (isSpaceSeparated && !hasEnds))
    return [{ ...whole, takesLoneUnit: namesShortUnit(heading[column] ?? heading[0] ?? '') }];

  // The headings of other columns of numbers say nothing about this column. With spaces, a heading may have several words.
  const text = isSpaceSeparated && column === 2 ? heading.slice(2).join(' ') : ownCell;
  return [
    { ...whole, text: heading.slice(0, 2).join(', '), takesLoneUnit: false },
    { ...whole, kind: 'heading', text },
  ];
}
