import type { WorkloadEnv } from './workload.ts';

/** A gap that is open at the end and reaches both limits is an ongoing outage, so the result is only a lower bound. */
const OUTAGE = { minUs: 200_000, minTimesMean: 10 };

/** The longest time between two events, or between one and the start or the end of the run. */
export class LongestGap {
  private readonly env: WorkloadEnv;
  private readonly startUs: number;
  private lastUs: number;
  private longestUs = 0;
  private count = 0;

  constructor(env: WorkloadEnv) {
    this.env = env;
    this.startUs = env.simulator.nowUs;
    this.lastUs = this.startUs;
  }

  /** Records an event at the present time. */
  note(): void {
    const { nowUs } = this.env.simulator;
    if (nowUs - this.lastUs > this.longestUs) this.longestUs = nowUs - this.lastUs;
    this.lastUs = nowUs;
    this.count++;
  }

  get lengthUs(): number {
    return Math.max(this.longestUs, this.env.simulator.nowUs - this.lastUs);
  }

  /**
   * To be called at the end of the run.
   *
   * @param untilUs the time after which no event was due; default: now
   * @param isOverdue whether an event may still have been outstanding at that time
   */
  report(metric: string, unit: 's' | 'ms', { untilUs = this.env.simulator.nowUs, isOverdue = true } = {}): void {
    const openUs = untilUs - this.lastUs;
    const meanUs = (this.lastUs - this.startUs) / Math.max(1, this.count);
    const isLowerBound = isOverdue && openUs >= Math.max(OUTAGE.minUs, OUTAGE.minTimesMean * meanUs);
    this.env.report(metric, unit, Math.max(this.longestUs, openUs) / (unit === 's' ? 1e6 : 1e3), { isLowerBound });
  }
}
