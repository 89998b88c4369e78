/*
 * Compares the values of one axis of a finished sweep: each value with the baseline (`pairedDifferences`), and all values with each
 * other to find the lowest (`leastValues`). `compare` and the summary of `sweep` call it. paired-runs.ts does the statistics.
 *
 * Only cells that agree on all other axes are compared. Such cells, with one metric, form a *comparison group*.
 * Differences are *paired*: replication r has the same random numbers in every cell, so it is compared with replication r.
 *
 * Example: two balancers at three delays, compared along the balancer axis in two metrics, give six groups. Each group gives one
 * difference: pick leader minus round robin, at that delay and in that metric.
 */

import { valuesOf } from '../../run/measuring/bounds.ts';
import type { DifferenceRow, LeastRow } from '../../run/result.ts';
import { SIGNIFICANCE_LEVEL } from '../../run/statistics/statistics.ts';
import type { CellResult } from '../judging/cell.ts';
import { type ComparedMetric, compareRuns } from '../judging/paired-runs.ts';
import { type Estimate, estimateOf } from '../statistics/estimate.ts';

/** What to compare. */
export interface Comparison {
  /** The path of the axis whose values are compared. */
  readonly axis: string;
  /** The value of that axis that the other values are compared with. */
  readonly baseline: string;
  readonly metrics: readonly string[];
}

/**
 * How each value of the axis differs from the baseline, in each comparison group. A value without any pair of runs gets no row.
 *
 * @param results in the sweep's order
 */
export function pairedDifferences(
  scenario: string,
  results: readonly CellResult[],
  comparison: Comparison,
): DifferenceRow[] {
  const rows: DifferenceRow[] = [];
  for (const { cell, metric, unit, runsByValue } of comparisonGroupsOf(results, comparison)) {
    const baselineRuns = runsByValue.get(comparison.baseline) ?? [];
    for (const [value, runs] of runsByValue) {
      if (value === comparison.baseline) continue;
      const difference = compareRuns(runs, baselineRuns, { metric, unit });
      if (difference !== undefined) rows.push({ scenario, cell, value, ...difference });
    }
  }
  return rows;
}

/**
 * For each comparison group, the value of the axis with the lowest mean, and the values that are not significantly higher.
 * A group without a clear winner gets no row.
 *
 * @param error the significance level
 */
export function leastValues(
  scenario: string,
  results: readonly CellResult[],
  comparison: Comparison,
  error = SIGNIFICANCE_LEVEL,
): LeastRow[] {
  const rows: LeastRow[] = [];
  for (const group of comparisonGroupsOf(results, comparison)) {
    const { cell, metric, unit } = group;

    // A value whose runs ended before one of their faults has an unfair advantage, so it is not ranked.
    const candidates = candidatesOf(group);
    const ranked = candidates.filter(({ notInjected }) => !notInjected).sort((a, b) => a.mean - b.mean);
    const baseline = candidates.find(({ value }) => value === comparison.baseline);

    // There is no winner if the lowest mean is only a lower bound, or if the baseline or all rivals are not ranked.
    const [lowest] = ranked;
    if (lowest === undefined || lowest.isLowerBound) continue;
    const hasLostAllRivals = ranked.length === 1 && candidates.length > 1;
    if (baseline?.notInjected || hasLostAllRivals) continue;
    // Nor is there one if the lowest mean owes its lead to requests that were still unanswered.
    if (ranked.slice(1).some(({ runs }) => compareRuns(runs, lowest.runs, { metric, unit, error })?.isCutShort))
      continue;

    const alike = ranked
      .filter((each) => each === lowest || isAlike(each, lowest, { metric, unit, error }))
      .map(({ value }) => value);
    const baselineMean = baseline?.mean ?? Number.POSITIVE_INFINITY;
    const winner = { scenario, cell, metric, unit, value: lowest.value, mean: lowest.mean, baselineMean };
    rows.push(baseline?.isLowerBound ? { ...winner, isBaselineLowerBound: true, alike } : { ...winner, alike });
  }
  return rows;
}

/** One value of the compared axis, with its runs and their mean. */
interface Candidate extends Estimate {
  readonly value: string;
  readonly runs: readonly CellResult[];
}

/** The values of the axis for which at least one run has the group's metric. */
function candidatesOf({ metric, unit, runsByValue }: ComparisonGroup): readonly Candidate[] {
  const candidates: Candidate[] = [];
  for (const [value, runs] of runsByValue) {
    if (valuesOf(runs, { metric, unit }).length > 0)
      candidates.push({ value, runs, ...estimateOf(runs, { metric, unit }) });
  }
  return candidates;
}

/** Whether a candidate is not significantly higher than the lowest. That takes at least two pairs of runs, and an exact mean. */
function isAlike(candidate: Candidate, lowest: Candidate, metric: ComparedMetric): boolean {
  if (candidate.isLowerBound) return false;
  const difference = compareRuns(candidate.runs, lowest.runs, metric);
  return difference !== undefined && difference.n > 1 && difference.ciLow <= 0;
}

/** One metric of the cells that differ only in the compared axis. `cell` has the values of the other axes. */
interface ComparisonGroup extends Pick<DifferenceRow, 'cell' | 'metric' | 'unit'> {
  /** The runs for each value of the compared axis. */
  readonly runsByValue: ReadonlyMap<string, readonly CellResult[]>;
}

function comparisonGroupsOf(results: readonly CellResult[], { axis, metrics }: Comparison): readonly ComparisonGroup[] {
  const otherAxesOf = (run: CellResult): CellResult['cell'] => {
    const { [axis]: _compared, ...others } = run.cell;
    return others;
  };
  const runsByOtherAxes = Map.groupBy(results, (run) => JSON.stringify(otherAxesOf(run)));

  const groups: ComparisonGroup[] = [];
  for (const runs of runsByOtherAxes.values()) {
    const runsByValue = Map.groupBy(runs, ({ cell }) => cell[axis]!);
    for (const metric of metrics) {
      // The unit is undefined if none of these runs has the metric.
      const unit = runs.find((run) => metric in run.metrics)?.metrics[metric]?.unit;
      if (unit !== undefined) groups.push({ cell: otherAxesOf(runs[0]!), metric, unit, runsByValue });
    }
  }
  return groups;
}
