/*
 * Finds the header, the corner and the blank cells of a matrix that has spaces between its columns (matrix.ts).
 *
 * If the matrix is aligned, the positions show them (aligned-cells.ts). Otherwise, the *diagonal* does: the cells in which a
 * member's row meets its own column. A *placeholder* there is `-`, `0` or the like, and a *self-ping* is a very short time.
 */

import { greatest, min } from 'd3-array';
import type { Row } from '../../../cli/table.ts';
import { alignedCells, type HeadedRows, singleSpacedCells } from './aligned-cells.ts';
import { isName, isSame, type LineText, MAX_HEADER_ROWS, TableError } from './table-rows.ts';
import { isMissing, isTime, isZero, timeUs } from './times.ts';

/**
 * The index of the header. Between spaces, a title that mentions a member looks like one, so the row that names most members wins.
 *
 * @param first the index of the first row that names a member
 */
export function headerIndex(rows: readonly Row[], first: number): number {
  const valuesIndex = rows.findIndex((row, i) => i > first && hasMostlyValues(row));
  if (valuesIndex < 0 || valuesIndex > MAX_HEADER_ROWS) return first;
  const rowNames = new Set(rows.slice(valuesIndex).map(({ cells: [name = ''] }) => name.toLowerCase()));
  const countNames = ({ cells }: Row): number => cells.filter((cell) => rowNames.has(cell.toLowerCase())).length;
  const header = greatest(rows.slice(first, valuesIndex).reverse(), countNames)!;
  return countNames(header) > 0 ? rows.indexOf(header) : first;
}

function hasMostlyValues({ cells: [name, ...others] }: Row): boolean {
  return isName(name) && others.filter((cell) => isTime(cell) || isMissing(cell)).length > others.length / 2;
}

/**
 * Gives the header exactly one corner, and puts each cell below its member.
 *
 * @throws TableError if it is unclear which cells of a row are blank
 */
export function withCornerAndBlanks(written: HeadedRows, lineText: LineText): HeadedRows {
  const isRowName = (word: string): boolean => written.rows.some(({ cells: [name = ''] }) => isSame(name)(word));

  // Without positions, the corner that gives the best diagonal counts.
  const words = written.header.cells;
  const readings = cornerLengths(written, words.findIndex(isRowName)).map((cornerWords): HeadedRows => {
    const cells = [words.slice(0, cornerWords).join(' '), ...words.slice(cornerWords)];
    return withRestoredBlanks({ header: { line: written.header.line, cells }, rows: written.rows }, lineText);
  });
  const counted = greatest(readings, countFittingCells)!;

  // Positions are better evidence, unless the cells line up by chance, as they may if the header has lost its indentation.
  const aligned = alignedCells(written, 1, lineText);
  if (aligned !== undefined && hasEmptyDiagonal(aligned)) {
    const [corner = '', firstColumn = ''] = aligned.header.cells;
    const hasWrongCorner = corner.split(' ').some(isRowName) || !isName(firstColumn);
    const losesDiagonal =
      diagonalOf(aligned).includes('') && diagonalOf(counted).every(Boolean) && hasEmptyDiagonal(counted);
    if (!hasWrongCorner && !losesDiagonal) return aligned;
  }
  checkShortRows(counted);
  return counted;
}

/**
 * How many of the header's words may be its corner, the likeliest number first.
 *
 * @param firstMember the index of the first word that names a row; -1 if there is none
 */
function cornerLengths({ header: { cells: words }, rows }: HeadedRows, firstMember: number): readonly number[] {
  const isFirstWord = isSame(words[0]!);
  // A row with a time is no list of members.
  if (words.some(isTime) && firstMember === 0) return [1];
  if (firstMember === 0 && !words.slice(1).some(isFirstWord)) {
    // A member is in the corner only if its row has its RTTs to the others.
    return rows.some(({ cells }) => isFirstWord(cells[0]!) && cells.some(isTime)) ? [0, 1] : [0];
  }
  // A unit in brackets belongs to the corner, as in "RTT (ms)".
  const likeliest = /^[([]/.test(words[1] ?? '') ? 2 : 1;
  return [likeliest, Math.max(firstMember, likeliest)];
}

/** Takes two spaces for a blank cell, unless that moves an RTT onto the diagonal. */
function withRestoredBlanks(matrix: HeadedRows, lineText: LineText): HeadedRows {
  const restored = singleSpacedCells(matrix, lineText);
  if (restored === undefined || !hasEmptyDiagonal(restored)) return matrix;
  // A short RTT passes for a self-ping, but then the other rows have none.
  const diagonal = diagonalOf(restored);
  return diagonal.some(isMeasured) && !diagonal.every(isTime) ? matrix : restored;
}

/** How many cells on the diagonal are placeholders or self-pings. */
function countFittingCells(matrix: HeadedRows): number {
  const hasSelfPings = hasEmptyDiagonal(matrix);
  return diagonalOf(matrix).filter((cell) => isPlaceholder(cell) || (hasSelfPings && isTime(cell))).length;
}

const isPlaceholder = (cell: string | undefined): boolean => cell !== undefined && (isMissing(cell) || isZero(cell));

const isMeasured = (cell: string | undefined): boolean => isTime(cell) && !isZero(cell);

/** The index of a row's cell on the diagonal; 0 if its member has no column. */
function diagonalIndex({ cells: [name = ''] }: Row, header: Row): number {
  return header.cells.slice(1).findIndex(isSame(name)) + 1;
}

/** For each row, its cell on the diagonal, if it has one. */
function diagonalOf({ header, rows }: HeadedRows): readonly (string | undefined)[] {
  return rows.map((row) => row.cells.slice(1)[diagonalIndex(row, header) - 1]);
}

/** Whether each time on the diagonal is a self-ping: less than half of the shortest RTT between two members. */
function hasEmptyDiagonal(matrix: HeadedRows): boolean {
  const { header, rows } = matrix;
  const others = rows.flatMap((row) => {
    const diagonal = diagonalIndex(row, header);
    return row.cells.filter((cell, i) => i !== diagonal && !isZero(cell));
  });
  const shortestUs = min(others, (cell) => timeUs(cell)) ?? 0;
  return diagonalOf(matrix).every((cell) => !isTime(cell) || timeUs(cell)! < shortestUs / 2);
}

/**
 * A row may lack cells at its end, as in a lower triangle. But a time on its diagonal has moved there from the right, unless each
 * row has a time there.
 */
function checkShortRows(matrix: HeadedRows): void {
  const { header, rows } = matrix;
  const diagonal = diagonalOf(matrix);
  if (diagonal.every(isMeasured)) return;

  const isMemberColumn = (name: string, i: number): boolean =>
    rows.some(({ cells }) => isTime(cells[i]) || isSame(name)(cells[0]!));
  // A last column without times holds remarks, unless a row ends before its diagonal: the times may then have moved out of it.
  const endsEarly = rows.some((row) => row.cells.length <= diagonalIndex(row, header));
  const width = endsEarly ? header.cells.length : header.cells.findLastIndex(isMemberColumn) + 1;
  const shifted = rows.find(({ cells }, i) => cells.length < width && isMeasured(diagonal[i]));
  if (shifted === undefined) return;
  throw new TableError(
    shifted,
    'this row has fewer cells than the matrix has columns, and its spaces do not show which cells are blank',
    'write - in blank cells, or put commas between the columns',
  );
}
