/* A read-only view of a simulated Kubernetes control plane. Property tests compare it with what etcd has stored. */

import type { KeyValue } from '../api/index.ts';

/** A watch cache or an informer: one process's copy of the objects of one resource. */
export interface ObjectCopies {
  all(): Iterable<KeyValue>;
}

export interface KubernetesView {
  /** Whether the nodes have joined, and the users have begun to call the API. */
  readonly hasUsers: boolean;
  /** The current process of each machine. It *serves* if it has started and the load balancer sends it connections. */
  readonly apiservers: readonly { readonly isServing: boolean; watchCache(resource: string): ObjectCopies }[];
  /** The controller managers and schedulers that act as leaders, with their informers by resource. */
  readonly leaders: readonly { readonly name: string; readonly informers: ReadonlyMap<string, ObjectCopies> }[];
}
