/*
 * Finds the header, the corner and the blank cells of a matrix that has spaces between its columns (matrix.ts).
 *
 * If the matrix is aligned, the positions show them (aligned-cells.ts). Otherwise, the *diagonal* does: the cells in which a
 * member's row meets its own column. A *placeholder* there is `-`, `0` or the like, and a *self-ping* is a very short time.
 */

import { greatest, min } from 'd3-array';
import type { Row } from '../../../cli/table.js';
import { alignedCells, blankCellError, type HeadedRows, rowsWithGaps } from './aligned-cells.js';
import { isName, isSame, type LineText, MAX_HEADER_ROWS } from './table-rows.js';
import { isMissing, isTime, isZero, timeUs } from './times.js';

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
  const aligned = alignedCells(written, 1, lineText);
  if (aligned !== undefined) {
    // A header that has lost its indentation may line up with the wrong columns.
    const isShifted = aligned.header.cells[0]!.split(' ').some(isRowName);
    if (!isShifted && hasEmptyDiagonal(aligned)) return aligned;
  }

  // The corner is one word, or else all words before the first member. The diagonal with more placeholders decides.
  const words = written.header.cells;
  const firstMember = Math.max(0, words.findIndex(isRowName));
  const lacksCorner = firstMember === 0 && !words.slice(1).some(isSame(words[0]!));
  const readings = (lacksCorner ? [0, 1] : [1, firstMember]).map((cornerWords): HeadedRows => {
    const cells = [words.slice(0, cornerWords).join(' '), ...words.slice(cornerWords)];
    return { header: { line: written.header.line, cells }, rows: written.rows };
  });
  const matrix = greatest(readings, (each) => diagonalOf(each).filter(isPlaceholder).length)!;
  checkShortRows(matrix, lineText);
  return matrix;
}

const isPlaceholder = (cell: string | undefined): boolean => cell !== undefined && (isMissing(cell) || isZero(cell));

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

/** A row may lack cells at its end, as in a lower triangle. Its cell on the diagonal shows whether it has lost an earlier one. */
function checkShortRows(matrix: HeadedRows, lineText: LineText): void {
  const { header, rows } = matrix;
  const isMemberColumn = (name: string, i: number): boolean =>
    rows.some(({ cells }) => isTime(cells[i]) || isSame(name)(cells[0]!));
  const width = header.cells.findLastIndex(isMemberColumn) + 1;
  const withGaps = rowsWithGaps(rows, lineText);
  const mayHaveSelfPings = hasEmptyDiagonal(matrix);
  for (const row of rows.filter(({ cells }) => cells.length < width)) {
    const diagonal = diagonalIndex(row, header);
    const endsAtDiagonal = row.cells.length <= diagonal + 1;
    if (!endsAtDiagonal && withGaps.includes(row)) throw blankCellError(row);
    if (!isTime(row.cells[diagonal]) || isZero(row.cells[diagonal])) continue;
    const endsInSelfPing = mayHaveSelfPings && endsAtDiagonal && !row.cells.slice(1).some(isPlaceholder);
    if (!endsInSelfPing) throw blankCellError(row);
  }
}
