/*
 * The first step of `etcdsim check`: runs random *schedules* (the settings and steps of one run) until one violates a property.
 *
 * - A *batch* is a few consecutive runs of one *level*: Raft alone (the core), or complete members. A thread runs one batch at
 *   a time.
 * - A *tally* is the result of one or more batches: their coverage, and the first violation.
 * - A `Search` plans batches, and adds up their tallies in the order of the batches. Its result is an `Exploration`.
 * - A *situation* is a combination of an event and a member's state (steering/). An *example* is an earlier run that reached a
 *   rare situation. Some runs of a batch *vary* an example: they repeat it up to that situation, and continue differently.
 *
 * Example: two threads run batches 7 and 8, and both find a violation. Batch 8 ends first, so its tally waits. The violation of batch 7
 * is reported, as it would have been with one thread.
 */

import type { CheckLevel, Violation } from '../checking/index.ts';
import { Stream } from '../engine/index.ts';
import type { DecisionName } from '../model/etcd/variant.ts';
import { type Batch, type Budget, batchesOf, budgetOf, lastPlannable, variationsIn } from './batches.ts';
import type { CoreSearch } from './core/random-cluster.ts';
import { addCoverage, addRun, type Coverage, type CoverageSummary, noCoverage, summaryOf } from './coverage.ts';
import { type AnySchedule, LEVELS } from './levels.ts';
import type { ScheduleConstraints } from './members/random-schedule.ts';
import { type RunSetup, runOnce } from './run-once.ts';
import { drawPlan, type RunPlan, runPlan, scheduleOf, varyPlan } from './run-plan.ts';
import { addSlowRecoveries, oneSlowRecovery, type SlowRecoveries } from './slow-recovery.ts';
import {
  addSituations,
  type BatchSituations,
  drawExamples,
  type Example,
  SituationCounter,
  type SituationTable,
} from './steering/rarity.ts';
import { EncounterLog } from './steering/situations.ts';
import type { KnownViolation } from './subject.ts';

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
  /** Only the tally of a single batch has these. A `Search` adds them up in its own tables. */
  readonly situations: Partial<Record<CheckLevel, BatchSituations<RunPlan>>>;
  /** The first schedule that violates a property. */
  found: FailedSchedule | undefined;
  /** The violations that real etcd is known to have, by their cause. */
  readonly known: Record<string, KnownBehaviour>;
  /** The runs that passed, but recovered only after the first limit of liveness. Absent if there were none. */
  slowRecoveries?: SlowRecoveries;
  /** The hooks of the *variant* (a user's change to the protocol) that were called. */
  readonly calledDecisions: Set<DecisionName>;
}

export interface Exploration extends Readonly<Omit<Tally, 'batch' | 'coverage' | 'situations'>> {
  /** The number of the run with the violation, or else the number of runs of complete members. */
  readonly runs: number;
  readonly levels: Readonly<Record<CheckLevel, CoverageSummary>>;
}

/** A batch, and the earlier runs that some of its runs vary. */
export interface PlannedBatch extends Batch {
  readonly examples: readonly Example<RunPlan>[];
}

/** Runs random schedules of both levels (Raft alone, and complete members) in this thread, until one violates a property. */
export async function explore(options: ExploreOptions & Parameters<typeof budgetOf>[0]): Promise<Exploration> {
  const search = new Search({ ...options, budget: budgetOf(options) });
  await search.work((batch) => runBatch(batch, options));
  return search.finish();
}

interface SearchOptions extends Pick<ExploreOptions, 'seed' | 'stop'> {
  readonly budget: Budget;
}

/**
 * Plans batches, and adds up their tallies in order, up to the first violation. A batch is planned at the moment at which a certain
 * earlier one is added. So its plan is the same, however many threads there are and whichever of them is fastest.
 */
export class Search {
  /** The runs of both levels that have ended, for the progress display. */
  runsDone = 0;
  private readonly options: SearchOptions;
  private readonly sum = emptyTally(0);
  private readonly situations: Record<CheckLevel, SituationTable<RunPlan>> = { core: new Map(), members: new Map() };
  private readonly unplanned: Iterator<Batch>;
  private plannedCount = 0;
  /** Batches that are planned, and that no thread has taken yet. */
  private readonly planned: PlannedBatch[] = [];
  private runningCount = 0;
  /** By batch: the tallies that wait for an earlier batch to end, since that batch may have a violation. */
  private readonly waiting = new Map<number, Tally>();
  private addedCount = 0;
  private hasFound = false;
  /** Wakes the threads that wait for a batch to be planned. */
  private readonly idle: (() => void)[] = [];

  constructor(options: SearchOptions) {
    this.options = options;
    this.unplanned = batchesOf(options.budget, options.stop !== undefined);
    this.planAhead();
  }

  /** Has one thread run batch after batch until the search is over. Call it once for each thread. */
  async work(run: (batch: PlannedBatch) => Promise<Tally>): Promise<void> {
    while (!this.hasFound) {
      const batch = this.planned.shift();
      if (batch === undefined) {
        if (this.runningCount === 0) return;
        await new Promise<void>((wake) => this.idle.push(wake));
      } else if (batch.first === 1 || !this.options.stop?.()) {
        // A search that is stopped early still gives each level one batch.
        this.runningCount++;
        this.add(await run(batch));
      }
    }
  }

  finish(): Exploration {
    // After an interrupt, some batches are missing.
    for (const batch of [...this.waiting.keys()].sort((a, b) => a - b)) this.mergeBatch(batch);
    const { batch: _batch, coverage, situations: _situations, ...rest } = this.sum;
    const summaryAt = (level: CheckLevel): CoverageSummary => summaryOf(coverage[level], this.situations[level]);
    const levels = { core: summaryAt('core'), members: summaryAt('members') };
    return { ...rest, runs: rest.found?.run ?? levels.members.runs, levels };
  }

  private add(tally: Tally): void {
    this.runningCount--;
    this.runsDone += tally.coverage.core.runs + tally.coverage.members.runs;
    this.hasFound ||= tally.found !== undefined;
    this.waiting.set(tally.batch, tally);
    while (this.waiting.has(this.addedCount)) {
      this.mergeBatch(this.addedCount++);
      this.planAhead();
    }
    for (const wake of this.idle.splice(0)) wake();
  }

  private mergeBatch(batch: number): void {
    const tally = this.waiting.get(batch)!;
    this.waiting.delete(batch);
    if (this.sum.found !== undefined) return;
    addTally(this.sum, tally);
    for (const level of LEVELS) {
      const situations = tally.situations[level];
      if (situations !== undefined) addSituations(this.situations[level], situations);
    }
  }

  private planAhead(): void {
    for (; this.plannedCount <= lastPlannable(this.addedCount); this.plannedCount++) {
      const { done, value: batch } = this.unplanned.next();
      if (done) return;
      const draws = new Stream(`${this.options.seed}/examples/${batch.level}/${batch.first}`);
      const examples = drawExamples(this.situations[batch.level], variationsIn(batch), draws);
      this.planned.push({ ...batch, examples });
    }
  }
}

/** Makes the runs of one batch, up to the first violation. Each depends only on the seed, its level, its number and its example. */
export async function runBatch(batch: PlannedBatch, options: ExploreOptions): Promise<Tally> {
  const { number, level, first, last, examples } = batch;
  const tally = emptyTally(number);
  const counter = new SituationCounter<RunPlan>();
  for (let run = first; run <= last; run++) {
    if (tally.found !== undefined || options.stop?.()) break;

    const draws = new Stream(`${options.seed}/${level}/${run}`);
    const example = examples[run - first];
    const plan = example === undefined ? drawPlan(draws, level, options) : varyPlan(draws, example, options);
    const encounters = new EncounterLog(example === undefined ? 0 : example.moment.atMs + 1);
    const result = await runOnce(options, (runOptions) => runPlan(plan, { ...runOptions, encounters }));
    const { violation, known, slowWait, calledDecisions, coverage, events } = result;

    addRun(tally.coverage[level], coverage, events);
    counter.add(plan, encounters.encounters);
    for (const name of calledDecisions ?? []) tally.calledDecisions.add(name);
    if (known !== undefined) addKnown(tally, { ...known, run, runs: 1 });
    if (slowWait !== undefined)
      tally.slowRecoveries = addSlowRecoveries(tally.slowRecoveries, oneSlowRecovery(slowWait, run));
    if (violation !== undefined) tally.found = { level, run, schedule: await scheduleOf(plan, options), violation };
  }
  tally.situations[level] = counter.counted;
  return tally;
}

export function emptyTally(batch: number): Tally {
  const coverage = { core: noCoverage(), members: noCoverage() };
  return { batch, coverage, situations: {}, found: undefined, known: {}, calledDecisions: new Set() };
}

function addTally(sum: Tally, tally: Tally): void {
  const { coverage, found, known, slowRecoveries, calledDecisions } = tally;
  for (const level of LEVELS) addCoverage(sum.coverage[level], coverage[level]);
  sum.found = found;
  for (const behaviour of Object.values(known)) addKnown(sum, behaviour);
  if (slowRecoveries !== undefined) sum.slowRecoveries = addSlowRecoveries(sum.slowRecoveries, slowRecoveries);
  for (const name of calledDecisions) sum.calledDecisions.add(name);
}

/** Counts the runs with a known behaviour, and keeps the earliest as its example. */
function addKnown({ known }: Tally, more: KnownBehaviour): void {
  const soFar = known[more.cause] ?? { ...more, runs: 0 };
  known[more.cause] = { ...(soFar.run < more.run ? soFar : more), runs: soFar.runs + more.runs };
}
