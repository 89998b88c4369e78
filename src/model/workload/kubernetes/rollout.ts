/*
 * A rolling update of the *standing* Deployments, which exist for the whole run. A Deployment's `template` is the version number of
 * its pod template.
 */

import { type Process, spawn } from '../../../engine/index.ts';
import { counted } from '../../../words/number.ts';
import type { ApiClient } from '../apiserver/api-client.ts';
import { keyOf } from '../apiserver/resource-keys.ts';
import { Stopwatch } from '../stopwatch.ts';
import type { WorkloadEnv } from '../workload.ts';
import type { ApiserverPool } from './apiserver-pool.ts';
import { type DeploymentState, type ReplicaSetState, replicaSetName, SIZE_BYTES, stateOf } from './object-state.ts';
import { standingName } from './objects-at-start.ts';
import type { PodRecord } from './records/pod-record.ts';

/** Deployments begin with template 1. */
const NEW_TEMPLATE = 2;

interface RolloutParts {
  readonly client: ApiClient;
  readonly pool: ApiserverPool;
  readonly pods: PodRecord;
  readonly deployments: number;
  readonly replicas: number;
}

/** Gives all standing Deployments a new template at once, and reports how long it takes until only new pods run. */
export function rollOut(env: WorkloadEnv, { client, pool, pods, deployments, replicas }: RolloutParts): void {
  const names = Array.from({ length: deployments }, (_, i) => standingName(i));
  measureRollout(env, pool, names);

  // A rolling update holds most pods back on purpose, so a pod counts as requested only once its ReplicaSet wants it.
  const counts = { total: replicas, batchSize: deployments * replicas };
  for (const name of names) pods.expect(keyOf('replicasets', replicaSetName(name, NEW_TEMPLATE)), counts);
  pool.observe('replicasets', (set) => pods.requested(set.key, stateOf<ReplicaSetState>(set).replicas));

  env.note(`${counted(deployments, 'Deployment')} ${deployments === 1 ? 'gets' : 'get'} a new version`);
  for (const name of names) spawn(applyNewTemplate(client, name));
}

function applyNewTemplate(client: ApiClient, name: string): Process<unknown> {
  return client.callWithRetries((call) =>
    call.update<DeploymentState>('deployments', name, {
      // A call that has timed out may have been committed, and applying the same manifest again changes nothing.
      change: (state) => (state.template === NEW_TEMPLATE ? undefined : { ...state, template: NEW_TEMPLATE }),
      sizeOf: SIZE_BYTES.deployment,
    }),
  );
}

function measureRollout(env: WorkloadEnv, pool: ApiserverPool, names: readonly string[]): void {
  const stopwatch = new Stopwatch(env, 'rollout').runWhile(names.length > 0);
  const left = new Set(names.map((name) => keyOf('deployments', name)));
  const endTransient = env.beginTransient?.();
  env.atEnd(() => env.report('rollout_left', 'count', left.size));
  pool.observe('deployments', (deployment) => {
    if (!isRolledOut(stateOf(deployment)) || !left.delete(deployment.key) || left.size > 0) return;
    endTransient?.();
    stopwatch.stop();
    env.note('every Deployment runs its new version');
  });
}

function isRolledOut({ replicas, status }: DeploymentState): boolean {
  return (
    status.observed === NEW_TEMPLATE &&
    [status.updated, status.replicas, status.ready].every((count) => count === replicas)
  );
}
