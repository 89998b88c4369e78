import { parse } from 'csv-parse/sync';

export interface Row {
  /** Of the file; the first is 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

/** A text, read as a table. */
export interface Table {
  /** Without empty rows, comments, and empty columns at the left. */
  readonly rows: readonly Row[];
  /** What stands between the columns. With a blank, any text looks like a table. */
  readonly separator: string;
}

/**
 * Splits a table as people and spreadsheets save it into rows. Yields one interpretation per candidate separator, the
 * likeliest first.
 */
export function* tablesIn(text: string): Generator<Table> {
  // Excel's line that names the separator.
  const [first = '', named] = /^"?sep=(.)"?\n/i.exec(text) ?? [];
  for (const separator of [';', '\t', ',', '|', ' ']) {
    if (!text.includes(separator) || (named !== undefined && separator !== named)) continue;
    const rows = rowsBetween(text.slice(first.length), separator, first === '' ? 1 : 2);
    if (rows.length > 0) yield { rows, separator };
  }
}

interface Parsed {
  readonly record: string[];
  readonly info: { readonly lines: number };
}

function rowsBetween(text: string, separator: string, firstLine: number): readonly Row[] {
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
  const rows = parsed
    .map(({ record, info }) => ({ line: firstLine - 1 + info.lines, cells: record.map(plain) }))
    .filter(
      ({ cells: [cell = '', ...others] }) => !cell.startsWith('#') && [cell, ...others].some((each) => each !== ''),
    );
  const margin = rows.reduce(
    (least, { cells }) =>
      Math.min(
        least,
        cells.findIndex((cell) => cell !== ''),
      ),
    1e9,
  );
  if (margin === 0) return rows;
  return rows.map(({ line, cells }) => ({ line, cells: cells.slice(margin) }));
}

/** With usual characters for the full-width ones of East Asian keyboards, and for no-break spaces. */
const plain = (cell: string): string => (/^[!-~]*$/.test(cell) ? cell : cell.normalize('NFKC').trim());
