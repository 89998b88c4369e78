/*
 * The CPU quota of a Linux control group (cgroup), as a container's CPU limit sets it. The group may use so much CPU time in each
 * *period*, on any number of cores. Once that is used up, all of its threads are *throttled*: they stop until the next period.
 * Source: Linux, Documentation/scheduler/sched-bwc.rst.
 */

import { NO_TIMER, type Simulator } from './simulator.ts';

/**
 * Model: a CPU quota is enforced exactly, and the periods of all quotas begin at the same time. Linux notices only at its next tick,
 * up to 4 ms later, that a quota is used up, and takes the excess from later periods.
 */
export class Quota {
  /** The time for which the work so far would have used the whole quota, µs. It is the elapsed time if every period is exhausted. */
  exhaustedUs = 0;
  private readonly simulator: Simulator;
  private readonly periodUs: number;
  private readonly resume: (pauseUs: number, quota: Quota) => void;
  private quotaUs = Number.POSITIVE_INFINITY;
  /** The period that `usedUs` belongs to. */
  private period = 0;
  private usedUs = 0;
  /** When the quota was found used up, µs; undefined while work may run. */
  private throttledSinceUs: number | undefined = undefined;
  private renewal = NO_TIMER;

  /**
   * A quota without a limit, until `limitTo` sets one.
   *
   * @param periodUs > 0, whole µs
   * @param resume is called when the group is no longer throttled
   */
  constructor(simulator: Simulator, periodUs: number, resume: Quota['resume']) {
    this.simulator = simulator;
    this.periodUs = periodUs;
    this.resume = resume;
  }

  get isThrottled(): boolean {
    return this.throttledSinceUs !== undefined;
  }

  /** The CPU time that is left in the period, µs, as of the last call of `allowsWork`. */
  get leftUs(): number {
    return Math.max(this.quotaUs - this.usedUs, 0);
  }

  /** As in Linux, a new limit begins with a full quota, and so ends a throttling at once. @param cores > 0; Infinity: no limit */
  limitTo(cores: number): void {
    const quotaUs = Math.max(Math.round(cores * this.periodUs), 1);
    if (quotaUs === this.quotaUs) return;
    this.quotaUs = quotaUs;
    this.usedUs = 0;
    if (this.simulator.cancel(this.renewal)) this.endThrottling();
  }

  charge(us: number): void {
    this.usedUs += us;
    this.exhaustedUs += (us * this.periodUs) / this.quotaUs;
  }

  /** True if work may run now. Otherwise the group is throttled, and `resume` is called in the next period. */
  allowsWork(): boolean {
    const { nowUs } = this.simulator;
    const period = Math.floor(nowUs / this.periodUs);
    if (period !== this.period) {
      this.period = period;
      this.usedUs = 0;
    }
    if (this.usedUs < this.quotaUs) return true;
    if (this.throttledSinceUs === undefined) {
      this.throttledSinceUs = nowUs;
      this.renewal = this.simulator.startTimer((period + 1) * this.periodUs - nowUs, this.endThrottling, undefined);
    }
    return false;
  }

  private readonly endThrottling = (): void => {
    const pauseUs = this.simulator.nowUs - this.throttledSinceUs!;
    this.throttledSinceUs = undefined;
    this.resume(pauseUs, this);
  };
}
