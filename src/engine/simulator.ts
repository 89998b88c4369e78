/*
 * The discrete-event simulator. For speed, pending events are kept in two places:
 * - the *list*: a short sorted linked list of the earliest events, as `SimEvent` objects;
 * - the *queue*: a heap of all later events and of all timers (events that can be cancelled). The heap stores only a time and a
 * *slot*: an index into the arrays `handlers`, `payloads` and `timers`.
 */

import { EVENT_ID_LIMIT, EventQueue } from './event-queue.ts';
import { invariant, violated } from './invariant.ts';
import { Streams } from './streams.ts';

/** Handle of a running timer; never equal to NO_TIMER. */
export type Timer = number;
export const NO_TIMER: Timer = 0;

export type Handler<T> = (payload: T) => void;

/** Slot 0 is never used: it belongs to NO_TIMER and marks the end of the list of free slots. */
const NO_SLOT = 0;
/** A timer is `serial * EVENT_ID_LIMIT + slot`, exact in a double. */
const SERIAL_LIMIT = 2 ** 53 / EVENT_ID_LIMIT;
/** Cancelled timers are purged from the queue only if there are more than this many. */
const PURGE_FLOOR = 1024;
/** The list is shortened when an insertion has to walk past more than this many events. */
const MAX_INSERT_STEPS = 16;
/** The maximum length of the list after it was shortened or refilled. */
const SHORT_LIST_LENGTH = 8;

/** Looks at a run from outside, and may end it with an error. @returns the number of events until it is called again, >= 1 */
export type PeriodicCheck = (nowUs: number) => number;

const EVENTS_BEFORE_FIRST_CHECK = 256;
let periodicCheck: PeriodicCheck = () => 2 ** 29;

/** Sets the periodic check of all simulators in this thread. It cannot change what they do. */
export function setPeriodicCheck(next: PeriodicCheck): void {
  periodicCheck = next;
}

/** An event in the list. The objects are reused, by the simulator or by the caller of `scheduleOwn`. */
export class SimEvent {
  // Not a whole number at first, so that V8 keeps it as a double from the start.
  timeUs = Number.POSITIVE_INFINITY;
  handler: Handler<never>;
  payload: unknown;
  /** The next event in the list. */
  after: SimEvent | undefined = undefined;
  /** Whether the object is from the simulator's pool, to which it returns when it leaves the list. */
  isLent = false;

  constructor(handler: Handler<never> = () => {}, payload?: unknown) {
    this.handler = handler;
    this.payload = payload;
  }
}

/**
 * The virtual clock and its event loop. Time is in whole µs from the start of the run.
 *
 * Events run by (time, order of scheduling). The next few stand in a linked list, since most events are scheduled shortly
 * before they run, and find their place there after a step or two. The others are in the queue, and come after all of these.
 */
export class Simulator {
  readonly streams: Streams;
  private now = 0;
  private eventsRun = 0;
  /** What `eventsRun` would be if no event had gone straight to the list since the last `refill`. */
  private eventsRunFromQueue = 0;
  private stopping = false;
  private eventsUntilCheck = EVENTS_BEFORE_FIRST_CHECK;
  /** Sentinel before the first event of the list. */
  private readonly start = new SimEvent();
  /** Sentinel after the last one. */
  private readonly end = new SimEvent();
  /** The pool of unused event objects, linked by `after`. */
  private spare: SimEvent | undefined = undefined;
  private readonly queue = new EventQueue();
  /** Time of the first event in the queue. It lies after those of all events in the list. */
  private firstQueuedUs = Number.POSITIVE_INFINITY;
  // What is in the queue, by slot. A free slot has no handler.
  private readonly handlers: (Handler<never> | undefined)[] = [undefined];
  private readonly payloads: unknown[] = [undefined];
  /** The timer that last used the slot; NO_TIMER if the event cannot be cancelled. */
  private readonly timers: Timer[] = [NO_TIMER];
  private readonly nextFree: number[] = [NO_SLOT];
  private firstFree = NO_SLOT;
  private timerSerial = 0;
  private cancelled = 0;

  /** @param seed any text or number; with the same seed, version and inputs a run repeats to the byte */
  constructor(seed: string | number) {
    this.streams = new Streams(String(seed));
    this.start.after = this.end;
  }

  get nowUs(): number {
    return this.now;
  }

  get eventCount(): number {
    return this.eventsRun;
  }

  get pendingCount(): number {
    let count = this.queue.size - this.cancelled;
    for (let event = this.start.after!; event !== this.end; event = event.after!) count++;
    return count;
  }

  /** Runs `handler(payload)` in `delayUs` (whole µs, >= 0). Cannot be cancelled; see `startTimer`. */
  schedule<T>(delayUs: number, handler: Handler<T>, payload: T): void {
    this.scheduleAt(this.now + delayUs, handler, payload);
  }

  /** As `schedule`, at an absolute virtual time >= now. */
  scheduleAt<T>(timeUs: number, handler: Handler<T>, payload: T): void {
    this.checkTime(timeUs);
    if (timeUs < this.firstQueuedUs) this.insertIntoList(timeUs, this.lend(handler as Handler<never>, payload));
    else this.enqueue(timeUs, handler as Handler<never>, payload);
  }

  /**
   * As `schedule`, for an event that happens again and again, such as the end of a piece of work. That saves copying its handler
   * and its payload. The caller makes sure that the delay is valid, and that the event is not pending.
   */
  scheduleOwn(delayUs: number, event: SimEvent): void {
    const timeUs = this.now + delayUs;
    if (timeUs < this.firstQueuedUs) this.insertIntoList(timeUs, event);
    else this.enqueue(timeUs, event.handler, event.payload);
  }

  /** As `schedule`, but returns a handle for `cancel`. */
  startTimer<T>(delayUs: number, handler: Handler<T>, payload: T): Timer {
    const timeUs = this.now + delayUs;
    this.checkTime(timeUs);
    if (timeUs < this.firstQueuedUs) {
      this.moveToQueue(timeUs);
      this.firstQueuedUs = timeUs;
    }
    const slot = this.enqueue(timeUs, handler as Handler<never>, payload);
    this.timerSerial = this.timerSerial + 1 === SERIAL_LIMIT ? 1 : this.timerSerial + 1;
    const timer = this.timerSerial * EVENT_ID_LIMIT + slot;
    this.timers[slot] = timer;
    return timer;
  }

  /** Stops a timer. False if it has already run or been cancelled; NO_TIMER is allowed. */
  cancel(timer: Timer): boolean {
    const slot = timer - Math.floor(timer / EVENT_ID_LIMIT) * EVENT_ID_LIMIT;
    if (slot === NO_SLOT || this.timers[slot] !== timer || this.handlers[slot] === undefined) return false;
    this.handlers[slot] = undefined;
    this.payloads[slot] = undefined;
    // The heap entry stays until its time comes, unless cancelled entries outnumber the others.
    if (++this.cancelled > PURGE_FLOOR && this.cancelled * 2 > this.queue.size) this.purge();
    return true;
  }

  /** Ends `run` after the current event. */
  stop(): void {
    this.stopping = true;
  }

  /**
   * Runs events until none is left, `stop` is called, or the next one lies after `untilUs`.
   *
   * Unless it was stopped, the clock is then at `untilUs`, if that is finite.
   */
  run(untilUs = Number.POSITIVE_INFINITY): void {
    const { start } = this;
    // With infinite time, all events run, and the clock stays at the last one.
    const lastUs = Math.min(untilUs, Number.MAX_VALUE);
    this.stopping = false;
    while (!this.stopping) {
      if (--this.eventsUntilCheck <= 0) this.eventsUntilCheck = periodicCheck(this.now);
      const event = start.after!;
      const { timeUs } = event;
      // The end of the list lies at Infinity.
      if (timeUs > lastUs) {
        if (this.firstQueuedUs > lastUs) break;
        this.runQueued();
        continue;
      }
      start.after = event.after;
      this.now = timeUs;
      this.eventsRun++;
      if (event.isLent) this.runLent(event);
      else (event.handler as Handler<unknown>)(event.payload);
    }
    if (!this.stopping && untilUs !== Number.POSITIVE_INFINITY) this.now = untilUs;
  }

  private runLent(event: SimEvent): void {
    const { handler, payload } = event;
    this.takeBack(event);
    (handler as Handler<unknown>)(payload);
  }

  private runQueued(): void {
    const { queue, handlers, payloads, firstQueuedUs } = this;
    const slot = queue.pop();
    this.firstQueuedUs = queue.nextTimeUs;
    const handler = handlers[slot];
    this.free(slot);
    if (handler === undefined) {
      this.cancelled--;
      return;
    }
    const payload = payloads[slot];
    handlers[slot] = undefined;
    payloads[slot] = undefined;
    this.now = firstQueuedUs;
    // Refill only if the list is in use: some event has bypassed the queue since the last refill.
    if (++this.eventsRun > ++this.eventsRunFromQueue) this.refill();
    (handler as Handler<unknown>)(payload);
  }

  /**
   * Moves the next events from the queue to the empty list. While they wait in the queue, every later event has to go there too.
   *
   * It stops at a timer, which can be cancelled only in the queue, and at events with equal times, which would change their order if
   * some of them went back. It is not worth calling while no event goes straight to the list.
   */
  private refill(): void {
    const { queue, handlers, payloads } = this;
    this.eventsRunFromQueue = this.eventsRun;
    for (let moved = 0; moved < SHORT_LIST_LENGTH; moved++) {
      const slot = queue.soleFirstId;
      if (slot === -1 || this.timers[slot] !== NO_TIMER) return;
      this.insertIntoList(this.firstQueuedUs, this.lend(handlers[slot]!, payloads[slot]));
      handlers[slot] = undefined;
      payloads[slot] = undefined;
      this.free(queue.pop());
      this.eventsRunFromQueue++;
      this.firstQueuedUs = queue.nextTimeUs;
    }
  }

  private checkTime(timeUs: number): void {
    // Math.floor, because % calls into the C library. NaN and Infinity fail the second check.
    if (timeUs < this.now || timeUs - Math.floor(timeUs) !== 0) this.refuseTime(timeUs);
  }

  private refuseTime(timeUs: number): never {
    violated('an event must lie in the future, on a whole µs', { timeUs, nowUs: this.now });
  }

  private insertIntoList(timeUs: number, event: SimEvent): void {
    event.timeUs = timeUs;
    let before = this.start;
    let after = before.after!;
    let passed = 0;
    // The end of the list lies at Infinity.
    for (; after.timeUs <= timeUs; passed++) {
      before = after;
      after = after.after!;
    }
    event.after = after;
    before.after = event;
    if (passed > MAX_INSERT_STEPS) this.shortenList();
  }

  private shortenList(): void {
    let event = this.start.after!;
    for (let kept = 0; kept < SHORT_LIST_LENGTH; kept++) event = event.after!;
    this.moveToQueue(event.timeUs);
  }

  /** Moves the events from `fromUs` on from the list to the queue. */
  private moveToQueue(fromUs: number): void {
    let before = this.start;
    while (before.after!.timeUs < fromUs) before = before.after!;
    let event = before.after!;
    if (event === this.end) return;
    before.after = this.end;
    this.firstQueuedUs = event.timeUs;
    while (event !== this.end) {
      this.enqueue(event.timeUs, event.handler, event.payload);
      const after = event.after!;
      if (event.isLent) this.takeBack(event);
      event = after;
    }
  }

  /** Takes an event object from the pool; `takeBack` returns it. */
  private lend(handler: Handler<never>, payload: unknown): SimEvent {
    const event = this.spare ?? new SimEvent();
    this.spare = event.after;
    event.isLent = true;
    event.handler = handler;
    event.payload = payload;
    return event;
  }

  private takeBack(event: SimEvent): void {
    event.payload = undefined;
    event.after = this.spare;
    this.spare = event;
  }

  private enqueue(timeUs: number, handler: Handler<never>, payload: unknown): number {
    let slot = this.firstFree;
    if (slot === NO_SLOT) slot = this.addSlot();
    else this.firstFree = this.nextFree[slot]!;
    this.handlers[slot] = handler;
    this.payloads[slot] = payload;
    this.timers[slot] = NO_TIMER;
    this.queue.push(timeUs, slot);
    return slot;
  }

  private addSlot(): number {
    const slot = this.handlers.length;
    invariant(slot < EVENT_ID_LIMIT, 'too many pending events', { slot });
    this.handlers.push(undefined);
    this.payloads.push(undefined);
    this.timers.push(NO_TIMER);
    this.nextFree.push(NO_SLOT);
    return slot;
  }

  private free(slot: number): void {
    this.nextFree[slot] = this.firstFree;
    this.firstFree = slot;
  }

  private purge(): void {
    this.queue.purge((slot) => {
      if (this.handlers[slot] !== undefined) return false;
      this.free(slot);
      return true;
    });
    this.firstQueuedUs = this.queue.nextTimeUs;
    this.cancelled = 0;
  }
}
