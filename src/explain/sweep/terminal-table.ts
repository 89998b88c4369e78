/*
 * The table of a sweep's comparison as a terminal shows it. comparison-table.ts has one row per compared cell, which reports show
 * in full. Two kinds of sweep read better in another form:
 *
 * - Along a single axis, the reference is a row instead of a column that repeats it.
 * - In a grid with several compared values, these stand side by side, without their confidence intervals:
 *
 *       API call latency (in brackets: times as fast as round-robin)
 *       faults    round-robin  nearest                follow-leader, proxy
 *       none      12.1 ms      9.31 ms (1.30) faster  10.2 ms (1.19) faster
 *
 * The *reference* is the value that the others are compared with.
 */

import { max } from 'd3-array';
import type { AxisComparison } from '../../analysis/judging/comparison.ts';
import type { Estimate } from '../../analysis/statistics/estimate.ts';
import { meanText, numberText, STAR_NOTE, starOf } from '../../report/numbers.ts';
import { countText } from '../../words/number.ts';
import { isChangedByFailures, SUCCESSFUL_ONLY, successfulText } from '../report/successful-latency.ts';
import { captionOf, labelOf, settingOf } from './axis-words.ts';
import { type ComparisonTable, comparisonTable, MAX_HEAD_LENGTH, resultFields } from './comparison-table.ts';
import { factorOf, hidesDifference, isNotable, resultText } from './comparison-words.ts';
import { gridTitle, unitText } from './grid.ts';
import { nameBy } from './plotted.ts';
import { meansOf, quotedRows, type ShownMean, type SweepComparison } from './sweep-comparison.ts';

/** A grid with more compared cells has its values side by side. */
const MAX_LISTED_CELLS = 8;
const MAX_COLUMNS = 4;
const MAX_LINES = 40;
const HIDDEN_ROWS_NOTE = 'Later tables show only differences that are not visible in the first.';

export function terminalTable(comparison: SweepComparison): ComparisonTable {
  const { rows, otherAxes, hiddenRows } = comparison;
  const hasSeveralValues = rows.some(({ value }) => value !== rows[0]!.value);
  const hasLongLabels = comparison.axis.values.some(({ label }) => label.length > MAX_HEAD_LENGTH);
  if (otherAxes.length === 0 && (hasSeveralValues || hasLongLabels) && rows.length <= MAX_LINES)
    return withReferenceAsRow(comparison);
  if (otherAxes.length > 0 && hasSeveralValues && rows.length > MAX_LISTED_CELLS) return sideBySide(comparison);

  // A secondary metric's table shows only its `hiddenRows`: the differences that the main metric hides.
  if (hiddenRows === undefined || hiddenRows.length === rows.length) return comparisonTable(comparison);
  const table = comparisonTable({ ...comparison, rows: hiddenRows });
  return { ...table, notes: [...table.notes, HIDDEN_ROWS_NOTE] };
}

function withReferenceAsRow(comparison: SweepComparison): ComparisonTable {
  const { grid, axis, rows, reference } = comparison;
  const table = comparisonTable(comparison);
  const estimates = new Map([[reference, rows[0]!.reference], ...rows.map(({ value, own }) => [value, own] as const)]);

  const results = new Map(rows.map(({ value }, i) => [value, resultFields(table, table.rows[i]!)]));
  const hasFailures = isChangedByFailures(grid.cells, grid.metric);
  const lines = axis.values
    .filter(({ value }) => estimates.has(value))
    .map(({ value, label }) => {
      const estimate = estimates.get(value);
      const mean = estimate && estimateText(estimate, unitText(grid, grid.metric));
      const successful = hasFailures ? [successfulText(grid, { [axis.path]: value })] : [];
      return [label, mean ?? '-', ...successful, ...(results.get(value) ?? [])];
    });
  const head = [axis.name, 'mean', ...(hasFailures ? [SUCCESSFUL_ONLY] : []), ...resultFields(table, table.head)];
  return { ...table, head, rows: lines, right: hasFailures ? [1, 2, 3, 4] : [1, 2, 3] };
}

/** `43.5 ± 0.32 s` */
function estimateText(estimate: Estimate, unit: string): string {
  // Equal values may differ by rounding errors.
  const halfWidth = (estimate.ciHigh - estimate.ciLow) / 2;
  const interval = halfWidth > 1e-9 * Math.abs(estimate.mean) ? ` ± ${numberText(halfWidth, 2)}` : '';
  return meanText(estimate, interval + unit) + starOf(estimate);
}

function sideBySide(comparison: SweepComparison): ComparisonTable {
  const { grid, axis, otherAxes, rows, factorKind, reference, hiddenRows } = comparison;

  // A line has the cells that differ in the compared axis alone. Those that the summary quotes are always shown.
  const all = [...Map.groupBy(rows, ({ cell }) => JSON.stringify(otherAxes.map(({ path }) => cell[path]))).values()];
  const withAnyOf = (some: readonly AxisComparison[]) => all.filter((line) => line.some((row) => some.includes(row)));
  const wanted = hiddenRows ? withAnyOf(hiddenRows) : all;
  const kept = [...new Set([...withAnyOf(quotedRows(comparison)), ...wanted])].slice(0, MAX_LINES);
  const lines = all.filter((line) => kept.includes(line));

  const textOf = (mean: ShownMean | undefined): string =>
    mean ? meanText(mean, unitText(grid, grid.metric)) + starOf(mean) : '-';
  const values = [reference, ...new Set(rows.map(({ value }) => value))];
  const hasFailures = isChangedByFailures(grid.cells, grid.metric);
  const fieldOf = (line: readonly AxisComparison[], value: string): Field => {
    const successful = hasFailures ? ` [${successfulText(grid, { ...line[0]!.cell, [axis.path]: value })}]` : '';
    if (value === reference) return [textOf(line[0]!.reference), successful];
    const row = line.find((each) => each.value === value);
    return row?.own ? [textOf(meansOf(row)[0]), successful + remarkOn(row, comparison)] : ['-', ''];
  };

  // Many values under few conditions fit a terminal only as rows.
  const isTransposed = values.length > MAX_COLUMNS && lines.length < values.length;
  const { keyNames, keys, heads, columns } = isTransposed
    ? {
        keyNames: [axis.name],
        keys: values.map((value) => [labelOf(axis, value)]),
        heads: lines.map(([first]) => nameBy(otherAxes)(first!)),
        columns: lines.map((line) => aligned(values.map((value) => fieldOf(line, value)))),
      }
    : {
        keyNames: otherAxes.map(({ name }) => name),
        keys: lines.map(([first]) => otherAxes.map((each) => labelOf(each, first!.cell[each.path]))),
        heads: values.map((value) => captionOf(axis, value)),
        columns: values.map((value) => aligned(lines.map((line) => fieldOf(line, value)))),
      };

  const factor = factorKind === 'ratio' ? 'ratio to' : `${factorKind} as`;
  const isTested = rows.some(({ paired }) => paired !== undefined && paired.n > 1);
  const notes = [
    `Only ${isTested ? 'significant and ' : ''}material differences are labelled.`,
    hasFailures ? 'Square brackets show the latency of successful requests.' : '',
    rows.some(({ own, reference }) => own?.notInjected || reference?.notInjected) ? STAR_NOTE : '',
    wanted.length < all.length ? HIDDEN_ROWS_NOTE : '',
    lines.length < wanted.length ? `These are ${lines.length} of ${countText(wanted.length)} rows.` : '',
  ];
  return {
    title: `${gridTitle(grid)} (in brackets: ${factor} ${settingOf(axis, reference)})`,
    head: [...keyNames, ...heads],
    rows: keys.map((key, i) => [...key, ...columns.map((column) => column[i]!)]),
    right: heads.map((_, i) => keyNames.length + i),
    notes: notes.filter((note) => note !== ''),
  };
}

type Field = readonly [mean: string, remark: string];

/** What follows a mean: ` (1.30) faster`. */
function remarkOn({ outcome, paired }: AxisComparison, { factorKind, isSpeed }: SweepComparison): string {
  if (hidesDifference(outcome)) return ' not comparable';
  const factor = factorOf(paired, factorKind);
  const sign = { lower: '≥ ', upper: '≤ ', exact: '' }[factor?.bound ?? 'exact'];
  return (
    (factor ? ` (${sign}${numberText(factor.value)})` : '') +
    (isNotable(outcome) ? ` ${resultText(outcome, isSpeed)}` : '')
  );
}

/** Pads the remarks, so that the means of a right-aligned column stand below each other. */
function aligned(fields: readonly Field[]): readonly string[] {
  const width = max(fields, ([, remark]) => remark.length) ?? 0;
  return fields.map(([mean, remark]) => mean + remark.padEnd(width));
}
