import { groupBy } from '../../engine/index.js';
import { estimateOf, valuesOf } from '../measuring/bounds.js';
import type { SweepRow } from '../result.js';
import type { CellResult } from './cell.js';
import { published, quartiles } from './statistics.js';

/**
 * One row per cell and metric: cells in order, metrics by name. A count that a replication does not report is 0.
 *
 * All rows of a large sweep need several times the memory of its results, so they come one by one.
 *
 * @param names of the metrics; default: all
 */
export function* summaries(cells: readonly CellResult[], names?: readonly string[]): Generator<SweepRow> {
  for (const group of groupBy(cells, ({ cell }) => JSON.stringify(cell)).values()) {
    const units = new Map<string, string>();
    for (const { metrics } of group) for (const [name, { unit }] of Object.entries(metrics)) units.set(name, unit);
    for (const metric of [...units.keys()].sort()) {
      if (names?.includes(metric) === false) continue;
      const unit = units.get(metric)!;
      const values = valuesOf(group, { metric, unit });
      yield {
        cell: group[0]!.cell,
        metric,
        unit,
        ...published(estimateOf(group, { metric, unit })),
        ...quartiles(values),
      };
    }
  }
}
