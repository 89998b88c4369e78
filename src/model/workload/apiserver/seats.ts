import { Fifo, type Process, type Simulator, wait } from '../../../engine/index.ts';

interface Waiter {
  readonly seats: number;
  /** Wakes the waiter; undefined once it has timed out. */
  admit: (() => void) | undefined;
}

/** A counting semaphore with a FIFO queue. A call takes one or more seats, as in API Priority and Fairness. */
export class Seats {
  private readonly simulator: Simulator;
  private readonly queue = new Fifo<Waiter>();
  private limit: number;
  private used = 0;
  private queued = 0;
  private highWatermark = 0;

  constructor(simulator: Simulator, limit: number) {
    this.simulator = simulator;
    this.limit = limit;
  }

  /** Takes seats if they are free and nobody waits. */
  tryTake(seats: number): boolean {
    this.highWatermark = Math.max(this.highWatermark, this.used + this.queued + seats);
    if (this.queued > 0 || !this.fits(seats)) return false;
    this.used += seats;
    return true;
  }

  /** Waits in the queue, after `tryTake` has failed. @returns false if that takes longer than `timeoutUs`, which may be infinite */
  await(seats: number, timeoutUs: number): Process<boolean> {
    const { simulator } = this;
    return wait<boolean>((done) => {
      const giveUp = (): void => {
        waiter.admit = undefined;
        this.queued -= seats;
        this.dispatch();
        done(false);
      };
      const timer = Number.isFinite(timeoutUs) ? simulator.startTimer(timeoutUs, giveUp, undefined) : undefined;
      const admit = (): void => {
        if (timer !== undefined) simulator.cancel(timer);
        // Resume in a separate event. Otherwise calls that end at once would drain the queue recursively.
        simulator.schedule(0, done, true);
      };
      const waiter: Waiter = { seats, admit };
      this.queued += seats;
      this.queue.push(waiter);
    });
  }

  /** Releases seats. */
  give(seats: number): void {
    this.used -= seats;
    this.dispatch();
  }

  setLimit(limit: number): void {
    this.limit = limit;
    this.dispatch();
  }

  /** Returns the peak number of seats in use or waited for since the previous call, and resets it. */
  takeHighWatermark(): number {
    const { highWatermark } = this;
    this.highWatermark = this.used + this.queued;
    return highWatermark;
  }

  /** A call that needs more seats than there are runs alone. */
  private fits(seats: number): boolean {
    return this.used === 0 || this.used + seats <= this.limit;
  }

  private dispatch(): void {
    for (let next = this.queue.peek(); next !== undefined; next = this.queue.peek()) {
      if (next.admit !== undefined && !this.fits(next.seats)) return;
      this.queue.shift();
      if (next.admit === undefined) continue;
      this.queued -= next.seats;
      this.used += next.seats;
      next.admit();
    }
  }
}
