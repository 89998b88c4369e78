import { type Process, sleep } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import { retryQueue } from '../../apiserver/work-queue.ts';
import { ownerOf, type PodState, stateOf } from '../object-state.ts';
import { deletePod, PODS } from '../pods.ts';
import { POD_GC_PERIOD_US, WORKERS } from '../timing.ts';
import type { Informer } from './informer.ts';

/** Deletes objects whose owner is gone. Source: pkg/controller/garbagecollector (graph_builder.go, garbagecollector.go). */
export class GarbageCollector {
  private readonly client: ApiClient;
  private readonly informers: readonly Informer[];
  /** Owners that an object names, but that no informer has. They may be gone, or their informer may be behind. */
  private readonly doubtfulOwners = new Set<string>();

  /** @param informers of every resource that owns others or is owned */
  constructor(client: ApiClient, informers: readonly Informer[]) {
    this.client = client;
    this.informers = informers;
    const queue = retryQueue(client.simulator, { workers: WORKERS.garbageCollector }, (key) => this.collect(key));
    for (const informer of informers) {
      informer.onChange((object, change) => {
        const owner = ownerOf(object);
        if (change === 'deleted') {
          this.doubtfulOwners.delete(object.key);
          for (const each of informers) for (const { key } of each.ownedBy(object.key)) queue.add(key);
        } else if (change === 'added' && owner !== undefined && this.find(owner) === undefined) {
          this.doubtfulOwners.add(owner);
          queue.add(object.key);
        }
      });
    }
    queue.start();
  }

  /** @returns false if the object has to be requeued */
  private *collect(key: string): Process<boolean> {
    const { client } = this;
    const known = this.find(key);
    if (known === undefined || stateOf<PodState>(known).isDeleting) return true;
    const live = yield* client.call((call) => call.get(...resourceAndName(key)));
    if (live.kind !== 'ok') return live.kind === 'not-found';

    const owner = ownerOf(known)!;
    if (this.doubtfulOwners.has(owner)) {
      const { kind } = yield* client.call((call) => call.get(...resourceAndName(owner)));
      // An owner that exists is looked up again until its informer has it, or its deletion could go unnoticed.
      if (kind !== 'not-found') return this.find(owner) !== undefined;
      this.doubtfulOwners.delete(owner);
    }

    const result = key.startsWith(PODS)
      ? yield* deletePod(client, key)
      : yield* client.call((call) => call.delete(...resourceAndName(key)));
    return result.kind === 'ok' || result.kind === 'not-found';
  }

  private find(key: string): KeyValue | undefined {
    return this.informers.map((informer) => informer.get(key)).find((kv) => kv !== undefined);
  }
}

/**
 * Finishes the deletion of pods that have no node. Such a deletion takes two writes, and if the second one fails, there is no kubelet
 * to complete it. Source: pkg/controller/podgc/gc_controller.go (gcUnscheduledTerminating).
 *
 * @param machine the controller manager's OS process
 */
export function* collectUnscheduledPods(
  client: ApiClient,
  pods: Informer,
  machine: { readonly isUp: boolean },
): Process {
  while (machine.isUp) {
    for (const pod of [...pods.all()]) {
      const { node, isDeleting } = stateOf<PodState>(pod);
      if (isDeleting && node === undefined) yield* deletePod(client, pod.key);
    }
    yield* sleep(client.simulator, POD_GC_PERIOD_US);
  }
}

/** Splits `/registry/services/specs/apps/web` into `services/specs` and `apps/web`. */
function resourceAndName(key: string): [resource: string, name: string] {
  const parts = key.split('/');
  return [parts.slice(2, -2).join('/'), parts.slice(-2).join('/')];
}
