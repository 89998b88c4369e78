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
  /** What stands between the columns. With a blank, any text looks like a table. */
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
    const rows = parseRows(text.slice(sepLine.length), separator, sepLine === '' ? 1 : 2);
    if (rows.length > 0) yield { rows, separator };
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
  const rows = parsed
    .map(({ record, info }) => ({ line: firstLine - 1 + info.lines, cells: record.map(normalizeCell) }))
    .filter(
      ({ cells: [cell = '', ...others] }) => !cell.startsWith('#') && [cell, ...others].some((each) => each !== ''),
    );
  const emptyLeftColumns = rows.reduce(
    (least, { cells }) =>
      Math.min(
        least,
        cells.findIndex((cell) => cell !== ''),
      ),
    1e9,
  );
  if (emptyLeftColumns === 0) return rows;
  return rows.map(({ line, cells }) => ({ line, cells: cells.slice(emptyLeftColumns) }));
}

/** Replaces full-width characters and no-break spaces by their ASCII forms. */
const normalizeCell = (cell: string): string => (/^[!-~]*$/.test(cell) ? cell : cell.normalize('NFKC').trim());
