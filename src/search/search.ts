/*
 * This folder is the engine of `etcdsim check`, which looks for a run that violates one of Raft's or etcd's properties. This file
 * joins its two steps.
 *
 * 1. explore.ts draws random *schedules*, which are the settings and the steps of one run, and runs them until one has a violation.
 *    It does so at two levels: core/ runs Raft alone, and members/ runs complete etcd members. steering/ leads it to rare situations.
 * 2. shrink.ts removes steps for as long as the violation stays. counterexample.ts stores the result, and the files diagram-*.ts
 *    prepare its picture.
 *
 * The properties themselves are in src/checking/, and the command line is in tools/check/.
 */

import type { Budget } from './batches.ts';
import type { CoreSearch } from './core/random-cluster.ts';
import {
  type Counterexample,
  type CounterexampleOrigin,
  newCounterexample,
  type ReplayedRun,
  replaySchedule,
} from './counterexample.ts';
import type { Exploration, ExploreOptions, FailedSchedule } from './explore.ts';
import type { ScheduleConstraints } from './members/random-schedule.ts';
import { runOnce } from './run-once.ts';
import { type ShrunkSchedule, shrinkSchedule } from './shrink.ts';

/** A search for violations, as plain data, which can be passed to threads. */
export interface SearchPlan extends CoreSearch {
  readonly budget: Budget;
  /** How long to search at most, in real time. */
  readonly timeMs?: number | undefined;
  readonly seed: string;
  readonly constraints: ScheduleConstraints;
  readonly mutant?: string | undefined;
  /** The properties that are not checked. */
  readonly waived?: readonly string[] | undefined;
  /** The files of the invariants, the balancers and the variant to use. */
  readonly plugIns: readonly string[];
  readonly variant?: Counterexample['variant'] | undefined;
  /** The version of etcdsim, for the counterexample. */
  readonly version: string;
}

/** The smallest schedule that violates a property, and its run. */
export interface Shrunk extends Pick<ShrunkSchedule, 'isCutShort'> {
  readonly counterexample: Counterexample;
  readonly replayed: ReplayedRun;
}

export type SearchResult = Exploration & { readonly shrunk: Shrunk | undefined };

/** Shrinks a failing schedule, and replays the result to record its events. */
export async function counterexampleOf(
  found: FailedSchedule,
  options: Omit<ExploreOptions, 'seed'> & CounterexampleOrigin,
): Promise<Shrunk> {
  const { schedule, isCutShort } = await shrinkSchedule(found, options);
  const replayed = await runOnce(options, (runOptions) => replaySchedule(schedule, runOptions));
  return {
    counterexample: newCounterexample(
      schedule,
      { ...replayed, violation: replayed.violation ?? found.violation },
      { ...options, fixed: fixedBy(options.constraints) },
    ),
    replayed,
    isCutShort,
  };
}

/** What a counterexample records of the search that has found it. */
function fixedBy({ settings = {}, actions }: ScheduleConstraints = {}): Counterexample['fixed'] {
  const { variant: _variant, ...others } = settings;
  return { settings: others, ...(actions && { faults: actions }) };
}
