import { type Process, type Simulator, sleep, spawn } from '../../../engine/index.ts';

/**
 * A controller's queue of keys to synchronise. A key that waits already is not added again, and no two workers synchronise the
 * same key at the same time. Source: client-go's workqueue.
 */
export class WorkQueue {
  started = false;
  private readonly workers: number;
  private readonly synchronise: (key: string) => Process;
  private readonly waiting = new Set<string>();
  private readonly busy = new Set<string>();

  constructor(workers: number, synchronise: (key: string) => Process) {
    this.workers = workers;
    this.synchronise = synchronise;
  }

  start(): void {
    this.started = true;
    this.dispatch();
  }

  add(key: string): void {
    this.waiting.add(key);
    this.dispatch();
  }

  private dispatch(): void {
    while (this.started && this.busy.size < this.workers) {
      const key = this.firstFree();
      if (key === undefined) return;
      this.waiting.delete(key);
      this.busy.add(key);
      // A key that needs no work is done before `spawn` returns. This loop then takes the next key, since recursion would overflow the stack.
      let hasWaited = false;
      spawn(this.synchronise(key), () => {
        this.busy.delete(key);
        if (hasWaited) this.dispatch();
      });
      hasWaited = true;
    }
  }

  /** The key that has waited longest, among those that no worker has at the moment. */
  private firstFree(): string | undefined {
    for (const key of this.waiting) if (!this.busy.has(key)) return key;
    return undefined;
  }
}

/**
 * The default back-off after a failed synchronisation: 5 ms, doubled with each further failure.
 * Source: client-go/util/workqueue (DefaultTypedControllerRateLimiter).
 */
const REQUEUE = { firstUs: 5_000, maxUs: 1_000_000_000 } as const;

/**
 * Creates a work queue that requeues a key with exponential back-off when its synchronisation fails. A controller starts it
 * after adding its handlers, so that each existing object is synchronised only once.
 *
 * Source: client-go/util/workqueue (ItemExponentialFailureRateLimiter).
 *
 * @param synchronise returns whether it succeeded
 */
export function retryQueue(
  simulator: Simulator,
  { workers, firstUs = REQUEUE.firstUs, maxUs = REQUEUE.maxUs }: { workers: number; firstUs?: number; maxUs?: number },
  synchronise: (key: string) => Process<boolean>,
): WorkQueue {
  const failures = new Map<string, number>();
  const requeueAfterBackoff = function* (key: string): Process {
    const earlierFailures = failures.get(key) ?? 0;
    failures.set(key, earlierFailures + 1);
    yield* sleep(simulator, Math.min(firstUs * 2 ** earlierFailures, maxUs));
    queue.add(key);
  };
  const queue: WorkQueue = new WorkQueue(workers, function* (key): Process {
    if (yield* synchronise(key)) failures.delete(key);
    else spawn(requeueAfterBackoff(key));
  });
  return queue;
}
