import { type Process, spawn } from '../../../engine/index.js';
import type { ApiClient } from '../apiserver/api-client.js';
import type { WorkloadEnv } from '../workload.js';
import { type DeploymentState, SIZE_BYTES, stateOf } from './object-state.js';
import { standingName } from './objects-at-start.js';

/** Gives all standing Deployments a new template at once, and reports how long it takes until only new pods run. */
export function rollOut(env: WorkloadEnv, client: ApiClient, deployments: number): void {
  const startUs = env.simulator.nowUs;
  const left = new Set(Array.from({ length: deployments }, (_, i) => `/registry/deployments/${standingName(i)}`));
  env.atEnd(() => env.report('rollout_left', 'count', left.size));
  client.apiserver.listen('deployments', ({ type, kv }) => {
    if (type === 'delete' || !left.has(kv.key)) return;
    const { template, replicas, status } = stateOf<DeploymentState>(kv);
    const isDone =
      template > 1 &&
      status.observed === template &&
      status.updated === replicas &&
      status.replicas === replicas &&
      status.ready === replicas;
    if (!isDone) return;
    left.delete(kv.key);
    if (left.size > 0) return;
    env.report('rollout', 's', (env.simulator.nowUs - startUs) / 1e6);
    env.note('every Deployment runs its new version');
  });
  const update = (number: number): Process<unknown> =>
    client.insist((call) =>
      call.update<DeploymentState>('deployments', standingName(number), {
        change: (state) => ({ ...state, template: state.template + 1 }),
        sizeOf: SIZE_BYTES.deployment,
      }),
    );
  env.note(`${deployments} Deployments get a new version`);
  for (let i = 0; i < deployments; i++) spawn(update(i));
}
