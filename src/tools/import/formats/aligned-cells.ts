/*
 * Recovers the blank cells of a table that has spaces between its columns. When a line is split at spaces, a blank cell vanishes,
 * and the later cells move to the left.
 *
 * A *field* is a word or a phrase with its position in the line. A table is *aligned* if each field stands below exactly one
 * heading. The positions then show which cells are blank.
 *
 *     ms  m1  m2  m3
 *     m2  30      40      has the cells m2, 30, a blank and 40
 */

import type { Row } from '../../../cli/table.ts';
import type { LineText } from './table-rows.ts';
import { isTime } from './times.ts';

interface Field {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** A table's header, and the rows of values below it. */
export interface HeadedRows {
  readonly header: Row;
  readonly rows: readonly Row[];
}

/** Fields are phrases if at least two spaces separate the columns, and otherwise single words. */
const FIELD_PATTERNS = [/[^ ]+(?: [^ ]+)*/g, /[^ ]+/g];

/**
 * Puts each cell below its heading. Returns undefined if the table is not aligned.
 *
 * @param nameColumns how many names begin each row
 */
export function alignedCells(table: HeadedRows, nameColumns: number, lineText: LineText): HeadedRows | undefined {
  for (const pattern of FIELD_PATTERNS) {
    const [headings, ...rows] = [table.header, ...table.rows].map((row) => fieldsOf(row, lineText(row.line), pattern));
    if (headings === undefined || !rows.every((fields) => fields !== undefined)) continue;
    if (rows.some((fields) => fields.slice(0, nameColumns).some(({ text }) => text.includes(' ')))) continue;

    // The words above the names head no column of values. In a matrix, they are the corner, which may be blank.
    const namesEnd = rows.reduce((max, fields) => Math.max(max, fields[nameColumns - 1]?.end ?? 0), 0);
    const columns = headings.filter(({ start }) => start >= namesEnd);
    const aboveNames = headings.slice(0, headings.length - columns.length).map(({ text }) => text);
    const firstHeadings = nameColumns === 1 ? [aboveNames.join(' ')] : aboveNames;
    const values = rows.map((fields) => cellsBelow(columns, fields.slice(nameColumns)));
    if (columns.length === 0 || firstHeadings.length !== nameColumns || values.includes(undefined)) continue;
    return {
      header: { line: table.header.line, cells: [...firstHeadings, ...columns.map(({ text }) => text)] },
      rows: table.rows.map(({ line, cells }, i) => ({ line, cells: [...cells.slice(0, nameColumns), ...values[i]!] })),
    };
  }
  return undefined;
}

/** Undefined if the row's cells are not the words of its line, as with quotes, or if a phrase would hide a time. */
function fieldsOf({ cells }: Row, line: string, pattern: RegExp): readonly Field[] | undefined {
  const fields: Field[] = [];
  let wordCount = 0;
  for (const { 0: found, index } of line.matchAll(pattern)) {
    const words = cells.slice(wordCount, wordCount + found.split(' ').length);
    const text = words.join(' ');
    if (!isTime(text) && (isTime(words[0]) || words.filter(isTime).length > 1)) return undefined;
    fields.push({ text, start: index, end: index + found.length });
    wordCount += found.split(' ').length;
  }
  return wordCount === cells.length ? fields : undefined;
}

/** One cell for each column, followed by the remarks to the right of them. Undefined if a field has no column of its own. */
function cellsBelow(columns: readonly Field[], fields: readonly Field[]): readonly string[] | undefined {
  const cells = columns.map(() => '');
  for (const { text, start, end } of fields) {
    const index = columns.findIndex((column) => column.end > start);
    if (index < 0 && !isTime(text)) {
      cells.push(text);
      continue;
    }
    const overlaps = (column: Field | undefined): boolean => column !== undefined && column.start < end;
    if (!overlaps(columns[index]) || overlaps(columns[index + 1]) || cells[index] !== '') return undefined;
    cells[index] = text;
  }
  return cells;
}

/**
 * Restores the blank cells of a table with exactly one space after each cell, as a script prints it. Returns undefined if a row
 * would then have too many cells, or a time in a column of other things, since somebody may only have padded the numbers.
 */
export function singleSpacedCells({ header, rows }: HeadedRows, lineText: LineText): HeadedRows | undefined {
  const rowNames = new Set(rows.map(({ cells }) => cells[0]));
  const split = rows.map(({ line, cells }): Row => {
    const remaining = [...cells];
    const parts = lineText(line).trim().split(' ');
    // A cell in quotes may have spaces of its own.
    if (parts.filter((part) => part !== '').length !== cells.length) return { line, cells };
    return { line, cells: parts.map((part) => (part === '' ? '' : remaining.shift()!)) };
  });
  const withoutBlanks = split.filter(({ cells }) => !cells.includes(''));

  // In a pair list, a number is only padded if its spaces make it as wide as another in its column, with as many decimals.
  const shapeOf = (cell = ''): string => cell.replace(/[\d ]/g, '0');
  const shapes = header.cells.map((_, i) => new Set(withoutBlanks.map(({ cells }) => shapeOf(cells[i]))));
  const isPadded = ({ cells }: Row): boolean => {
    const column = cells.indexOf('');
    const next = cells.findIndex((cell, i) => i > column && cell !== '');
    if (column < 0 || !isTime(cells[next]) || rowNames.has(header.cells[column])) return false;
    return shapes[column]?.has(shapeOf(' '.repeat(next - column) + cells[next])) ?? false;
  };
  const restored = split.map((row, i) => (isPadded(row) ? rows[i]! : row));

  const mayHaveTimes = header.cells.map(
    (heading, i) => withoutBlanks.some(({ cells }) => isTime(cells[i])) || rowNames.has(heading),
  );
  const fits = ({ cells }: Row): boolean =>
    !cells.includes('') ||
    (cells.length <= header.cells.length && cells.every((cell, i) => !isTime(cell) || mayHaveTimes[i]));
  return restored.every(fits) ? { header, rows: restored } : undefined;
}
