/*
 * The clock and the timers that load balancers (*policies*) see. It runs as fast as the simulator's clock. Before a run's time begins,
 * it can also *skip* ahead, so that the balancers' timers are at another phase when the load starts (run/timer-phase.ts).
 *
 * A balancer cannot tell a skip from idle time: its timers fire in order, and each at its due time on this clock.
 */

import { NO_TIMER, type Simulator, type Timer } from '../../engine/index.ts';

interface PendingTimer {
  readonly delayUs: number;
  /** The due time on the policies' clock. */
  readonly dueUs: number;
  readonly run: () => void;
  handle: Timer;
}

export class PolicyClock {
  private readonly simulator: Simulator;
  private skippedUs = 0;
  /** Whether any balancer has set a timer so far. */
  hasTimers = false;
  /** The timers that a skip has to move, in the order in which they were set. Undefined while skips are not allowed. */
  private pending: Set<PendingTimer> | undefined = undefined;

  constructor(simulator: Simulator) {
    this.simulator = simulator;
  }

  get nowUs(): number {
    return this.simulator.nowUs + this.skippedUs;
  }

  /** The delays with which the pending timers were set. Empty unless skips are allowed. */
  get timerDelaysUs(): readonly number[] {
    return [...(this.pending ?? [])].map(({ delayUs }) => delayUs);
  }

  after(delayUs: number, run: () => void): void {
    this.hasTimers = true;
    if (this.pending === undefined) {
      this.simulator.schedule(delayUs, run, undefined);
      return;
    }
    const timer: PendingTimer = { delayUs, dueUs: this.nowUs + delayUs, run, handle: NO_TIMER };
    timer.handle = this.simulator.startTimer(delayUs, this.fire, timer);
    this.pending.add(timer);
  }

  /** Has to be called before any balancer sets a timer. */
  allowSkips(): void {
    this.pending = new Set();
  }

  forbidSkips(): void {
    this.pending = undefined;
  }

  /** Skips to `untilUs`, or to the next timer if that is due sooner. That timer then fires as the simulator's next event. */
  skipTowards(untilUs: number): void {
    const { simulator, pending = [] } = this;
    let nextUs = untilUs;
    for (const { dueUs } of pending) nextUs = Math.min(nextUs, dueUs);
    this.skippedUs += nextUs - this.nowUs;
    for (const timer of pending) {
      simulator.cancel(timer.handle);
      timer.handle = simulator.startTimer(timer.dueUs - nextUs, this.fire, timer);
    }
  }

  private readonly fire = (timer: PendingTimer): void => {
    this.pending?.delete(timer);
    timer.run();
  };
}
