import { type Process, spawn } from '../../../engine/index.ts';
import type { Apiserver } from './apiserver.ts';
import { construct, recordedApiserver, type StorageOptions } from './construction.ts';

interface ApiserverStart extends StorageOptions {
  /** Receives the latencies of the hooks' reads, µs. */
  readonly observe?: (metric: string, latencyUs: number) => void;
  /** Ends the process, unless it has ended already. */
  readonly onFatal: (reason: string) => void;
}

/**
 * Starts an apiserver: opens its etcd clients, begins to listen, and runs its post-start hooks, each of which is a *chain* of
 * steps recorded from a real apiserver.
 *
 * The process exits if a client does not connect in time (`Apiserver.dial`), if a hook misses its deadline, or if a hook gives
 * up after a failed request (`ERROR_HANDLING`). The longest hook, which creates the RBAC roles, has no deadline as long as no
 * request fails.
 */
export function* startApiserver(apiserver: Apiserver, { observe, onFatal, ...construction }: ApiserverStart): Process {
  yield* construct(apiserver, construction);
  apiserver.listening.fire();
  const program = recordedApiserver(apiserver, { exit: onFatal, ...(observe && { observe }) });
  for (const { chain, limitUs, failure } of apiserver.release.hookDeadlines) {
    spawn(program.ended(chain).waitAtMost(apiserver.machine.simulator, limitUs), (isInTime) => {
      if (!isInTime) onFatal(failure);
    });
  }
  yield* program.run('hooks');
}
