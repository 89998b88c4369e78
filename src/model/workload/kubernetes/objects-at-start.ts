/*
 * Builds the objects with which a simulated Kubernetes cluster begins: namespaces, nodes (stored as `minions`), and running
 * Deployments. An object has no real content: only a size, and a `state` with the few fields that controllers read.
 */

import { all, type Process, sleep } from '../../../engine/index.ts';
import { ApiCall, type ApiObject, type NewObject } from '../apiserver/api-call.ts';
import type { Apiserver } from '../apiserver/apiserver.ts';
import { keyOf } from '../apiserver/resource-keys.ts';
import type { StoredObject } from '../apiserver/store-objects.ts';
import { API_TIMEOUT_US } from '../apiserver/timing.ts';
import { leaseName, type NodeStatus, nodeName } from './kubelet/kubelet.ts';
import {
  DEPLOYMENTS,
  type DeploymentState,
  type EndpointsState,
  type JobState,
  type PodState,
  REPLICA_SETS,
  type ReplicaSetState,
  replicaSetName,
  SIZE_BYTES,
} from './object-state.ts';
import { PODS } from './pods.ts';
import { ENDPOINTS_PER_SLICE } from './timing.ts';

/** An object to be written, with its resource. */
export type ObjectToCreate = NewObject<unknown> & { readonly resource: string };

/** The number of concurrent writers, and a writer's pause after an error. */
const WRITERS = 100;
const ERROR_PAUSE_US = 1_000_000;

/** Creates objects through an API server, as quickly as etcd takes them. */
export function* writeObjects(apiserver: Apiserver, objects: Iterable<ObjectToCreate>): Process {
  const sharedIterator = objects[Symbol.iterator]();
  const writer = function* (): Process {
    for (let next = sharedIterator.next(); !next.done; next = sharedIterator.next()) {
      const { resource, ...object } = next.value;
      for (;;) {
        const call = new ApiCall(apiserver, apiserver.nowUs + API_TIMEOUT_US);
        if ((yield* call.create(resource, object)).kind !== 'failed') break;
        yield* sleep(apiserver.machine.simulator, ERROR_PAUSE_US);
      }
    }
  };
  yield* all(Array.from({ length: WRITERS }, writer));
}

/** The objects as an API server would store them. */
export function* asStored(objects: Iterable<ObjectToCreate>): Iterable<StoredObject> {
  for (const { resource, name, state, sizeBytes } of objects) {
    const key = keyOf(resource, name);
    const value: ApiObject<unknown> = { text: key, sizeBytes, state };
    yield { key, value };
  }
}

/** The namespaces for permanent Deployments, for what users keep creating and deleting, and for custom resources. */
export const NAMESPACES = { standing: 'apps', churn: 'churn', operator: 'operator' } as const;

export function* namespaceObjects(): Iterable<ObjectToCreate> {
  for (const name of Object.values(NAMESPACES)) {
    yield { resource: 'namespaces', name, state: {}, sizeBytes: SIZE_BYTES.namespace };
  }
}

export function* nodeObjects(nodes: number): Iterable<ObjectToCreate> {
  for (let node = 0; node < nodes; node++) {
    const state: NodeStatus = { node, isUnknown: false };
    yield { resource: 'minions', name: nodeName(node), state, sizeBytes: SIZE_BYTES.node };
    yield { resource: 'leases', name: leaseName(node), state, sizeBytes: SIZE_BYTES.nodeLease };
  }
}

/** The name of a Deployment that exists for the whole run. */
export const standingName = (number: number): string =>
  `${NAMESPACES.standing}/app-${String(number + 1).padStart(4, '0')}`;

/** The pods per Deployment, whether each Deployment has a Service, and the number of nodes. */
interface Shape {
  readonly replicas: number;
  readonly services: boolean;
  readonly nodes: number;
}

/** Builds Deployments, jobs and pods in their settled state. Pods go to the nodes round robin. */
export class RunningObjects {
  private readonly shape: Shape;
  private pods = 0;

  constructor(shape: Shape) {
    this.shape = shape;
  }

  /** A Deployment with its ReplicaSet, pods and any Service. @param hasEndpoints false leaves endpoints to their controller */
  *deployment(name: string, hasEndpoints = true): Iterable<ObjectToCreate> {
    const { replicas, services } = this.shape;
    if (services) yield { resource: 'services/specs', name, state: {}, sizeBytes: SIZE_BYTES.service };
    const set: ReplicaSetState = {
      owner: DEPLOYMENTS + name,
      template: 1,
      replicas,
      generation: 1,
      status: { observed: 1, replicas, ready: replicas },
    };
    const setName = replicaSetName(name, 1);
    const pods = Array.from({ length: replicas }, (_, pod) => `${setName}-${String(pod + 1).padStart(5, 'a')}`);
    for (const pod of pods) yield this.pod(pod, REPLICA_SETS + setName);
    yield { resource: 'replicasets', name: setName, state: set, sizeBytes: SIZE_BYTES.replicaSet(set) };
    const state: DeploymentState = {
      template: 1,
      replicas,
      revision: 1,
      status: { observed: 1, replicas, updated: replicas, ready: replicas },
    };
    yield { resource: 'deployments', name, state, sizeBytes: SIZE_BYTES.deployment(state) };
    if (services && hasEndpoints) yield* endpointsOf(name, pods.map((pod) => PODS + pod).sort());
  }

  *completedJob(name: string, runsForUs: number): Iterable<ObjectToCreate> {
    yield this.pod(`${name}-00001`, `/registry/jobs/${name}`, 'succeeded');
    const state: JobState = { active: 0, isComplete: true, runsForUs };
    yield { resource: 'jobs', name, state, sizeBytes: SIZE_BYTES.job(state) };
  }

  pod(name: string, owner?: string, phase: PodState['phase'] = 'running'): ObjectToCreate {
    const state: PodState = { owner, node: this.pods++ % Math.max(this.shape.nodes, 1), phase, createdUs: 0 };
    return { resource: 'pods', name, state, sizeBytes: SIZE_BYTES.pod(state) };
  }
}

function* endpointsOf(name: string, pods: readonly string[]): Iterable<ObjectToCreate> {
  const state: EndpointsState = { owner: `/registry/services/specs/${name}`, pods };
  yield { resource: 'services/endpoints', name, state, sizeBytes: SIZE_BYTES.endpoints(state) };
  for (let i = 0; i === 0 || i * ENDPOINTS_PER_SLICE < pods.length; i++) {
    const slice = { ...state, pods: pods.slice(i * ENDPOINTS_PER_SLICE, (i + 1) * ENDPOINTS_PER_SLICE) };
    const sizeBytes = SIZE_BYTES.endpointSlice(slice);
    yield { resource: 'endpointslices', name: `${name}-${i + 1}`, state: slice, sizeBytes };
  }
}
