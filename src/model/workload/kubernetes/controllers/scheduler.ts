import type { Process } from '../../../../engine/index.js';
import type { KeyValue } from '../../../api/index.js';
import type { ApiClient } from '../../apiserver/api-client.js';
import type { ProcessCpu } from '../../apiserver/process-cpu.js';
import { retryQueue, WorkQueue } from '../../apiserver/work-queue.js';
import { EventRecorder } from '../event-recorder.js';
import { type NodeStatus, nodeKey } from '../kubelet/kubelet.js';
import { type PodState, SIZE_BYTES, stateOf } from '../object-state.js';
import { PODS } from '../pods.js';
import { BINDING_BACKOFF } from '../timing.js';
import type { Informer } from './informer.js';

interface SchedulerParts {
  readonly client: ApiClient;
  /** The scheduler's OS process, which does its CPU work. */
  readonly machine: ProcessCpu;
  readonly pods: Informer;
  readonly nodes: number;
}

/**
 * kube-scheduler: schedules one pod at a time, and binds pods asynchronously, with back-off after a failure.
 *
 * Model: the scheduler assigns pods to the Ready nodes in round-robin order, and a node is never full. A real scheduler spreads them
 * less evenly, so the slowest simulated pods start too soon. If no node is Ready, the scheduler tries
 * again after up to 10 s, whereas the real scheduler reacts as soon as a node returns.
 */
export class Scheduler {
  private readonly parts: SchedulerParts;
  private readonly events: EventRecorder;
  private readonly schedulingWork: () => Process;
  private readonly queue: WorkQueue;
  /** The pods whose binding has begun, though the informer may still show them without a node. */
  private readonly assumed = new Set<string>();
  private nextNode = 0;

  constructor(parts: SchedulerParts) {
    const { client, machine, pods, nodes } = parts;
    this.parts = parts;
    this.events = new EventRecorder(client, 'events.v1');
    this.schedulingWork = machine.worker('controllerClient', 'scheduling');
    const bindings = retryQueue(machine.simulator, { workers: Number.POSITIVE_INFINITY, ...BINDING_BACKOFF }, (key) =>
      this.bind(key),
    );
    this.queue = new WorkQueue(
      1,
      function* (this: Scheduler, key: string): Process {
        if (!this.isWaiting(pods.get(key))) return;
        yield* this.schedulingWork();
        this.assumed.add(key);
        bindings.add(key);
      }.bind(this),
    );
    pods.onChange((pod, change) => {
      if (change === 'deleted') this.assumed.delete(pod.key);
      else if (nodes > 0 && this.isWaiting(pod)) this.queue.add(pod.key);
    });
    bindings.start();
    this.queue.start();
  }

  private isWaiting(pod: KeyValue | undefined): boolean {
    return needsNode(pod) && !this.assumed.has(pod.key);
  }

  /** Source: pkg/scheduler/framework/plugins/tainttoleration. */
  private nextReadyNode(): number | undefined {
    const { client, nodes } = this.parts;
    const cache = client.apiserver.cache('minions');
    for (let tried = 0; tried < nodes; tried++) {
      const node = this.nextNode++ % nodes;
      const object = cache.get(nodeKey(node));
      const status = object && stateOf<NodeStatus>(object);
      if (!status?.isUnknown && !status?.isTainted) return node;
    }
    return undefined;
  }

  /** @returns false if the pod has to be tried again */
  private *bind(key: string): Process<boolean> {
    const { client, pods } = this.parts;
    if (!needsNode(pods.get(key))) return true;
    const node = this.nextReadyNode();
    if (node === undefined) return false;
    // A binding that has timed out may have been committed. Source: pkg/registry/core/pod/storage/storage.go (BindingREST).
    let isRefused = false;
    const change = (state: PodState): PodState | undefined => {
      isRefused = state.node !== undefined || state.isDeleting === true;
      return isRefused ? undefined : { ...state, node };
    };
    const result = yield* client.call((call) =>
      call.update('pods', key.slice(PODS.length), { change, sizeOf: SIZE_BYTES.pod }),
    );
    if (result.kind === 'ok' && !isRefused) this.events.record(key, 'scheduled');
    return result.kind === 'ok' || result.kind === 'not-found';
  }
}

function needsNode(pod: KeyValue | undefined): pod is KeyValue {
  if (pod === undefined) return false;
  const { node, isDeleting } = stateOf<PodState>(pod);
  return node === undefined && !isDeleting;
}
