import type { WorkloadEnv } from './workload.ts';

/** What a stopwatch needs of a run. */
export interface Timed extends Pick<WorkloadEnv, 'report' | 'atEnd'> {
  readonly simulator: { readonly nowUs: number };
}

/**
 * Measures a duration, and reports it when the run ends: as a lower bound if it is still running, and not at all if it never started.
 *
 * If it is started again after a stop, the times add up.
 */
export class Stopwatch {
  private readonly run: Timed;
  private sinceUs: number | undefined = undefined;
  private totalUs: number | undefined = undefined;

  constructor(run: Timed, metric: string, unit: 's' | 'ms' = 's') {
    this.run = run;
    run.atEnd(() => {
      const isLowerBound = this.isRunning;
      this.stop();
      if (this.totalUs !== undefined)
        run.report(metric, unit, this.totalUs / (unit === 's' ? 1e6 : 1e3), { isLowerBound });
    });
  }

  get isRunning(): boolean {
    return this.sinceUs !== undefined;
  }

  /** Does nothing while it is running. @param sinceUs default: now */
  start(sinceUs = this.run.simulator.nowUs): this {
    this.sinceUs ??= sinceUs;
    return this;
  }

  /** Does nothing unless it is running. */
  stop(): void {
    if (this.sinceUs === undefined) return;
    this.totalUs = (this.totalUs ?? 0) + this.run.simulator.nowUs - this.sinceUs;
    this.sinceUs = undefined;
  }

  /** Runs or stops as a condition changes. It counts as started either way, so a condition that never holds reports 0. */
  runWhile(holds: boolean): this {
    this.start();
    if (!holds) this.stop();
    return this;
  }

  /** Forgets that it ever started. */
  reset(): this {
    this.sinceUs = undefined;
    this.totalUs = undefined;
    return this;
  }
}
