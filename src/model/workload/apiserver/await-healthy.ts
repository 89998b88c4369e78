import { type Process, sleep, wait } from '../../../engine/index.ts';
import { onPath } from '../critical-path.ts';
import type { Apiserver } from './apiserver.ts';

const POLL_US = 1_000_000;
const LIMIT_US = 10_000_000;

/** Why a controller manager exits if `awaitHealthy` returns false. */
export const UNHEALTHY_APISERVER = 'the API server is not healthy 10 s after it took the lease';

/**
 * What a controller manager does first when it has the lease: it polls /healthz once a second, for 10 s. That check fails until all
 * post-start hooks have run, and while etcd does not respond.
 *
 * Source: cmd/kube-controller-manager/app/controllermanager.go (CreateControllerContext), controller-manager/app/helper.go.
 *
 * @param apiserver returns the current process of the API server on the same machine
 * @returns false if it never succeeds in that time
 */
export function* awaitHealthy(apiserver: () => Apiserver): Process<boolean> {
  if (yield* isHealthy(apiserver())) return true;

  // The ticks and the limit count from the end of the first try. Ticks during a try are dropped.
  const { simulator } = apiserver().machine;
  const startUs = simulator.nowUs;
  while (simulator.nowUs < startUs + LIMIT_US) {
    yield* onPath('back-off', sleep(simulator, POLL_US - ((simulator.nowUs - startUs) % POLL_US)));
    if (yield* isHealthy(apiserver())) return true;
  }
  return false;
}

function* isHealthy(apiserver: Apiserver): Process<boolean> {
  // The result is undefined if the API server is not there, or stops meanwhile.
  const reachesEtcd = yield* wait<boolean | undefined>((done) => apiserver.accept(apiserver.health.healthz(), done));
  return reachesEtcd === true && apiserver.hooksDone.fired;
}
