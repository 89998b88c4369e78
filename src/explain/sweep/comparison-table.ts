/*
 * The table below a sweep's summary: one row per cell, with both means, their difference, the factor and the result. Reports
 * leave out means that they have already listed, and terminal-table.ts shortens the table.
 *
 *   Start-up time, compared with round robin
 *   one-way delay  pick leader  round robin    difference      times as fast  result
 *   15 ms               43.5 s       50.8 s  -7.31 ± 0.32  1.17 [1.16, 1.18]  faster
 *
 * Each cell is compared with the cell that has the *reference* value (here round robin). The *factor* is the ratio of their means.
 */

import type { AxisComparison } from '../../analysis/judging/comparison.ts';
import { isUnderstated } from '../../analysis/judging/cut-short.ts';
import { meanText, numberText, STAR_NOTE, starOf } from '../../report/numbers.ts';
import type { Ratio } from '../../run/result.ts';
import { countText } from '../../words/number.ts';
import { isChangedByFailures, SUCCESSFUL_ONLY, successfulText } from '../report/successful-latency.ts';
import { captionOf, labelOf, settingOf, type WordedAxis } from './axis-words.ts';
import { differenceField, factorOf, hidesDifference, resultText } from './comparison-words.ts';
import { trendRows } from './course-answer.ts';
import { gridCells, gridTitle, unitText } from './grid.ts';
import { meansOf, quotedRows, type SweepComparison } from './sweep-comparison.ts';

export interface ComparisonTable {
  readonly title: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Indexes of the right-aligned (numeric) columns. */
  readonly right: readonly number[];
  /** Sentences to print below the table. */
  readonly notes: readonly string[];
}

export function comparisonTable(comparison: SweepComparison): ComparisonTable {
  const { grid, axis, otherAxes, factorKind } = comparison;
  const shown = shownRows(comparison);
  const unit = unitText(grid, grid.metric);
  const reference = settingOf(axis, comparison.reference);

  // If only one value is compared with the reference, it heads the column of its means.
  const [onlyValue, secondValue] = new Set(comparison.rows.map(({ value }) => value));
  const axes = secondValue === undefined ? otherAxes : [...otherAxes, axis];
  const meanHead = secondValue === undefined ? headOf(axis, onlyValue!, 'mean') : 'mean';

  // If failed requests weigh on the means, a further column has both means without them.
  const hasFailures = isChangedByFailures(grid.cells, grid.metric);
  const successfulMeans = ({ cell }: AxisComparison): string =>
    [cell, { ...cell, [axis.path]: comparison.reference }].map((each) => successfulText(grid, each)).join(' vs ');

  const rows = shown.map((row) => {
    const paired = hidesDifference(row.outcome) ? undefined : row.paired;
    return [
      ...axes.map((each) => labelOf(each, row.cell[each.path])),
      ...meansOf(row).map((mean) => (mean === undefined ? '-' : meanText(mean, unit) + starOf(mean))),
      paired === undefined ? '-' : differenceField(paired) + unit,
      factorField(factorOf(paired, factorKind)),
      resultField(row, comparison),
      ...(hasFailures ? [successfulMeans(row)] : []),
    ];
  });
  return {
    title: `${gridTitle(grid)}, compared with ${reference}`,
    head: [
      ...axes.map(({ name }) => name),
      meanHead,
      headOf(axis, comparison.reference, 'reference'),
      'difference',
      factorKind,
      'result',
      ...(hasFailures ? [SUCCESSFUL_ONLY] : []),
    ],
    rows,
    right: [0, 1, 2, 3, ...(hasFailures ? [5] : [])].map((i) => axes.length + i),
    notes: notesOf(shown, comparison),
  };
}

/** The same table without the means, for a report that has already listed them. */
export function differencesTable(comparison: SweepComparison): ComparisonTable {
  const table = comparisonTable(comparison);
  const axes = [...comparison.otherAxes, comparison.axis];
  return {
    ...table,
    head: [...axes.map(({ name }) => name), ...resultFields(table, table.head)],
    rows: shownRows(comparison).map(({ cell }, i) => [
      ...axes.map((each) => labelOf(each, cell[each.path])),
      ...resultFields(table, table.rows[i]!),
    ]),
    right: [axes.length, axes.length + 1],
  };
}

/** The difference, the factor and the result, out of the head or a row of `comparisonTable`. */
export function resultFields({ right }: ComparisonTable, fields: readonly string[]): readonly string[] {
  return fields.slice(right[2], right[2]! + 3);
}

export const MAX_HEAD_LENGTH = 20;

/** The fullest name of a value that fits above a column of numbers. */
function headOf(axis: WordedAxis, value: string, otherwise: string): string {
  return [captionOf(axis, value), labelOf(axis, value)].find(({ length }) => length <= MAX_HEAD_LENGTH) ?? otherwise;
}

const MAX_ROWS = 40;

/** Shortens a long table. Rows that the summary quotes have priority, then rows with unfinished runs, then the first rows. */
function shownRows(comparison: SweepComparison): readonly AxisComparison[] {
  const { rows } = comparison;
  const shown = new Set([...quotedRows(comparison), ...trendRows(comparison)]);
  const unfinished = rows.filter(({ own, reference }) => own?.isLowerBound || reference?.isLowerBound);
  for (const row of [...unfinished, ...rows]) {
    if (shown.size >= MAX_ROWS) break;
    shown.add(row);
  }
  return rows.filter((row) => shown.has(row));
}

/** `1.24 [1.21, 1.27]`, `≥ 1.24`, or `-` for none. */
function factorField(factor: Ratio | undefined): string {
  if (factor === undefined) return '-';
  const [value, low, high] = [factor.value, factor.ciLow, factor.ciHigh].map((each) => numberText(each));
  if (factor.bound !== undefined) return `${factor.bound === 'lower' ? '≥' : '≤'} ${value}`;
  return factor.ciLow < factor.ciHigh ? `${value} [${low}, ${high}]` : value!;
}

/** A row's result in a few words, such as `faster` or `not significant`. */
export function resultField({ outcome }: AxisComparison, { isSpeed }: SweepComparison): string {
  // Short forms, since phrases such as "no significant difference" would wrap in a terminal.
  if (outcome.kind === 'no-significant-difference') return 'not significant';
  if (outcome.kind === 'different' && !outcome.isMaterial) return 'not material';
  if (outcome.kind === 'not-comparable' && outcome.reason === 'single-pair') return 'too close to call';
  return resultText(outcome, isSpeed);
}

/** Whether a row is not significant although the interval of its factor, as printed, excludes 1. */
function onlyFactorDiffers({ outcome, paired }: AxisComparison, kind: SweepComparison['factorKind']): boolean {
  const factor = factorOf(paired, kind);
  if (outcome.kind !== 'no-significant-difference' || factor === undefined || factor.bound !== undefined) return false;
  return Number(factor.ciLow.toPrecision(3)) > 1 || Number(factor.ciHigh.toPrecision(3)) < 1;
}

function notesOf(shown: readonly AxisComparison[], { grid, rows, factorKind }: SweepComparison): readonly string[] {
  const tested = shown.filter(({ outcome, paired }) => !hidesDifference(outcome) && paired!.n > 1);
  const lacksFactor = tested.some(({ paired }) => factorOf(paired, factorKind) === undefined);
  const valuesByCell = gridCells(grid).map(({ runs }) => runs.map(({ metrics }) => metrics[grid.metric]));
  const hasUnderstated = valuesByCell.some((values) => isUnderstated(grid.metric, values));
  const notes = [
    tested.length > 0 ? '± and [ ] are 95 % confidence intervals.' : '',
    tested.some(({ isAdjusted }) => isAdjusted || rows.length > 1)
      ? 'The intervals for differences are adjusted for multiple comparisons.'
      : '',
    lacksFactor && !hasUnderstated ? 'A ratio is shown as "-" if it would divide by a mean that may be 0.' : '',
    hasUnderstated && shown.some(({ outcome }) => !hidesDifference(outcome))
      ? 'A ratio is only a bound if one mean leaves out many requests that were still open, and "-" if both do.'
      : '',
    tested.some((row) => onlyFactorDiffers(row, factorKind))
      ? 'The result is based on the difference, not the ratio; if the two disagree, raise --replications.'
      : '',
    shown.some(({ own, reference }) => own?.notInjected || reference?.notInjected) ? STAR_NOTE : '',
    shown.length < rows.length
      ? `These are ${shown.length} of ${countText(rows.length)} cells; the CSV has all means.`
      : '',
  ];
  return notes.filter((note) => note !== '');
}
