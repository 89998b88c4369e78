/*
 * Collects the metrics and timeline notes of a simulated Kubernetes cluster, with one *record* per subject. A *component* is
 * the controller manager or the scheduler; its *leader* is the process that holds its leader election lease. Counts are also
 * reported while they grow, marked `SO_FAR`. A `Stopwatch` reports its total time when the run ends.
 */

import type { KeyValue } from '../../../api/index.ts';
import type { ComponentEvent } from '../../events.ts';
import { ALL_NODES_READY, leaseLostNote } from '../../notes.ts';
import { Signal } from '../../signal.ts';
import { Stopwatch } from '../../stopwatch.ts';
import { SO_FAR, type WorkloadEnv } from '../../workload.ts';
import { stateOf } from '../object-state.ts';
import { TOLERATION_US } from '../timing.ts';
import { ApiRecord } from './api-record.ts';
import { ApiserverRecord } from './apiserver-record.ts';
import { KubeletRecord } from './kubelet-record.ts';
import { type IdleWaits, PodRecord } from './pod-record.ts';
import { TrafficRecord } from './traffic-record.ts';

/** The metrics of a cluster. */
export class Records {
  readonly traffic: TrafficRecord;
  readonly api: ApiRecord;
  readonly apiservers: ApiserverRecord;
  readonly leaders: LeaderRecord;
  readonly nodes: NodeRecord;
  readonly kubelets: KubeletRecord;
  readonly pods: PodRecord;
  /** Fires the first time that both components have a leader. */
  readonly allElected = new Signal();
  private readonly env: WorkloadEnv;

  constructor(env: WorkloadEnv, idleWaits: IdleWaits) {
    this.env = env;
    this.apiservers = new ApiserverRecord(env);
    this.traffic = new TrafficRecord(env, this.apiservers);
    this.api = new ApiRecord(env);
    this.leaders = new LeaderRecord(env, () => {
      if (this.leaders.allHaveLeaders && !this.allElected.fired) this.allElected.fire();
    });
    this.nodes = new NodeRecord(env);
    this.kubelets = new KubeletRecord(env);
    this.pods = new PodRecord(env, idleWaits);
  }

  /** Starts measuring, and reports all metrics when the run ends. */
  begin(): void {
    const all = [this.traffic, this.api, this.apiservers, this.leaders, this.nodes, this.kubelets];
    for (const record of [...all, this.pods]) record.begin();
    this.env.atEnd(() => {
      for (const record of all) record.report();
    });
  }
}

interface Leadership {
  /** Identity of the process that leads; undefined: nobody does. */
  leader: string | undefined;
  /** Whether a leader has ended and has no successor yet. False before the first leader. */
  isMissing: boolean;
  leaderlessTime: Stopwatch | undefined;
}

/** What the components are called in a timeline and in metrics. */
const TITLES: Readonly<Record<string, string>> = {
  'kube-controller-manager': 'controller manager',
  'kube-scheduler': 'scheduler',
};

/** When each component had a leader, and how often one lost its lease. Counts from `begin` on. */
export class LeaderRecord {
  private readonly env: WorkloadEnv;
  private readonly components = new Map<string, Leadership>();
  private readonly changed: () => void;
  private isCounting = false;
  private lostLeases = 0;

  /** @param changed is called when a component has a new leader */
  constructor(env: WorkloadEnv, changed: () => void) {
    this.env = env;
    this.changed = changed;
    for (const name of Object.keys(TITLES)) {
      this.components.set(name, { leader: undefined, isMissing: false, leaderlessTime: undefined });
    }
  }

  get allHaveLeaders(): boolean {
    return [...this.components.values()].every(({ leader }) => leader !== undefined);
  }

  begin(): void {
    this.isCounting = true;
    for (const [component, leadership] of this.components) {
      const metric = `without_${TITLES[component]!.replace(' ', '_')}`;
      leadership.leaderlessTime = new Stopwatch(this.env, metric).runWhile(leadership.isMissing);
    }
  }

  /** Whether some process of the component has held the lease. */
  hasHadLeader(component: string): boolean {
    const { leader, isMissing } = this.components.get(component)!;
    return leader !== undefined || isMissing;
  }

  /** Records that the process `identity` has acquired the component's lease. */
  took(component: string, identity: string): void {
    const leadership = this.components.get(component)!;
    leadership.leader = identity;
    this.publish('component-began', component, identity);
    if (leadership.isMissing) {
      leadership.isMissing = false;
      leadership.leaderlessTime?.stop();
      this.note(`the cluster has a ${TITLES[component]} again`);
    }
    this.changed();
  }

  /** Records that the process `identity` has failed to renew the lease. */
  lost(component: string, identity: string): void {
    if (this.isCounting) this.env.report('leases_lost', 'count', ++this.lostLeases, SO_FAR);
    this.note(leaseLostNote(TITLES[component]!));
    this.publish('component-lost-lease', component, identity);
    this.clearLeader(component, identity);
  }

  /** A process that holds the lease has ended by itself. */
  exited(component: string, identity: string, reason: string): void {
    this.note(`the ${TITLES[component]} exits: ${reason}`);
    this.ended(component, identity);
  }

  /** Records that a process has stopped, whether or not it was the leader. */
  ended(component: string, identity: string): void {
    if (this.components.get(component)!.leader === identity) this.publish('component-stopped', component, identity);
    this.clearLeader(component, identity);
  }

  private clearLeader(component: string, identity: string): void {
    const leadership = this.components.get(component)!;
    if (leadership.leader !== identity) return;
    leadership.leader = undefined;
    leadership.isMissing = true;
    leadership.leaderlessTime?.start();
  }

  report(): void {
    this.env.report('leases_lost', 'count', this.lostLeases);
  }

  /** @param identity such as `kube-scheduler/2/1`, the first process of the second machine; without numbers: machine 0 */
  private publish(kind: ComponentEvent['kind'], component: string, identity: string): void {
    const machine = Number(identity.split('/')[1] ?? 1) - 1;
    this.env.tell?.({ kind, component: TITLES[component]!, machine });
  }

  private note(text: string): void {
    if (this.isCounting) this.env.note(text);
  }
}

/** The nodes that etcd has stored as NotReady. Counts from `begin` on. */
export class NodeRecord {
  /** The keys of the nodes that are marked now, with the time at which each was marked. */
  private readonly marked = new Map<string, number>();
  /** The nodes that stayed marked for as long as their pods tolerate it. */
  private readonly dueForEviction = new Set<string>();
  /** The keys of the pods that Kubernetes would have evicted, but the model has not. */
  private readonly notEvictedPods = new Set<string>();
  private readonly env: WorkloadEnv;
  private isCounting = false;
  /** The newest known revision of each node that has ever been marked. */
  private readonly everMarked = new Map<string, number>();
  /** Runs while at least one node is marked. */
  private readonly notReady: Stopwatch;
  private markedPods = 0;

  constructor(env: WorkloadEnv) {
    this.env = env;
    this.notReady = new Stopwatch(env, 'nodes_not_ready_time');
  }

  begin(): void {
    this.isCounting = true;
    // So that the stopwatch reports 0 if no node is ever marked.
    this.notReady.runWhile(false);
  }

  /** Takes a version of a node from a watch cache or a response. Versions may come more than once, and out of order. */
  saw(node: KeyValue): void {
    const { key, modRevision } = node;
    const { isUnknown } = stateOf<{ readonly isUnknown: boolean }>(node);
    const knownRevision = this.everMarked.get(key);
    if (!this.isCounting || (knownRevision === undefined ? !isUnknown : modRevision <= knownRevision)) return;
    this.everMarked.set(key, modRevision);
    this.checkForEviction(key);
    if (isUnknown) this.mark(key);
    else if (this.marked.delete(key) && this.marked.size === 0) {
      this.notReady.stop();
      this.env.note(ALL_NODES_READY);
    }
  }

  private mark(key: string): void {
    if (!this.marked.has(key)) this.marked.set(key, this.env.simulator.nowUs);
    this.env.report('nodes_not_ready', 'count', this.everMarked.size, SO_FAR);
    if (this.notReady.isRunning) return;
    this.notReady.start();
    this.env.note('the first node is marked NotReady');
  }

  private checkForEviction(key: string): void {
    const markedUs = this.marked.get(key);
    if (markedUs !== undefined && this.env.simulator.nowUs - markedUs >= TOLERATION_US) this.dueForEviction.add(key);
  }

  notEvicted(podKey: string): void {
    this.notEvictedPods.add(podKey);
  }

  markedPod(): void {
    if (this.isCounting) this.markedPods++;
  }

  report(): void {
    this.env.report('nodes_not_ready', 'count', this.everMarked.size);
    this.env.report('pods_not_ready', 'count', this.markedPods);
    for (const key of this.marked.keys()) this.checkForEviction(key);
    this.env.report('nodes_due_for_eviction', 'count', this.dueForEviction.size);
    this.env.report('pods_not_evicted', 'count', this.notEvictedPods.size);
  }
}
