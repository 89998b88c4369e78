/*
 * The cluster's nodes, as the API traffic of their kubelets: lease renewals and status reports (together, *heartbeats*), and a
 * watch of each node's pods. A `PodWorker` runs each pod. `minions` is the name under which Kubernetes stores nodes.
 */

import { type Process, type Simulator, type Stream, sleep, spawn } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiCall, ApiCallResult } from '../../apiserver/api-call.ts';
import { ApiClient, SILENCE_US } from '../../apiserver/api-client.ts';
import { ApiWatch } from '../../apiserver/api-watch.ts';
import type { Apiserver } from '../../apiserver/apiserver.ts';
import { bytesOf } from '../../apiserver/cached-objects.ts';
import type { Release } from '../../apiserver/release.ts';
import type { PowerLoss, WorkloadEnv } from '../../workload.ts';
import type { ApiserverPool } from '../apiserver-pool.ts';
import { EventRecorder } from '../event-recorder.ts';
import type { IsolatedZones } from '../isolated-zones.ts';
import type { LoadBalancer } from '../load-balancer.ts';
import { type PodState, SIZE_BYTES, stateOf } from '../object-state.ts';
import type { Records } from '../records/cluster-metrics.ts';
import { KUBELET } from '../timing.ts';
import { KubeletConnection } from './kubelet-connection.ts';
import { type PodHost, PodWorker } from './pod-worker.ts';
import { StatusManager } from './status-manager.ts';

interface NodeState {
  /** The node's number. */
  readonly node: number;
}

export interface NodeStatus extends NodeState {
  /** Whether the controller manager has set the Ready condition to Unknown, after missing the node's heartbeats. */
  readonly isUnknown: boolean;
  /** Whether the node has the taint that keeps new pods away. The controller manager makes it follow `isUnknown`. */
  readonly isTainted?: boolean;
}

interface KubeletParts {
  readonly simulator: Simulator;
  readonly pool: ApiserverPool;
  readonly records: Records;
  /** Chooses the apiserver for a kubelet's new connection, given its previous apiserver; undefined: it is refused. */
  readonly connect: (last: Apiserver) => Apiserver | undefined;
  /** Whether a partition lies between a node and an apiserver. */
  readonly isCutOff: (node: number, apiserver: Apiserver) => boolean;
  readonly release: Release;
  /** Draws the phases of the timers of all kubelets. */
  readonly phases: Stream;
  /** Time that the container runtime needs to start or stop a pod. */
  readonly runtimeUs: number;
}

export const nodeName = (node: number): string => `node-${String(node + 1).padStart(4, '0')}`;
export const nodeKey = (node: number): string => `/registry/minions/${nodeName(node)}`;
export const leaseName = (node: number): string => `kube-node-lease/${nodeName(node)}`;

/** Spreads the nodes evenly, and so that the nodes of one zone do not share an apiserver. */
export function firstApiserverOf<Server>(node: number, apiservers: readonly Server[]): Server {
  return apiservers[(node + Math.floor(node / apiservers.length)) % apiservers.length]!;
}

const unchanged = (state: NodeState): NodeState => state;
const leaseBytes = (): number => SIZE_BYTES.nodeLease;
const startRenewing = (kubelet: Kubelet): void => spawn(kubelet.renewLease());

/**
 * The kubelet of one node: it renews its lease, reports the node's status, and runs pods.
 *
 * Model: kubelets do their own work instantly, and the network between nodes and API servers has no latency. On a real node, pods
 * start a little later.
 */
class Kubelet {
  readonly number: number;
  private isUp = true;
  private readonly parts: KubeletParts;
  private readonly lease: string;
  private readonly nodeKey: string;
  /** When it last wrote its status, µs. */
  private reportedUs = 0;
  /** Offset of its timers, µs. */
  private readonly phaseUs: number;
  readonly connection: KubeletConnection;
  private readonly heartbeats: ApiClient;
  private readonly watch: ApiWatch;
  /** True until the constructor ends. The pods that exist by then are running already, and get a worker only when they change. */
  private isNew = true;
  private readonly pods = new Map<string, PodWorker>();
  /** Made when the first pod comes. */
  private podHost: PodHost | undefined;
  /** Revision of the lease as this kubelet last wrote or read it. */
  private leaseRevision = 0;

  constructor(number: number, parts: KubeletParts) {
    this.number = number;
    this.parts = parts;
    this.lease = leaseName(number);
    this.nodeKey = nodeKey(number);
    this.phaseUs = parts.phases.below(KUBELET.statusSweepUs);
    this.connection = new KubeletConnection(firstApiserverOf(number, parts.pool.apiservers), this);
    this.heartbeats = this.newClient('heartbeat');
    this.watch = new ApiWatch({
      simulator: parts.simulator,
      resource: 'pods',
      apiserver: this.apiserver,
      isRefused: this.isRefused,
      isCutOff: this.isCutOff,
      record: parts.records.apiservers.clientWatch,
      isOn: this.isOn,
      listBytes: (apiserver) => bytesOf(parts.pool.podsOn(apiserver, number)),
      opened: (apiserver) => this.catchUp(apiserver),
    });
    this.watch.open();
    this.isNew = false;
  }

  /** Starts the timers at random phases. @returns the time of the previous renewal, had the kubelet always been running */
  startHeartbeats(): number {
    const { simulator, phases } = this.parts;
    const untilRenewalUs = phases.below(KUBELET.leaseIntervalUs);
    simulator.schedule(untilRenewalUs, startRenewing, this);
    const untilCheckUs = phases.below(KUBELET.statusIntervalUs);
    simulator.schedule(untilCheckUs, this.checkStatus, undefined);
    // The status is written at one of the checks, and may be due at the first.
    const lastCheckUs = simulator.nowUs + untilCheckUs - KUBELET.statusIntervalUs;
    this.reportedUs = lastCheckUs - phases.below(KUBELET.statusReportUs);
    const renewedUs = simulator.nowUs + untilRenewalUs - KUBELET.leaseIntervalUs;
    this.connection.receivedFrame(this.connection.apiserver, renewedUs);
    // A node may join while a zone is isolated.
    if (this.isCutOff(this.connection.apiserver)) this.noticePartitions();
    return renewedUs;
  }

  /** Model: when power returns to a node, its pods continue in their previous state. In reality, all containers restart. */
  switchOn(): void {
    this.isUp = true;
    this.connection.reconnect();
  }

  switchOff(): void {
    this.isUp = false;
    this.watch.stop();
  }

  /** Whether the node's watch of its pods is at this apiserver. */
  isAt(apiserver: Apiserver): boolean {
    return this.watch.at === apiserver;
  }

  /** Handles a watch event for one of the node's pods. @param pod undefined if the pod was deleted */
  podChanged(key: string, pod: KeyValue | undefined): void {
    if (!this.isUp) return;
    let worker = this.pods.get(key);
    if (pod === undefined) {
      worker?.gone();
      this.pods.delete(key);
      return;
    }
    if (worker === undefined) {
      this.podHost ??= this.newPodHost();
      worker = new PodWorker(key, this.podHost);
      this.pods.set(key, worker);
    }
    worker.changed(pod);
  }

  /** The next renewal starts 10 s after the last one ended. Source: component-helpers/apimachinery/lease/controller.go. */
  *renewLease(): Process {
    const { simulator, phases, release } = this.parts;
    for (;;) {
      if (this.isUp && !(yield* this.tryToRenew())) {
        yield* this.readLease();
        yield* this.tryToRenew();
      }
      const jitter = release.leaseJitterRatio > 0 ? release.leaseJitterRatio * phases.uniform() : 0;
      yield* sleep(simulator, Math.round(KUBELET.leaseIntervalUs * (1 + jitter)));
    }
  }

  private readonly renewal = (call: ApiCall): Process<ApiCallResult> =>
    call.update<NodeState>('leases', this.lease, {
      seen: this.leaseRevision > 0 ? this.leaseRevision : undefined,
      change: unchanged,
      sizeOf: leaseBytes,
    });

  private *tryToRenew(): Process<boolean> {
    for (let attempt = 0; attempt < KUBELET.renewAttempts; attempt++) {
      const result = yield* this.callAsHeartbeat(this.renewal);
      if (result.kind === 'ok') {
        this.leaseRevision = result.object.modRevision;
        return true;
      }
      if (result.kind === 'conflict') yield* this.readLease();
      else if (attempt > 0 && this.isUp && this.parts.release.reconnectsAfterFailedHeartbeats)
        this.connection.reconnect();
    }
    return false;
  }

  private *readLease(): Process {
    const { firstUs, maxUs } = KUBELET.backoff;
    for (let pauseUs: number = firstUs; ; pauseUs = Math.min(2 * pauseUs, maxUs)) {
      const result = yield* this.callAsHeartbeat((call) => call.get('leases', this.lease));
      if (result.kind === 'ok') {
        this.leaseRevision = result.object.modRevision;
        return;
      }
      yield* sleep(this.parts.simulator, pauseUs);
    }
  }

  /** Looks at the node every 10 s, and writes its status after five minutes, or when it is marked Unknown. */
  private readonly checkStatus = (): void => {
    const { simulator } = this.parts;
    const isDue = this.isUp && (this.isMarkedUnknown() || simulator.nowUs - this.reportedUs >= KUBELET.statusReportUs);
    if (isDue) spawn(this.writeStatus(), this.checkStatusLater);
    else this.checkStatusLater();
  };

  private readonly checkStatusLater = (): void => {
    this.parts.simulator.schedule(KUBELET.statusIntervalUs, this.checkStatus, undefined);
  };

  private *writeStatus(): Process {
    const result = yield* this.callAsHeartbeat((call) =>
      call.update<NodeStatus>('minions', nodeName(this.number), {
        change: (state) => ({ ...state, isUnknown: false }),
        sizeOf: () => SIZE_BYTES.node,
      }),
    );
    if (result.kind === 'ok') this.reportedUs = this.parts.simulator.nowUs;
  }

  /** The kubelet knows its node from a watch, which stays at an apiserver that shuts down until that process has ended. */
  private isMarkedUnknown(): boolean {
    const known = this.watch.at?.cache('minions').get(this.nodeKey);
    return known !== undefined && stateOf<NodeStatus>(known).isUnknown;
  }

  private callAsHeartbeat(request: (call: ApiCall) => Process<ApiCallResult>): Process<ApiCallResult> {
    return this.heartbeats.call(request, KUBELET.callTimeoutUs);
  }

  private readonly isOn = (): boolean => this.isUp;

  private readonly apiserver = (): Apiserver => this.connection.forNextCall();

  private readonly isRefused = (): boolean => this.connection.isRefused;

  readonly isCutOff = (apiserver: Apiserver): boolean => this.parts.isCutOff(this.number, apiserver);

  chooseApiserver(last: Apiserver): Apiserver | undefined {
    return this.parts.connect(last);
  }

  reconnected(): void {
    this.watch.open();
  }

  /** An apiserver has lost power. If it was shutting down, only the kubelet's watch may still be there. */
  noticeSilenceOf(apiserver: Apiserver): void {
    if (this.connection.apiserver === apiserver && !this.connection.isRefused) this.connection.fellSilent();
    else if (this.isAt(apiserver))
      this.parts.simulator.schedule(SILENCE_US.connected, () => this.isAt(apiserver) && this.watch.open(), undefined);
  }

  /** A partition has begun or ended somewhere. */
  noticePartitions(): void {
    const { connection, watch } = this;
    if (watch.at !== undefined && this.isCutOff(watch.at)) watch.stop();
    if (this.isCutOff(connection.apiserver)) {
      if (connection.closed?.fired !== false && !connection.isRefused) connection.fellSilent();
      return;
    }
    if (connection.apiserver.isSilent) return;
    connection.recovered();
    if (watch.at === undefined) watch.open();
  }

  /** After the watch has reopened, applies the pod changes that the kubelet missed. */
  private catchUp(apiserver: Apiserver): void {
    if (this.isNew) return;
    const cache = apiserver.cache('pods');
    // A cache that is behind the kubelet may not have received a pod yet, which does not mean that the pod was deleted.
    for (const [key, { revision }] of [...this.pods])
      if (cache.get(key) === undefined && cache.revision > revision) this.podChanged(key, undefined);
    for (const pod of this.parts.pool.podsOn(apiserver, this.number)) this.podChanged(pod.key, pod);
  }

  private newClient(caller: 'heartbeat' | 'kubelet'): ApiClient {
    const { simulator, records, release } = this.parts;
    const { isOn, apiserver, isRefused, isCutOff, connection: keptConnection } = this;
    const parts = { simulator, caller, record: records.api, isOn, apiserver, isRefused, isCutOff, keptConnection };
    return new ApiClient(caller === 'kubelet' ? { ...parts, limit: release.kubeletLimit } : parts);
  }

  private newPodHost(): PodHost {
    const { simulator, records, runtimeUs, release } = this.parts;
    const client = this.newClient('kubelet');
    const untilTickUs = (periodUs: number): number => periodUs - ((simulator.nowUs + this.phaseUs) % periodUs);
    const statuses = new StatusManager({
      simulator,
      client,
      release,
      untilTickUs,
      onSyncBegan: () => records.kubelets.syncBegan(this.nodeKey),
      onSyncEnded: (hasSucceeded) => records.kubelets.syncEnded(this.nodeKey, hasSucceeded),
    });
    const events = new EventRecorder(this.newClient('kubelet'));
    return {
      simulator,
      client,
      statuses,
      events,
      release,
      record: records.pods,
      isOn: this.isOn,
      runtimeUs,
    };
  }
}

interface NodesParts {
  readonly env: WorkloadEnv;
  readonly pool: ApiserverPool;
  readonly balancer: LoadBalancer;
  readonly isolatedZones: IsolatedZones;
  readonly records: Records;
  readonly count: number;
  /** Time that the container runtime needs for a pod, µs. */
  readonly runtimeUs: number;
}

/** All nodes of the cluster, spread evenly over the zones. They watch for pods from the beginning. */
export class Nodes {
  private readonly kubelets: readonly Kubelet[];

  constructor({ env, pool, balancer, isolatedZones, records, count, runtimeUs }: NodesParts) {
    const { simulator } = env;
    const phases = simulator.streams.stream('workload/kubernetes/kubelets');
    const next = balancer.rotation();
    const connect = ({ index }: Apiserver): Apiserver | undefined => {
      if (!balancer.exists) return pool.apiservers[index];
      return balancer.refusesConnections() ? undefined : next();
    };
    const isCutOff = (node: number, apiserver: Apiserver): boolean =>
      isolatedZones.separates(node, apiserver, balancer.exists);
    const { release } = pool.apiservers[0]!;
    const parts = { simulator, pool, records, connect, isCutOff, release, phases, runtimeUs };
    this.kubelets = Array.from({ length: count }, (_, node) => new Kubelet(node, parts));
    pool.forEvery((apiserver) => this.watch(apiserver));
    isolatedZones.onChange(() => {
      for (const kubelet of this.kubelets) kubelet.noticePartitions();
    });
  }

  /** @returns for each node, when it would have renewed its lease last if it had always run, µs */
  startHeartbeats(): readonly number[] {
    return this.kubelets.map((kubelet) => kubelet.startHeartbeats());
  }

  /** Tells the nodes whose watches are at this apiserver about their pods, and about the apiserver's silence. */
  private watch(apiserver: Apiserver): void {
    apiserver.listen('pods', ({ type, kv, previous }) => {
      const known = type === 'put' ? kv : previous;
      const node = known === undefined ? undefined : stateOf<PodState>(known).node;
      const kubelet = node === undefined ? undefined : this.kubelets[node];
      if (!kubelet?.isAt(apiserver)) return;
      kubelet.connection.receivedFrame(apiserver);
      kubelet.podChanged(kv.key, type === 'put' ? kv : undefined);
    });
    apiserver.fellSilent.whenFired(() => {
      for (const kubelet of this.kubelets) kubelet.noticeSilenceOf(apiserver);
    });
  }

  /** Cuts the power of the nodes in zone `site`, of `sites` zones. @returns a function that switches them on again */
  switchOff({ site, sites }: PowerLoss): () => void {
    const inZone = this.kubelets.filter(({ number }) => number % sites === site);
    for (const kubelet of inZone) kubelet.switchOff();
    return () => {
      for (const kubelet of inZone) kubelet.switchOn();
    };
  }
}
