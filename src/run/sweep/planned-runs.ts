import { cellsOf, type SweepConfig } from '../../scenario/index.js';
import type { CellResult } from './cell.js';
import { checkSweepSize, type Plan } from './plan.js';
import type { Precision } from './precision.js';
import { replicationsWanted } from './replicate-until.js';

/** One replication of one cell. */
export type PlannedRun = Pick<CellResult, 'index' | 'cell' | 'replication'>;

/**
 * The runs that a sweep, or one of its parts, consists of, in order.
 *
 * With `until`, the results so far decide how often a cell runs. Once all planned runs have results, there may be further ones;
 * where there are none, the sweep is complete.
 *
 * @param results by index
 * @throws InvalidScenario if there are too many
 */
export function plannedRuns(
  sweep: Pick<SweepConfig, 'axes' | 'cells'>,
  plan: Plan,
  results: ReadonlyMap<number, CellResult> = new Map(),
): PlannedRun[] {
  checkSweepSize(sweep, plan);
  const { replications: most, until, shard: { index: own, of } = { index: 1, of: 1 } } = plan;
  return cellsOf(sweep).flatMap((cell, i) => {
    const first = i * most;
    const run = (replication: number): PlannedRun => ({ index: first + replication, cell, replication });
    if (until === undefined) {
      const skipped = (own - 1 - (first % of) + of) % of;
      return Array.from({ length: Math.ceil((most - skipped) / of) }, (_, n) => run(skipped + n * of));
    }
    // The stopping rule needs all replications of a cell, so they belong to one shard.
    if (i % of !== own - 1) return [];
    return Array.from({ length: replicationsOf(first, until, most, results) }, (_, n) => run(n));
  });
}

function replicationsOf(
  first: number,
  until: readonly Precision[],
  most: number,
  results: ReadonlyMap<number, CellResult>,
): number {
  const own: CellResult[] = [];
  for (;;) {
    const wanted = replicationsWanted(own, until, most);
    if (wanted === own.length) return wanted;
    while (own.length < wanted) {
      const result = results.get(first + own.length);
      if (result === undefined) return wanted;
      own.push(result);
    }
  }
}
