/*
 * The first step of `check`: runs random schedules until one violates a property. tools/check/ uses it in several threads, and the
 * library in one.
 *
 * - A *batch* is a few consecutive runs of one level (batches.ts). It is the unit of work that a thread gets.
 * - A *tally* is what one or more batches have shown: the situations that they reached, and the first violation.
 * - A `Search` hands out batches, and adds up their tallies in the order of the batches. Its result is an `Exploration`.
 *
 * Example: two threads run batches 7 and 8, and both find a violation. Batch 8 ends first, so its tally waits. The violation of batch 7
 * is reported, as it would have been with one thread.
 */

import type { CheckLevel, Violation } from '../../checking/index.js';
import { Stream } from '../../engine/index.js';
import type { DecisionName } from '../../model/etcd/variant.js';
import { type Batch, type Budget, batchesOf, budgetOf } from './batches.js';
import { type CoreSearch, drawCluster } from './core/random-cluster.js';
import { runRandomWalk } from './core/run.js';
import type { CoreStep } from './core/schedule.js';
import { addCoverage, addRun, type Coverage, type CoverageSummary, noCoverage, summaryOf } from './coverage.js';
import { type AnySchedule, isCore, LEVELS } from './levels.js';
import { drawSchedule, type ScheduleConstraints } from './members/random-schedule.js';
import { runSchedule } from './members/run.js';
import { type RunSetup, runOnce } from './run-once.js';
import type { KnownViolation } from './subject.js';

export interface ExploreOptions extends RunSetup, CoreSearch {
  readonly seed: string;
  readonly constraints?: ScheduleConstraints;
  /** Checked before each run; true ends the search. */
  readonly stop?: (() => boolean) | undefined;
}

export interface FailedSchedule {
  readonly level: CheckLevel;
  /** Its number among the runs of that level, from 1. */
  readonly run: number;
  readonly schedule: AnySchedule;
  readonly violation: Violation;
}

/** A violation that etcd is known to have: the first run with it, and the number of such runs. */
interface KnownBehaviour extends KnownViolation {
  readonly run: number;
  readonly runs: number;
}

/** What some batches have shown. */
export interface Tally {
  /** The number of the first of these batches. */
  readonly batch: number;
  readonly coverage: Readonly<Record<CheckLevel, Coverage>>;
  /** The first schedule that violates a property. */
  found: FailedSchedule | undefined;
  /** By their cause. */
  readonly known: Record<string, KnownBehaviour>;
  /** Runs of the core that do not count, because the variant needed a clock. */
  abandonedRuns: number;
  /** The decisions of the variant that the other runs have called. */
  readonly calledDecisions: Set<DecisionName>;
}

export interface Exploration extends Readonly<Omit<Tally, 'batch' | 'coverage'>> {
  /** The number of the run with the violation, or else the number of runs of complete members. */
  readonly runs: number;
  readonly levels: Readonly<Record<CheckLevel, CoverageSummary>>;
}

/** Runs random schedules of both levels (Raft alone, and complete members) in this thread, until one violates a property. */
export async function explore(options: ExploreOptions & Parameters<typeof budgetOf>[0]): Promise<Exploration> {
  const search = new Search();
  for (const batch of search.batches(budgetOf(options), options.stop)) search.add(await runBatch(batch, options));
  return search.finish();
}

/** Hands out batches, and adds up their tallies in order, up to the first violation. So the number of threads does not matter. */
export class Search {
  /** The runs of both levels that have ended, for the progress display. */
  runsDone = 0;
  private readonly sum = emptyTally(0);
  /** Tallies that wait for that of an earlier batch, which may have a violation. */
  private readonly waiting = new Map<number, Tally>();
  private nextBatch = 0;
  private hasFound = false;

  /** @param stop ends the search early, but not before each level has had a batch */
  *batches(budget: Budget, stop?: () => boolean): Generator<Batch> {
    for (const batch of batchesOf(budget, stop !== undefined)) {
      if (this.hasFound || (batch.first > 1 && stop?.())) return;
      yield batch;
    }
  }

  add(tally: Tally): void {
    this.runsDone += tally.coverage.core.runs + tally.coverage.members.runs + tally.abandonedRuns;
    this.hasFound ||= tally.found !== undefined;
    this.waiting.set(tally.batch, tally);
    while (this.waiting.has(this.nextBatch)) this.mergeBatch(this.nextBatch++);
  }

  finish(): Exploration {
    // After an interrupt, some batches are missing.
    for (const batch of [...this.waiting.keys()].sort((a, b) => a - b)) this.mergeBatch(batch);
    const { batch: _batch, coverage, ...rest } = this.sum;
    const levels = { core: summaryOf(coverage.core), members: summaryOf(coverage.members) };
    return { ...rest, runs: rest.found?.run ?? levels.members.runs, levels };
  }

  private mergeBatch(batch: number): void {
    if (this.sum.found === undefined) addTally(this.sum, this.waiting.get(batch)!);
    this.waiting.delete(batch);
  }
}

/** Makes the runs of one batch, up to the first violation. Each run depends only on the seed, its level and its number. */
export async function runBatch({ number, level, first, last }: Batch, options: ExploreOptions): Promise<Tally> {
  const { seed, constraints = {}, stop } = options;
  const tally = emptyTally(number);
  for (let run = first; run <= last; run++) {
    if (tally.found !== undefined || stop?.()) break;

    const draws = new Stream(`${seed}/${level}/${run}`);
    const schedule = level === 'core' ? drawCluster(draws, options) : drawSchedule(draws, constraints);
    const { violation, known, needsClock, calledDecisions, coverage, events } = await runOnce(options, (runOptions) =>
      isCore(schedule) ? runRandomWalk(schedule, runOptions) : runSchedule(schedule, runOptions),
    );

    if (needsClock) {
      tally.abandonedRuns++;
    } else {
      addRun(tally.coverage[level], coverage, events);
      for (const name of calledDecisions ?? []) tally.calledDecisions.add(name);
    }
    if (known !== undefined) addKnown(tally, { ...known, run, runs: 1 });
    if (violation !== undefined) tally.found = { level, run, schedule: await withSteps(schedule, options), violation };
  }
  return tally;
}

/** A run of the core draws its steps as it goes, and does not keep them. This repeats such a run to record them. */
async function withSteps(schedule: AnySchedule, setup: RunSetup): Promise<AnySchedule> {
  if (!isCore(schedule)) return schedule;
  const steps: CoreStep[] = [];
  await runOnce(setup, (runOptions) => runRandomWalk(schedule, { ...runOptions, onStep: (step) => steps.push(step) }));
  return { ...schedule, steps };
}

export function emptyTally(batch: number): Tally {
  const coverage = { core: noCoverage(), members: noCoverage() };
  return { batch, coverage, found: undefined, known: {}, abandonedRuns: 0, calledDecisions: new Set() };
}

function addTally(sum: Tally, { coverage, found, known, abandonedRuns, calledDecisions }: Tally): void {
  for (const level of LEVELS) addCoverage(sum.coverage[level], coverage[level]);
  sum.found = found;
  for (const behaviour of Object.values(known)) addKnown(sum, behaviour);
  sum.abandonedRuns += abandonedRuns;
  for (const name of calledDecisions) sum.calledDecisions.add(name);
}

/** Counts the runs with a known behaviour, and keeps the earliest as its example. */
function addKnown({ known }: Tally, more: KnownBehaviour): void {
  const soFar = known[more.cause] ?? { ...more, runs: 0 };
  known[more.cause] = { ...(soFar.run < more.run ? soFar : more), runs: soFar.runs + more.runs };
}
