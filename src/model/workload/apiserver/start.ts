import { type Process, spawn } from '../../../engine/index.js';
import type { Apiserver } from './apiserver.js';
import { type Construction, construct, recordedApiserver } from './construction.js';

interface ApiserverStart extends Construction {
  /** Receives the latencies of the hooks' reads, µs. */
  readonly observe?: (metric: string, latencyUs: number) => void;
  /** Ends the process, unless it has ended already. */
  readonly onFatal: (reason: string) => void;
}

/**
 * Starts an apiserver's process, in every workload. It gives up if one of its etcd clients does not connect in time (`Apiserver.dial`),
 * if one of the `hookDeadlines` of its release passes, or if a hook's `ERROR_HANDLING` says so. As long as no request fails, the longest
 * hook, which creates the roles, may take as long as it needs.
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
