/*
 * Tests differences for significance, and corrects their confidence intervals for multiple comparisons.
 *
 * A *row* is the mean difference in one metric between a configuration and a baseline, over `n` pairs of runs with the same
 * random numbers. `error` is a significance level, such as 0.05. A mean is a *lower bound* if a duration had not ended when a run
 * did.
 */

import type { DifferenceRow, PairedComparison } from '../../run/result.ts';
import { type Interval, SIGNIFICANCE_LEVEL, studentT95 } from '../../run/statistics/statistics.ts';
import { studentTQuantile, studentTTail } from '../../run/statistics/student-t.ts';

/**
 * Whether the order of two means is unknown: the lower mean is only a lower bound or owes its lead to unanswered requests, the
 * runs did not get the same faults, or in some pairs only one run has a value.
 */
export function isOpen(row: PairedComparison): boolean {
  const { difference, isLowerBound, isBaselineLowerBound } = row;
  if (row.hasUnequalFaults || row.brokenPairs || row.isCutShort) return true;
  return (difference <= 0 && isLowerBound === true) || (difference >= 0 && isBaselineLowerBound === true);
}

/** Whether the interval of a difference excludes 0, and no longer run could change that. */
export function isSignificant(row: PairedComparison): boolean {
  return row.n > 1 && (row.ciLow > 0 || row.ciHigh < 0) && !isOpen(row);
}

/**
 * The significance level for each interval that keeps the false discovery rate of all comparisons at 5 %.
 *
 * Of a hundred 95 % intervals without any difference, five would show one. With intervals at this level, one in twenty of the
 * differences that are shown is expected to be chance, however many were compared; if there is no difference at all, the chance of
 * showing any is 5 %.
 *
 * Sources: Benjamini and Yekutieli, False discovery rate-adjusted multiple confidence intervals, JASA 100(469), 2005, after
 * Benjamini and Hochberg's choice of what is shown, 1995. Holm's method has no intervals, and simultaneous intervals
 * (Bonferroni's) for hundreds of comparisons hide nearly everything.
 *
 * @param rows all comparisons, with 95 % intervals
 * @returns 0.05 for a single comparison
 */
export function adjustedSignificanceLevel(rows: readonly PairedComparison[]): number {
  const pValues = rows.filter(({ n }) => n > 1).map(pValueOf);
  const sorted = Float64Array.from(pValues).sort();
  const discoveries = sorted.findLastIndex((pValue, i) => pValue <= (SIGNIFICANCE_LEVEL * (i + 1)) / sorted.length) + 1;
  return (SIGNIFICANCE_LEVEL * Math.max(1, discoveries)) / Math.max(1, sorted.length);
}

/** The same rows with intervals at the significance level `error`. @param rows with 95 % intervals */
export function atSignificanceLevel(rows: readonly DifferenceRow[], error: number): readonly DifferenceRow[] {
  if (error === SIGNIFICANCE_LEVEL) return rows;
  return rows.map((row) => {
    if (row.n < 2) return row;
    const halfWidth = standardErrorOf(row) * studentTQuantile(error, row.n - 1);
    return { ...row, ciLow: row.difference - halfWidth, ciHigh: row.difference + halfWidth };
  });
}

/**
 * The comparisons with intervals that are adjusted for multiple testing.
 *
 * @param rows all of them, with 95 % intervals
 * @param maxError caps the significance level; see `levelAcrossMetrics`
 */
export function withAdjustedIntervals(
  rows: readonly DifferenceRow[],
  maxError = SIGNIFICANCE_LEVEL,
): readonly DifferenceRow[] {
  return atSignificanceLevel(rows, Math.min(maxError, adjustedSignificanceLevel(rows)));
}

/**
 * The highest significance level for a metric that is chosen from several because it differs. If each candidate were tested on its
 * own, one of them would often differ by chance. Rows whose pairs are all equal cannot, so they do not count.
 *
 * @param rows the comparisons in all candidate metrics, with 95 % intervals
 */
export function levelAcrossMetrics(rows: readonly PairedComparison[]): number {
  return adjustedSignificanceLevel(rows.filter(({ ciLow, ciHigh }) => ciLow !== 0 || ciHigh !== 0));
}

/** The two-sided p-value of a paired t-test. */
function pValueOf(row: PairedComparison): number {
  if (row.difference === 0) return 1;
  return studentTTail(row.difference / standardErrorOf(row), row.n - 1);
}

function standardErrorOf({ ciLow, ciHigh, n }: PairedComparison): number {
  return (ciHigh - ciLow) / 2 / studentT95(n - 1);
}

/**
 * Replaces a confidence interval by NaN where it would mislead: for a single value, for a mean that is only a lower bound, and
 * for a difference whose paired runs did not get the same faults or do not all have a value, or that is due to unanswered
 * requests.
 */
export function withoutMisleadingInterval<
  Of extends Omit<Interval, 'mean'> &
    Pick<DifferenceRow, 'isLowerBound' | 'isBaselineLowerBound' | 'hasUnequalFaults' | 'brokenPairs' | 'isCutShort'>,
>(interval: Of): Of {
  const { n, isLowerBound, isBaselineLowerBound, hasUnequalFaults, brokenPairs, isCutShort } = interval;
  return n > 1 && !isLowerBound && !isBaselineLowerBound && !hasUnequalFaults && !brokenPairs && !isCutShort
    ? interval
    : { ...interval, ciLow: Number.NaN, ciHigh: Number.NaN };
}
