import { existsSync } from 'node:fs';
import { parentPort, Worker, workerData } from 'node:worker_threads';
import { type SupervisedPlugIns, supervise } from '../plug-ins/supervise.js';
import { Watchdog } from '../plug-ins/watchdog.js';
import { isThreadOutOfMemory, limitsForPlugIns, OutOfMemory, watchMemory } from './memory.js';

/** A thread's `workerData`. */
interface ThreadData<Order> {
  readonly job: Order;
  /** Memory for the signs of life; undefined without plug-ins. */
  readonly watchdog: SharedArrayBuffer | undefined;
}

/**
 * Starts a thread for one order, and ends it when it has answered.
 *
 * @param file the thread's module, which calls `answerOrder`
 * @param job plain data
 * @throws PlugInError if there is no answer because of a plug-in
 */
export async function runThread<Result>(file: URL, job: object, plugIns: SupervisedPlugIns): Promise<Result> {
  const watchdog = plugIns.files.length === 0 ? undefined : new Watchdog();
  const data: ThreadData<object> = { job, watchdog: watchdog?.memory };
  const worker = new Worker(compiled(file), {
    workerData: data,
    ...(watchdog && { resourceLimits: limitsForPlugIns() }),
  });
  const result = new Promise<Result>((resolve, reject) => {
    worker.once('message', resolve);
    worker.once('error', reject);
    worker.once('exit', (code) => reject(new Error(`the worker exited with code: ${code}`)));
  });
  try {
    return await (watchdog === undefined ? result : supervise(result, watchdog, plugIns));
  } catch (error) {
    throw isThreadOutOfMemory(error) ? new OutOfMemory().suspecting(plugIns.files) : error;
  } finally {
    void worker.terminate();
  }
}

/** Does the work of a thread that `runThread` has started. */
export function answerOrder<Order, Result>(
  work: (job: Order, watchdog: Watchdog | undefined) => Promise<Result>,
): void {
  const { job, watchdog } = workerData as ThreadData<Order>;
  watchMemory();
  void work(job, watchdog && new Watchdog(watchdog)).then((result) => parentPort?.postMessage(result));
}

/**
 * Finds the bundle of a thread's file: see config/vite.program.config.ts. Threads cannot load TypeScript, and take four times as long to load
 * hundreds of single modules.
 */
export function compiled(file: URL): URL {
  const [root, path = ''] = file.href.split(/\/(?:src|dist)\/(?!.*\/(?:src|dist)\/)/);
  const bundle = new URL(`${root}/dist/program/${path.replaceAll('/', '-').replace(/js$/, 'cjs')}`);
  return existsSync(bundle) ? bundle : file;
}
