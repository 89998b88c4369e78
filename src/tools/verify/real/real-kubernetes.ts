/*
 * Runs a scenario's Kubernetes workload on a real control plane, for comparison with the simulation.
 *
 * `kubernetes` starts the control plane in `prepare`, and then measures users' API calls. `kube-apiserver-init` measures the
 * start or restart itself, as the times of *milestones* such as `readyz`. A *component* is the controller manager or the
 * scheduler, and a *machine* is the index of a control plane node.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { optionValues } from '../../../engine/index.ts';
import type { ComponentEvent } from '../../../model/workload/events.ts';
import { kubeApiserverInit } from '../../../model/workload/kube-apiserver-init/index.ts';
import { OPTIONS } from '../../../model/workload/kubernetes/options.ts';
import type { RestartManner } from '../../../model/workload/workload.ts';
import type { ResolvedScenario } from '../../../scenario/index.ts';
import { firstEndpoints } from '../../../scenario/placement.ts';
import { ApiLoad } from './api-load.ts';
import { nowUs, until } from './clock.ts';
import { COMPONENTS, ControlPlane, type KubernetesPrograms, type ProcessEvent } from './control-plane.ts';
import type { RealCluster } from './etcd-cluster.ts';
import type { RealWorkload, WorkloadRecord } from './workload.ts';

const TITLES = { 'kube-controller-manager': 'controller manager', 'kube-scheduler': 'scheduler' } as const;
const LEASE_METRICS = { 'kube-controller-manager': 'kcm_lease', 'kube-scheduler': 'scheduler_lease' } as const;
const START_POLLING = { patienceMs: 900_000, everyMs: 200 } as const;
/** The wait after a start, in which the controllers finish their first syncs. */
const SETTLE_MS = 3000;

interface Programs {
  readonly kubernetes: KubernetesPrograms;
  /** The path of leader-proxy; undefined if API servers reach etcd directly. */
  readonly proxy: string | undefined;
}

export class RealKubernetes implements RealWorkload {
  private readonly scenario: ResolvedScenario;
  private readonly cluster: RealCluster;
  private readonly programs: Programs;
  private readonly components: ComponentEvent[] = [];
  private readonly reachedUs = new Map<string, number>();
  /** The machine that holds each component's leader-election lease. */
  private readonly holders = new Map<string, number>();
  private plane: ControlPlane | undefined = undefined;
  private load: ApiLoad | undefined = undefined;
  private startUs = 0;

  constructor(scenario: ResolvedScenario, cluster: RealCluster, programs: Programs) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.programs = programs;
  }

  async prepare(): Promise<void> {
    const { kind, options: written } = this.scenario.workload;
    // `kube-apiserver-init` measures the start itself: it has neither these options nor a load, and `run` starts its processes.
    const options = kind === kubeApiserverInit.kind ? undefined : optionValues(OPTIONS, written);
    const common = options ?? optionValues(kubeApiserverInit.options!, written);
    const election = [
      `--leader-elect-lease-duration=${common.leaderElectLeaseDurationUs}us`,
      `--leader-elect-renew-deadline=${common.leaderElectRenewDeadlineUs}us`,
      `--leader-elect-retry-period=${common.leaderElectRetryPeriodUs}us`,
    ];
    const { kubernetes, proxy } = this.programs;
    const plane = await ControlPlane.prepare({
      processes: this.cluster.parts.processes,
      programs: kubernetes,
      proxy: proxy === undefined ? undefined : { path: proxy, policy: this.scenario.client.balancer.name },
      etcdServers: Array.from({ length: this.scenario.cluster.apiservers }, (_, i) => this.etcdServers(i)),
      flags: {
        'kube-apiserver': [`--etcd-compaction-interval=${common.compactionIntervalUs}us`],
        'kube-controller-manager': election,
        'kube-scheduler': election,
      },
      onEvent: (event) => this.onProcessEvent(event),
    });
    this.plane = plane;
    if (this.isRestart) await this.startWithoutDelays();
    if (options === undefined) return;

    // Start the components of one machine first, so that they get the leases. The other machines' components are standbys.
    const first = (options.leaseHolders ?? 1) - 1;
    await this.start(first);
    for (const machine of plane.machines) {
      if (machine !== first) for (const component of COMPONENTS) plane.start(machine, component);
    }
    this.load = new ApiLoad(plane, options);
    await this.load.prepare();
    await sleep(SETTLE_MS);
  }

  async run(startUs: number): Promise<void> {
    this.startUs = startUs;
    await (this.load?.run(startUs) ?? (this.isRestart ? this.restart() : this.start(0)));
  }

  switchOff(apiserver: number): () => void {
    return this.plane!.switchOff(apiserver);
  }

  restartApiserver(apiserver: number, manner: RestartManner): Promise<void> {
    return this.plane!.restartApiserver(apiserver, manner);
  }

  end(): WorkloadRecord {
    const { load, startUs } = this;
    if (load === undefined) {
      const milestones = [...this.reachedUs].map(([step, atUs]) => [step, (atUs - startUs) / 1e6]);
      return { requests: [], milestones: Object.fromEntries(milestones) };
    }
    return {
      requests: load.end(),
      components: this.components.map((event) => ({ ...event, atUs: event.atUs - startUs })),
    };
  }

  /** Starts all API servers, then the controller manager and the scheduler of one machine, and waits until they work. */
  private async start(machine: number): Promise<void> {
    const plane = this.plane!;
    const ready = plane.machines.map(async (each) => {
      await plane.startApiserver(each, () => this.reached('serving'));
      this.reached('readyz');
      if (each === machine) for (const component of COMPONENTS) plane.start(machine, component);
    });
    await Promise.all(ready);
    const client = plane.client(machine);
    await until('the controller manager to get its lease', () => this.holders.has(COMPONENTS[0]), START_POLLING);
    for (const namespace of ['default', 'kube-system']) {
      // From the watch cache, so that the polls add no requests to etcd.
      const path = `/api/v1/namespaces/${namespace}/serviceaccounts/default?resourceVersion=0`;
      await until(
        'the default service accounts',
        async () => (await client.call({ path })).status === 200,
        START_POLLING,
      );
    }
    this.reached('default_service_accounts');
    await until('the scheduler to get its lease', () => this.holders.has(COMPONENTS[1]), START_POLLING);
    this.reached('total');
  }

  /** The start that precedes a measured restart. It runs without the members' egress delays, with which it could take minutes. */
  private async startWithoutDelays(): Promise<void> {
    const { members, parts } = this.cluster;
    const changes = { delayUs: 0, jitterUs: 0 };
    const restores = members.map(({ name }) => parts.network.change({ kind: 'egress', host: name, changes }));
    await this.start(0);
    for (const restore of restores) restore();
    await sleep(SETTLE_MS);
  }

  private get isRestart(): boolean {
    return this.scenario.workload.options['restart'] === true;
  }

  /** Kills the API servers, and starts them again. The other components go on. */
  private async restart(): Promise<void> {
    const plane = this.plane!;
    this.reachedUs.clear();
    const ready = plane.machines.map(async (each) => {
      await plane.killApiserver(each);
      await plane.startApiserver(each, () => this.reached('serving'));
    });
    await Promise.all(ready);
    this.reached('readyz');
    this.reached('total');
  }

  private etcdServers(apiserver: number): readonly string[] {
    const known = firstEndpoints(this.scenario, apiserver);
    const fixed = known.find((name) => name === this.scenario.client.balancer.options['to']);
    return (fixed ? [fixed] : known).map(
      (name) => `http://${this.cluster.parts.network.clientAddress(name, apiserver)}`,
    );
  }

  /** Records the time of a startup milestone. With several API servers, the last one counts. */
  private reached(step: string): void {
    this.reachedUs.set(step, nowUs());
  }

  /** Tracks leader election from the components' log lines. An event without a line is the exit of a process. */
  private onProcessEvent({ atUs, program, machine, line }: ProcessEvent): void {
    if (program === 'kube-apiserver') return;
    const event = { atUs, component: TITLES[program], machine };
    if (line !== undefined && /successfully acquired lease/i.test(line)) {
      this.holders.set(program, machine);
      this.components.push({ ...event, kind: 'component-began' });
      if (!this.isRestart && !this.reachedUs.has(LEASE_METRICS[program])) this.reached(LEASE_METRICS[program]);
    } else if (line !== undefined && /failed to renew lease/i.test(line)) {
      this.components.push({ ...event, kind: 'component-lost-lease' });
    } else if (line === undefined && this.holders.get(program) === machine) {
      this.holders.delete(program);
      this.components.push({ ...event, kind: 'component-stopped' });
    }
  }
}
