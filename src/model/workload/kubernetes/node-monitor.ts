import { all, groupBy, type Process, sleep, spawn } from '../../../engine/index.js';
import type { KeyValue, WatchEvent } from '../../api/index.js';
import type { ApiClient } from '../apiserver/api-client.js';
import type { ApiserverPool } from './apiserver-pool.js';
import type { ComponentProcess } from './component.js';
import { leaseName, type NodeStatus, nodeName } from './kubelet.js';
import { isReady, type PodState, PREFILLED, SIZE_BYTES, stateOf } from './object-state.js';
import { PODS } from './pods.js';
import type { NodeRecord } from './records.js';
import { NODE_MONITOR_US } from './timing.js';

const LEASES = '/registry/leases/kube-node-lease/';

interface Heartbeat {
  readonly node: number;
  /** When the controller last saw the node's lease change. */
  atUs: number;
}

interface NodeMonitorParts {
  readonly process: ComponentProcess;
  readonly pool: ApiserverPool;
  readonly nodes: number;
  readonly record: NodeRecord;
}

/**
 * Marks nodes NotReady whose lease has not changed for 40 s (50 s in newer releases), and their pods with them. Like all
 * controllers, it sees leases through its watch, so an etcd that takes no writes looks like a failure of all nodes. From 1.37 on, it
 * reads the lease through the API first, and marks nothing if that read fails or shows that its watch is behind.
 *
 * Source: pkg/controller/nodelifecycle, pkg/controller/util/node (MarkPodsNotReady). Model: the pods of a node that is marked
 * NotReady stay there. Kubernetes would evict them after five minutes.
 */
export class NodeMonitor {
  private readonly parts: NodeMonitorParts;
  private readonly client: ApiClient;
  /** By the key of the node's lease. */
  private readonly lastHeartbeats = new Map<string, Heartbeat>();
  /** No node is judged until the watch of leases has reached this revision, which a read has shown to exist. */
  private awaitedRevision = 0;
  /** The pods of a prefilled database, which name no node, assigned round robin. Built when the first node is lost. */
  private prefilled: ReadonlyMap<number, readonly KeyValue[]> | undefined = undefined;

  constructor(parts: NodeMonitorParts) {
    const { machine, apiserver, newClient } = parts.process;
    const { simulator } = machine;
    this.parts = parts;
    this.client = newClient();
    // A new controller gives every node its full grace period, unless the node is NotReady already.
    for (let node = 0; node < parts.nodes; node++) {
      const lease = LEASES + nodeName(node);
      this.lastHeartbeats.set(lease, {
        node,
        atUs: parts.record.marked.has(lease) ? Number.NEGATIVE_INFINITY : simulator.nowUs,
      });
    }
    const hear = ({ kv }: WatchEvent): void => {
      const heard = this.lastHeartbeats.get(kv.key);
      if (heard !== undefined) heard.atUs = simulator.nowUs;
    };
    parts.pool.forEvery((each) => machine.isUp && each === apiserver() && each.listen('leases', hear));
    spawn(this.run());
  }

  /** Sets each node's last heartbeat, for a constructed steady state. */
  assumeHeard(atUs: (node: number) => number): void {
    for (const heard of this.lastHeartbeats.values()) heard.atUs = atUs(heard.node);
  }

  private *run(): Process {
    const { machine, apiserver } = this.parts.process;
    while (machine.isUp) {
      yield* sleep(machine.simulator, NODE_MONITOR_US);
      if (!machine.isUp) return;
      // The workers share one iterator, so each takes the next node when it is free.
      const nodes = this.lastHeartbeats.entries();
      yield* all(Array.from({ length: apiserver().release.nodeWorkers }, () => this.judgeEach(nodes)));
    }
  }

  /** Each node is judged when its turn comes. That may be much later than the first one's, because calls are rate-limited. */
  private *judgeEach(nodes: Iterable<[lease: string, Heartbeat]>): Process {
    const { process, record } = this.parts;
    const { machine, apiserver } = process;
    const { nodeGraceUs, rereadsNodeLeases } = apiserver().release;
    const notReady = record.marked;
    for (const [lease, { node, atUs }] of nodes) {
      if (this.awaitedRevision > 0 && apiserver().cache('leases').revision < this.awaitedRevision) return;
      const isSilent = machine.simulator.nowUs - atUs > nodeGraceUs;
      if (isSilent) {
        // The lease is read in every round, even if the node is NotReady already.
        const isConfirmed = !rereadsNodeLeases || (yield* this.confirmSilence(node));
        if (isConfirmed && !notReady.has(lease)) yield* this.giveUp(lease, node);
      } else if (notReady.size > 0 && notReady.delete(lease)) {
        const isLast = notReady.size === 0;
        yield* this.markNode(node, false);
        if (isLast && notReady.size === 0) record.allBack();
      }
    }
  }

  /** Whether a read through the API shows the same lease as the controller's watch does. */
  private *confirmSilence(node: number): Process<boolean> {
    const known = this.parts.process
      .apiserver()
      .cache('leases')
      .get(LEASES + nodeName(node));
    const answer = yield* this.client.call((call) => call.get('leases', leaseName(node)));
    if (answer.kind !== 'ok') return answer.kind === 'not-found';
    if (answer.object.modRevision === known?.modRevision) return true;
    this.awaitedRevision = Math.max(this.awaitedRevision, answer.object.modRevision);
    return false;
  }

  /** The status first, then the pods, and the taint that keeps new pods away. When the node is back, the taint goes. */
  private *giveUp(lease: string, node: number): Process {
    const { record } = this.parts;
    record.marked.add(lease);
    record.gaveUp(lease);
    yield* this.markNode(node, true);
    for (const pod of this.podsOn(node)) yield* this.markPod(pod, node);
    yield* this.markNode(node, true);
  }

  private markNode(node: number, isUnknown: boolean): Process<unknown> {
    const change = { change: () => ({ node, isUnknown }), sizeOf: () => SIZE_BYTES.node };
    return this.client.call((call) => call.update<NodeStatus>('minions', nodeName(node), change));
  }

  private *markPod(pod: KeyValue, node: number): Process {
    if (!isReady(pod)) return;
    const known = stateOf<PodState>(pod);
    // A prefilled pod has no fields yet.
    const initialFields = known.node === PREFILLED ? { ...known, node, prefilledBytes: pod.value.sizeBytes } : {};
    const change = (state: PodState): PodState => ({ ...state, ...initialFields, isNotReady: true });
    const name = pod.key.slice(PODS.length);
    const answer = yield* this.client.call((call) => call.update('pods', name, { change, sizeOf: SIZE_BYTES.pod }));
    if (answer.kind === 'ok') this.parts.record.markedPod();
  }

  private podsOn(node: number): readonly KeyValue[] {
    const { process, pool, nodes } = this.parts;
    const cache = process.apiserver().cache('pods');
    this.prefilled ??= prefilledPodsByNode([...cache.all()], nodes);
    const untouched = (this.prefilled.get(node) ?? []).filter(
      (pod) => cache.get(pod.key)?.modRevision === pod.modRevision,
    );
    return [
      ...pool.podsOn(process.apiserver(), node),
      ...untouched.filter((pod) => stateOf<PodState>(pod).node === PREFILLED),
    ];
  }
}

/** Every process finds the same node for a prefilled pod, also if an earlier one has marked some of them. */
function prefilledPodsByNode(pods: readonly KeyValue[], nodes: number): ReadonlyMap<number, readonly KeyValue[]> {
  const prefilled = pods.filter((pod) => {
    const { node, prefilledBytes } = stateOf<PodState>(pod);
    return node === PREFILLED || prefilledBytes !== undefined;
  });
  let place = 0;
  return groupBy(prefilled, () => place++ % nodes);
}
