/*
 * Divides the random runs of `etcdsim check` into *batches*, the units of work for threads. The order of the batches is fixed,
 * so that the same seed finds the same violation with any number of threads.
 *
 * A search begins with an *opening* of independent runs: 25 batches of 60 runs of Raft alone (the *core*), and then 25 batches
 * of 4 runs of complete members. After that, these two *levels* alternate batch by batch, and half of each batch are
 * *variations*: runs that repeat an earlier run up to a rarely reached state, and continue differently from there.
 */

import type { CheckLevel } from '../checking/index.ts';
import { LEVELS } from './levels.ts';

/** How many runs each level of a check gets: `core` runs Raft alone, `members` runs complete etcd members with clients. */
export type Budget = Readonly<Record<CheckLevel, number>>;

/** The opening has this many batches of each level. The core comes first, since it is faster and its counterexamples are simpler. */
const OPENING_BATCHES = 25;
const BATCH_RUNS: Budget = { core: 60, members: 4 };
/** The share of the runs after the opening that are variations. */
const VARIED_RATIO = 0.5;
/**
 * How many batches are planned ahead of the results, and so can run at once. More would delay what the search learns from each.
 */
const MIN_BATCHES_AHEAD = 16;
const DEFAULT_RUNS = 800;
/** A variant that the core cannot run gets the core's time for further runs of complete members. */
const DEFAULT_RUNS_WITHOUT_CORE = 1400;

/**
 * Fills in the default numbers of runs. `runs` counts runs of complete members. By default, the core gets about as much real
 * time as those runs take, or as `DEFAULT_RUNS` would take if `runs` is 0.
 */
export function budgetOf(
  given: { readonly runs?: number | undefined; readonly coreRuns?: number | undefined },
  hasVariantWithoutCore = false,
): Budget {
  const { runs = hasVariantWithoutCore ? DEFAULT_RUNS_WITHOUT_CORE : DEFAULT_RUNS } = given;
  const coreRunsPerMemberRun = BATCH_RUNS.core / BATCH_RUNS.members;
  const matchedRuns = runs === 0 ? DEFAULT_RUNS : runs;
  return { core: given.coreRuns ?? Math.ceil(matchedRuns * coreRunsPerMemberRun), members: runs };
}

/** Consecutive runs of one level, counted from 1. */
export interface Batch {
  readonly number: number;
  readonly level: CheckLevel;
  readonly first: number;
  readonly last: number;
}

/**
 * The batches of a search, in an order that does not depend on the number of threads.
 *
 * @param isTimed whether the search may end at any time, so that the levels take turns from the start
 */
export function* batchesOf(budget: Budget, isTimed: boolean): Generator<Batch> {
  const done = { core: 0, members: 0 };
  let number = 0;
  let batchesPerTurn = isTimed ? 1 : OPENING_BATCHES;
  while (LEVELS.some((level) => done[level] < budget[level])) {
    for (const level of LEVELS) {
      for (let i = 0; i < batchesPerTurn && done[level] < budget[level]; i++) {
        const first = done[level] + 1;
        done[level] = Math.min(done[level] + BATCH_RUNS[level], budget[level]);
        yield { number: number++, level, first, last: done[level] };
      }
    }
    batchesPerTurn = 1;
  }
}

/** How many runs of a batch are variations of earlier runs. The opening has none, since it cannot tell yet what is rare. */
export function variationsIn({ level, first, last }: Batch): number {
  if (first <= OPENING_BATCHES * BATCH_RUNS[level]) return 0;
  return Math.floor((last - first + 1) * VARIED_RATIO);
}

/**
 * The number of the last batch that may be planned once the results of the first `tallied` batches have been added up. Planning
 * ahead keeps the threads busy. A long search plans further ahead, since its newest results matter less.
 */
export function lastPlannable(tallied: number): number {
  return tallied + Math.max(MIN_BATCHES_AHEAD, tallied >> 4) - 1;
}

/** How many threads a search can keep busy. More would take longer to start than they save. */
export function usefulThreads({ core, members }: Budget): number {
  return Math.max(1, Math.ceil((core / BATCH_RUNS.core + members / BATCH_RUNS.members) / OPENING_BATCHES));
}
