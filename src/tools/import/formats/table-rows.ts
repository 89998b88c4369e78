/*
 * What both layouts of an RTT table, the pair list and the matrix, have in common: the members' names, the errors about damaged
 * rows, and the rows that hold no values. Such a row is a *caption* (captions.ts).
 */

import { isErrorValue, type Row, type Table } from '../../../cli/table.ts';
import type { Caption } from './captions.ts';
import { isMissing, isTime, namesDeviation, otherUnitIn } from './times.ts';

/** A table before its cells were tidied or its columns reordered. */
export interface WrittenTable extends Table {
  readonly lineText: LineText;
  /** The lines of the rows that have a rule below them, such as Markdown's `|---|`. */
  readonly ruledLines: ReadonlySet<number>;
}

/** Returns the text of a line, by its number. */
export type LineText = (line: number) => string;

/** A name of a few words, such as `Washington DC` or `US East (Ohio)`. */
export const PLACE = /^\p{L}[\p{L}\d.-]*(?:,? \(?[\p{L}\d.-]+\)?){0,4}$/u;

export const MEMBER_HEADING = /^(?:from|to|source|src|target|destination|dest|dst|member|peer)$/i;

/** Whether a row begins with headings such as `from` and `to`. */
export const hasMemberHeadings = (cells: readonly string[]): boolean =>
  cells.length >= 2 && cells.slice(0, 2).every((cell) => MEMBER_HEADING.test(cell));

export const isSame = (name: string) => (other: string) => name.toLowerCase() === other.toLowerCase();

/** The header of a matrix is looked for in this many rows. */
export const MAX_HEADER_ROWS = 50;

/** What keeps a table from being understood. */
export class TableError extends Error {
  readonly line: number;
  readonly hint: string;

  constructor({ line }: Row, message: string, hint: string) {
    super(message);
    this.line = line;
    this.hint = hint;
  }
}

/** The table holds something other than times, such as bandwidths. */
export class OtherUnitError extends Error {}

/** @throws OtherUnitError if the titles, or the heading of the values, say that the numbers are not delays */
export function checkQuantity(titles: readonly string[], heading: string): void {
  const other = otherUnitIn([...titles, heading]);
  if (other !== undefined) throw new OtherUnitError(`a table whose heading, "${other}", does not name a unit of time`);
  if (namesDeviation(heading))
    throw new OtherUnitError(`a table whose heading, "${heading}", names a deviation, not an RTT`);
}

export const isName = (text = ''): boolean =>
  /^[a-zA-Z][\w.:/-]*$|^\d+(\.\d+){3}(:\d+)?$/.test(text) && !isMissing(text);

export const PAIR_HINT = 'a line of such a table: m1;m2;10.5';

/** A row as the line of text that it was before it was split into cells. */
function textOf({ cells }: Row, separator: string): string {
  return cells.filter((cell) => cell !== '').join(/[,;]/.test(separator) ? `${separator} ` : ' ');
}

/**
 * The titles, comments and remarks of a table.
 *
 * @param top the line of its heading, or else of its first values
 * @param used its rows of values
 */
export function captionsOf(
  { rows, comments, separator }: Table,
  top: number,
  used: readonly Row[],
): readonly Caption[] {
  const usedLines = new Set([top, ...used.map(({ line }) => line)]);
  const caption = (row: Row, kindAbove: Caption['kind']): Caption => {
    const kind = row.line < top ? kindAbove : 'remark';
    return { kind, text: textOf(row, separator), line: row.line, takesLoneUnit: kind === 'title' };
  };
  return [
    ...rows.filter(({ line }) => !usedLines.has(line)).map((row) => caption(row, 'title')),
    ...comments.map((row) => caption(row, 'comment')),
  ];
}

export const TIME_HINT = 'such as 10.5, 10,5 or 350us; numbers without a unit are milliseconds';

/** Refuses a row with a time whose member is a spreadsheet's error value. Such a row would pass for a title or a remark. */
export function checkNames(rows: readonly Row[], nameColumns: number): void {
  for (const row of rows) {
    const broken = row.cells.slice(0, nameColumns).find((cell) => isErrorValue(cell));
    if (broken === undefined || !row.cells.some(isTime)) continue;
    throw new TableError(row, `expected a member, found "${broken}"`, 'correct the formula in the spreadsheet');
  }
}

/** Refuses a table with both `.` and `,` in its numbers, since one of them may separate thousands. */
export function checkDecimalSeparators(
  rows: readonly { readonly row: Row; readonly times: readonly string[] }[],
): void {
  const signs = new Map<string, string>();
  for (const { row, times } of rows) {
    for (const time of times) {
      const sign = /\d([.,])\d/.exec(time)?.[1];
      if (sign !== undefined) signs.set(sign, signs.get(sign) ?? time);
      if (signs.size < 2) continue;
      throw new TableError(row, `expected one decimal sign, found ${[...signs.values()].join(' and ')}`, TIME_HINT);
    }
  }
}
