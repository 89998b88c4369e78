import { fileURLToPath } from 'node:url';
import { Piscina } from 'piscina';
import { supervise } from '../plug-ins/supervise.js';
import { Watchdog } from '../plug-ins/watchdog.js';
import { type Pooled, type PoolOptions, succeeded, type TaskFailure, type WorkerPool } from './job.js';
import { checkHeap, isThreadOutOfMemory, limitsForPlugIns, OutOfMemory } from './memory.js';
import { compiled } from './thread.js';

/** Starts threads for the tasks of a pool. @param url the module that does the work */
export function openThreads<Task, Result extends object>(
  url: URL,
  { threads, plugIns = [], signal }: PoolOptions,
): WorkerPool<Task, Result> {
  const lanes = Math.max(1, threads);
  const filename = fileURLToPath(compiled(url));
  const pool = new Piscina<Pooled<Task>, Result | TaskFailure>({
    filename,
    minThreads: lanes,
    maxThreads: lanes,
    ...(plugIns.length > 0 && { resourceLimits: limitsForPlugIns() }),
  });
  // Threads may still fail after the pool has given up their tasks. A task's own error reaches its promise.
  pool.on('error', () => {});
  const withThread = semaphore(lanes);
  let isClosed = false;
  return {
    async runAll(jobs, onResult) {
      let next = 0;
      let failed = false;
      const lane = async (watchdog?: Watchdog): Promise<void> => {
        while (next < jobs.length && !failed) {
          // A prefetch can outlive its command.
          if (isClosed) throw new Error('the pool is closed');
          const job = jobs[next++]!;
          const sent = watchdog === undefined ? job : { ...job, watchdog: watchdog.memory };
          onResult(succeeded(await pool.run(sent, signal && { signal })));
          // The results pile up in this thread.
          checkHeap();
        }
      };
      const watchedLane = (): Promise<void> => {
        const watchdog = new Watchdog();
        return supervise(lane(watchdog), watchdog, { files: plugIns }).catch((error: unknown) => {
          // A plug-in that fails in one lane would fail in all of them.
          failed = true;
          throw error;
        });
      };
      try {
        await Promise.all(jobs.slice(0, lanes).map(() => withThread(plugIns.length > 0 ? watchedLane : lane)));
      } catch (error) {
        throw isThreadOutOfMemory(error) ? new OutOfMemory().suspecting(plugIns) : error;
      }
    },
    close() {
      isClosed = true;
      return pool.destroy();
    },
  };
}

/**
 * Lets `count` callers work at a time. The newest waiter goes first, one turn of the event loop after a release. So a chain of
 * dependent tasks keeps its thread, instead of queueing behind a batch at every step.
 */
function semaphore(count: number): (work: () => Promise<void>) => Promise<void> {
  const waiting: (() => void)[] = [];
  let free = count;
  const release = (): void => {
    if (free++ < 0) waiting.pop()!();
  };
  return async (work) => {
    if (--free < 0) await new Promise<void>((resume) => waiting.push(resume));
    try {
      await work();
    } finally {
      setImmediate(release);
    }
  };
}
