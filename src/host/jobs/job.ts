/*
 * The protocol between an *executor*, which schedules the work of one command on threads, and the *handlers* that do the work.
 *
 * A *job* is one piece of work as plain data, usually one simulation run. Its handler runs in the calling thread or in a worker
 * thread. A *watchdog* holds the job's heartbeats in shared memory, so that the executor notices a job that hangs.
 */

import type { Cache } from '../cache/cache.ts';
import { watchMemory } from '../memory.ts';
import { Watchdog } from '../plug-ins/watchdog.ts';

/** What an executor gives to each of its jobs. */
export interface JobContext {
  /** Receives the job's heartbeats, and may abort the job by throwing. */
  readonly watchdog?: Watchdog | undefined;
  readonly cache?: Cache | undefined;
  /** Identifies the executor. A thread reuses the files that it has read only for the same executor, since files may change. */
  readonly executorId?: string | undefined;
}

/** A job on its way to a handler. Another thread gets only the memory of the watchdog. */
export interface JobMessage<Job> extends Omit<JobContext, 'watchdog'> {
  readonly job: Job;
  readonly watchdog?: Watchdog | SharedArrayBuffer | undefined;
}

/** An error would lose its name and its fields between threads, so they travel beside it. */
export type JobReply<Result> = { readonly result: Result } | { readonly error: Error; readonly fields: object };

export type JobHandler<Job, Result> = (message: JobMessage<Job>) => Promise<JobReply<Result>>;

/** A kind of job. Jobs and their results are plain data. */
export interface JobKind<Job, Result> {
  /** The module whose default export is the handler. */
  readonly url: URL;
  /** Imports that module. Without it, jobs never run in the calling thread. */
  readonly load?: () => Promise<{ readonly default: JobHandler<Job, Result> }>;
  /** Says in an error which job has failed: `client.balancer=random, replication 2`. */
  readonly title?: (job: Job) => string;
}

/** Wraps `work` as a handler, which returns errors as replies. A worker module has the handler as its default export. */
export function jobHandler<Job, Result>(
  work: (job: Job, context: JobContext) => Promise<Result>,
): JobHandler<Job, Result> {
  return async ({ job, watchdog: given, ...context }) => {
    const watchdog = given instanceof SharedArrayBuffer ? new Watchdog(given) : given;
    watchMemory();
    try {
      // The first heartbeat shows that the job has left the queue.
      if (watchdog !== given) watchdog?.beat(0);
      return { result: await work(job, { ...context, watchdog }) };
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const primitiveFields = Object.entries(error).filter(([, value]) => Object(value) !== value);
      return { error, fields: { ...Object.fromEntries(primitiveFields), name: error.name } };
    }
  };
}

const failedJobs = new WeakMap<object, unknown>();

/** Records that an error comes from this job. @returns the error */
export function blameJob(error: unknown, job: unknown): unknown {
  if (error instanceof Error) failedJobs.set(error, job);
  return error;
}

/** The job that an error of an executor comes from; undefined for any other error. */
export function failedJobOf(error: unknown): unknown {
  return error instanceof Error ? failedJobs.get(error) : undefined;
}

/** @throws the error of a job that has failed, with the job's title */
export function unwrap<Result>(reply: JobReply<Result>, job: unknown, title: string | undefined): Result {
  if ('result' in reply) return reply.result;
  const { error, fields } = reply;
  if (title === undefined) throw Object.assign(error, fields);
  const stack = `${error.stack}\n    in ${title}`;
  throw blameJob(Object.assign(new Error(`${error.message}\n  in ${title}`), fields, { stack }), job);
}
