import { randomUUID } from 'node:crypto';
import { commandCache, countsOf } from '../cache/cache.js';
import { Watchdog } from '../plug-ins/index.js';
import { type PoolOptions, succeeded, TookTooLong, type Work, type WorkerPool } from './job.js';

/** A module whose default export does the work. */
export interface WorkerModule<Task, Result> {
  readonly url: URL;
  readonly load: () => Promise<{ readonly default: Work<Task, Result> }>;
}

/** What a thread costs, as CPU time in ms: it has to load the simulator, and V8 has to find out again what is worth optimising. */
const LITTLE_WORK_MS = 5000;
/** How long V8 takes to optimise the calling thread's code, as CPU time in ms. Until then, tasks take several times as long as later. */
const WARM_UP_MS = 3000;
const SLOWER_AT_FIRST = 4;
/** The calling thread does not react to signals for this long at most, as CPU time in ms. */
const MAX_TASK_MS = 600;

/**
 * Does little work in the calling thread, and starts others when there is more.
 *
 * With plug-ins, which may never return, tasks always run in other threads, so that they can be ended.
 */
export async function openPool<Task, Result extends object>(
  worker: WorkerModule<Task, Result>,
  options: PoolOptions,
): Promise<WorkerPool<Task, Result>> {
  const { threads, plugIns = [], signal, cache = commandCache(), littleWorkMs = LITTLE_WORK_MS } = options;
  const isAlone = threads <= 1 && signal === undefined;
  /** How much more work is little, as CPU time in ms of optimised code. One other thread would be no faster than this one. */
  let leftMs = plugIns.length > 0 ? 0 : threads <= 1 ? Number.POSITIVE_INFINITY : littleWorkMs;
  let spentMs = 0;
  const id = randomUUID();
  let pool: WorkerPool<Task, Result> | undefined;

  const hits = (): number => (cache === undefined ? 0 : countsOf(cache).cached);

  /** Runs tasks until the rest is much work. @returns their number */
  const runHere = async (jobs: readonly Task[], onResult: (result: Result) => void): Promise<number> => {
    const { default: run } = await worker.load();
    for (const [done, job] of jobs.entries()) {
      // Lets Node handle signals, and flush pending output.
      await new Promise((resume) => setImmediate(resume));
      signal?.throwIfAborted();
      const slower = spentMs < WARM_UP_MS ? SLOWER_AT_FIRST : 1;
      // A task that exceeds its share of the budget already justifies starting the workers.
      const patience = new Patience(Math.min(MAX_TASK_MS, (slower * leftMs) / (jobs.length - done)));
      const hitsBefore = hits();
      try {
        onResult(succeeded(await run(job, isAlone ? undefined : patience)));
      } catch (error) {
        if (!(error instanceof TookTooLong)) throw error;
        leftMs = 0;
        return done;
      }
      // A cached run says nothing about how long the others take.
      if (hits() > hitsBefore) continue;
      const { usedMs } = patience;
      spentMs += usedMs;
      const optimisedMs = usedMs / slower;
      leftMs -= optimisedMs;
      if (leftMs < optimisedMs * (jobs.length - done - 1)) {
        leftMs = 0;
        return done + 1;
      }
    }
    return jobs.length;
  };

  return {
    async runAll(given, onResult) {
      const jobs = given.map((job) => ({ ...job, cache, pool: id }));
      const rest = leftMs > 0 ? jobs.slice(await runHere(jobs, onResult)) : jobs;
      if (rest.length === 0) return;
      if (pool === undefined) {
        pool = (await import('./thread-pool.js')).openThreads<Task, Result>(worker.url, options);
        options.onThreads?.();
      }
      await pool.runAll(rest, onResult);
    },
    close: async () => pool?.close(),
  };
}

/** The pulse of a task in the calling thread, which ends the task after a while. */
class Patience extends Watchdog {
  private readonly limitMs: number;
  private readonly startedMs = performance.now();
  private readonly before = process.cpuUsage();

  /** @param limitMs CPU time */
  constructor(limitMs: number) {
    super();
    this.limitMs = limitMs;
  }

  /** CPU time since the task has begun. */
  get usedMs(): number {
    const { user, system } = process.cpuUsage(this.before);
    return (user + system) / 1000;
  }

  override beat(nowUs: number): void {
    super.beat(nowUs);
    // The time of day is cheaper to ask for.
    if (performance.now() - this.startedMs > this.limitMs && this.usedMs > this.limitMs) throw new TookTooLong();
  }
}
