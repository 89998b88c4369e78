import { cellsOf, type SweepConfig } from '../../scenario/index.js';
import type { CellResult } from './cell.js';
import { checkSweepSize, type SweepPlan } from './plan.js';
import type { Precision } from './precision.js';
import { replicationsWanted } from './replicate-until.js';

/** One replication of one cell. */
export type PlannedRun = Pick<CellResult, 'index' | 'cell' | 'replication'>;

/**
 * The runs that a sweep, or one of its shards, consists of, in order.
 *
 * With `until`, the results so far decide how often a cell runs. Once all planned runs have results, there may be further ones;
 * where there are none, the sweep is complete.
 *
 * @param results by index
 * @throws InvalidScenario if there are too many
 */
export function plannedRuns(
  sweep: Pick<SweepConfig, 'axes' | 'cells'>,
  plan: SweepPlan,
  results: ReadonlyMap<number, CellResult> = new Map(),
): PlannedRun[] {
  checkSweepSize(sweep, plan);
  const {
    replications: maxReplications,
    until,
    shard: { index: shardNumber, of: shards } = { index: 1, of: 1 },
  } = plan;
  return cellsOf(sweep).flatMap((cell, i) => {
    const firstIndex = i * maxReplications;
    const run = (replication: number): PlannedRun => ({ index: firstIndex + replication, cell, replication });
    if (until === undefined) {
      // Runs are dealt to the shards round robin, by index. This many of the cell's runs precede this shard's first.
      const skipped = (shardNumber - 1 - (firstIndex % shards) + shards) % shards;
      return Array.from({ length: Math.ceil((maxReplications - skipped) / shards) }, (_, n) =>
        run(skipped + n * shards),
      );
    }
    // The stopping rule needs all replications of a cell, so they belong to one shard.
    if (i % shards !== shardNumber - 1) return [];
    return Array.from({ length: replicationsOf(firstIndex, until, maxReplications, results) }, (_, n) => run(n));
  });
}

/** Replays the stopping rule on a cell's results, until it is satisfied or asks for a run that has no result yet. */
function replicationsOf(
  firstIndex: number,
  until: readonly Precision[],
  maxReplications: number,
  results: ReadonlyMap<number, CellResult>,
): number {
  const cellResults: CellResult[] = [];
  for (;;) {
    const wanted = replicationsWanted(cellResults, until, maxReplications);
    if (wanted === cellResults.length) return wanted;
    while (cellResults.length < wanted) {
      const result = results.get(firstIndex + cellResults.length);
      if (result === undefined) return wanted;
      cellResults.push(result);
    }
  }
}
