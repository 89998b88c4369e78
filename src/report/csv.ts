/*
 * Writes tables as CSV: any table, the summary of a sweep, and the metrics and time series of a run.
 */
import { stringify } from 'csv-stringify/sync';
import type { Ratios, RunResult, SweepRow } from '../run/result.ts';
import type { AxisColumn } from './axis-columns.ts';
import { axesOf, type Cell } from './cells.ts';
import { cleanText } from './clean-text.ts';
import type { Column, ColumnValue, Table } from './columns.ts';

/** A table as CSV. Text that a spreadsheet would interpret as a formula gets a leading apostrophe. */
export function csv(head: readonly string[], rows: readonly (readonly ColumnValue[])[]): string {
  return stringify([[...head], ...rows.map((row) => [...row])], STYLE);
}

const STYLE = {
  cast: { boolean: String, string: (value: string) => cleanText(value), number: numberText },
  escape_formulas: true,
};

/** Infinity becomes `inf`, which most CSV readers understand. NaN becomes an empty field. */
function numberText(value: number): string {
  if (Number.isNaN(value)) return '';
  return value === Number.POSITIVE_INFINITY ? 'inf' : String(value);
}

const PIECE_LENGTH = 100_000;

interface NamedColumnsTable extends Pick<Table, 'rows'> {
  readonly columns: readonly Pick<Column, 'name'>[];
}

/** Yields CSV in chunks of about PIECE_LENGTH characters, for tables that are too large for one string. */
export function* csvPieces({ columns, rows }: NamedColumnsTable): Iterable<string> {
  // Most texts recur in many rows, so each is escaped only once.
  const escapedFields = new Map<ColumnValue, string>();
  const field = (value: ColumnValue): string => {
    if (typeof value === 'number') return numberText(value);
    const text = escapedFields.getOrInsertComputed(value, () => stringify([[value]], STYLE).slice(0, -1));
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

/** The ratio to the baseline and the speedup, each with its confidence interval and whether it is only a bound. */
export const RATIO_COLUMNS: Columns<Ratios> = Object.assign(
  {},
  ...(['ratio', 'speedup'] as const).map(
    (name): Columns<Ratios> => ({
      // An axis may be called `ratio`.
      [name === 'ratio' ? 'ratio_to_baseline' : name]: (row) => row[name]?.value,
      [`${name}_ci_low`]: (row) => row[name]?.ciLow,
      [`${name}_ci_high`]: (row) => row[name]?.ciHigh,
      [`${name}_bound`]: (row) => row[name]?.bound,
    }),
  ),
);

const SUMMARY_COLUMNS: Columns<SweepRow> = {
  metric: (row) => row.metric,
  unit: (row) => row.unit,
  mean: (row) => row.mean,
  ci_low: (row) => row.ciLow,
  ci_high: (row) => row.ciHigh,
  n: (row) => row.n,
  median: (row) => row.median,
  p25: (row) => row.p25,
  p75: (row) => row.p75,
  lower_bound: (row) => row.isLowerBound ?? false,
  unfinished: (row) => row.unfinished ?? 0,
  missing: (row) => row.missing ?? 0,
};

/** The summary of a sweep, with one row per cell and metric. @param rows must be iterable more than once */
export function sweepCsv(rows: Iterable<SweepRow>, axes: readonly AxisColumn[]): Iterable<string> {
  const [first] = rows;
  let hasMissedFault = false;
  for (const { notInjected } of rows) hasMissedFault ||= notInjected !== undefined;
  const valueColumns = Object.entries<Columns<SweepRow>[string]>({
    ...SUMMARY_COLUMNS,
    ...(first?.baseline && { baseline: () => first.baseline, ...RATIO_COLUMNS }),
    ...(hasMissedFault && { not_injected: (row) => row.notInjected ?? 0 }),
  });
  function* values(): Iterable<readonly ColumnValue[]> {
    for (const row of rows)
      yield [...axes.map(({ valueIn }) => valueIn(row.cell)), ...valueColumns.map(([, of]) => of(row))];
  }
  return csvPieces({ columns: [...axes, ...valueColumns.map(([name]) => ({ name }))], rows: values() });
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
