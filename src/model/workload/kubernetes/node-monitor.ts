/*
 * The controller manager's node lifecycle controller. `machine` is the controller manager's OS process, and `record.marked`
 * holds the lease keys of the nodes that are NotReady. A *prefilled* pod is filler in the initial database: only a key and a
 * size until it is first written. `minions` is the name under which Kubernetes stores nodes.
 */

import { all, groupBy, type Process, sleep, spawn } from '../../../engine/index.js';
import type { KeyValue, WatchEvent } from '../../api/index.js';
import type { ApiClient } from '../apiserver/api-client.js';
import type { ApiserverPool } from './apiserver-pool.js';
import type { ComponentProcess } from './component.js';
import { leaseName, type NodeStatus, nodeName } from './kubelet.js';
import { isReady, type PodState, PREFILLED, SIZE_BYTES, stateOf } from './object-state.js';
import { PODS } from './pods.js';
import type { NodeRecord } from './records.js';
import { NODE_MONITOR_PERIOD_US } from './timing.js';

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
 * Source: pkg/controller/nodelifecycle, pkg/controller/util/node (MarkPodsNotReady).
 *
 * Model: pods stay on a node that is marked NotReady. Kubernetes would evict them after five minutes.
 */
export class NodeMonitor {
  private readonly parts: NodeMonitorParts;
  private readonly client: ApiClient;
  /** By the key of the node's lease. */
  private readonly lastHeartbeats = new Map<string, Heartbeat>();
  /** No node is checked until the watch of leases has reached this revision, which a read has shown to exist. */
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
    const onLeaseEvent = ({ kv }: WatchEvent): void => {
      const heartbeat = this.lastHeartbeats.get(kv.key);
      if (heartbeat !== undefined) heartbeat.atUs = simulator.nowUs;
    };
    parts.pool.forEvery((each) => machine.isUp && each === apiserver() && each.listen('leases', onLeaseEvent));
    spawn(this.run());
  }

  /** Overrides the time of each node's last heartbeat, to set up a cluster as if it had long been running. */
  setLastHeartbeats(atUs: (node: number) => number): void {
    for (const heartbeat of this.lastHeartbeats.values()) heartbeat.atUs = atUs(heartbeat.node);
  }

  private *run(): Process {
    const { machine, apiserver } = this.parts.process;
    while (machine.isUp) {
      yield* sleep(machine.simulator, NODE_MONITOR_PERIOD_US);
      if (!machine.isUp) return;
      // The workers share one iterator, so each takes the next node when it is free.
      const nodes = this.lastHeartbeats.entries();
      yield* all(Array.from({ length: apiserver().release.nodeWorkers }, () => this.checkNodes(nodes)));
    }
  }

  /** Checks nodes one after another. API calls are rate-limited, so a node's turn may come long after the round began. */
  private *checkNodes(nodes: Iterable<[lease: string, Heartbeat]>): Process {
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
        if (isConfirmed && !notReady.has(lease)) yield* this.markNotReady(lease, node);
      } else if (notReady.size > 0 && notReady.delete(lease)) {
        const isLast = notReady.size === 0;
        yield* this.markNode(node, false);
        if (isLast && notReady.size === 0) record.allReadyAgain();
      }
    }
  }

  /** Whether a read through the API shows the same lease as the controller's watch does. */
  private *confirmSilence(node: number): Process<boolean> {
    const known = this.parts.process
      .apiserver()
      .cache('leases')
      .get(LEASES + nodeName(node));
    const result = yield* this.client.call((call) => call.get('leases', leaseName(node)));
    if (result.kind !== 'ok') return result.kind === 'not-found';
    if (result.object.modRevision === known?.modRevision) return true;
    this.awaitedRevision = Math.max(this.awaitedRevision, result.object.modRevision);
    return false;
  }

  /** Writes the node's status, marks its pods, and writes the node again for the taint that keeps new pods away. */
  private *markNotReady(lease: string, node: number): Process {
    const { record } = this.parts;
    record.marked.add(lease);
    record.markedNode(lease);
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
    const result = yield* this.client.call((call) => call.update('pods', name, { change, sizeOf: SIZE_BYTES.pod }));
    if (result.kind === 'ok') this.parts.record.markedPod();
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

/** Assigns prefilled pods to nodes round robin. Pods that were already marked count too, so every leader gets the same result. */
function prefilledPodsByNode(pods: readonly KeyValue[], nodes: number): ReadonlyMap<number, readonly KeyValue[]> {
  const prefilled = pods.filter((pod) => {
    const { node, prefilledBytes } = stateOf<PodState>(pod);
    return node === PREFILLED || prefilledBytes !== undefined;
  });
  let index = 0;
  return groupBy(prefilled, () => index++ % nodes);
}
