/*
 * A *trial*: one run of a scenario on real etcd, Kubernetes and HAProxy. The members, the network, the control plane and the faults are
 * those of `etcdsim verify`. The servers keep running afterwards, until the calling process ends.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { range } from 'd3-array';
import type { FaultConfig } from '../../src/model/faults/config.ts';
import { churnCycleUs } from '../../src/model/workload/kubernetes/churn-phase.ts';
import { firstApiserverOf } from '../../src/model/workload/kubernetes/kubelet/kubelet.ts';
import { NAMESPACES } from '../../src/model/workload/kubernetes/objects-at-start.ts';
import { firstEndpoints, zoneAround } from '../../src/scenario/placement.ts';
import { nowUs, sleepUntil, TrialFailed, until } from '../../src/tools/verify/real/clock.ts';
import { COMPONENTS, ControlPlane } from '../../src/tools/verify/real/control-plane.ts';
import { RealCluster } from '../../src/tools/verify/real/etcd-cluster.ts';
import { RealInjector } from '../../src/tools/verify/real/injector.ts';
import { topologyOf } from '../../src/tools/verify/real/links.ts';
import { watchCores } from '../../src/tools/verify/real/machine-watch.ts';
import { Namespaces } from '../../src/tools/verify/real/namespaces.ts';
import type { Processes } from '../../src/tools/verify/real/processes.ts';
import { prepareAuditLog, readAuditLog } from './audit-log.ts';
import { watchWrites } from './etcd-writes.ts';
import { portThatPrefers, startHaproxy } from './haproxy.ts';
import { type Metrics, metricsOf, type Write } from './metrics.ts';
import { joinIntervalUs, kubeletUser, RealNode } from './nodes.ts';
import type { Sandbox } from './sandbox.ts';
import { type ClusterScenario, undisturbedMember } from './scenario.ts';
import { superviseStaticPods } from './static-pods.ts';
import { ORDINARY_USER, RealUsers } from './users.ts';

export interface TrialResult {
  readonly metrics: Metrics;
  /** The utilisation of the machine's cores. Near 1, the trial's times say more about the machine than about the scenario. */
  readonly busyRatio: number;
  readonly timeline: readonly string[];
}

const PROGRAMS = {
  'kube-apiserver': 'kube-apiserver',
  'kube-controller-manager': 'kube-controller-manager',
  'kube-scheduler': 'kube-scheduler',
  openssl: 'openssl',
};
/** The time for the first deletions to finish, before the measurement begins. */
const SETTLE_US = 4_000_000;
/** The audit log has a call only once it has ended. */
const LAST_CALLS_MS = 2000;

export class Trial {
  private readonly plan: ClusterScenario;
  private readonly sandbox: Sandbox;
  private readonly processes: Processes;
  private readonly writes: Write[] = [];
  private readonly newestWrites = new Map<string, Write>();
  private readonly nodes: RealNode[] = [];
  private readonly timeline: string[] = [];
  private startUs: number | undefined = undefined;
  private lostLeases = 0;

  constructor(plan: ClusterScenario, sandbox: Sandbox, processes: Processes) {
    this.plan = plan;
    this.sandbox = sandbox;
    this.processes = processes;
  }

  async run(): Promise<TrialResult> {
    const { scenario, options } = this.plan;
    const { cluster, users } = await this.setUp();
    this.note('warming up');
    // Like replication 0 of the simulation, the measurement begins at the moment when the users create their objects.
    const churnStartUs = nowUs();
    const cycleUs = churnCycleUs(options) ?? 1;
    await sleepUntil(churnStartUs + Math.ceil((users.startChurn() + SETTLE_US) / cycleUs) * cycleUs);

    const busyRatio = watchCores();
    const startUs = nowUs();
    const endUs = startUs + scenario.stop.afterUs;
    this.startUs = startUs;
    this.note(`the measurement begins, and ${cluster.leader?.name} leads`);
    users.startProbe();
    if (options.rollOutAtUs !== undefined) setTimeout(() => users.rollOut(), options.rollOutAtUs / 1000);
    const faultEnv = { cluster, topology: topologyOf(scenario), workload: {}, note: this.note };
    void new RealInjector(faultEnv, (fault) => this.switchNodesOff(fault)).run(scenario.faults, startUs);
    await sleepUntil(endUs);

    const conditions = { busyRatio: Number(busyRatio().toFixed(2)), timeline: [...this.timeline] };
    const record = { startUs, endUs, writes: this.writes, userCalls: users.calls, lostLeases: this.lostLeases };
    await sleep(LAST_CALLS_MS);
    for (const { failure } of cluster.members) if (failure !== undefined) throw new TrialFailed(failure);
    return { ...conditions, metrics: metricsOf({ ...record, apiCalls: readAuditLog(this.processes.folder) }, options) };
  }

  /** Brings the cluster up without the members' egress delays, with which that would take minutes. */
  private async setUp(): Promise<{ readonly cluster: RealCluster; readonly users: RealUsers }> {
    const { processes } = this;
    const { scenario, options } = this.plan;
    this.note('starting etcd');
    const network = await Namespaces.open(processes, topologyOf(scenario));
    const changes = { delayUs: 0, jitterUs: 0 };
    const restores = scenario.cluster.members.map(({ name }) =>
      network.change({ kind: 'egress', host: name, changes }),
    );
    const cluster = await RealCluster.start(scenario.cluster, { processes, network, command: () => ['etcd'] });
    watchWrites(cluster.members.find(({ name }) => name === undisturbedMember(scenario))!, (write) => {
      this.writes.push(write);
      this.newestWrites.set(write.key, write);
    });

    this.note('starting the control plane');
    const plane = await this.prepareControlPlane(network);
    await this.startControlPlane(plane);
    this.note('starting the kubelets');
    await this.joinNodes(plane);

    const users = new RealUsers(plane, options);
    await users.prepare();
    await this.awaitObjects(`serviceaccounts/${NAMESPACES.churn}/default`, 1);
    await this.awaitObjects('deployments/', options.deployments, ({ status }) => status?.ready === options.replicas);
    for (const restore of restores) restore();
    return { cluster, users };
  }

  private async prepareControlPlane(network: Namespaces): Promise<ControlPlane> {
    const { processes } = this;
    const { scenario, options } = this.plan;
    const qps = options.kubeApiQpsPerSec;
    const kubelets = range(options.nodes).map((node) => [kubeletUser(node), 'nodes']);
    const plane: ControlPlane = await ControlPlane.prepare({
      processes,
      programs: PROGRAMS,
      etcdServers: range(scenario.cluster.apiservers).map((i) =>
        firstEndpoints(scenario, i).map((member) => `http://${network.clientAddress(member, i)}`),
      ),
      flags: {
        'kube-apiserver': [
          '--enable-admission-plugins=NodeRestriction',
          '--service-cluster-ip-range=10.0.0.0/16',
          ...prepareAuditLog(processes.folder),
        ],
        'kube-controller-manager': ['--v=0', `--kube-api-qps=${qps}`, `--kube-api-burst=${Math.round(1.5 * qps)}`],
        'kube-scheduler': ['--v=0'],
      },
      otherUsers: { [ORDINARY_USER]: 'authenticated', ...Object.fromEntries(kubelets) },
      supervise: superviseStaticPods((machine) => plane.client(machine), this.note),
      onEvent: ({ line = '' }) => {
        if (this.startUs !== undefined && /failed to renew lease/i.test(line)) this.lostLeases++;
      },
    });
    return plane;
  }

  /** The components of one machine start first, so that they get the leases. */
  private async startControlPlane(plane: ControlPlane): Promise<void> {
    const { leaseHolders = 1, healthCheckIntervalUs } = this.plan.options;
    const first = leaseHolders - 1;
    const standbys = plane.machines.filter((machine) => machine !== first);
    await plane.startApiserver(first);
    for (const component of COMPONENTS) plane.start(first, component);
    await Promise.all(standbys.map((machine) => plane.startApiserver(machine)));
    startHaproxy({ processes: this.processes, plane, checkIntervalUs: healthCheckIntervalUs, note: this.note });
    await this.awaitObjects('leases/kube-system/kube-', COMPONENTS.length);
    for (const machine of standbys) for (const component of COMPONENTS) plane.start(machine, component);
  }

  /** The nodes join one after another, so that their heartbeats and relists are spread over their periods. */
  private async joinNodes(plane: ControlPlane): Promise<void> {
    const { sandbox, processes } = this;
    const { nodes: count, containerRuntimeUs } = this.plan.options;
    const firstUs = nowUs();
    for (const number of range(count)) {
      const port = portThatPrefers(firstApiserverOf(number, plane.machines));
      const node = new RealNode(number, { sandbox, processes, plane, port, runtimeDelayMs: containerRuntimeUs / 1000 });
      this.nodes.push(node);
      await node.join();
      await sleepUntil(firstUs + (number + 1) * joinIntervalUs(count));
    }
    await this.awaitObjects('minions/', count, ({ isReady, isTainted }) => isReady === true && !isTainted);
  }

  /** If the fault cuts the power of a zone, switches the zone's nodes off for as long as it lasts. */
  private switchNodesOff({ action, target, forUs, options }: FaultConfig): void {
    if (action !== 'power-off' || !options['zone']) return;
    const { shares, of } = zoneAround(this.plan.scenario, target).nodes;
    for (const node of this.nodes.filter(({ number }) => shares.includes(number % of))) {
      node.switchOff();
      if (forUs > 0) setTimeout(() => node.switchOn(), forUs / 1000);
    }
  }

  private awaitObjects(prefix: string, count: number, isReady = (_: Write): boolean => true): Promise<void> {
    const stored = () => [...this.newestWrites.values()].filter(({ key }) => key.startsWith(`/registry/${prefix}`));
    const what = `${count} of /registry/${prefix}* to be ready`;
    return until(what, () => stored().filter(isReady).length >= count, { patienceMs: 120_000 });
  }

  /** Shows progress. From the start of the measurement on, the line also joins the timeline. */
  private readonly note = (text: string): void => {
    const line = this.startUs === undefined ? text : `${((nowUs() - this.startUs) / 1e6).toFixed(1)} s: ${text}`;
    if (this.startUs !== undefined) this.timeline.push(line);
    console.error(line);
  };
}
