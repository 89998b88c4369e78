/*
 * Runs the simulations that `compare`, `drill`, `advise`, `limit` and verdicts need. Unlike a sweep, these commands choose
 * further runs from earlier results, and often ask for the same run twice. So a `Study` keeps one executor open and
 * remembers every result.
 *
 * Terms:
 * - A *case* is a scenario with some settings changed, such as `cluster.members=5`.
 * - A *drill* is a standard failure, such as `leader-dies`, that is injected into a run of its own (analysis/drills/).
 * - A *collector* names what is kept of a run: its metrics, or what users saw of a failure (host/jobs/worker.ts).
 * - A *replication* is one repetition of a case with random numbers of its own. The *executor* runs *jobs* (runs) on threads.
 *
 * `run` is the usual entry point. `ask` is the layer below it, for commands that build their own jobs.
 */

import { maxIndex } from 'd3-array';
import type { Drill, DrillBaseline, DrillPlan, DrillResult, PreparedScenario } from '../../analysis/drills/index.ts';
import { compareHarm, drillMetrics, type HarmReader } from '../../analysis/drills/metrics.ts';
import { mayLackPings, pingsText, recoveryWithPings, troubleSecOf, withPings } from '../../analysis/drills/pings.ts';
import { planDrill, watchedFor } from '../../analysis/drills/plan.ts';
import { prepareForDrills } from '../../analysis/drills/prepare.ts';
import { drillMetricName } from '../../run/measuring/metric-key.ts';
import type { ProbedRun } from '../../run/measuring/probes/index.ts';
import { mean } from '../../run/statistics/statistics.ts';
import type { Choices } from '../../scenario/index.ts';
import { listed, sentences } from '../../words/list.ts';
import { Executor, type ExecutorOptions } from './executor.ts';
import type { SimulationJob } from './simulate.ts';
import { SIMULATIONS } from './simulations.ts';
import type { Collected, CollectingJob, CollectorInput } from './worker.ts';

export type { KnownRun } from './worker.ts';

/** A scenario with some settings changed. */
export interface StudyCase extends Omit<CollectorInput, 'replication'> {
  /** The balancers, workloads and faults that the scenario may name. Default: the built-in ones. */
  readonly choices?: Choices | undefined;
}

interface StudyPlan {
  /** The numbers of the replications. A replication has the same random numbers in every case and drill. */
  readonly replications: readonly number[];
  readonly drills?: readonly Drill[];
  /** Skips the runs of the unchanged cases, and runs only the drills. */
  readonly onlyDrills?: boolean;
  /** Called as runs finish, in any order. `drill` is undefined for a run without a drill. */
  readonly onResult?: (studyCase: StudyCase, run: Pick<ProbedRun, 'metrics'>, drill?: DrillPlan) => void;
}

interface Replicated<Result> {
  readonly replications: readonly number[];
  readonly onCollected?: ((studyCase: StudyCase, result: Result) => void) | undefined;
}

/** The results of one case. */
export interface CaseRuns {
  /** In the order of the plan's replications. Each has the metrics of its drills too: `drill.leader-dies.no_writes`. */
  readonly runs: readonly Replication[];
  readonly drills: DrillOutput | undefined;
}

export interface Replication extends Omit<ProbedRun, 'samples'> {
  readonly replication: number;
}

/** The results of all drills for one case. */
export interface DrillOutput {
  /** The case as it was prepared for drills: without its own faults, and with a workload that never ends. */
  readonly drilled: PreparedScenario;
  /** Normal latencies, from one run without a failure per replication. Drills are judged against them. */
  readonly baseline: readonly DrillBaseline[];
  readonly rows: readonly DrillRow[];
  /** The drills that do not apply to this case, such as the loss of a zone in a cluster without zones. */
  readonly leftOut: readonly { readonly title: string; readonly whyNot: string }[];
}

/** One failure, and what users saw of it in each replication. */
export interface DrillRow {
  readonly plan: DrillPlan;
  readonly seen: readonly DrillResult[];
  /** A remark for the user, such as which zone was the worst one to lose. */
  readonly note?: string;
  /** Set if the clients recover late for lack of keepalive pings: how long the slowest run takes with them, s. */
  readonly withPingsSec?: number | undefined;
  /** If the failure was tried in several zones: for each replication, whether the runs up to it would have chosen this zone too. */
  readonly isWorstUpTo?: readonly boolean[];
}

export interface StudyOptions extends ExecutorOptions {
  /** Called when runs are asked for, and after each. `asked` grows as results call for more runs. */
  readonly onRun?: (done: number, asked: number) => void;
}

/** The state that a study shares with its prefetching copies. */
interface Shared {
  readonly executor: Executor;
  /** Every run that was asked for, finished or not, by collector and job. This works even if the disk cache is off. */
  readonly results: Map<string, Promise<unknown>>;
  /** Resolves when there are spare threads to prefetch on. It may never resolve. */
  readonly mayPrefetch: Promise<void>;
}

/** One drill in one case. The loss of a zone is tried once per zone; most drills have a single attempt. */
interface PlannedDrill {
  readonly attempts: readonly Attempt[];
  readonly caveat: string | undefined;
}

/** One way to inject a drill's failure. `seen` is filled in, by replication, as the runs finish. */
interface Attempt {
  readonly plan: DrillPlan;
  readonly seen: DrillResult[];
}

/** Returns `count` consecutive replication numbers: `firstReplications(3)` is `[0, 1, 2]`. */
export function firstReplications(count: number, from = 0): readonly number[] {
  return Array.from({ length: count }, (_, i) => from + i);
}

/** Runs cases on one executor, each run at most once. Methods throw an `AbortError` when `options.signal` aborts. */
export class Study {
  /** The number of requested runs that have finished. Repeated requests count again. */
  runs = 0;
  private asked = 0;
  private readonly shared: Shared;
  private readonly onRun: StudyOptions['onRun'];
  /** Set only in a prefetching copy. Once it aborts, the copy starts no more runs. */
  private readonly cancelled: AbortSignal | undefined;

  private constructor(shared: Shared, onRun: StudyOptions['onRun'], cancelled?: AbortSignal) {
    this.shared = shared;
    this.onRun = onRun;
    this.cancelled = cancelled;
  }

  static open(options: StudyOptions): Study {
    const mayPrefetch = Promise.withResolvers<void>();
    const executor: Executor = new Executor({
      ...options,
      onThreads() {
        // Never prefetch with plug-ins: one might hang in a run that the command does not even need.
        if (executor.threads > 1 && !options.plugIns?.length) mayPrefetch.resolve();
      },
    });
    return new Study({ executor, results: new Map(), mayPrefetch: mayPrefetch.promise }, options.onRun);
  }

  close(): Promise<void> {
    return this.shared.executor.close();
  }

  /**
   * Starts runs in the background that will probably be needed. A run is counted, and its error thrown, only when this study asks
   * for it. Prefetching begins once the executor has started several threads.
   *
   * @returns a function that stops prefetching
   */
  prefetch(work: (study: Study) => Promise<unknown>): () => void {
    const controller = new AbortController();
    this.shared.mayPrefetch.then(() => work(new Study(this.shared, undefined, controller.signal))).catch(() => {});
    return () => controller.abort();
  }

  /** Runs the jobs with one collector, and returns the results in the order of the jobs. */
  async ask<Name extends keyof Collected>(
    collector: Name,
    jobs: readonly (StudyCase & Pick<SimulationJob, 'replication'>)[],
    onCollected?: (result: Collected[Name], index: number) => void,
  ): Promise<readonly Collected[Name][]> {
    this.cancelled?.throwIfAborted();
    const { executor, results } = this.shared;
    this.asked += jobs.length;
    if (jobs.length > 0) this.onRun?.(this.runs, this.asked);

    // Look up each job, and register a promise for those that nobody has asked for yet.
    const newJobs: CollectingJob[] = [];
    const newResults: PromiseWithResolvers<unknown>[] = [];
    const promises = jobs.map(({ choices: _, ...job }) => {
      const key = JSON.stringify([collector, job]);
      if (!results.has(key)) {
        const result = Promise.withResolvers<unknown>();
        newJobs.push({ ...job, collector });
        newResults.push(result);
        results.set(key, result.promise);
      }
      return results.get(key) as Promise<Collected[Name]>;
    });

    // Report each result as it arrives, whether this call or an earlier one started its run.
    const reported = promises.map(async (promise, index) => {
      const result = await promise;
      this.runs++;
      this.onRun?.(this.runs, this.asked);
      onCollected?.(result, index);
      return result;
    });

    // The first error ends the batch. Pass it on to all unfinished jobs, or other callers would wait for them forever.
    const running = executor.runAll(SIMULATIONS, newJobs, (result, index) => newResults[index]!.resolve(result));
    running.catch((error: unknown) => {
      for (const { reject } of newResults) reject(error);
    });
    const [collected] = await Promise.all([Promise.all(reported), running]);
    return collected;
  }

  /**
   * Runs every replication of every case: once unchanged, and once per drill.
   *
   * @throws InvalidScenario
   */
  async run(cases: readonly StudyCase[], plan: StudyPlan): Promise<CaseRuns[]> {
    const { replications, drills = [], onlyDrills, onResult } = plan;
    const plainRuns = onlyDrills ? [] : await this.replicate('metrics', cases, { replications, onCollected: onResult });
    const drillOutputs = drills.length === 0 ? [] : await this.runDrills(cases, plan);

    return cases.map((_, i) => {
      const output = drillOutputs[i];
      const runs = replications.map((replication, r) => {
        const plainRun = plainRuns[i]?.[r];
        // With `onlyDrills` there is no plain run, so start from the few metrics that the baseline run has kept.
        const metrics = { ...(plainRun?.metrics ?? output?.baseline[r]?.warnedMetrics) };
        for (const row of output?.rows ?? []) {
          Object.assign(metrics, drillMetrics(row.plan, row.seen[r]!.impact));
        }
        return { ...plainRun, replication, metrics };
      });
      return { runs, drills: output };
    });
  }

  private async runDrills(cases: readonly StudyCase[], plan: StudyPlan): Promise<readonly DrillOutput[]> {
    const { drills = [], replications, onResult } = plan;

    // 1. Run each case without a failure, to learn its normal latencies.
    const prepared = cases.map((studyCase) => prepareForDrills(studyCase));
    const titleOf = ({ title }: StudyCase, run: string): string => (title ? `${title}, ${run}` : run);
    const quietCases = cases.map((studyCase, i) => ({
      ...studyCase,
      set: prepared[i]!.set,
      title: titleOf(studyCase, 'the run without a failure'),
    }));
    const baselines = await this.replicate('baseline', quietCases, { replications });

    // 2. List the runs with a failure. All cases go into one batch, so that no thread is idle.
    const planned = prepared.map((scenario) => planDrills(drills, scenario));
    const runs: { studyCase: StudyCase; attempt: Attempt; r: number; job: CollectorInput }[] = [];
    for (const [i, studyCase] of cases.entries()) {
      for (const attempt of planned[i]!.applicable.flatMap(({ attempts }) => attempts)) {
        const { drill: name, set, earliestEnd } = attempt.plan;
        for (const [r, replication] of replications.entries()) {
          const failure = { name, baseline: baselines[i]![r]!, earliestEnd };
          const job = { ...studyCase, set, replication, failure, title: titleOf(studyCase, name), availability: true };
          runs.push({ studyCase, attempt, r, job });
        }
      }
    }

    // 3. Run them, and file each result under its attempt.
    const jobs = runs.map(({ job }) => job);
    await this.ask('failure', jobs, (seen, index) => {
      const { studyCase, attempt, r } = runs[index]!;
      attempt.seen[r] = seen;
      onResult?.(studyCase, { metrics: drillMetrics(attempt.plan, seen.impact) }, attempt.plan);
    });

    // 4. Report the worst attempt of each drill.
    const outputs = planned.map(async ({ applicable, leftOut }, i): Promise<DrillOutput> => {
      const context = { studyCase: cases[i]!, drilled: prepared[i]!, baseline: baselines[i]!, replications };
      const rows = await Promise.all(applicable.map((each) => this.withPingsTried(worstAttempt(each), context)));
      return { drilled: context.drilled, baseline: context.baseline, rows, leftOut };
    });
    return Promise.all(outputs);
  }

  /** Repeats the slowest run of a drill with keepalive pings, if their lack may explain it. */
  private async withPingsTried(
    row: DrillRow,
    {
      studyCase,
      drilled,
      baseline,
      replications,
    }: Pick<DrillOutput, 'drilled' | 'baseline'> & { studyCase: StudyCase; replications: readonly number[] },
  ): Promise<DrillRow> {
    const r = maxIndex(row.seen, ({ impact }) => troubleSecOf(impact));
    const { impact } = row.seen[r]!;
    if (!mayLackPings(drilled.scenario, row.plan, impact)) return row;
    const { drill: name, set, earliestEnd } = withPings(row.plan);
    const failure = { name, baseline: baseline[r]!, earliestEnd };
    const job = { ...studyCase, set, replication: replications[r]!, failure, availability: true };
    const [seen] = await this.ask('failure', [{ ...job, title: `${name} with keepalive pings` }]);
    return { ...row, withPingsSec: recoveryWithPings(seen!.impact, impact) };
  }

  /** Runs every replication of every case. The result is indexed by case, then by replication. */
  private async replicate<Name extends keyof Collected>(
    collector: Name,
    cases: readonly StudyCase[],
    { replications, onCollected }: Replicated<Collected[Name]>,
  ): Promise<readonly (readonly Collected[Name][])[]> {
    const jobs = cases.flatMap((studyCase) => replications.map((replication) => ({ ...studyCase, replication })));
    const results = await this.ask(collector, jobs, (result, i) => onCollected?.(jobs[i]!, result));
    const perCase = replications.length;
    return cases.map((_, i) => results.slice(i * perCase, (i + 1) * perCase));
  }
}

/** What a reader of a drill's numbers has to know: how the scenario was changed, what exactly failed, and whether pings would help. */
export function drillNotesOf({ drilled, rows }: DrillOutput): readonly string[] {
  return [...drilled.notes, ...rows.map(({ note = '' }) => note), pingsText(rows)].filter((note) => note !== '');
}

/** Splits the drills into those that apply to a scenario and those that do not. */
function planDrills(drills: readonly Drill[], scenario: PreparedScenario) {
  const applicable: PlannedDrill[] = [];
  const leftOut: { title: string; whyNot: string }[] = [];
  for (const drill of drills) {
    const plan = planDrill(drill, scenario);
    if ('whyNot' in plan) {
      leftOut.push({ title: drill.title, whyNot: plan.whyNot });
      continue;
    }
    const attempts = [plan, ...(plan.alternatives ?? [])].map((each) => ({ plan: each, seen: [] }));
    applicable.push({ attempts, caveat: plan.caveat });
  }
  return { applicable, leftOut };
}

/** Makes a drill's row from the attempt that harmed users most. */
function worstAttempt({ attempts, caveat }: PlannedDrill): DrillRow {
  const worstOfFirst = (count?: number): Attempt =>
    attempts
      .map(({ plan, seen }): Attempt => ({ plan, seen: seen.slice(0, count) }))
      .reduce((worst, attempt) => (compareHarm(meansOf(attempt), meansOf(worst)) > 0 ? attempt : worst));
  const { plan, seen } = worstOfFirst();

  let choice = '';
  if (attempts.length > 1) {
    const zones = attempts.map((attempt) => attempt.plan.whom ?? '').sort();
    choice = `Of the zones ${listed(zones)}, ${plan.noun} is the worst.`;
  }

  const machine = plan.lacksZone ? `${plan.whom} is in no zone, so ${plan.drill} powers off only its machine.` : '';

  // Reports run this plan again to record it. That run can stop where the longest replication did.
  const watchedUs = 1e6 * Math.max(...seen.map(({ impact }) => impact.watchedSec));
  const row = { plan: watchedFor(plan, watchedUs), seen, note: sentences(machine, choice, caveat) };
  return attempts.length === 1 ? row : { ...row, isWorstUpTo: seen.map((_, i) => worstOfFirst(i + 1).plan === plan) };
}

function meansOf({ plan, seen }: Attempt): HarmReader {
  return (metric) =>
    mean(seen.map(({ impact }) => drillMetrics(plan, impact)[drillMetricName(plan.drill, metric)]?.value ?? 0));
}
