import { all, type Process, sleep } from '../../../engine/index.js';
import { ApiCall, type NewObject } from '../apiserver/api-call.js';
import type { Apiserver } from '../apiserver/apiserver.js';
import { API_TIMEOUT_US } from '../apiserver/timing.js';
import { leaseName, type NodeStatus, nodeName } from './kubelet.js';
import { type DeploymentState, type PodState, type ReplicaSetState, SIZE_BYTES } from './object-state.js';

type Written = NewObject<unknown> & { readonly resource: string };

/** Writers at once, and a writer's pause after an error, µs. */
const WRITERS = 100;
const ERROR_PAUSE_US = 1_000_000;

/** Writes objects that have existed for long, as quickly as etcd takes them. */
export function* writeObjects(apiserver: Apiserver, objects: Iterable<Written>): Process {
  const left = objects[Symbol.iterator]();
  const writer = function* (): Process {
    for (let next = left.next(); !next.done; next = left.next()) {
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

/** Where the objects of this workload live. */
export const NAMESPACES = { standing: 'apps', churn: 'churn', operator: 'operator' } as const;

export function* namespaceObjects(): Iterable<Written> {
  for (const name of Object.values(NAMESPACES)) {
    yield { resource: 'namespaces', name, state: {}, sizeBytes: SIZE_BYTES.namespace };
  }
}

export function* nodeObjects(nodes: number): Iterable<Written> {
  for (let node = 0; node < nodes; node++) {
    const state: NodeStatus = { node, isUnknown: false };
    yield { resource: 'minions', name: nodeName(node), state, sizeBytes: SIZE_BYTES.node };
    yield { resource: 'leases', name: leaseName(node), state, sizeBytes: SIZE_BYTES.nodeLease };
  }
}

interface Standing {
  readonly deployments: number;
  readonly replicas: number;
  readonly services: boolean;
  readonly nodes: number;
}

export const standingName = (number: number): string =>
  `${NAMESPACES.standing}/app-${String(number + 1).padStart(4, '0')}`;

/** Deployments whose pods have all been running for long. */
export function* deploymentObjects({ deployments, replicas, services, nodes }: Standing): Iterable<Written> {
  let pods = 0;
  for (let i = 0; i < deployments; i++) {
    const name = standingName(i);
    if (services) yield { resource: 'services/specs', name, state: {}, sizeBytes: SIZE_BYTES.service };
    const set: ReplicaSetState = {
      owner: `/registry/deployments/${name}`,
      template: 1,
      replicas,
      generation: 1,
      status: { observed: 1, replicas, ready: replicas },
    };
    const setName = `${name}-${'1'.padStart(10, '0')}`;
    for (let pod = 0; pod < replicas; pod++) {
      const state: PodState = {
        owner: `/registry/replicasets/${setName}`,
        node: pods++ % Math.max(nodes, 1),
        phase: 'running',
        createdUs: 0,
      };
      const podName = `${setName}-${String(pod + 1).padStart(5, 'a')}`;
      yield { resource: 'pods', name: podName, state, sizeBytes: SIZE_BYTES.pod(state) };
    }
    yield { resource: 'replicasets', name: setName, state: set, sizeBytes: SIZE_BYTES.replicaSet(set) };
    const state: DeploymentState = {
      template: 1,
      replicas,
      revision: 1,
      status: { observed: 1, replicas, updated: replicas, ready: replicas },
    };
    yield { resource: 'deployments', name, state, sizeBytes: SIZE_BYTES.deployment(state) };
  }
}
