/*
 * Reduces the runs of a sweep to the rows of `sweep.csv` and `sweep.json`: the mean of each metric in each cell, with its confidence
 * interval and its quartiles.
 *
 * If the sweep has a *baseline*, such as `balancer=round-robin`, a row also has its ratio to the cell that differs only in that value. So
 * the cell (15 ms, pick leader) is compared with (15 ms, round robin).
 */

import { valuesOf } from '../../run/measuring/bounds.ts';
import type { SweepRow } from '../../run/result.ts';
import { quartiles } from '../../run/statistics/statistics.ts';
import type { CellResult } from '../judging/cell.ts';
import { compareRuns } from '../judging/paired-runs.ts';
import { estimateOf } from '../statistics/estimate.ts';
import { withoutMisleadingInterval } from '../statistics/many-comparisons.ts';
import type { SweepBaseline } from './baseline.ts';

interface SummaryOptions {
  /** The metrics to include; default: all. */
  readonly names?: readonly string[] | undefined;
  readonly baseline?: SweepBaseline | undefined;
}

/**
 * One row per cell and metric: cells in order, metrics by name. A count that a replication does not report is 0.
 *
 * All rows of a large sweep need several times the memory of its results, so they come one by one.
 */
export function* summaries(
  cells: readonly CellResult[],
  { names, baseline }: SummaryOptions = {},
): Generator<SweepRow> {
  const runsByCell = Map.groupBy(cells, ({ cell }) => JSON.stringify(cell));
  for (const runs of runsByCell.values()) {
    const { cell } = runs[0]!;
    const baselineRuns = baseline && runsByCell.get(JSON.stringify({ ...cell, [baseline.axis]: baseline.value }));

    for (const { metric, unit } of metricsOf(runs)) {
      if (names !== undefined && !names.includes(metric)) continue;
      const values = valuesOf(runs, { metric, unit });
      const { ratio, speedup } = (baselineRuns && compareRuns(runs, baselineRuns, { metric, unit })) ?? {};
      yield {
        cell,
        metric,
        unit,
        ...withoutMisleadingInterval(estimateOf(runs, { metric, unit })),
        ...quartiles(values),
        ...(baseline && { baseline: `${baseline.axis}=${baseline.value}` }),
        ...(ratio && { ratio }),
        ...(speedup && { speedup }),
      };
    }
  }
}

/** The metrics that any of these runs has, sorted by name. */
function metricsOf(runs: readonly CellResult[]): readonly { readonly metric: string; readonly unit: string }[] {
  const unitByMetric = new Map<string, string>();
  for (const { metrics } of runs) {
    for (const [metric, { unit }] of Object.entries(metrics)) unitByMetric.set(metric, unit);
  }
  return [...unitByMetric.keys()].sort().map((metric) => ({ metric, unit: unitByMetric.get(metric)! }));
}
