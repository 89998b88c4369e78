import { type Process, type Simulator, sleep } from '../../../engine/index.ts';
import { Signal } from '../signal.ts';
import type { Release } from './release.ts';
import { TIMERS_US } from './timing.ts';

/** A list request for a namespace's quotas or limits. `endUs` is infinite while it is in flight. */
interface LookUp {
  readonly done: Signal;
  endUs: number;
}

interface AdmissionParts {
  readonly simulator: Simulator;
  readonly release: Release;
  readonly list: (resource: string, namespace: string) => Process;
  /** Whether the namespace is in the watch cache. */
  readonly knows: (namespace: string) => boolean;
  /** Asks etcd. @returns whether the namespace exists */
  readonly readNamespace: (namespace: string) => Process<boolean>;
}

/** Admission control as etcd sees it: the reads that an apiserver makes before it creates an object in a namespace. */
export class Admission {
  private readonly parts: AdmissionParts;
  private readonly lookUps = new Map<string, LookUp>();

  constructor(parts: AdmissionParts) {
    this.parts = parts;
  }

  *admit(resource: string, namespace: string): Process {
    const { release } = this.parts;
    if (release.listsQuotas) yield* this.lookUp('resourcequotas', namespace);
    if (release.awaitsNamespaces && resource !== 'namespaces') yield* this.awaitNamespace(namespace);
  }

  /** Looks up the limits of a namespace, as the creation of a pod does. */
  checkLimits(namespace: string): Process {
    return this.lookUp('limitranges', namespace);
  }

  /**
   * A namespace that was just created may be missing in the cache. The apiserver then waits briefly, and falls back to etcd.
   *
   * Source: apiserver/pkg/admission/plugin/namespace/lifecycle. Callers try again if there is no such namespace.
   */
  private *awaitNamespace(namespace: string): Process {
    const { simulator, knows, readNamespace } = this.parts;
    while (!knows(namespace)) {
      yield* sleep(simulator, TIMERS_US.missingNamespace);
      if (knows(namespace) || (yield* readNamespace(namespace))) return;
    }
  }

  /** Lists a namespace's quotas or limit ranges, unless that was done recently. Concurrent creates share one list. */
  private *lookUp(resource: 'resourcequotas' | 'limitranges', namespace: string): Process {
    const { simulator, list } = this.parts;
    const name = `${resource}/${namespace}`;
    const last = this.lookUps.get(name);
    if (last !== undefined && simulator.nowUs - last.endUs < TIMERS_US.quota) {
      yield* last.done.wait();
      return;
    }
    const lookUp: LookUp = { done: new Signal(), endUs: Number.POSITIVE_INFINITY };
    this.lookUps.set(name, lookUp);
    yield* list(resource, namespace);
    lookUp.endUs = simulator.nowUs;
    lookUp.done.fire();
  }
}
