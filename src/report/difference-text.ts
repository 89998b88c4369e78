import { groupBy } from '../engine/index.js';
import { isIncomparable } from '../run/judging/harm.js';
import type { DifferenceRow } from '../run/result.js';
import { isSignificant } from '../run/sweep/many-comparisons.js';
import { published } from '../run/sweep/statistics.js';
import type { AxisValues } from './axis-columns.js';
import { readableLabel, readableLabels, shortNames } from './cells.js';
import { type Columns, cellColumns, csvOf, RATIO_COLUMNS } from './csv.js';
import { hasMissedFault, whyIncomparable } from './incomparable.js';
import { boundText, STAR_NOTE, significant, starOf } from './numbers.js';
import { type Colors, renderTable } from './table.js';

/** The axis of a comparison, and the value that the others are compared with. */
export interface ComparedWith {
  readonly axis: string;
  readonly baseline: string;
}

/** Says what the intervals of `errorForAll` mean. */
export const HOW_CERTAIN = 'The intervals are adjusted for multiple comparisons, to a false discovery rate of 5 %.';

/** A short description of a cell: `balancers, delay 15ms, faults crash leader`. */
export function cellLabel({ scenario, cell }: Pick<DifferenceRow, 'scenario' | 'cell'>): string {
  const paths = Object.keys(cell);
  const names = shortNames(paths);
  return [scenario, ...paths.map((path, i) => `${names[i]} ${readableLabel(cell[path]!)}`)].join(', ');
}

/** A table for each cell, with one line per value and one column per metric. */
export function differenceText(
  rows: readonly DifferenceRow[],
  { axis, baseline }: ComparedWith,
  color: Colors,
): string {
  const parts: string[] = [];
  for (const [label, cellRows] of groupBy(rows, cellLabel)) {
    const metrics = [...new Set(cellRows.map(({ metric }) => metric))];
    const values = [...new Set(cellRows.map(({ value }) => value))];
    const rowFor = (value: string, metric: string) =>
      cellRows.find((row) => row.value === value && row.metric === metric);
    const metricHeads = metrics.map((metric) => `${metric} (${cellRows.find((row) => row.metric === metric)!.unit})`);
    const baselineTexts = metrics
      .map((metric) => cellRows.find((row) => row.metric === metric)!)
      .map(
        (row) =>
          boundText({ isLowerBound: row.isBaselineLowerBound }) +
          significant(row.baselineMean) +
          starOf({ notInjected: row.baselineNotInjected }),
      );
    const [baselineLabel, ...labels] = readableLabels([baseline, ...values]);
    const body = values.map((value, i) => [
      labels[i]!,
      'difference',
      ...metrics.map((metric) => differenceField(rowFor(value, metric)) + starOf(rowFor(value, metric) ?? {})),
    ]);
    const table = {
      head: [axis, '', ...metricHeads],
      rows: [[baselineLabel!, 'mean', ...baselineTexts], ...body],
      right: metrics.map((_, i) => i + 2),
    };
    parts.push(`${color.bold(label)}\n${renderTable(table, color)}\n`);
  }
  const unknown = rows.some(isIncomparable) ? `"?": cannot be compared, since ${whyIncomparable(rows)}. ` : '';
  const runs = rows.reduce((most, { n }) => Math.max(most, n), 0);
  parts.push(
    color.dim(
      `Differences are from ${readableLabel(baseline)}: means over ${runs} paired runs, ` +
        `with confidence intervals. "=": no significant difference. ${unknown}${HOW_CERTAIN}`,
    ),
  );
  if (rows.some(hasMissedFault)) parts.push(color.dim(STAR_NOTE));
  return `${parts.join('\n')}\n`;
}

/** What stands before a difference in which one side is a lower bound. */
export function boundSign({ isLowerBound, isBaselineLowerBound }: DifferenceRow): string {
  return isLowerBound ? '≥ ' : isBaselineLowerBound ? '≤ ' : '';
}

function differenceField(row: DifferenceRow | undefined): string {
  if (row === undefined) return '-';
  const halfWidth = (row.ciHigh - row.ciLow) / 2;
  const sign = row.difference > 0 ? '+' : '';
  if (isIncomparable(row)) return '?';
  if (boundSign(row) !== '') return `${boundSign(row)}${sign}${significant(row.difference, 3)}`;
  // Equal differences may differ by rounding errors.
  const interval = halfWidth > 1e-9 * Math.abs(row.difference) ? ` ± ${significant(halfWidth, 2)}` : '';
  return `${isSignificant(row) ? '' : '= '}${sign}${significant(row.difference, 3)}${interval}`;
}

/** A difference with its axis values as a sweep's CSV files have them, such as `delay_ms: 15`. */
export interface PublishedDifference extends DifferenceRow {
  readonly axes?: AxisValues;
}

export function differenceCsv(rows: readonly PublishedDifference[], { axis, baseline }: ComparedWith): string {
  const columns: Columns<PublishedDifference> = {
    scenario: ({ scenario }) => scenario,
    ...cellColumns(rows),
    [axis]: ({ value }) => value,
    baseline: () => baseline,
    metric: ({ metric }) => metric,
    unit: ({ unit }) => unit,
    mean: ({ mean }) => mean,
    baseline_mean: ({ baselineMean }) => baselineMean,
    difference: ({ difference }) => difference,
    ci_low: (row) => published(row).ciLow,
    ci_high: (row) => published(row).ciHigh,
    n: ({ n }) => n,
    shown: isSignificant,
    lower_bound: ({ isLowerBound = false }) => isLowerBound,
    baseline_lower_bound: ({ isBaselineLowerBound = false }) => isBaselineLowerBound,
    not_injected: ({ notInjected = 0 }) => notInjected,
    baseline_not_injected: ({ baselineNotInjected = 0 }) => baselineNotInjected,
    ...RATIO_COLUMNS,
  };
  const names = rows.flatMap(({ axes = {} }) => Object.keys(axes)).filter((name) => !(name in columns));
  const axisColumns = names.map((name) => [name, ({ axes }: PublishedDifference) => axes?.[name]]);
  return csvOf(rows, { ...columns, ...Object.fromEntries(axisColumns) });
}
