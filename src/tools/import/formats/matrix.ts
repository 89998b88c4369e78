/*
 * Reads a table of RTTs that is a *matrix*. Its *header* names the targets, and each row below has a member's name and its RTTs to
 * them. The *corner* is the header's first cell, above the names of the rows.
 */

import type { Row } from '../../../cli/table.ts';
import { headerIndex, withCornerAndBlanks } from './aligned-matrix.ts';
import {
  captionsOf,
  checkDecimalSeparators,
  checkNames,
  checkQuantity,
  isName,
  isSame,
  MAX_HEADER_ROWS,
  PLACE,
  TableError,
  TIME_HINT,
  type WrittenTable,
} from './table-rows.ts';
import type { Pair, TableCells } from './table-values.ts';
import { isMissing, isTime, isZero } from './times.ts';

/** @returns undefined if the rows are not a matrix */
export function readMatrix(rows: readonly Row[], written: WrittenTable): TableCells | undefined {
  const isSpaceSeparated = written.separator === ' ';

  // The header is the first row with a name that also begins a later row.
  const indentation = (line: number): number => written.lineText(line).search(/[^ ]|$/);
  const firstWithName = rows.slice(0, MAX_HEADER_ROWS).findIndex(({ line, cells }, i) => {
    const hasBlankCorner = isSpaceSeparated && indentation(line) > indentation(line + 1) && cells.every(isName);
    const names = cells.slice(hasBlankCorner ? 0 : 1).filter(isName);
    return names.length > 0 && rows.slice(i + 1).some(({ cells: [name = ''] }) => names.some(isSame(name)));
  });
  if (firstWithName < 0) return undefined;
  const top = isSpaceSeparated ? headerIndex(rows, firstWithName) : firstWithName;

  // Find the rows of this matrix, and the names of its columns.
  const header = rows[top]!;
  const later = rows.slice(top + 1);
  const second = secondHeaderIn(later, header.cells.slice(1));
  const own = later.filter(({ line }) => second === undefined || line < second.line);
  const mayBeMembers = header.cells.slice(isSpaceSeparated ? 0 : 1);
  const used = own.filter(
    ({ cells: [from = '', ...times] }) => isName(from) && (mayBeMembers.some(isSame(from)) || times.some(isTime)),
  );
  if (!used.some(({ cells }) => cells.slice(1).some(isTime))) return undefined;
  const matrix = isSpaceSeparated
    ? withCornerAndBlanks({ header, rows: used }, written.lineText)
    : { header, rows: used };
  const [corner = '', ...names] = matrix.header.cells;
  const all = matrix.rows.map((row): MatrixRow => ({ row, from: row.cells[0]!, times: row.cells.slice(1) }));
  checkNames(own, 1);
  checkQuantity(
    rows.slice(0, top).flatMap(({ cells }) => cells),
    corner,
  );

  // A name that already had a row of times begins another matrix with the same columns, such as one of jitter.
  const firstRows = new Map<string, MatrixRow>();
  const below: MatrixRow[] = [];
  let repeatedLine: number | undefined;
  for (const each of all) {
    const first = firstRows.get(each.from.toLowerCase());
    if (first === undefined) below.push(each);
    else if (first.times.join() !== each.times.join()) repeatedLine ??= each.row.line;
    if (first === undefined && each.times.some(isTime)) firstRows.set(each.from.toLowerCase(), each);
  }
  checkDecimalSeparators(below);

  // The captions between this matrix and the end of another one are about the other matrix.
  const ownEnd = below.at(-1)!.row.line;
  const otherEnd = rows.findLast(({ cells }) => cells.slice(1).some(isTime))!.line;
  const captions = captionsOf(written, header.line, used).filter(({ line }) => line < ownEnd || line > otherEnd);
  const secondNames = later.slice(own.length).flatMap(({ cells }) => cells.filter(isName));
  return {
    pairs: matrixCells(below, names),
    captions: [...captions, { kind: 'heading', text: corner, line: header.line, takesLoneUnit: true }],
    choices: [],
    warnings: repeatedLine === undefined ? [] : [{ line: repeatedLine, text: REPEATED_ROWS }],
    secondTable: second && { line: second.line, names: [...new Set(secondNames)] },
  };
}

const REPEATED_ROWS = 'the rows of the matrix repeat from here, with other values; the first rows count';

interface MatrixRow {
  readonly row: Row;
  readonly from: string;
  readonly times: readonly string[];
}

/** The header of a later matrix with other columns. Its rows would be read below the wrong names. */
function secondHeaderIn(rows: readonly Row[], firstNames: readonly string[]): Row | undefined {
  const known = new Set(
    [...firstNames, ...rows.map(({ cells: [name = ''] }) => name)].map((name) => name.toLowerCase()),
  );
  const filled = ({ cells }: Row): readonly string[] => cells.slice(1).filter((cell) => cell !== '');
  // A row above the first times belongs to the first header. It may give each column's region or address.
  const firstTimes = rows.findIndex(({ cells }) => cells.slice(1).some(isTime));
  return rows.find((row, i) => {
    const names = filled(row);
    if (i < firstTimes || names.length === 0 || !names.every((name) => isName(name) || PLACE.test(name))) return false;
    if (row.cells.every((cell, column) => column === 0 || cell === '' || isSame(cell)(firstNames[column - 1] ?? '')))
      return false;
    // Unlike a remark, a header has times below it, and either a known name or exactly one name for each column.
    const next = rows.slice(i + 1, i + 4).find(({ cells }) => cells.slice(1).some(isTime));
    if (next === undefined || new Set(names).size < names.length) return false;
    return names.some((name) => known.has(name.toLowerCase())) || names.length === filled(next).length;
  });
}

/** The cells of a matrix, without its diagonal. A 0 counts as missing. */
function matrixCells(below: readonly MatrixRow[], names: readonly string[]): readonly Pair[] {
  const hasTimes = names.map((_, i) => below.some(({ times }) => isTime(times[i])));
  // A name that heads another column begins another list there, such as one of maxima or of jitter.
  const labels = names.map((name, i) => (names.slice(0, i).some(isSame(name)) ? `column ${i}` : undefined));
  return below.flatMap(({ row, from, times }) =>
    Array.from({ length: Math.max(times.length, names.length) }, (_, i) => i).flatMap((i): Pair[] => {
      const to = names[i] ?? '';
      const time = times[i];
      const { line } = row;
      if (isSame(from)(to)) return [];
      if (isMissing(time) || isZero(time)) {
        const isMember = isName(to) && (hasTimes[i] || below.some((other) => isSame(other.from)(to)));
        return isMember ? [{ from, to, time: undefined, line }] : [];
      }
      // A column of remarks has no time at all.
      if (!isTime(time) && !hasTimes[i]) return [];
      if (to === '') {
        throw new TableError(
          row,
          `"${time}" is in column ${i + 2}, whose heading does not name a member`,
          'a decimal comma needs quotes, or semicolons between the columns',
        );
      }
      // Ignoring the rest of a heading such as `waw (us)` would read its times in the wrong unit.
      if (!isName(to)) {
        throw new TableError(
          row,
          `"${time}" is below the heading "${to}", which does not name a member`,
          "write only the member's name there; a unit belongs in the header's first cell, as in rtt_ms",
        );
      }
      if (!isTime(time)) throw new TableError(row, `expected a time from ${from} to ${to}, found "${time}"`, TIME_HINT);
      return [{ from, to, time, line, label: labels[i] }];
    }),
  );
}
