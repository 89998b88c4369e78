/*
 * Decides whether jobs (simulation runs) run *inline*, in the calling thread, or in worker threads.
 *
 * A new thread has to load and optimise the simulator, which takes longer than a few short jobs. So jobs run inline as long as
 * all of them are expected to fit into a *budget*. All times are CPU time, unless they are called wall-clock time.
 */

import { Watchdog } from '../plug-ins/watchdog.ts';

/** The time that a new thread needs to load and optimise the simulator. */
export const THREAD_COST_MS = 5000;
/** How long V8 takes to optimise the calling thread's code. Until then, jobs take several times as long as later. */
const WARM_UP_MS = 3000;
const COLD_SLOWDOWN = 4;
/** The limit for one inline job, during which the process cannot react to signals such as Ctrl-C. */
const MAX_JOB_MS = 600;

/** Decides how long jobs stay in the calling thread. */
export class InlineBudget {
  /** The remaining budget, measured as if the code were already optimised. */
  private leftMs: number;
  private spentMs = 0;

  constructor(budgetMs: number) {
    this.leftMs = budgetMs;
  }

  get isSpent(): boolean {
    return this.leftMs <= 0;
  }

  private get slowdown(): number {
    return this.spentMs < WARM_UP_MS ? COLD_SLOWDOWN : 1;
  }

  /**
   * Limits the next job to an equal share of the remaining budget. A job that needs more justifies starting threads.
   *
   * @param jobs the number of jobs that remain, including the next one
   */
  startJob(jobs: number): CpuLimit {
    return new CpuLimit(Math.min(MAX_JOB_MS, (this.slowdown * this.leftMs) / jobs));
  }

  /** Subtracts a job's time from the budget. Empties the budget if the remaining jobs would not fit at that job's speed. */
  charge({ usedMs, isExceeded }: CpuLimit, remainingJobs: number): void {
    const optimisedMs = usedMs / this.slowdown;
    this.spentMs += usedMs;
    this.leftMs -= optimisedMs;
    if (isExceeded || this.leftMs < optimisedMs * remainingJobs) this.leftMs = 0;
  }
}

/** Aborts an inline job at its limit. A running simulation calls `beat` regularly, which throws once the limit is exceeded. */
class CpuLimit extends Watchdog {
  isExceeded = false;
  private readonly limitMs: number;
  private readonly startedMs = performance.now();
  private readonly before = process.cpuUsage();

  constructor(limitMs: number) {
    super();
    this.limitMs = limitMs;
  }

  get usedMs(): number {
    const { user, system } = process.cpuUsage(this.before);
    return (user + system) / 1000;
  }

  override beat(nowUs: number): void {
    super.beat(nowUs);
    // Wall-clock time is cheaper to read than CPU time, so it is checked first.
    this.isExceeded = performance.now() - this.startedMs > this.limitMs && this.usedMs > this.limitMs;
    if (this.isExceeded) throw new Error('the job is too long for the calling thread');
  }
}
