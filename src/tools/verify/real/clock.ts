/*
 * Real time for runs on real servers: the clock, polling, an event loop of the simulator that follows the wall clock, and timers
 * that are precise enough to delay packets.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type Handler, Simulator, type Timer } from '../../../engine/index.ts';

/** The machine's monotonic clock, which is the same in all of its processes. */
export function nowUs(): number {
  return Number(process.hrtime.bigint() / 1000n);
}

export async function sleepUntil(timeUs: number): Promise<void> {
  const leftUs = timeUs - nowUs();
  if (leftUs > 0) await sleep(leftUs / 1000);
}

/** A trial (a run of a scenario on real servers) cannot go on. */
export class TrialFailed extends Error {
  override readonly name = 'TrialFailed';
}

/**
 * Polls until `condition` is true, and throws `TrialFailed` on a timeout. An error of `condition` counts as false, except for a
 * `TrialFailed`, which is passed on.
 *
 * @param what for the error: `the members to elect a leader`
 */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  { patienceMs = 60_000, everyMs = 100 } = {},
): Promise<void> {
  const endUs = nowUs() + 1000 * patienceMs;
  for (;;) {
    try {
      if (await condition()) return;
    } catch (error) {
      if (error instanceof TrialFailed) throw error;
    }
    if (nowUs() > endUs) throw new TrialFailed(`waited ${patienceMs / 1000} s for ${what}`);
    await sleep(everyMs);
  }
}

/** A simulator whose time is the machine's, so that the code of a workload can drive real clients. */
export class WallClockSimulator extends Simulator {
  private readonly originUs = nowUs();
  /** How much earlier timers are set, so that on average they fire on time. */
  private leadUs = 0;
  private isOver = false;

  override scheduleAt<T>(timeUs: number, handler: Handler<T>, payload: T): void {
    super.scheduleAt(timeUs, handler, payload);
    this.wakeAt(timeUs);
  }

  override startTimer<T>(delayUs: number, handler: Handler<T>, payload: T): Timer {
    this.wakeAt(this.nowUs + delayUs);
    return super.startTimer(delayUs, handler, payload);
  }

  /** Runs the events that are due, then `action`, then the events that it schedules for now. All I/O callbacks must enter here. */
  resume(action: () => void): void {
    if (this.isOver) return;
    this.run(Math.max(this.nowUs, nowUs() - this.originUs));
    action();
    this.run(this.nowUs);
  }

  close(): void {
    this.isOver = true;
  }

  private wakeAt(timeUs: number): void {
    if (timeUs <= this.nowUs) return;
    const dueUs = this.originUs + timeUs;
    const wake = (): void => {
      // Correct the lead by a twentieth of this timer's error.
      this.leadUs = Math.min(Math.max(this.leadUs + (nowUs() - dueUs) / 20, 0), NODE_TIMER_ERROR_US);
      this.resume(() => this.run(Math.max(this.nowUs, timeUs)));
    };
    // Cap the delay at the maximum of `setTimeout`, which no run reaches.
    setTimeout(wake, Math.min(Math.max(dueUs - this.leadUs - nowUs(), 0) / 1000, 2 ** 31 - 1));
  }
}

/** How late Node's timers can fire. */
const NODE_TIMER_ERROR_US = 1200;
/** The longest synchronous sleep, during which the thread cannot receive packets. */
const MAX_BLOCKING_US = 120;
/** How much longer than asked the kernel lets a thread sleep, µs. */
const SLACK_US = 55;

/**
 * Timers that are exact to about 0.1 ms. A request through a follower is delayed five times, so Node's timers would add several
 * ms.
 *
 * A Node timer covers most of a wait. For the last 2 ms or so, short synchronous sleeps alternate with turns of the event loop.
 */
export class ExactTimers {
  /** How many have fired, and how late they were in total. */
  private lateness = { count: 0, totalUs: 0 };
  private readonly pending: { readonly dueUs: number; readonly run: () => void }[] = [];
  /** Never notified: `Atomics.wait` on it is a precise synchronous sleep. */
  private readonly cell = new Int32Array(new SharedArrayBuffer(4));
  private timer: NodeJS.Timeout | undefined = undefined;
  private isPolling = false;

  /** Timers with the same time fire in the order in which they were set. */
  at(dueUs: number, run: () => void): void {
    const index = this.pending.findLastIndex((each) => each.dueUs <= dueUs) + 1;
    this.pending.splice(index, 0, { dueUs, run });
    if (index === 0 && !this.isPolling) this.arm();
  }

  /** How late timers have fired since the last call, on average. */
  takeLatenessUs(): number {
    const { count, totalUs } = this.lateness;
    this.lateness = { count: 0, totalUs: 0 };
    return totalUs / Math.max(1, count);
  }

  private arm(): void {
    clearTimeout(this.timer);
    const leftUs = (this.pending[0]?.dueUs ?? Number.POSITIVE_INFINITY) - nowUs();
    this.isPolling = leftUs < 1000 + NODE_TIMER_ERROR_US;
    if (this.isPolling) setImmediate(this.poll);
    else if (Number.isFinite(leftUs)) this.timer = setTimeout(() => this.arm(), (leftUs - NODE_TIMER_ERROR_US) / 1000);
  }

  private readonly poll = (): void => {
    const { pending, lateness } = this;
    const leftUs = pending[0]!.dueUs - nowUs() - SLACK_US;
    if (leftUs > 0) Atomics.wait(this.cell, 0, 0, Math.min(leftUs, MAX_BLOCKING_US) / 1000);
    const atUs = nowUs();
    // Timers that fire together count once. Otherwise the burst with which a member catches up would pass for a busy machine.
    if (pending[0]!.dueUs <= atUs + SLACK_US) {
      lateness.count++;
      lateness.totalUs += Math.max(0, atUs - pending[0]!.dueUs);
    }
    while (pending.length > 0 && pending[0]!.dueUs <= atUs + SLACK_US) pending.shift()!.run();
    this.arm();
  };
}
