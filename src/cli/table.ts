/* Reads CSV-like text whose separator is unknown, such as the export of a spreadsheet. */

import { parse } from 'csv-parse/sync';

export interface Row {
  /** Its line number in the file, from 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** A text, read as a table. */
export interface Table {
  /** Without empty rows, comments, and empty columns at the left. */
  readonly rows: readonly Row[];
  /** The lines that begin with `#`. */
  readonly comments: readonly Row[];
  /** What stands between the columns. With a space as the separator, any text looks like a table. */
  readonly separator: string;
}

/**
 * Splits a table as people and spreadsheets save it into rows. Yields one interpretation per candidate separator, the
 * likeliest first.
 */
export function* tablesIn(text: string): Generator<Table> {
  // Excel's line that names the separator.
  const [sepLine = '', declaredSeparator] = /^"?sep=(.)"?\n/i.exec(text) ?? [];
  for (const separator of [';', '\t', ',', '|', ' ']) {
    if (!text.includes(separator) || (declaredSeparator !== undefined && separator !== declaredSeparator)) continue;
    const all = parseRows(text.slice(sepLine.length), separator, sepLine === '' ? 1 : 2);
    const rows = withoutEmptyLeftColumns(
      all.filter(({ cells }) => !isComment(cells, separator)),
      separator,
    );
    if (rows.length > 0) yield { rows, comments: all.filter(({ cells }) => isComment(cells, separator)), separator };
  }
}

interface Parsed {
  readonly record: string[];
  readonly info: { readonly lines: number };
}

function parseRows(text: string, separator: string, firstLine: number): readonly Row[] {
  let parsed: readonly Parsed[];
  try {
    // Blanks align columns, so several of them are one separator.
    parsed = parse(separator === ' ' ? text.replace(/^ +| +$|(?<= ) +/gm, '') : text, {
      delimiter: separator,
      relax_column_count: true,
      relax_quotes: true,
      info: true,
    }) as never;
  } catch {
    return [];
  }
  return parsed
    .map(({ record, info }) => ({ line: firstLine - 1 + info.lines, cells: record.map(normalizeCell) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''));
}

function withoutEmptyLeftColumns(rows: readonly Row[], separator: string): readonly Row[] {
  // The rows of a Markdown table begin with a bar, but the text around it does not.
  const isText = ({ cells }: Row): boolean => separator === '|' && cells.length === 1;
  const emptyLeftColumns = rows
    .filter((row) => !isText(row))
    .map(({ cells }) => cells.findIndex((cell) => cell !== ''))
    .reduce((min, count) => Math.min(min, count), 1e9);
  if (emptyLeftColumns === 0) return rows;
  return rows.map((row) => (isText(row) ? row : { line: row.line, cells: row.cells.slice(emptyLeftColumns) }));
}

/** A comment begins with `#`. So does a row of data whose first cell is a spreadsheet's error value. */
function isComment([first = '', ...others]: readonly string[], separator: string): boolean {
  if (!first.startsWith('#')) return false;
  const isMarkdownHeading = separator === ' ' && OVERFLOW.test(first);
  return isMarkdownHeading || !isErrorValue(first) || others.every((cell) => cell === '');
}

/** Such as `#DIV/0!` and `#NAME?`, in any language: `#WERT!`, `#¡VALOR!`, `#ЗНАЧ!`. */
const FORMULA_ERROR = /^#[¡¿]?\p{Lu}[\p{Lu}\d/_.]*[!?]$/u;
/** `#N/A` and its translations, which end without a mark. */
const NOT_AVAILABLE = /^#(?:\p{Lu}\/\p{Lu}|NV|YOK|HIÁNYZIK|NENÍ_K_DISPOZICI|GETTING_DATA)$/u;
/** A number that was too wide for its column. */
const OVERFLOW = /^#{3,}$/;

/** Whether a cell holds what a spreadsheet writes in place of a value that it cannot compute or show. */
export function isErrorValue(cell = ''): boolean {
  return FORMULA_ERROR.test(cell) || NOT_AVAILABLE.test(cell) || OVERFLOW.test(cell);
}

/** Replaces full-width characters and no-break spaces by their ASCII forms. */
const normalizeCell = (cell: string): string => (/^[!-~]*$/.test(cell) ? cell : cell.normalize('NFKC').trim());
