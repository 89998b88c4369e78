import { type Process, type Simulator, sleep, spawn } from '../../../engine/index.js';
import { WorkQueue } from '../apiserver/work-queue.js';
import { REQUEUE } from './timing.js';

/**
 * A controller's work queue. An object whose synchronisation fails comes back later, each time after twice as long.
 *
 * Source: client-go/util/workqueue (ItemExponentialFailureRateLimiter).
 *
 * @param synchronise returns whether it succeeded
 */
export function requeueing(
  simulator: Simulator,
  { workers, firstUs = REQUEUE.firstUs, maxUs = REQUEUE.maxUs }: { workers: number; firstUs?: number; maxUs?: number },
  synchronise: (key: string) => Process<boolean>,
): WorkQueue {
  const failures = new Map<string, number>();
  const comeBack = function* (key: string): Process {
    const times = failures.get(key) ?? 0;
    failures.set(key, times + 1);
    yield* sleep(simulator, Math.min(firstUs * 2 ** times, maxUs));
    queue.add(key);
  };
  const queue: WorkQueue = new WorkQueue(workers, function* (key): Process {
    if (yield* synchronise(key)) failures.delete(key);
    else spawn(comeBack(key));
  });
  queue.start();
  return queue;
}
