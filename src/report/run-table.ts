/*
 * The raw data of a sweep as a long-format table. `lower_bound` marks a value that the run could only bound from below,
 * such as an unfinished duration, and `not_injected` a run in which a planned fault did not happen.
 */

import type { CellResult } from '../analysis/judging/cell.ts';
import { missedFaultsOf, valueIn } from '../run/measuring/bounds.ts';
import type { AxisColumn } from './axis-columns.ts';
import type { Column, ColumnValue, Table } from './columns.ts';

/** The single runs of a sweep. */
interface SweptRuns {
  /** One element per run, in the order of the sweep. */
  readonly cells: readonly CellResult[];
  readonly axes: readonly AxisColumn[];
  readonly seed: string;
  /** The metrics to include; undefined for all. */
  readonly metrics?: readonly string[] | undefined;
}

const OWN_COLUMNS: readonly Column[] = [
  { name: 'replication', type: 'whole-number' },
  { name: 'metric', type: 'text' },
  { name: 'unit', type: 'text' },
  { name: 'value', type: 'number' },
  { name: 'lower_bound', type: 'flag' },
  { name: 'not_injected', type: 'flag' },
];

/**
 * One row per run and metric.
 *
 * A count that a run does not report is 0 if another run of the same cell reports it, as in the summary of the sweep.
 */
export function runTable(runs: SweptRuns): Table {
  // The seed itself may be an axis.
  const seed: AxisColumn = { name: 'seed', type: 'text', valueIn: () => runs.seed };
  const axes = runs.axes.some(({ name }) => name === 'seed') ? runs.axes : [...runs.axes, seed];
  return { columns: [...axes, ...OWN_COLUMNS], rows: rowsOf({ ...runs, axes }) };
}

function* rowsOf({ cells, axes, metrics }: SweptRuns): Iterable<readonly ColumnValue[]> {
  for (const runs of Map.groupBy(cells, ({ cell }) => JSON.stringify(cell)).values()) {
    const units = new Map<string, string>();
    for (const run of runs) for (const name in run.metrics) units.set(name, run.metrics[name]!.unit);
    const shown = [...units.keys()].sort().filter((name) => metrics?.includes(name) ?? true);
    const cell = axes.map((axis) => axis.valueIn(runs[0]!.cell));
    for (const run of runs) {
      for (const metric of shown) {
        const unit = units.get(metric)!;
        const value = valueIn(run, { metric, unit });
        if (value !== undefined)
          yield [
            ...cell,
            run.replication,
            metric,
            unit,
            value,
            run.metrics[metric]?.isLowerBound ?? false,
            missedFaultsOf(run, metric).length > 0,
          ];
      }
    }
  }
}
