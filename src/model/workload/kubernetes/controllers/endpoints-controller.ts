import type { Process } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import { retryQueue } from '../../apiserver/work-queue.ts';
import {
  DEPLOYMENTS,
  type EndpointsState,
  isReady,
  type PodState,
  type ReplicaSetState,
  SIZE_BYTES,
  stateOf,
} from '../object-state.ts';
import { ENDPOINTS_PER_SLICE, WORKERS } from '../timing.ts';
import type { Informer } from './informer.ts';

const SERVICES = '/registry/services/specs/';

interface EndpointsControllerParts {
  /** Kubernetes has one controller for Endpoints and one for slices, each with its own rate limit. */
  readonly clients: Readonly<Record<'endpoints' | 'slices', ApiClient>>;
  readonly services: Informer;
  readonly replicaSets: Informer;
  readonly pods: Informer;
}

/**
 * Lists each Service's ready pods in its Endpoints object, and in EndpointSlices of up to 100 pods. A method that returns false
 * has failed, and the Service is requeued.
 *
 * Every change of one pod writes the whole object, whose size grows with the Service. Source: pkg/controller/endpoint and
 * endpointslice, Kubernetes 1.20.
 *
 * Model: a Service selects the pods of the Deployment that has the same name.
 *
 * Model: EndpointSlices list only ready pods. Real ones also list terminating pods, and are written about 1.5 times as often in a rollout.
 */
export class EndpointsController {
  private readonly parts: EndpointsControllerParts;

  constructor(parts: EndpointsControllerParts, endpoints: Informer, slices: Informer) {
    this.parts = parts;
    const { services, replicaSets, pods } = parts;
    const { simulator } = parts.clients.endpoints;
    const options = { workers: WORKERS.endpoints };
    const endpointsQueue = retryQueue(simulator, options, (key) => this.writeEndpoints(key, endpoints));
    const slicesQueue = retryQueue(simulator, options, (key) => this.writeSlices(key, slices));
    const add = (service: string): void => {
      endpointsQueue.add(service);
      slicesQueue.add(service);
    };
    const addServiceOf = (set: KeyValue | undefined): void => {
      const service = set && stateOf<ReplicaSetState>(set).owner.replace(DEPLOYMENTS, SERVICES);
      if (service !== undefined && services.get(service) !== undefined) add(service);
    };

    services.onChange(({ key }) => add(key));
    pods.onChange((pod) => addServiceOf(replicaSets.get(stateOf<PodState>(pod).owner ?? '')));
    // Pods are found through their ReplicaSet, which its informer may get after the pods.
    replicaSets.onChange((set, change) => {
      if (change === 'added' && pods.ownedBy(set.key).length > 0) addServiceOf(set);
    });
    // These handlers find the leftovers of deleted Services, and repeat a comparison that was made with a stale copy.
    // Source: endpoints_controller.go (checkLeftoverEndpoints, staleEndpointsTracker), endpointslice_controller.go (onEndpointSliceUpdate).
    endpoints.onChange((object) => endpointsQueue.add(stateOf<EndpointsState>(object).owner));
    slices.onChange((slice) => slicesQueue.add(stateOf<EndpointsState>(slice).owner));
    endpointsQueue.start();
    slicesQueue.start();
  }

  private *writeEndpoints(service: string, endpoints: Informer): Process<boolean> {
    const name = service.slice(SERVICES.length);
    const [existing] = endpoints.ownedBy(service);
    if (this.parts.services.get(service) === undefined) {
      if (existing === undefined) return true;
      return (
        (yield* this.parts.clients.endpoints.call((call) => call.delete('services/endpoints', name))).kind !== 'failed'
      );
    }
    return yield* this.write('services/endpoints', name, { owner: service, pods: this.readyPods(service) }, existing);
  }

  /** Pods stay in their slice, so that a change of one pod rewrites only one slice. */
  private *writeSlices(service: string, slices: Informer): Process<boolean> {
    const name = service.slice(SERVICES.length);
    if (this.parts.services.get(service) === undefined) return true;
    const existing = slices.ownedBy(service);
    const unplaced = new Set(this.readyPods(service));
    // Each slice keeps its pods that are still ready, which removes them from `unplaced`.
    const wanted = existing.map((slice) => stateOf<EndpointsState>(slice).pods.filter((pod) => unplaced.delete(pod)));
    for (const pod of unplaced) {
      const withRoom = wanted.find((pods) => pods.length < ENDPOINTS_PER_SLICE);
      if (withRoom === undefined) wanted.push([pod]);
      else withRoom.push(pod);
    }
    if (wanted.length === 0) wanted.push([]);
    for (const [i, pods] of wanted.entries()) {
      const slice = existing[i];
      const sliceName = slice?.key.slice('/registry/endpointslices/'.length) ?? `${name}-${i + 1}`;
      if (!(yield* this.write('endpointslices', sliceName, { owner: service, pods }, slice))) return false;
    }
    return true;
  }

  private *write(
    resource: string,
    name: string,
    state: EndpointsState,
    existing: KeyValue | undefined,
  ): Process<boolean> {
    const isSlice = resource === 'endpointslices';
    const sizeOf = isSlice ? SIZE_BYTES.endpointSlice : SIZE_BYTES.endpoints;
    const client = this.parts.clients[isSlice ? 'slices' : 'endpoints'];
    if (existing === undefined) {
      const created = yield* client.call((call) => call.create(resource, { name, state, sizeBytes: sizeOf(state) }));
      return created.kind === 'ok';
    }
    if (stateOf<EndpointsState>(existing).pods.join() === state.pods.join()) return true;
    const result = yield* client.call((call) =>
      call.update<EndpointsState>(resource, name, { seen: existing.modRevision, change: () => state, sizeOf }),
    );
    return result.kind === 'ok';
  }

  private readyPods(service: string): string[] {
    const { replicaSets, pods } = this.parts;
    const deployment = service.replace(SERVICES, DEPLOYMENTS);
    return replicaSets
      .ownedBy(deployment)
      .flatMap(({ key }) => pods.ownedBy(key))
      .filter((pod) => isReady(pod) && !stateOf<PodState>(pod).isDeleting)
      .map(({ key }) => key)
      .sort();
  }
}
