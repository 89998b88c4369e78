/*
 * The differences of several metrics from a baseline, as the tables and the CSV file of `etcdsim compare`.
 *
 * The *axis* is the setting that is compared, such as the balancer, and the *baseline* is one of its values. A *cell* is one
 * combination of the other varied settings. Each row compares one value with the baseline, in one metric and one cell.
 */

import { outcomeOf } from '../../analysis/judging/comparison.ts';
import { isSignificant, withoutMisleadingInterval } from '../../analysis/statistics/many-comparisons.ts';
import type { AxisValues } from '../../report/axis-columns.ts';
import { readableLabel, readableLabels, shortNames } from '../../report/cells.ts';
import { type Columns, cellColumns, csvOf, RATIO_COLUMNS } from '../../report/csv.ts';
import { boundText, STAR_NOTE, significantDigitsText, starOf } from '../../report/numbers.ts';
import { type Colors, renderTable } from '../../report/table.ts';
import type { DifferenceRow } from '../../run/result.ts';
import { sentences } from '../../words/list.ts';
import { differenceField, hasMissedFault, hidesDifference, whyIncomparable } from './comparison-words.ts';

/** The axis of a comparison, and the value that the others are compared with. */
export interface ComparedWith {
  readonly axis: string;
  readonly baseline: string;
  /** Each scenario's own baseline, if they differ. `baseline` is then a phrase for all of them. */
  readonly baselines?: ReadonlyMap<string, string>;
}

/** The note for confidence intervals that were widened to a false discovery rate of 5 %. */
export const ADJUSTED_INTERVALS_NOTE = 'The intervals are adjusted for multiple comparisons.';

/** A short description of a cell: `balancers, delay 15ms, faults crash leader`. */
export function cellLabel({ scenario, cell }: Pick<DifferenceRow, 'scenario' | 'cell'>): string {
  const paths = Object.keys(cell);
  const names = shortNames(paths);
  return [scenario, ...paths.map((path, i) => `${names[i]} ${readableLabel(cell[path]!)}`)].join(', ');
}

/** A table for each cell, with one line per value and one column per metric. */
export function differenceText(
  rows: readonly DifferenceRow[],
  { axis, baseline, baselines }: ComparedWith,
  color: Colors,
): string {
  const parts: string[] = [];
  for (const [label, cellRows] of Map.groupBy(rows, cellLabel)) {
    const metrics = [...new Set(cellRows.map(({ metric }) => metric))];
    const values = [...new Set(cellRows.map(({ value }) => value))];
    const rowFor = (value: string, metric: string) =>
      cellRows.find((row) => row.value === value && row.metric === metric);
    const metricHeads = metrics.map((metric) => `${metric} (${cellRows.find((row) => row.metric === metric)!.unit})`);

    // The first line has the baseline's means, and the others the differences. An asterisk marks runs that missed a planned
    // fault.
    const baselineTexts = metrics
      .map((metric) => cellRows.find((row) => row.metric === metric)!)
      .map(
        (row) =>
          boundText({ isLowerBound: row.isBaselineLowerBound }) +
          significantDigitsText(row.baselineMean) +
          starOf({ notInjected: row.baselineNotInjected }),
      );
    const [baselineLabel, ...labels] = readableLabels([baselines?.get(cellRows[0]!.scenario) ?? baseline, ...values]);
    const body = values.map((value, i) => [
      labels[i]!,
      'difference',
      ...metrics.map((metric) => fieldOf(rowFor(value, metric)) + starOf(rowFor(value, metric) ?? {})),
    ]);
    const table = {
      head: [axis, '', ...metricHeads],
      rows: [[baselineLabel!, 'mean', ...baselineTexts], ...body],
      right: metrics.map((_, i) => i + 2),
    };
    parts.push(`${color.bold(label)}\n${renderTable(table, color)}\n`);
  }

  // One legend for all tables.
  const runs = rows.reduce((maxRuns, { n }) => Math.max(maxRuns, n), 0);
  const tested = `means over ${runs} paired runs, with confidence intervals. "=": no significant difference. ${ADJUSTED_INTERVALS_NOTE}`;
  const why = whyIncomparable(rows);
  const legend = sentences(
    `Differences are relative to ${readableLabel(baseline)}${runs > 1 ? `: ${tested}` : ', in one run each.'}`,
    why && `"?": cannot be compared, since ${why}.`,
  );
  parts.push(color.dim(legend));
  if (rows.some(hasMissedFault)) parts.push(color.dim(STAR_NOTE));
  return `${parts.join('\n')}\n`;
}

function fieldOf(row: DifferenceRow | undefined): string {
  if (row === undefined) return '-';
  const outcome = outcomeOf(row);
  if (hidesDifference(outcome)) return '?';
  return (outcome.kind === 'no-significant-difference' ? '= ' : '') + differenceField(row);
}

/** A difference with its axis values as a sweep's CSV files have them, such as `delay_ms: 15`. */
export interface PublishedDifference extends DifferenceRow {
  readonly axes?: AxisValues;
}

export function differenceCsv(
  rows: readonly PublishedDifference[],
  { axis, baseline, baselines }: ComparedWith,
): string {
  const columns: Columns<PublishedDifference> = {
    scenario: ({ scenario }) => scenario,
    ...cellColumns(rows),
    [axis]: ({ value }) => value,
    baseline: ({ scenario }) => baselines?.get(scenario) ?? baseline,
    metric: ({ metric }) => metric,
    unit: ({ unit }) => unit,
    mean: ({ mean }) => mean,
    baseline_mean: ({ baselineMean }) => baselineMean,
    difference: ({ difference }) => difference,
    ci_low: (row) => withoutMisleadingInterval(row).ciLow,
    ci_high: (row) => withoutMisleadingInterval(row).ciHigh,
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
