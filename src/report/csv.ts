import { stringify } from 'csv-stringify/sync';
import type { RunResult, SweepRow } from '../run/result.js';
import type { AxisColumn } from './axis-columns.js';
import { axesOf, type Cell } from './cells.js';
import { cleanText } from './clean-text.js';
import type { Column, ColumnValue, Table } from './columns.js';

/** A table as CSV. Text that a spreadsheet would interpret as a formula gets a leading apostrophe. */
export function csv(head: readonly string[], rows: readonly (readonly ColumnValue[])[]): string {
  return stringify([[...head], ...rows.map((row) => [...row])], STYLE);
}

const STYLE = {
  cast: { boolean: String, string: (value: string) => cleanText(value), number: numberText },
  escape_formulas: true,
};

/** Of the spellings of infinity, most readers know this one. NaN becomes an empty field. */
function numberText(value: number): string {
  if (Number.isNaN(value)) return '';
  return value === Number.POSITIVE_INFINITY ? 'inf' : String(value);
}

const PIECE_LENGTH = 100_000;

interface Headed extends Pick<Table, 'rows'> {
  readonly columns: readonly Pick<Column, 'name'>[];
}

/** A table as CSV in pieces, for one that is too large to be a single text. */
export function* csvPieces({ columns, rows }: Headed): Iterable<string> {
  // Most texts are in many rows.
  const known = new Map<ColumnValue, string>();
  const field = (value: ColumnValue): string => {
    if (typeof value === 'number') return numberText(value);
    const text = known.get(value) ?? stringify([[value]], STYLE).slice(0, -1);
    known.set(value, text);
    return text;
  };
  const line = (values: readonly ColumnValue[]): string => `${values.map(field).join()}\n`;
  let piece = line(columns.map(({ name }) => name));
  for (const row of rows) {
    piece += line(row);
    if (piece.length < PIECE_LENGTH) continue;
    yield piece;
    piece = '';
  }
  yield piece;
}

/** For each heading, the function that gets the column's value from a row. */
export type Columns<Row> = Readonly<Record<string, (row: Row) => ColumnValue>>;

/** A table as CSV, one line per row. */
export function csvOf<Row>(rows: readonly Row[], columns: Columns<Row>): string {
  return csv(
    Object.keys(columns),
    rows.map((row) => Object.values(columns).map((of) => of(row))),
  );
}

/** One column per axis of the rows' cells. */
export function cellColumns<Row extends { readonly cell: Cell }>(rows: readonly Row[]): Columns<Row> {
  return Object.fromEntries(axesOf(rows).map((axis) => [axis, ({ cell }: Row) => cell[axis] ?? '']));
}

/** The summary of a sweep, with one row per cell and metric. */
export function sweepCsv(rows: Iterable<SweepRow>, axes: readonly AxisColumn[]): Iterable<string> {
  const own = [
    'metric',
    'unit',
    'mean',
    'ci_low',
    'ci_high',
    'n',
    'median',
    'p25',
    'p75',
    'lower_bound',
    'unfinished',
    'missing',
  ];
  return csvPieces({ columns: [...axes, ...own.map((name) => ({ name }))], rows: summaryRows(rows, axes) });
}

function* summaryRows(rows: Iterable<SweepRow>, axes: readonly AxisColumn[]): Iterable<readonly ColumnValue[]> {
  for (const { cell, metric, unit, mean, ciLow, ciHigh, n, median, p25, p75, ...rest } of rows) {
    const censoring = [rest.isLowerBound ?? false, rest.unfinished ?? 0, rest.missing ?? 0];
    yield [
      ...axes.map(({ valueIn }) => valueIn(cell)),
      metric,
      unit,
      mean,
      ciLow,
      ciHigh,
      n,
      median,
      p25,
      p75,
      ...censoring,
    ];
  }
}

export function runCsv(result: RunResult): string {
  const rows = Object.entries(result.metrics).map(([metric, { unit, value, isLowerBound = false }]) => [
    metric,
    unit,
    value,
    isLowerBound,
  ]);
  return csv(['metric', 'unit', 'value', 'lower_bound'], rows);
}

/** The points of a run's time series. */
export function seriesCsv(result: RunResult): string {
  const rows = result.series.flatMap((series) =>
    series.points.map(([timeMs, value]) => [series.name, series.unit, timeMs, value]),
  );
  return csv(['series', 'unit', 'time_ms', 'value'], rows);
}
