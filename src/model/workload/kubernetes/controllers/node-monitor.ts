/*
 * The controller manager's node lifecycle controller. `machine` is the controller manager's OS process.
 * A *prefilled* pod is filler in the initial database: only a key and a
 * size until it is first written. `minions` is the name under which Kubernetes stores nodes.
 */

import { all, type Process, sleep, spawn } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import type { ApiserverPool } from '../apiserver-pool.ts';
import { leaseName, type NodeStatus, nodeKey, nodeName } from '../kubelet/kubelet.ts';
import { isReady, type PodState, PREFILLED, SIZE_BYTES, stateOf } from '../object-state.ts';
import { PODS } from '../pods.ts';
import type { NodeRecord } from '../records/cluster-metrics.ts';
import { NODE_MONITOR_PERIOD_US } from '../timing.ts';
import type { ComponentProcess } from './component.ts';
import { Eviction } from './eviction.ts';

const LEASES = '/registry/leases/kube-node-lease/';

/** What the controller knows of one node. */
interface NodeHealth {
  readonly node: number;
  readonly key: string;
  /** When it last saw a heartbeat: a renewed lease, or a status that has become Ready again. */
  heartbeatUs: number;
  leaseRevision: number;
  /** The newest version of the node that it has seen, in its watch or in a response; undefined until the node has joined. */
  object: KeyValue | undefined;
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
 * It is the kubelet that makes a node Ready again. This controller then removes the node's taint.
 *
 * Source: pkg/controller/nodelifecycle, pkg/controller/util/node (MarkPodsNotReady).
 */
export class NodeMonitor {
  private readonly parts: NodeMonitorParts;
  private readonly client: ApiClient;
  private readonly eviction: Eviction;
  /** The numbers of the nodes that it knows to be NotReady, in the order in which it has learned that. */
  private readonly lostNodes = new Set<number>();
  /** By the key of the node's lease. */
  private readonly health = new Map<string, NodeHealth>();
  /** No node is checked until the watch of leases has reached this revision, which a read has shown to exist. */
  private awaitedRevision = 0;
  /** The pods of a prefilled database, which name no node, assigned round robin. Built when the first node is lost. */
  private prefilled: ReadonlyMap<number, readonly KeyValue[]> | undefined = undefined;

  constructor(parts: NodeMonitorParts) {
    const { machine, apiserver, newClient } = parts.process;
    const { simulator } = machine;
    this.parts = parts;
    this.client = newClient('node-controller');
    this.eviction = new Eviction({ ...parts, client: this.client, podsOn: (node) => this.podsOn(node) });
    // A new controller gives every node its full grace period.
    for (let node = 0; node < parts.nodes; node++) {
      const lease = LEASES + nodeName(node);
      this.health.set(lease, {
        node,
        key: nodeKey(node),
        heartbeatUs: simulator.nowUs,
        leaseRevision: 0,
        object: undefined,
      });
    }
    parts.pool.forEvery((each) => {
      if (!machine.isUp || each !== apiserver()) return;
      each.listen('leases', ({ kv }) => this.sawLease(kv));
      // A restarted apiserver lists its leases, so the renewals from before that cause no event.
      const cache = each.cache('leases');
      cache.filled.whenFired(() => {
        for (const lease of cache.all()) this.sawLease(lease);
      });
    });
    spawn(this.run());
  }

  /** Overrides the time of each node's last heartbeat, to set up a cluster as if it had long been running. */
  setLastHeartbeats(atUs: (node: number) => number): void {
    for (const health of this.health.values()) health.heartbeatUs = atUs(health.node);
  }

  private *run(): Process {
    const { machine, apiserver } = this.parts.process;
    while (machine.isUp) {
      yield* sleep(machine.simulator, NODE_MONITOR_PERIOD_US);
      if (!machine.isUp) return;
      // The workers share one iterator, so each takes the next node when it is free.
      const nodes = this.health.values();
      yield* all(Array.from({ length: apiserver().release.nodeWorkers }, () => this.checkNodes(nodes)));
      yield* this.eviction.round(this.lostNodes);
    }
  }

  /** Checks nodes one after another. API calls are rate-limited, so a node's turn may come long after the round began. */
  private *checkNodes(nodes: Iterable<NodeHealth>): Process {
    const { apiserver } = this.parts.process;
    const { rereadsNodeLeases } = apiserver().release;
    for (const health of nodes) {
      if (this.awaitedRevision > 0 && apiserver().cache('leases').revision < this.awaitedRevision) return;
      this.sawNode(health, apiserver().cache('minions').get(health.key));
      if (health.object === undefined) continue;

      if (this.isSilent(health)) {
        // The lease is read in every round, even if the node is NotReady already.
        const isConfirmed = !rereadsNodeLeases || (yield* this.confirmSilence(health.node));
        if (isConfirmed && !stateOf<NodeStatus>(health.object).isUnknown) yield* this.markNotReady(health);
      }
      const { isUnknown, isTainted = false } = stateOf<NodeStatus>(health.object);
      if (isUnknown !== isTainted) yield* this.followStatus(health, isUnknown);
    }
  }

  private isSilent({ heartbeatUs }: NodeHealth): boolean {
    const { nowUs, release } = this.parts.process.apiserver();
    return nowUs - heartbeatUs > release.nodeGraceUs;
  }

  private sawLease(lease: KeyValue): void {
    const health = this.health.get(lease.key);
    if (health === undefined || lease.modRevision <= health.leaseRevision) return;
    health.leaseRevision = lease.modRevision;
    health.heartbeatUs = this.client.simulator.nowUs;
  }

  private sawNode(health: NodeHealth, object: KeyValue | undefined): void {
    if (object === undefined || object.modRevision <= (health.object?.modRevision ?? 0)) return;
    health.object = object;
    this.parts.record.saw(object);
    if (stateOf<NodeStatus>(object).isUnknown) this.lostNodes.add(health.node);
    else if (this.lostNodes.delete(health.node)) health.heartbeatUs = this.client.simulator.nowUs;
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

  /** Sets the node's Ready condition to Unknown. After a failure it reads the node, and the next round tries again. */
  private *markNotReady(health: NodeHealth): Process {
    if (yield* this.writeNode(health, (state) => ({ ...state, isUnknown: true }), health.object!.modRevision)) return;
    const result = yield* this.client.call((call) => call.get('minions', nodeName(health.node)));
    if (result.kind === 'ok') this.sawNode(health, result.object);
  }

  /** Marks the pods of a NotReady node and taints it, or removes the taint of a Ready node. The next round repeats what has failed. */
  private *followStatus(health: NodeHealth, isUnknown: boolean): Process {
    if (isUnknown) for (const pod of this.podsOn(health.node)) if (!(yield* this.markPod(pod, health.node))) return;
    yield* this.writeNode(health, (state) => ({ ...state, isTainted: state.isUnknown }));
  }

  /** @param seen the expected revision of the node; default: any @returns whether the write succeeded */
  private *writeNode(health: NodeHealth, change: (state: NodeStatus) => NodeStatus, seen?: number): Process<boolean> {
    const update = { seen, change, sizeOf: () => SIZE_BYTES.node };
    const result = yield* this.client.call((call) => call.update('minions', nodeName(health.node), update));
    if (result.kind === 'ok') this.sawNode(health, result.object);
    return result.kind === 'ok';
  }

  /** @returns false if the write has failed */
  private *markPod(pod: KeyValue, node: number): Process<boolean> {
    if (!isReady(pod)) return true;
    const known = stateOf<PodState>(pod);
    // A prefilled pod has no fields yet.
    const initialFields = known.node === PREFILLED ? { ...known, node, prefilledBytes: pod.value.sizeBytes } : {};
    const change = (state: PodState): PodState => ({ ...state, ...initialFields, isNotReady: true });
    const name = pod.key.slice(PODS.length);
    const result = yield* this.client.call((call) => call.update('pods', name, { change, sizeOf: SIZE_BYTES.pod }));
    if (result.kind === 'ok') this.parts.record.markedPod();
    return result.kind !== 'failed';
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
  return Map.groupBy(prefilled, () => index++ % nodes);
}
