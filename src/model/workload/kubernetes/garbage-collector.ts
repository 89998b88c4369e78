import type { Process } from '../../../engine/index.js';
import type { ApiClient } from '../apiserver/api-client.js';
import { startRetryQueue } from '../apiserver/work-queue.js';
import type { Informer } from './informer.js';
import { type PodState, stateOf } from './object-state.js';
import { deletePod, PODS } from './pods.js';
import { WORKERS } from './timing.js';

/**
 * Deletes objects whose owner is gone. Source: pkg/controller/garbagecollector, Kubernetes 1.20.
 *
 * Model: the Kubernetes garbage collector acts only on deletions that it observes. The real one also finds objects that were
 * orphaned while no controller manager was the leader.
 */
export class GarbageCollector {
  private readonly client: ApiClient;
  private readonly informers: readonly Informer[];

  /** @param informers of every resource that owns others or is owned */
  constructor(client: ApiClient, informers: readonly Informer[]) {
    this.client = client;
    this.informers = informers;
    const queue = startRetryQueue(client.simulator, { workers: WORKERS.garbageCollector }, (key) => this.collect(key));
    for (const owners of informers) {
      owners.onEvent(({ type, kv }) => {
        if (type !== 'delete') return;
        for (const owned of informers) for (const { key } of owned.ownedBy(kv.key)) queue.add(key);
      });
    }
  }

  private *collect(key: string): Process<boolean> {
    const known = this.informers.map((informer) => informer.get(key)).find((kv) => kv !== undefined);
    if (known === undefined || stateOf<PodState>(known).isDeleting) return true;
    const [, , resource = '', ...name] = key.split('/');
    const live = yield* this.client.call((call) => call.get(resource, name.join('/')));
    if (live.kind !== 'ok') return live.kind === 'not-found';
    const result = key.startsWith(PODS)
      ? yield* deletePod(this.client, key)
      : yield* this.client.call((call) => call.delete(resource, name.join('/')));
    return result.kind === 'ok' || result.kind === 'not-found';
  }
}
