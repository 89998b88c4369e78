/*
 * Tells prose from a damaged table. Almost any text splits into cells, so the table reader fails on many notes and READMEs.
 * This test is used only after such a failure, and never keeps a file from being read.
 */

import { type Row, type Table, tablesIn } from '../../../cli/table.ts';
import type { ParsedInput } from '../parsed-input.ts';
import { hasMemberHeadings, isName } from './table-rows.ts';
import { isMissing, isTime } from './times.ts';

/** Whether a text has no table in it, and fewer than half of its lines look like rows, whatever the separator is. */
export function looksLikeProse(text: string): boolean {
  for (const table of tablesIn(text))
    if (containsTable(table) || countTableRows(table) >= table.rows.length / 2) return false;
  return true;
}

/** Whether there are headings such as `from` and `to`, or rows of names and times, however much text surrounds them. */
function containsTable({ rows, separator }: Table): boolean {
  const timed = rows.filter((row) => row.cells.length > 2 && isName(row.cells[0]) && hasMostlyValues(row));
  // One short sentence may split like such a row.
  return rows.some(({ cells }) => hasMemberHeadings(cells)) || timed.length > (separator === ' ' ? 1 : 0);
}

const isValue = (cell: string): boolean => isTime(cell) || (cell !== '' && isMissing(cell));

const hasMostlyValues = ({ cells: [, ...others] }: Row): boolean =>
  others.length > 0 && others.filter(isValue).length >= others.length / 2;

/** A row of a table consists mostly of values, or has a *shape* in common with another row: its width and a value's column. */
function countTableRows({ rows, separator }: Table): number {
  const shapesOf = ({ cells }: Row): readonly string[] => {
    const shapes = cells.flatMap((cell, i) => (i > 0 && isValue(cell) ? [`value ${i} of ${cells.length}`] : []));
    // A sentence has spaces between its commas, so cells of single words need no value.
    const hasSingleWords = separator !== ' ' && cells.length > 1 && cells.every((cell) => !cell.includes(' '));
    return hasSingleWords ? [...shapes, `${cells.length} words`] : shapes;
  };
  const byShape = Map.groupBy(rows.flatMap(shapesOf), (shape) => shape);
  return rows.filter((row) => hasMostlyValues(row) || shapesOf(row).some((shape) => byShape.get(shape)!.length > 1))
    .length;
}

/** What `import` reports about prose that it does not use. @param cause why the table reader failed at this line */
export function unusedProse(source: string, line: number, cause: string): readonly ParsedInput[] {
  return [
    { kind: 'unused', source, why: 'it looks like prose' },
    {
      kind: 'gap',
      source,
      warning: `${source}:${line}: left out this file, which looks like prose; as a table of RTTs, it fails: ${cause}`,
    },
  ];
}
