import type { Cache } from '../cache/cache.js';
import { Watchdog } from '../plug-ins/watchdog.js';

/** A task as a pool sends it to a worker: plain data. */
export type Pooled<Task> = Task & {
  /** Memory in which the task shows that it still makes progress. */
  readonly watchdog?: SharedArrayBuffer;
};

/** What a task answers if it fails: an error would lose its name between threads. */
export interface TaskFailure {
  readonly failure: Readonly<Pick<Error, 'name' | 'message' | 'stack'>>;
}

/**
 * Does a task, in a worker thread or in the calling one.
 *
 * @param watchdog is told about the progress, and may end the task with an error; default: the task's own
 */
export type Work<Task, Result> = (job: Task, watchdog?: Watchdog) => Promise<Result | TaskFailure>;

/** A task needs more time than the calling thread can spend on it. */
export class TookTooLong extends Error {
  override readonly name = 'TookTooLong';
}

/**
 * Makes the default export of a module that a pool uses.
 *
 * @param title of a task, for errors: `client.balancer=random, replication 2`
 */
export function pooled<Task, Result extends object>(
  work: (job: Task, watchdog: Watchdog | undefined) => Promise<Result>,
  title: (job: Task) => string,
): Work<Task, Result> {
  return async (job, watchdog) => {
    const { watchdog: memory } = job as Pooled<Task>;
    try {
      return await work(job, watchdog ?? (memory && new Watchdog(memory)));
    } catch (error) {
      if (!(error instanceof Error) || error instanceof TookTooLong) throw error;
      const where = `in ${title(job)}`;
      const { name, message, stack } = error;
      return { failure: { name, message: `${message}\n  ${where}`, stack: `${stack}\n    ${where}` } };
    }
  };
}

/** @throws the error that a task has reported */
export function succeeded<Result extends object>(result: Result | TaskFailure): Result {
  if (!('failure' in result)) return result;
  const { message, ...rest } = result.failure as TaskFailure['failure'];
  throw Object.assign(new Error(message), rest);
}

export interface WorkerPool<Task, Result> {
  /** Runs tasks, `threads` at a time. */
  runAll(jobs: readonly Task[], onResult: (result: Result) => void): Promise<void>;
  close(): Promise<void>;
}

export interface PoolOptions {
  /** 1 or fewer: the calling thread, unless a task must be ended. */
  readonly threads: number;
  readonly plugIns?: readonly string[];
  /** Ends the tasks that are running; `runAll` then throws an `AbortError`. */
  readonly signal?: AbortSignal | undefined;
  /** Where the answers of tasks may be cached; default: that of the command which is running. */
  readonly cache?: Cache | undefined;
  /** For how much work threads are not worth their start, as CPU time in ms. */
  readonly littleWorkMs?: number;
  /** Called when the threads have been started. From then on, calls of `runAll` may overlap. */
  readonly onThreads?: () => void;
}
