import type { Simulator } from './simulator.ts';

/**
 * Sequential behaviour as a generator: the code reads from top to bottom and waits wherever it yields.
 *
 *     spawn(function* () {
 *       const answer = yield* wait<Outcome>((done) => client.request(get, done));
 *       yield* sleep(simulator, 600);
 *     });
 *
 * The generator yields *starts*: functions that begin an operation and call `done` once with its *answer*,
 * immediately or later.
 *
 * A generator that runs often must be a method or a top-level function, not a `function*` expression inside other code. V8 gives
 * every evaluation of such an expression a hidden class. These live in the old generation, and keep the whole closure alive
 * until the next major garbage collection.
 */
export type Start<T> = (done: (value: T) => void) => void;

/** A generator, or something that behaves like one. `never` lets it yield starts of any result type; only `wait` unwraps them. */
export interface Process<R = void> {
  [Symbol.iterator](): Process<R>;
  next(input?: unknown): IteratorResult<Start<never>, R>;
}

/**
 * A process that starts one thing and returns its answer.
 *
 * There are millions of them, so this is not a generator: the object is both the iterator and the result of its
 * `next`, which takes a fraction of the memory.
 */
class Waiting<T> {
  done = false;
  value: unknown;
  private isStarted = false;

  constructor(start: Start<T>) {
    this.value = start;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(input: unknown): this {
    if (this.isStarted) {
      this.done = true;
      this.value = input;
    }
    this.isStarted = true;
    return this;
  }
}

export function wait<T>(start: Start<T>): Process<T> {
  return new Waiting(start) as Process<T>;
}

/** Waits `delayUs` of virtual time (whole µs). */
export function sleep(simulator: Simulator, delayUs: number): Process<void> {
  return wait<void>((done) => simulator.schedule(delayUs, done, undefined));
}

/** Waits for all processes, started in the order given, and returns their results in that order. */
export function all<R>(processes: readonly Process<R>[]): Process<R[]> {
  return wait<R[]>((done) => {
    const results = new Array<R>(processes.length);
    let left = processes.length;
    if (left === 0) done(results);
    processes.forEach((process, index) => {
      spawn(process, (result) => {
        results[index] = result;
        if (--left === 0) done(results);
      });
    });
  });
}

/** Starts a process. `finished` receives its return value. */
export function spawn<R>(process: Process<R>, finished?: (result: R) => void): void {
  (context === undefined ? new Runner(process, finished) : new ContextRunner(process, finished)).resume(undefined);
}

let context: object | undefined;

/**
 * The context of the running process: an opaque object that follows cause and effect, like a tracing context. A process
 * inherits the context of the process that spawns or wakes it, and keeps its own while it waits for anything else, such as a
 * timer. Undefined unless `inContext` has set a context.
 */
export const currentContext = (): object | undefined => context;

/** Replaces the context of the running process, if it has one. */
export function replaceContext(next: object | undefined): void {
  if (context !== undefined) context = next ?? context;
}

export function inContext(own: object | undefined, run: () => void): void {
  const outer = context;
  context = own;
  try {
    run();
  } finally {
    context = outer;
  }
}

/** Drives a process that has been spawned. */
class Runner<R> {
  private readonly process: Process<R>;
  private readonly finished: ((result: R) => void) | undefined;
  /** Whether a start is being called, so that its answer has to wait until it returns. */
  private isStarting = false;
  private isAnswered = false;
  private answer: unknown = undefined;

  constructor(process: Process<R>, finished: ((result: R) => void) | undefined) {
    this.process = process;
    this.finished = finished;
  }

  /** Continues with an answer, until the process waits for one that is not there yet. */
  resume(answer: unknown): void {
    // Answers that come immediately are handled in this loop; with recursion, a long chain would overflow the stack.
    for (;;) {
      const step = this.process.next(answer);
      if (step.done) {
        this.finished?.(step.value);
        return;
      }
      this.isStarting = true;
      this.isAnswered = false;
      (step.value as Start<unknown>)(this.onAnswer);
      this.isStarting = false;
      if (!this.isAnswered) return;
      answer = this.answer;
      this.answer = undefined;
    }
  }

  private readonly onAnswer = (answer: unknown): void => {
    if (this.isStarting) {
      this.isAnswered = true;
      this.answer = answer;
    } else this.resume(answer);
  };
}

class ContextRunner<R> extends Runner<R> {
  private context: object | undefined = undefined;

  override resume(answer: unknown): void {
    inContext(context ?? this.context, () => {
      super.resume(answer);
      this.context = context;
    });
  }
}
