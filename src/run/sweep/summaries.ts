import { groupBy } from '../../engine/index.js';
import { estimateOf, valuesOf } from '../measuring/bounds.js';
import type { SweepRow } from '../result.js';
import type { SweepBaseline } from './baseline.js';
import type { CellResult } from './cell.js';
import { compareRuns } from './paired-runs.js';
import { published, quartiles } from './statistics.js';

interface SummaryOptions {
  /** Of the metrics; default: all. */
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
  const groups = groupBy(cells, ({ cell }) => JSON.stringify(cell));
  for (const group of groups.values()) {
    const { cell } = group[0]!;
    const partners = baseline && groups.get(JSON.stringify({ ...cell, [baseline.axis]: baseline.value }));
    const units = new Map<string, string>();
    for (const { metrics } of group) for (const [name, { unit }] of Object.entries(metrics)) units.set(name, unit);
    for (const metric of [...units.keys()].sort()) {
      if (names?.includes(metric) === false) continue;
      const unit = units.get(metric)!;
      const values = valuesOf(group, { metric, unit });
      const { ratio, speedup } = (partners && compareRuns(group, partners, { metric, unit })) ?? {};
      yield {
        cell,
        metric,
        unit,
        ...published(estimateOf(group, { metric, unit })),
        ...quartiles(values),
        ...(baseline && { baseline: `${baseline.axis}=${baseline.value}` }),
        ...(ratio && { ratio }),
        ...(speedup && { speedup }),
      };
    }
  }
}
