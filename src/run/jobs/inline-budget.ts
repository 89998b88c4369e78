import { Watchdog } from '../plug-ins/watchdog.js';

/* Short work is done before a new thread has loaded and optimised the simulator. All times here are CPU time, in ms. */

/** What a new thread costs. */
export const THREAD_COST_MS = 5000;
/** How long V8 takes to optimise the calling thread's code. Until then, jobs take several times as long as later. */
const WARM_UP_MS = 3000;
const COLD_SLOWDOWN = 4;
/** The calling thread does not react to signals for this long at most. */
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

  /** A job that exceeds its share of the budget already justifies threads. @param jobs this one, and those after it */
  startJob(jobs: number): CpuLimit {
    return new CpuLimit(Math.min(MAX_JOB_MS, (this.slowdown * this.leftMs) / jobs));
  }

  /** Spends the whole budget if the remaining jobs will not fit into it. */
  charge({ usedMs, isExceeded }: CpuLimit, remainingJobs: number): void {
    const optimisedMs = usedMs / this.slowdown;
    this.spentMs += usedMs;
    this.leftMs -= optimisedMs;
    if (isExceeded || this.leftMs < optimisedMs * remainingJobs) this.leftMs = 0;
  }
}

/** A watchdog that ends a job in the calling thread after a while. */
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
