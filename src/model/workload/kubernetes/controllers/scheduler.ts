import type { Process } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import type { ProcessCpu } from '../../apiserver/process-cpu.ts';
import { retryQueue, WorkQueue } from '../../apiserver/work-queue.ts';
import { EventRecorder } from '../event-recorder.ts';
import { type NodeStatus, nodeKey } from '../kubelet/kubelet.ts';
import { ownerOf, type PodState, SIZE_BYTES, stateOf } from '../object-state.ts';
import { PODS } from '../pods.ts';
import { BINDING_BACKOFF } from '../timing.ts';
import type { Informer } from './informer.ts';
import { type NodePool, SiblingPlacement } from './placement.ts';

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
 * Model: the scheduler spreads the pods of each ReplicaSet over the Ready nodes, and breaks ties at random. It ignores resource requests,
 * so a node is never full, and a busy node is as likely as an idle one. That fits real pods that request few resources. With larger
 * requests, a real scheduler prefers emptier nodes, and the slowest pods start sooner than simulated. If no node is Ready, the scheduler
 * tries again after up to 10 s, whereas the real scheduler reacts as soon as a node returns.
 */
export class Scheduler {
  private readonly parts: SchedulerParts;
  private readonly events: EventRecorder;
  private readonly schedulingWork: () => Process;
  private readonly queue: WorkQueue;
  /** The pods whose binding has begun, though the informer may still show them without a node. */
  private readonly assumed = new Set<string>();
  private readonly nodes: NodePool;
  /** By `groupOf`, for the groups that this process has scheduled a pod of. */
  private readonly placements = new Map<string, SiblingPlacement>();

  constructor(parts: SchedulerParts) {
    const { client, machine, pods, nodes } = parts;
    this.parts = parts;
    const draws = machine.simulator.streams.stream('workload/kubernetes/placement');
    this.nodes = { count: nodes, isReady: (node) => this.isReady(node), draws };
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
      this.updatePlacement(pod, change === 'deleted');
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
  private isReady(node: number): boolean {
    const object = this.parts.client.apiserver.cache('minions').get(nodeKey(node));
    const status = object && stateOf<NodeStatus>(object);
    return !status?.isUnknown && !status?.isTainted;
  }

  /** The placement of the pod and its siblings. A new one begins with the siblings that are already bound. */
  private placementOf(pod: KeyValue): SiblingPlacement {
    const group = groupOf(pod);
    let placement = this.placements.get(group);
    if (placement === undefined) {
      placement = new SiblingPlacement(this.nodes);
      this.placements.set(group, placement);
      for (const sibling of this.parts.pods.ownedBy(group)) {
        const { node, isDeleting } = stateOf<PodState>(sibling);
        if (node !== undefined && !isDeleting) placement.set(sibling.key, node);
      }
    }
    return placement;
  }

  /** A terminating pod no longer counts. Source: podtopologyspread/common.go (countPodsMatchSelector). */
  private updatePlacement(pod: KeyValue, isDeleted: boolean): void {
    const placement = this.placements.get(groupOf(pod));
    if (placement === undefined) return;
    const { node, isDeleting } = stateOf<PodState>(pod);
    if (isDeleted || isDeleting) placement.remove(pod.key);
    else if (node !== undefined) placement.set(pod.key, node);
    if (placement.isEmpty) this.placements.delete(groupOf(pod));
  }

  /** @returns false if the pod has to be tried again */
  private *bind(key: string): Process<boolean> {
    const { client, pods } = this.parts;
    const pod = pods.get(key);
    if (!needsNode(pod)) return true;
    const node = this.placementOf(pod).choose(key);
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

/** The key that a pod shares with its siblings. */
function groupOf(pod: KeyValue): string {
  return ownerOf(pod) ?? pod.key;
}

function needsNode(pod: KeyValue | undefined): pod is KeyValue {
  if (pod === undefined) return false;
  const { node, isDeleting } = stateOf<PodState>(pod);
  return node === undefined && !isDeleting;
}
