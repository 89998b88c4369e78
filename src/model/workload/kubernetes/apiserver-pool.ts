import type { KeyValue } from '../../api/index.ts';
import type { Apiserver } from '../apiserver/apiserver.ts';
import { hasState, type PodState, stateOf } from './object-state.ts';

/** Pods by the number of their node, and by their key. */
type PodsByNode = Map<number | undefined, Map<string, KeyValue>>;

/** The current apiserver process of each control plane machine. A restart replaces the `Apiserver` object. */
export class ApiserverPool {
  /** In the order of their machines. */
  readonly apiservers: Apiserver[] = [];
  private readonly listeners: ((apiserver: Apiserver) => void)[] = [];
  /** An index for `podsOn`, which thousands of nodes may call at the same time. */
  private readonly pods = new WeakMap<Apiserver, PodsByNode>();

  /** Adds a process, which replaces the one before on its machine. */
  put(apiserver: Apiserver): void {
    this.apiservers[apiserver.index] = apiserver;
    for (const listener of this.listeners) listener(apiserver);
  }

  /** Calls `listener` with every current process, and with each future process before it starts. */
  forEvery(listener: (apiserver: Apiserver) => void): void {
    this.listeners.push(listener);
    for (const apiserver of this.apiservers) listener(apiserver);
  }

  /**
   * Calls `observer` with each version of a resource's objects that reaches any apiserver from now on, through a watch or in the list
   * of a new process. So it gets most versions several times, and not always in order.
   */
  observe(resource: string, observer: (object: KeyValue) => void): void {
    this.forEvery((apiserver) => {
      const cache = apiserver.cache(resource);
      cache.listen(({ type, kv }) => type === 'put' && hasState(kv) && observer(kv));
      if (cache.filled.fired) return;
      cache.filled.whenFired(() => {
        for (const kv of cache.all()) if (hasState(kv)) observer(kv);
      });
    });
  }

  /** The pods of a node, as this apiserver knows them. Its cache has to be ready. */
  podsOn(apiserver: Apiserver, node: number): readonly KeyValue[] {
    return [...((this.pods.get(apiserver) ?? this.indexPods(apiserver)).get(node)?.values() ?? [])];
  }

  /** Builds the index, and keeps it up to date. It omits *untouched* pods: filler in the initial database, without a node. */
  private indexPods(apiserver: Apiserver): PodsByNode {
    const byNode: PodsByNode = new Map();
    const nodeOf = new Map<string, number | undefined>();
    const put = (pod: KeyValue): void => {
      const { node } = stateOf<PodState>(pod);
      nodeOf.set(pod.key, node);
      byNode.set(node, (byNode.get(node) ?? new Map()).set(pod.key, pod));
    };
    for (const pod of apiserver.cache('pods').all()) if (hasState(pod)) put(pod);
    apiserver.listen('pods', ({ type, kv }) => {
      byNode.get(nodeOf.get(kv.key))?.delete(kv.key);
      if (type === 'put') put(kv);
      else nodeOf.delete(kv.key);
    });
    this.pods.set(apiserver, byNode);
    return byNode;
  }
}
