import { groupBy } from '../engine/index.js';
import { isIncomparable } from '../run/judging/harm.js';
import type { DifferenceRow } from '../run/result.js';
import { isSignificant } from '../run/sweep/many-comparisons.js';
import { published } from '../run/sweep/statistics.js';
import { readableLabel, readableLabels, shortNames } from './cells.js';
import { cellColumns, csvOf } from './csv.js';
import { boundText, significant } from './numbers.js';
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
  for (const [label, cell] of groupBy(rows, cellLabel)) {
    const metrics = [...new Set(cell.map(({ metric }) => metric))];
    const values = [...new Set(cell.map(({ value }) => value))];
    const of = (value: string, metric: string) => cell.find((row) => row.value === value && row.metric === metric);
    const units = metrics.map((metric) => `${metric} (${cell.find((row) => row.metric === metric)!.unit})`);
    const first = metrics
      .map((metric) => cell.find((row) => row.metric === metric)!)
      .map((row) => boundText({ isLowerBound: row.isBaselineLowerBound }) + significant(row.baselineMean));
    const [base, ...labels] = readableLabels([baseline, ...values]);
    const body = values.map((value, i) => [
      labels[i]!,
      'difference',
      ...metrics.map((metric) => shown(of(value, metric))),
    ]);
    const table = {
      head: [axis, '', ...units],
      rows: [[base!, 'mean', ...first], ...body],
      right: metrics.map((_, i) => i + 2),
    };
    parts.push(`${color.bold(label)}\n${renderTable(table, color)}\n`);
  }
  const unknown = rows.some(isIncomparable) ? '"?": cannot be compared, since runs did not finish. ' : '';
  const runs = rows.reduce((most, { n }) => Math.max(most, n), 0);
  parts.push(
    color.dim(
      `Differences are from ${readableLabel(baseline)}: means over ${runs} paired runs, ` +
        `with confidence intervals. "=": no significant difference. ${unknown}${HOW_CERTAIN}`,
    ),
  );
  return `${parts.join('\n')}\n`;
}

/** What stands before a difference in which one side is a lower bound. */
export function boundSign({ isLowerBound, isBaselineLowerBound }: DifferenceRow): string {
  return isLowerBound ? '≥ ' : isBaselineLowerBound ? '≤ ' : '';
}

function shown(row: DifferenceRow | undefined): string {
  if (row === undefined) return '-';
  const half = (row.ciHigh - row.ciLow) / 2;
  const sign = row.difference > 0 ? '+' : '';
  if (isIncomparable(row)) return '?';
  if (boundSign(row) !== '') return `${boundSign(row)}${sign}${significant(row.difference, 3)}`;
  // Equal differences may differ by rounding errors.
  const interval = half > 1e-9 * Math.abs(row.difference) ? ` ± ${significant(half, 2)}` : '';
  return `${isSignificant(row) ? '' : '= '}${sign}${significant(row.difference, 3)}${interval}`;
}

export function differenceCsv(rows: readonly DifferenceRow[], { axis, baseline }: ComparedWith): string {
  return csvOf(rows, {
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
  });
}
