/*
 * Simulates how programs (processes, such as an etcd member) compete for CPU cores.
 * Each program has a `RunQueue` of *tasks*: pieces of work that take CPU time and then call a handler. A task runs in one or
 * more *slices*, each of which ends with an event. A *stint* is the time for which one program keeps a core, over consecutive
 * slices. A queue's `accountUs` is Linux's vruntime, and `open` counts its unfinished tasks. A Go thread without work *spins*
 * for up to `spinUs` before it sleeps, which uses up quota but delays no task.
 */

import { invariant, violated } from './invariant.ts';
import { GOROUTINE_SLICE_US, type RunQueue, type Task } from './run-queue.ts';
import { type Handler, SimEvent, type Simulator } from './simulator.ts';

/** How many cores a program may use under a quota below one. Source: Go 1.25, runtime.defaultGOMAXPROCS (at least two). */
const CORES_UNDER_QUOTA = 2;

// How programs share cores. Source: Linux, kernel/sched/fair.c, scaled by its factor of 2 for two cores. A few runnable
// threads share a scheduling latency of 12 ms; a thread that wakes up is credited half of that (GENTLE_FAIR_SLEEPERS).
const STINT_US = 3000;
const WAKE_UP_GRANULARITY_US = 2000;
const SLEEPER_CREDIT_US = 6000;
/** More than any piece of work takes at a time. */
const UNLIMITED_US = 2 ** 30;

/**
 * The cores of one host, or of one machine that several hosts share. Work waits for a free core.
 *
 * Between programs, the kernel is fair. A core goes to the program that has had the least CPU time, for a few
 * milliseconds at a time. A program that wakes up gets a little credit for its sleep, and takes a core from one that has
 * had more. Within a program, goroutines queue up, and one that has run for 10 ms lets the others go first.
 *
 * Model: a core switches to another process only when a piece of work ends, or after 3 ms. CPU caches and frequency scaling are not
 * simulated, and all cores are identical. Under overload, latencies vary less than they do in reality.
 */
export class Cpu {
  readonly cores: number;
  /** How much core time there is per unit of time: `cores`, or the quota. */
  readonly capacity: number;
  readonly speed: number;
  readonly hasQuotaLimit: boolean;
  private readonly simulator: Simulator;
  /** How often the kernel renews the quota, µs (cfs_period_us). */
  private readonly quotaPeriodUs: number;
  private readonly quotaUs: number;
  /** The period that `usedUs` belongs to. */
  private period = 0;
  private usedUs = 0;
  /** When the quota was found used up, µs; undefined while work may run. */
  private throttledSinceUs: number | undefined = undefined;
  private busyCores = 0;
  /** Total time for which all cores were busy, µs, without the current stretch since `saturatedSinceUs`. */
  private saturatedUs = 0;
  private saturatedSinceUs = 0;
  private queues: readonly RunQueue[] = [];
  /** How long a program may keep a core without a break, µs. */
  private maxStintUs = UNLIMITED_US;
  /** The lowest `accountUs` of any program with work, µs; never decreases. */
  private minAccountUs = 0;
  /** False if no work waits for a core. */
  private mayHaveWaitingWork = false;

  /**
   * @param cores > 0; a value below 1 is a quota on two cores, which stop for the rest of each period once the period's
   *   share is used up
   * @param speed work done per unit of time, relative to the machine that costs were measured on
   * @param quotaPeriodUs > 0, whole µs
   */
  constructor(simulator: Simulator, cores: number, speed = 1, quotaPeriodUs = 100_000) {
    invariant(cores > 0 && speed > 0, 'a CPU needs cores and speed above 0', { cores, speed });
    this.simulator = simulator;
    this.cores = cores < 1 ? CORES_UNDER_QUOTA : Math.floor(cores);
    this.capacity = Math.min(cores, this.cores);
    this.quotaPeriodUs = quotaPeriodUs;
    this.quotaUs = cores < 1 ? Math.max(Math.round(cores * quotaPeriodUs), 1) : Number.POSITIVE_INFINITY;
    this.hasQuotaLimit = cores < 1;
    // A fraction of a core becomes speed: 2.5 cores are 2 cores that run 1.25 times as fast.
    this.speed = (cores < 1 ? 1 : cores / Math.floor(cores)) * speed;
  }

  get nowUs(): number {
    return this.simulator.nowUs;
  }

  /** True if a core is free, so that work without CPU cost can run at once. */
  get idleCore(): boolean {
    return this.busyCores < this.cores && this.hasQuota();
  }

  /** How long at least one core has been free so far, µs. */
  get idleUs(): number {
    const saturatedUs = this.busyCores === this.cores ? this.nowUs - this.saturatedSinceUs : 0;
    return this.nowUs - this.saturatedUs - saturatedUs;
  }

  /** How long new work would roughly wait, µs: all programs' work, shared among the cores. */
  get backlogUs(): number {
    return this.queues.reduce((us, { waitingUs }) => us + waitingUs, 0) / this.cores;
  }

  join(queue: RunQueue): void {
    this.setQueues([...this.queues, queue]);
  }

  leave(queue: RunQueue): void {
    this.setQueues(this.queues.filter((each) => each !== queue));
  }

  private setQueues(queues: readonly RunQueue[]): void {
    this.queues = queues;
    this.maxStintUs = queues.length > 1 ? STINT_US : UNLIMITED_US;
  }

  /**
   * Takes a new piece of work of a program, and runs it at once if a core is free and nothing else of the program waits.
   *
   * @param costUs on a core of speed 1
   * @returns the task if it has to wait; the caller must then pass it to `enqueue`
   */
  start(queue: RunQueue, costUs: number, handler: Handler<never>, payload: unknown): Task | undefined {
    if (queue.state === 'killed') return undefined;
    const timeUs = Math.round((costUs + queue.wakeUpCostUs(this.nowUs)) / this.speed);
    if (!(timeUs >= 0)) refuseCost(costUs);
    // A program that wakes up is credited at most SLEEPER_CREDIT_US, however long it has slept.
    const sleeperAccountUs = this.minAccountUs - SLEEPER_CREDIT_US;
    if (queue.open === 0 && queue.accountUs < sleeperAccountUs && !queue.goesFirst) queue.accountUs = sleeperAccountUs;
    const task = queue.task(timeUs, handler, payload);
    if (this.busyCores >= this.cores || queue.waiting > 0 || queue.state !== 'running' || !this.hasQuota()) return task;
    this.occupy(task);
    return undefined;
  }

  /** @param place `line`: at the end of its program's queue; `next`: ahead of the queue */
  enqueue(task: Task, place: 'line' | 'next'): void {
    if (place === 'next') task.queue.pushNext(this.cores, task);
    else task.queue.push(task);
    this.offer(task.queue);
  }

  /** Notes that tasks wait in this queue, and runs the first one if a core is free. */
  offer(queue: RunQueue): void {
    this.mayHaveWaitingWork = true;
    if (this.busyCores >= this.cores || !this.hasQuota()) return;
    const task = queue.take();
    if (task !== undefined) this.occupy(task);
  }

  /** Gives a free core to a piece of work. */
  private occupy(task: Task): void {
    const { nowUs } = this.simulator;
    this.beginThread(task.queue, nowUs - this.saturatedUs);
    if (++this.busyCores === this.cores) this.saturatedSinceUs = nowUs;
    this.startSlice(task, 0);
  }

  /** Tells the queue that one more of its threads has a core, and charges the time that the thread has spun to the quota. */
  private beginThread(queue: RunQueue, idleUs: number): void {
    if (queue.spinUs === 0) return;
    const spunUs = queue.beginThread(idleUs);
    if (this.hasQuotaLimit) this.usedUs += spunUs;
  }

  private release(queue: RunQueue): void {
    const { nowUs } = this.simulator;
    if (this.busyCores-- === this.cores) this.saturatedUs += nowUs - this.saturatedSinceUs;
    if (queue.spinUs > 0) queue.endThread(nowUs - this.saturatedUs);
  }

  private startSlice(task: Task, stintUs: number): void {
    let sliceUs = Math.min(task.leftUs, GOROUTINE_SLICE_US - task.ranUs, this.maxStintUs - stintUs);
    if (this.hasQuotaLimit) sliceUs = this.takeFromQuota(sliceUs);
    task.leftUs -= sliceUs;
    task.ranUs += sliceUs;
    task.stintUs = stintUs + sliceUs;
    task.queue.charge(sliceUs, this.cores);
    if (this.mayHaveWaitingWork) this.denyOthers(task.queue, sliceUs);
    if (task.sliceEnd === undefined) task.sliceEnd = new SimEvent(this.endSlice, task);
    this.simulator.scheduleOwn(sliceUs, task.sliceEnd);
  }

  /** Notes in every other queue with waiting work that a slice has gone to `holder`. */
  private denyOthers(holder: RunQueue, sliceUs: number): void {
    const { queues } = this;
    for (let i = 0; i < queues.length; i++) {
      const queue = queues[i]!;
      if (queue !== holder && queue.ready) queue.deniedUs += sliceUs;
    }
  }

  /** @returns as much of the time as the quota has left */
  private takeFromQuota(wantedUs: number): number {
    const us = Math.min(wantedUs, Math.max(this.quotaUs - this.usedUs, 0));
    this.usedUs += us;
    return us;
  }

  private readonly endSlice = (task: Task): void => {
    const { queue } = task;
    if (this.mayHaveWaitingWork || this.hasQuotaLimit || task.leftUs > 0 || queue.state !== 'running') {
      this.reassignCore(task);
      return;
    }
    // The usual case: the work is done, and nothing else wants the core.
    this.release(queue);
    queue.finish(task, this.nowUs);
  };

  /** A slice has ended. Its core goes to the next runnable task. */
  private reassignCore(task: Task): void {
    const { queue, stintUs } = task;
    const done = queue.putBack(task);
    const next = this.hasQuota() ? this.takeNext(queue, stintUs) : undefined;
    this.mayHaveWaitingWork = this.hasWaitingWork();
    if (next === undefined) this.release(queue);
    else {
      if (next.queue !== queue) {
        const { idleUs } = this;
        if (queue.spinUs > 0) queue.endThread(idleUs);
        this.beginThread(next.queue, idleUs);
      }
      this.startSlice(next, next.queue === queue && stintUs < STINT_US ? stintUs : 0);
    }
    if (done) queue.finish(task, this.nowUs);
  }

  /** Whether any work waits for a core. */
  private hasWaitingWork(): boolean {
    const { queues } = this;
    for (let i = 0; i < queues.length; i++) if (queues[i]!.waiting > 0) return true;
    return false;
  }

  /** True if work may run now; otherwise schedules it to resume in the next period. */
  private hasQuota(): boolean {
    return !this.hasQuotaLimit || this.hasQuotaLeft();
  }

  private hasQuotaLeft(): boolean {
    const period = Math.floor(this.nowUs / this.quotaPeriodUs);
    if (period !== this.period) {
      this.period = period;
      this.usedUs = 0;
    }
    if (this.usedUs < this.quotaUs) return true;
    if (this.throttledSinceUs === undefined) {
      this.throttledSinceUs = this.nowUs;
      this.simulator.scheduleAt((period + 1) * this.quotaPeriodUs, this.endThrottling, undefined);
    }
    return false;
  }

  private readonly endThrottling = (): void => {
    const pauseUs = this.nowUs - this.throttledSinceUs!;
    this.throttledSinceUs = undefined;
    while (this.busyCores < this.cores && this.hasQuota()) {
      const next = this.takeNext(undefined, 0);
      if (next === undefined) return;
      // After the pause, each core has to get going as if its program had slept.
      const { afterUs, costUs } = next.queue.wakeUp;
      if (pauseUs >= afterUs) next.leftUs += Math.round(costUs / this.speed);
      this.occupy(next);
    }
  };

  /**
   * Takes the next piece of work for a free core.
   *
   * @param holder the program that has just used the core, for `stintUs` without a break
   */
  private takeNext(holder: RunQueue | undefined, stintUs: number): Task | undefined {
    const { queues } = this;
    if (queues.length === 1) return queues[0]!.take();
    let next: RunQueue | undefined;
    for (const queue of queues) {
      if (queue.ready && (next === undefined || queue.accountUs < next.accountUs)) next = queue;
    }
    if (next === undefined) return undefined;
    this.minAccountUs = Math.max(this.minAccountUs, next.accountUs);
    // The holder keeps the core for the rest of its stint, unless it has had much more CPU time than the other program.
    if (holder?.ready && stintUs < STINT_US && holder.accountUs - next.accountUs <= WAKE_UP_GRANULARITY_US) {
      return holder.take();
    }
    return next.take();
  }
}

function refuseCost(costUs: number): never {
  violated('work must not take a negative time', { costUs });
}
