/* Reads a *pair list*: a table of RTTs in which each row has two members and a time, such as `m1,m2,10ms`. */

import type { Row } from '../../../cli/table.ts';
import { alignedCells, singleSpacedCells } from './aligned-cells.ts';
import type { Caption } from './captions.ts';
import { isRankHeading, rankIn, withOnePercentile } from './percentiles.ts';
import {
  captionsOf,
  checkDecimalSeparators,
  checkNames,
  checkQuantity,
  hasMemberHeadings,
  isName,
  type LineText,
  PAIR_HINT,
  TableError,
  type WrittenTable,
} from './table-rows.ts';
import type { Pair, TableCells } from './table-values.ts';
import { timeColumn } from './time-column.ts';
import { isMissing, isTime, namesShortUnit } from './times.ts';

const hasTwoNames = ({ cells: [from, to] }: Row): boolean => isName(from) && isName(to);
const isPair = (row: Row): boolean => hasTwoNames(row) && row.cells.slice(2).some(isTime);

/** @returns undefined if the rows are not a pair list */
export function readPairList(given: readonly Row[], written: WrittenTable): TableCells | undefined {
  const isSpaceSeparated = written.separator === ' ';
  const known = new Set(given.filter(isPair).flatMap(({ cells }) => cells.slice(0, 2)));
  const first = firstPairIndex(given, known, isSpaceSeparated);
  if (first === undefined) return undefined;

  // Find the column of the times.
  checkNames(given, 2);
  const rows = isSpaceSeparated ? withCellsInColumns(given, first, written.lineText) : given;
  const found = rows.filter(isPair);
  const header = rows[first - 1];
  const heading = header?.cells ?? [];
  const { index: column, name, isDelay, isDoubtful } = timeColumn(found, header, isSpaceSeparated);

  // Check that its numbers are times. Without a cell above them, the header is a title.
  const titles = rows.slice(0, Math.max(0, first - 1)).flatMap(({ cells }) => cells);
  if (heading[column] === undefined) titles.push(heading[0] ?? '');
  // Notes often have Markdown tables of hosts and the like. There, each heading counts unless the column clearly holds delays.
  if (!isDelay && written.ruledLines.has(header?.line ?? 0)) titles.push(...heading);
  checkQuantity(titles, heading[column] ?? '');
  checkDecimalSeparators(found.map((row) => ({ row, times: [row.cells[column] ?? ''] })));

  // Read the rows, and the texts around them.
  const rankColumn = heading.findIndex((cell, i) => i >= 2 && i !== column && isRankHeading(cell));
  const all = rows.slice(first).flatMap((row) => pairIn(row, { column, rankColumn, known }) ?? []);
  const { pairs, choices, warnings } = withOnePercentile(all);
  const used = rows.filter((row) => isPair(row) || hasMember(row, known));
  const captions = captionsOf(written, rows[first]!.line, used).flatMap((caption) =>
    caption.line === header?.line
      ? lastCaptions(caption, { heading, column, isSpaceSeparated, pairs: found })
      : caption,
  );
  const doubt = `the RTTs are read from ${name}, but another column may hold them; give the right one the heading RTT`;
  return {
    pairs,
    captions,
    choices: name === undefined ? choices : [name, ...choices],
    warnings: isDoubtful ? [{ line: found[0]!.line, text: doubt }, ...warnings] : warnings,
  };
}

/** Whether a row has two names, of which one is `known` from a row with a time. Such a row is no heading. */
function hasMember(row: Row, known: ReadonlySet<string>): boolean {
  return hasTwoNames(row) && row.cells.slice(0, 2).some((name) => known.has(name));
}

/** Where the pairs begin; undefined if the rows are not a pair list. @param known the names in the rows that have a time */
function firstPairIndex(
  rows: readonly Row[],
  known: ReadonlySet<string>,
  isSpaceSeparated: boolean,
): number | undefined {
  const pairCount = rows.filter(isPair).length;
  // In a matrix, each row has one name and then times.
  const hasTime = ({ cells: [from, ...times] }: Row): boolean => isName(from) && times.some(isTime);
  if (pairCount === 0 || pairCount < rows.filter(hasTime).length / 2) return undefined;

  // A row with a member and a time is no heading, even if its other name cannot be read.
  const isDamaged = ({ cells: [from = '', to = '', ...times] }: Row): boolean =>
    !isSpaceSeparated && (known.has(from) || known.has(to)) && times.some(isTime);
  const first = rows.findIndex((row) => isPair(row) || hasMember(row, known) || isDamaged(row));
  if (!isSpaceSeparated || hasMemberHeadings(rows[first - 1]?.cells ?? [])) return first;

  // Any text splits at spaces. Without headings such as `from` and `to`, all rows but one have to be pairs, with or without a time.
  const lacksTime = (row: Row): boolean =>
    hasMember(row, known) &&
    (row.cells.slice(2).every(isMissing) || row.cells.slice(0, 2).every((name) => known.has(name)));
  return rows.filter((row) => !isPair(row) && !lacksTime(row)).length > 1 ? undefined : first;
}

/**
 * Repairs what splitting at spaces has done to blank cells, and to headings of several words.
 *
 * @param first the index of the first pair
 */
function withCellsInColumns(rows: readonly Row[], first: number, lineText: LineText): readonly Row[] {
  // The words of a title may stand above the numbers by chance.
  const header = rows[first - 1];
  if (header === undefined || !(hasMemberHeadings(header.cells) || /\S {2}/.test(lineText(header.line).trim())))
    return rows;

  const below = rows.slice(first);
  const joined = {
    header: { line: header.line, cells: joinedHeadings(lineText(header.line).trim(), below) ?? header.cells },
    rows: below,
  };
  const table = alignedCells({ header, rows: below }, 2, lineText) ?? singleSpacedCells(joined, lineText) ?? joined;
  // A host's blank time to itself is no reason to doubt the first column, so that row stays as it was split.
  const isBlankSelfPing = ({ cells: [from, to, time] }: Row): boolean => from === to && time === '';
  const pairRows = table.rows.map((row, i) => (isBlankSelfPing(row) ? below[i]! : row));
  return [...rows.slice(0, first - 1), table.header, ...pairRows];
}

/** Matches the spaces between two headings, but not those in "RTT (ms)", "Mean deviation", "Std dev" and "Round-trip time". */
const BETWEEN_HEADINGS = / (?![([]|deviation|(?<=std\.? )dev|(?<=trip )time|(?<=round )trip)/i;

/** Splits a line into headings, some of which may have several words. Undefined if quotes already group them. */
function joinedHeadings(line: string, rows: readonly Row[]): readonly string[] | undefined {
  if (line.includes('"')) return undefined;
  const countRowsFor = (headings: readonly string[]): number =>
    rows.filter(({ cells }) => cells.length === headings.length).length;
  const words = line.split(/ +/);
  const phrases = line.split(/ {2,}/);
  if (phrases.length > 2 && countRowsFor(words) <= rows.length / 2) return phrases;
  return countRowsFor(words) > 0 ? words : words.join(' ').split(BETWEEN_HEADINGS);
}

interface PairColumns {
  /** The index of the times. */
  readonly column: number;
  /** The index of the column that says which percentile a row is; -1 if there is none. */
  readonly rankColumn: number;
  /** The names in the rows that have a time. */
  readonly known: ReadonlySet<string>;
}

/** @returns undefined for a remark, or for a host's time to itself @throws TableError if the row is damaged */
function pairIn(row: Row, { column, rankColumn, known }: PairColumns): Pair | undefined {
  const { line, cells } = row;
  const [from = '', to = ''] = cells;
  const time = cells[column];
  if (hasTwoNames(row)) {
    if (from === to) return undefined;
    if (isTime(time))
      return { from, to, time, line, label: cells.slice(2).filter(isLabel).join(), rank: rankIn(cells, rankColumn) };
    if (isMissing(time)) return hasMember(row, known) ? { from, to, time: undefined, line } : undefined;
  } else if (!isTime(time)) return undefined;
  const shown = cells.slice(0, MAX_SHOWN_CELLS).map((cell) => `"${cell}"`);
  if (cells.length > MAX_SHOWN_CELLS) shown.push('...');
  throw new TableError(row, `expected two members and a time, found ${shown.join(', ')}`, PAIR_HINT);
}

/** A paragraph of prose has hundreds of cells. */
const MAX_SHOWN_CELLS = 10;

/** A cell that tells the samples of a series apart: a timestamp, a weekday, or a numbered run. */
const SAMPLE_NAME =
  /\d[:/-]\d|^(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?$|^(?:run|sample|try|trial|round|day)[-_ ]?\d+$/i;

/** Whether a cell is a text such as `max` or `backup`. Rows with different labels are not one series. */
const isLabel = (cell: string): boolean => /^\p{L}/u.test(cell) && !SAMPLE_NAME.test(cell) && !isMissing(cell);

interface PairLayout {
  readonly heading: readonly string[];
  /** The index of the times. */
  readonly column: number;
  readonly isSpaceSeparated: boolean;
  /** The rows that have a time. */
  readonly pairs: readonly Row[];
}

/** What the row directly above a list of pairs says. It may be a heading, or a title that happens to contain the separator. */
function lastCaptions(whole: Caption, { heading, column, isSpaceSeparated, pairs }: PairLayout): readonly Caption[] {
  const ownCell = heading[column] ?? '';
  // In a title such as "Sites: eu, us", a part after a comma is no unit.
  if (ownCell === '' || (isSpaceSeparated && !hasMemberHeadings(heading)))
    return [{ ...whole, takesLoneUnit: namesShortUnit(heading[column] ?? heading[0] ?? '') }];

  // The headings of other columns say nothing about this column.
  const aboveNames: Caption = { ...whole, text: heading.slice(0, 2).join(', '), takesLoneUnit: false };
  const own: Caption = { ...whole, kind: 'heading', text: ownCell };
  if (!isSpaceSeparated || column > 2) return [aboveNames, own];

  // With spaces, the later words belong to this heading, unless each has a column of its own.
  const fitting = pairs.filter(({ cells }) => cells.length === heading.length);
  const hasOtherNumbers = fitting.length > pairs.length / 2 && fitting.some(({ cells }) => cells.slice(3).some(isTime));
  if (!hasOtherNumbers) return [aboveNames, { ...own, text: heading.slice(2).join(' ') }];
  const laterHeadings: Caption = { ...whole, kind: 'remark', text: heading.slice(3).join(' ') };
  return namesShortUnit(ownCell) ? [aboveNames, own] : [aboveNames, own, laterHeadings];
}
