/*
 * Checks the size of a sweep before it runs.
 */

import { InvalidScenario, type SweepConfig } from '../../scenario/index.ts';
import { countText, roughSize } from '../../words/number.ts';
import type { Precision } from './precision.ts';
import { FIRST_REPLICATIONS } from './replicate-until.ts';

/** How often the cells of a sweep run, and which of these runs are this process's. */
export interface SweepPlan {
  /** The number of replications of each cell; with `until`, the maximum. */
  readonly replications: number;
  /** Replicates each cell until its metrics have this precision. */
  readonly until?: readonly Precision[] | undefined;
  /** Plans only every `of`-th run, or with `until` every `of`-th cell, starting with the `index`-th (1-based). */
  readonly shard?: { readonly index: number; readonly of: number } | undefined;
}

/** The maximum number of runs of a sweep, or of one of its shards. Their results alone need over 30 GB of memory. */
export const MAX_RUNS = 10_000_000;

/** Heap that the result of one run takes, measured with a run of two puts. */
const RESULT_BYTES = 3300;

const HINT = 'use fewer replications or larger steps, or draw samples (sweep.samples)';

type Cells = Pick<SweepConfig, 'axes' | 'cells'>;

/** The minimum number of runs of this process, and how it comes about: `6 cells x 10 replications / 2 shards`. */
function sizeOf({ axes, cells }: Cells, { replications, until, shard }: SweepPlan): { runs: number; text: string } {
  const cellCount = cells?.length ?? axes.reduce((product, { values }) => product * values.length, 1);
  const runsPerCell = until === undefined ? replications : Math.min(replications, FIRST_REPLICATIONS);
  const shards = shard?.of ?? 1;
  const runs = Math.ceil((cellCount * runsPerCell) / shards);
  const product = `${countText(cellCount)} ${cellCount === 1 ? 'cell' : 'cells'} x ${countText(runsPerCell)} ${runsPerCell === 1 ? 'replication' : 'replications'}`;
  return { runs, text: shards === 1 ? product : `${product} / ${countText(shards)} shards` };
}

/** @throws InvalidScenario if a sweep, or its shard, has too many runs */
export function checkSweepSize(sweep: Cells, plan: SweepPlan): void {
  const { runs, text } = sizeOf(sweep, plan);
  if (runs <= MAX_RUNS) return;
  const message = `expected at most ${countText(MAX_RUNS)} runs, found ${countText(runs)}\n  (${text})`;
  throw new InvalidScenario([{ place: { kind: 'flag', flag: 'sweep' }, path: '', message, hint: HINT }]);
}

/** @returns a warning if the results of a sweep, or of its shard, will probably not fit into the heap */
export function sweepSizeWarning(sweep: Cells, plan: SweepPlan, heapBytes: number): string | undefined {
  const { runs, text } = sizeOf(sweep, plan);
  if (runs > MAX_RUNS) return `the sweep has more than ${countText(MAX_RUNS)} runs (${text})\nhint: ${HINT}`;
  if (runs * RESULT_BYTES <= heapBytes) return undefined;
  return [
    `the sweep will probably run out of memory (${text}):`,
    `  its results need about ${roughSize(runs * RESULT_BYTES)}, and the heap limit is ${roughSize(heapBytes)}`,
    `hint: ${HINT}`,
  ].join('\n');
}
