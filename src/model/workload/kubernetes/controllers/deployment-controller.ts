/*
 * Kubernetes' Deployment controller, with rolling updates. Objects have only a few fields, which `stateOf` returns. `template`
 * is the version number of the pod template, and a Deployment's `revision` is the template that its revision annotation names.
 * A method that returns false has failed, and the Deployment is requeued. In an update, `seen` is the expected resourceVersion.
 */

import type { Process } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiCallResult } from '../../apiserver/api-call.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import { retryQueue } from '../../apiserver/work-queue.ts';
import { EventRecorder } from '../event-recorder.ts';
import {
  DEPLOYMENTS,
  type DeploymentState,
  REPLICA_SETS,
  type ReplicaSetState,
  replicaSetName,
  SIZE_BYTES,
  stateOf,
} from '../object-state.ts';
import { WORKERS } from '../timing.ts';
import type { Informer } from './informer.ts';

interface DeploymentControllerParts {
  readonly client: ApiClient;
  readonly deployments: Informer;
  readonly replicaSets: Informer;
}

/** Creates, scales and counts the ReplicaSets of Deployments. Source: pkg/controller/deployment, Kubernetes 1.20. */
export class DeploymentController {
  private readonly client: ApiClient;
  private readonly deployments: Informer;
  private readonly replicaSets: Informer;
  private readonly events: EventRecorder;

  constructor({ client, deployments, replicaSets }: DeploymentControllerParts) {
    this.client = client;
    this.deployments = deployments;
    this.replicaSets = replicaSets;
    this.events = new EventRecorder(client);
    const { simulator } = client;
    const queue = retryQueue(simulator, { workers: WORKERS.deployments }, (key) => this.synchronise(key));
    deployments.onChange(({ key }) => queue.add(key));
    replicaSets.onChange((set) => queue.add(stateOf<ReplicaSetState>(set).owner));
    queue.start();
  }

  private *synchronise(key: string): Process<boolean> {
    const cached = this.deployments.get(key);
    if (cached === undefined) return true;
    const deployment = stateOf<DeploymentState>(cached);
    const sets = this.replicaSets.ownedBy(key);
    const isNewest = (set: KeyValue) => stateOf<ReplicaSetState>(set).template === deployment.template;
    const old = sets.filter((set) => !isNewest(set));
    const newest = sets.find(isNewest) ?? (yield* this.create(key, deployment, old));
    if (newest === undefined) return false;
    if (deployment.revision !== deployment.template) {
      // The response's new version is not used, so the status below conflicts and is requeued. Source: sync.go, getNewReplicaSet.
      const result = yield* this.write(cached, (state) => ({ ...state, revision: state.template }));
      if (result.kind !== 'ok') return false;
    }

    // One step of the rolling update: scale the new ReplicaSet up if there is room, and otherwise the old ones down.
    const wanted = newSetSize(deployment, stateOf<ReplicaSetState>(newest).replicas, old.map(stateOf<ReplicaSetState>));
    if (wanted > stateOf<ReplicaSetState>(newest).replicas) {
      if (!(yield* this.scale(newest, wanted))) return false;
    } else if (!(yield* this.scaleDown(deployment, newest, old))) return false;
    return yield* this.writeStatus(cached, newest, old);
  }

  /** Creates the ReplicaSet of the current template. @returns undefined on failure, or if it exists but the informer lacks it */
  private *create(key: string, deployment: DeploymentState, old: readonly KeyValue[]): Process<KeyValue | undefined> {
    const state: ReplicaSetState = {
      owner: key,
      template: deployment.template,
      replicas: newSetSize(deployment, 0, old.map(stateOf<ReplicaSetState>)),
      generation: 1,
      status: { observed: 0, replicas: 0, ready: 0 },
    };
    const name = replicaSetName(key.slice(DEPLOYMENTS.length), deployment.template);
    const result = yield* this.client.call((call) =>
      call.create('replicasets', { name, state, sizeBytes: SIZE_BYTES.replicaSet(state) }),
    );
    if (result.kind === 'ok') {
      this.events.record(key, 'scalingReplicaSet');
      return result.object;
    }
    return result.kind === 'exists' ? this.replicaSets.get(REPLICA_SETS + name) : undefined;
  }

  private *scaleDown(deployment: DeploymentState, newest: KeyValue, old: readonly KeyValue[]): Process<boolean> {
    let left = removablePodCount(deployment, stateOf<ReplicaSetState>(newest), old.map(stateOf<ReplicaSetState>));
    for (const set of old) {
      const { replicas } = stateOf<ReplicaSetState>(set);
      const removed = Math.min(left, replicas);
      if (removed === 0) continue;
      if (!(yield* this.scale(set, replicas - removed))) return false;
      left -= removed;
    }
    return true;
  }

  private *scale(set: KeyValue, replicas: number): Process<boolean> {
    const name = set.key.slice(REPLICA_SETS.length);
    const result = yield* this.client.call((call) =>
      call.update<ReplicaSetState>('replicasets', name, {
        seen: set.modRevision,
        change: (state) => ({ ...state, replicas, generation: state.generation + 1 }),
        sizeOf: SIZE_BYTES.replicaSet,
      }),
    );
    if (result.kind !== 'ok') return false;
    this.events.record(stateOf<ReplicaSetState>(set).owner, 'scalingReplicaSet');
    return true;
  }

  private *writeStatus(cached: KeyValue, newest: KeyValue, old: readonly KeyValue[]): Process<boolean> {
    const deployment = stateOf<DeploymentState>(cached);
    const states = [newest, ...old].map(stateOf<ReplicaSetState>);
    const status = {
      observed: deployment.template,
      replicas: states.reduce((sum, each) => sum + each.status.replicas, 0),
      updated: states[0]!.status.replicas,
      ready: states.reduce((sum, each) => sum + each.status.ready, 0),
    };
    const stored = deployment.status;
    const isSame =
      stored.observed === status.observed &&
      stored.replicas === status.replicas &&
      stored.updated === status.updated &&
      stored.ready === status.ready;
    if (isSame) return true;
    const result = yield* this.write(cached, (state) => ({ ...state, revision: state.template, status }));
    return result.kind === 'ok' || result.kind === 'not-found';
  }

  private write(cached: KeyValue, change: (state: DeploymentState) => DeploymentState): Process<ApiCallResult> {
    const name = cached.key.slice(DEPLOYMENTS.length);
    return this.client.call((call) =>
      call.update('deployments', name, { seen: cached.modRevision, change, sizeOf: SIZE_BYTES.deployment }),
    );
  }
}

/** A ReplicaSet as the rules of a rolling update see it. */
type SetCounts = Pick<ReplicaSetState, 'replicas' | 'status'>;

/** maxSurge: how many extra pods a Deployment may have during an update: 25 %, rounded up. */
export function maxSurge(replicas: number): number {
  return Math.ceil(replicas / 4);
}

/** maxUnavailable: how many pods may be unavailable during an update: 25 %, rounded down. */
function maxUnavailable(replicas: number): number {
  return Math.floor(replicas / 4);
}

/**
 * The size that the ReplicaSet of the newest template should have now.
 *
 * Source: controller/deployment/util (NewRSNewReplicas).
 *
 * @param currentSize that ReplicaSet's size; 0 if it does not exist yet
 */
export function newSetSize({ replicas }: DeploymentState, currentSize: number, old: readonly SetCounts[]): number {
  const all = currentSize + totalReplicas(old);
  const room = replicas + maxSurge(replicas) - all;
  return room <= 0 ? currentSize : Math.min(currentSize + room, replicas);
}

/**
 * How many pods of the old ReplicaSets may be deleted now. Old pods that are not ready count too, since deleting them costs no
 * availability.
 *
 * Source: controller/deployment/rolling.go (reconcileOldReplicaSets, cleanupUnhealthyReplicas).
 */
export function removablePodCount({ replicas }: DeploymentState, newest: SetCounts, old: readonly SetCounts[]): number {
  // A status with more ready pods than the ReplicaSet wants is from before its last step down, so the controller waits for a new one.
  if (old.some((set) => set.replicas > 0 && set.status.ready > set.replicas)) return 0;
  const minAvailable = replicas - maxUnavailable(replicas);
  return Math.max(newest.status.ready + totalReplicas(old) - minAvailable, 0);
}

function totalReplicas(sets: readonly SetCounts[]): number {
  return sets.reduce((sum, { replicas }) => sum + replicas, 0);
}
