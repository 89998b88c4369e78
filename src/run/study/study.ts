import type { Choices } from '../../scenario/index.js';
import type { Drill, Drilled, DrillPlan, Seen, Usual } from '../drills/index.js';
import { drillMetrics } from '../drills/metrics.js';
import { drilled, planDrill, watchedFor } from '../drills/plan.js';
import type { Measured } from '../probes/index.js';
import { openPool } from '../tasks/pool.js';
import type { SimulationTask } from '../tasks/simulate.js';
import type { PoolOptions, WorkerPool } from '../tasks/task.js';
import type { Answers, Order, StudyTask } from './worker.js';

export type { KnownRun } from './worker.js';

/** A scenario with some settings changed. */
export interface Variant extends Omit<StudyTask, 'replication'> {
  /** What the scenario may name; default: what ships. */
  readonly choices?: Choices | undefined;
}

interface Plan {
  /** Their numbers. Each has the same random numbers in all variants and under all failures. */
  readonly replications: readonly number[];
  readonly drills?: readonly Drill[];
  /** Whether the variants run only under the drills, and not as they are. */
  readonly onlyDrills?: boolean;
}

/** The runs of one variant. */
export interface VariantRuns {
  /** In the order of the plan's replications. Each has the metrics of its drills too: `drill.leader-dies.no_writes`. */
  readonly runs: readonly Replication[];
  readonly drills: DrillOutput | undefined;
}

export interface Replication extends Omit<Measured, 'samples'> {
  readonly replication: number;
}

export interface DrillOutput {
  readonly drilled: Drilled;
  /** By replication. */
  readonly usual: readonly Usual[];
  readonly rows: readonly DrillRow[];
  readonly leftOut: readonly { readonly title: string; readonly whyNot: string }[];
}

/** One failure, and what users saw of it in each replication. */
export interface DrillRow {
  readonly plan: DrillPlan;
  readonly seen: readonly Seen[];
}

export interface StudyOptions extends PoolOptions {
  /** Called after each run. `asked` grows as answers lead to new questions. */
  readonly onRun?: (done: number, asked: number) => void;
}

/** `0, 1, 2` */
export function firstReplications(count: number, from = 0): readonly number[] {
  return Array.from({ length: count }, (_, i) => from + i);
}

/** Runs variants of scenarios, with the command's cache and on one pool of threads. Its methods throw an `AbortError` when its signal ends them. */
export class Study {
  /** How many runs it has been asked for and has finished. */
  runs = 0;
  private asked = 0;
  /** By their orders. The steps of a command often ask for the same run, and there may be no cache. */
  private readonly answers = new Map<string, unknown>();
  private readonly pool: WorkerPool<Order, { readonly index: number; readonly answer: unknown }>;
  private readonly onRun: StudyOptions['onRun'];

  private constructor(pool: Study['pool'], { onRun }: StudyOptions) {
    this.pool = pool;
    this.onRun = onRun;
  }

  static async open(options: StudyOptions): Promise<Study> {
    const worker = { url: new URL('./worker.js', import.meta.url), load: () => import('./worker.js') };
    return new Study(await openPool(worker, options), options);
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  /** Asks one question of single runs. @returns in the order of the tasks */
  async ask<Name extends keyof Answers>(
    question: Name,
    tasks: readonly (Variant & Pick<SimulationTask, 'replication'>)[],
  ): Promise<readonly Answers[Name][]> {
    const { answers } = this;
    const orders = tasks.map(({ choices: _, ...task }, index) => ({ ...task, index, question }));
    const keys = orders.map((order) => JSON.stringify({ ...order, index: undefined }));
    const unknown = new Map(orders.flatMap((order, i) => (answers.has(keys[i]!) ? [] : [[keys[i]!, order] as const])));
    this.asked += tasks.length;
    this.runs += tasks.length - unknown.size;
    await this.pool.runAll([...unknown.values()], ({ index, answer }) => {
      answers.set(keys[index]!, answer);
      this.runs++;
      this.onRun?.(this.runs, this.asked);
    });
    return keys.map((key) => answers.get(key) as Answers[Name]);
  }

  /** Runs variants as they are, and under each failure in a separate run. @throws InvalidScenario */
  async run(variants: readonly Variant[], { replications, drills = [], onlyDrills }: Plan): Promise<VariantRuns[]> {
    const normal = onlyDrills ? [] : await this.replicate('metrics', variants, replications);
    const outputs = drills.length === 0 ? [] : await this.drill(variants, drills, replications);
    return variants.map((_, i) => ({
      runs: replications.map((replication, r) => {
        const ofDrills = outputs[i]?.rows.map(({ plan, seen }) => drillMetrics(plan.drill, seen[r]!.impact)) ?? [];
        return {
          ...normal[i]?.[r],
          replication,
          metrics: Object.assign({}, normal[i]?.[r]?.metrics ?? outputs[i]?.usual[r]?.outlook, ...ofDrills),
        };
      }),
      drills: outputs[i],
    }));
  }

  private async drill(
    variants: readonly Variant[],
    drills: readonly Drill[],
    replications: readonly number[],
  ): Promise<readonly DrillOutput[]> {
    const scenarios = variants.map((variant) => drilled(variant));
    const calm = variants.map((variant, i) => ({
      ...variant,
      set: scenarios[i]!.set,
      title: 'the run without a failure',
    }));
    const usual = await this.replicate('usual', calm, replications);
    const planned = scenarios.map((scenario) => drills.map((drill) => ({ drill, plan: planDrill(drill, scenario) })));
    const plans = planned.map((own) => own.flatMap(({ plan }) => ('whyNot' in plan ? [] : plan)));
    const tasks = variants.flatMap((variant, i) =>
      plans[i]!.flatMap(({ drill: name, set, earliestEnd }) =>
        replications.map((replication, r) => {
          const failure = { name, usual: usual[i]![r]!, earliestEnd };
          return { ...variant, set, replication, failure, title: name, availability: true };
        }),
      ),
    );
    const answers = [...(await this.ask('failure', tasks))];
    return scenarios.map((scenario, i) => ({
      drilled: scenario,
      usual: usual[i]!,
      rows: plans[i]!.map((plan) => {
        const seen = answers.splice(0, replications.length);
        // A repeated run can stop where the observation did.
        return { plan: watchedFor(plan, 1e6 * Math.max(...seen.map(({ impact }) => impact.watchedSec))), seen };
      }),
      leftOut: planned[i]!.flatMap(({ drill, plan }) => ('whyNot' in plan ? { title: drill.title, ...plan } : [])),
    }));
  }

  /** @returns by variant, then by replication */
  private async replicate<Name extends keyof Answers>(
    question: Name,
    variants: readonly Variant[],
    replications: readonly number[],
  ): Promise<readonly (readonly Answers[Name][])[]> {
    const tasks = variants.flatMap((variant) => replications.map((replication) => ({ ...variant, replication })));
    const answers = [...(await this.ask(question, tasks))];
    return variants.map(() => answers.splice(0, replications.length));
  }
}
