/*
 * Lists the runs that a sweep consists of. sweep.ts makes them, and `merge` uses the same list to find the runs that are missing.
 *
 * Every run has an *index*, which is the same on every machine: cell number * maximum replications + replication.
 *
 * Example: with two cells and three replications, the indexes are 0 to 5. Shard 1/2 has 0, 2 and 4, and shard 2/2 has 1, 3 and 5.
 */

import { cellsOf, type SweepConfig } from '../../scenario/index.ts';
import type { CellResult } from '../judging/cell.ts';
import { checkSweepSize, type SweepPlan } from './plan.ts';
import type { Precision } from './precision.ts';
import { replicationsWanted } from './replicate-until.ts';

/** One replication of one cell. */
export type PlannedRun = Pick<CellResult, 'index' | 'cell' | 'replication'>;

/**
 * The runs that a sweep, or one of its shards, consists of, in order.
 *
 * With `until`, a cell is replicated until its means are precise enough, so the list depends on the results so far. Call this
 * again once all listed runs have results. The sweep is complete when the list no longer grows.
 *
 * @param results by index
 * @throws InvalidScenario if there are too many runs
 */
export function plannedRuns(
  sweep: Pick<SweepConfig, 'axes' | 'cells'>,
  plan: SweepPlan,
  results: ReadonlyMap<number, CellResult> = new Map(),
): PlannedRun[] {
  checkSweepSize(sweep, plan);
  const { replications: maxReplications, until, shard = { index: 1, of: 1 } } = plan;

  const runs: PlannedRun[] = [];
  for (const [cellNumber, cell] of cellsOf(sweep).entries()) {
    const firstIndex = cellNumber * maxReplications;
    const add = (replication: number): void => void runs.push({ index: firstIndex + replication, cell, replication });

    if (until === undefined) {
      // Runs are dealt to the shards in turn. A shard steps over the runs of the others, since a sweep can have very many.
      const first = (shard.index - 1 - (firstIndex % shard.of) + shard.of) % shard.of;
      for (let replication = first; replication < maxReplications; replication += shard.of) add(replication);
    } else if (cellNumber % shard.of === shard.index - 1) {
      // The stopping rule needs all replications of a cell, so whole cells are dealt to the shards.
      const count = replicationsOf(firstIndex, until, maxReplications, results);
      for (let replication = 0; replication < count; replication++) add(replication);
    }
  }
  return runs;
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
