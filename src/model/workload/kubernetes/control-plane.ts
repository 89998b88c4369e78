import { all, type OptionValues, type Process, spawn } from '../../../engine/index.js';
import { Apiserver } from '../apiserver/apiserver.js';
import { construct, recordedApiserver, resume } from '../apiserver/construction.js';
import { leaveObjects } from '../apiserver/objects-of-a-start.js';
import { KUBERNETES_RELEASES } from '../apiserver/release.js';
import { newTally } from '../apiserver/tally.js';
import { ControlPlane, MEMBERS } from '../kube-apiserver-init/control-plane.js';
import type { WorkloadEnv } from '../workload.js';
import { ApiserverPool } from './apiserver-pool.js';
import { Component, type ComponentKind } from './component.js';
import { buildControllers, startControllers } from './controllers.js';
import { Informer } from './informer.js';
import { monitorNodes } from './node-monitor.js';
import type { OPTIONS } from './options.js';
import type { Records } from './records.js';
import { Scheduler } from './scheduler.js';
import { CLIENT_LIMITS, ETCD_KEEPALIVE, LEASE_BYTES } from './timing.js';

/** The components of a running cluster hold leases of their own. */
const LEASES = /^leases\//;

/** The machines of a running control plane: each has an apiserver, a controller manager and a scheduler. */
export class ControlPlaneMachines {
  readonly pool = new ApiserverPool();
  private readonly env: WorkloadEnv;
  private readonly options: OptionValues<typeof OPTIONS>;
  private readonly records: Records;
  private readonly tally = newTally();
  private components: readonly Component[] = [];

  constructor(env: WorkloadEnv, options: OptionValues<typeof OPTIONS>, records: Records) {
    this.env = env;
    this.options = options;
    this.records = records;
  }

  /**
   * Brings up what has been running for long.
   *
   * Model: a long-running 1.20 cluster lacks the objects created at its first start, such as roles. A restarted
   * apiserver creates them then.
   */
  *resume(): Process {
    const { recording, awaitsNamespaces } = KUBERNETES_RELEASES[this.options.version];
    if (awaitsNamespaces) yield* leaveObjects(this.env, recording, LEASES);
    const resumeOne = function* (this: ControlPlaneMachines, _: unknown, index: number): Process {
      const apiserver = new Apiserver({ env: this.env, index, ...this.settings() });
      this.pool.apiservers[index] = apiserver;
      yield* resume(apiserver, this.construction());
      apiserver.listening.fire();
      yield* recordedApiserver(apiserver).run('resume');
    };
    yield* all(this.env.programs.map(resumeOne, this));
    this.components = this.newComponents();
    for (const component of this.components) component.start();
  }

  /** Starts from nothing. The first controller manager and scheduler keep the leases that they take during the start. */
  *start(): Process {
    const options = { ...this.options, leaderElection: true, localStepsUs: 0 };
    const controlPlane = new ControlPlane(this.env, options, this.settings());
    this.pool.apiservers.push(...controlPlane.apiservers);
    yield* controlPlane.run();
    this.components = this.newComponents();
    const leaders = controlPlane.handOver();
    for (const component of this.components) {
      const leader = leaders.find((each) => each.component === component.name);
      if (component.index > 0 || leader === undefined) component.start();
      else component.adopt(leader);
    }
  }

  /**
   * Switches one machine off.
   *
   * @param restarted is told of the apiserver's next process before that has done anything
   * @returns a function that switches the machine on again
   */
  switchOff(index: number, restarted: (apiserver: Apiserver) => void): () => void {
    const here = this.components.filter((component) => component.index === index);
    this.pool.apiservers[index]?.stop();
    for (const component of here) component.stop();
    return () => {
      if (this.pool.apiservers[index] !== undefined) spawn(this.restartApiserver(index, restarted));
      for (const component of here) component.start();
    };
  }

  private *restartApiserver(index: number, restarted: (apiserver: Apiserver) => void): Process {
    const program = this.env.newClientProgram!(index);
    const apiserver = new Apiserver({ env: this.env, index, program, ...this.settings() });
    this.pool.apiservers[index] = apiserver;
    restarted(apiserver);
    yield* construct(apiserver, this.construction());
    apiserver.listening.fire();
    yield* recordedApiserver(apiserver).run('hooks');
  }

  private construction() {
    return { members: MEMBERS, compactionIntervalUs: this.options.compactionIntervalUs };
  }

  private settings() {
    const { cpuScale, loopback: isLoopback, version } = this.options;
    const release = KUBERNETES_RELEASES[version];
    const retry = { attempts: 1, backoffUs: 0, jitterRatio: 0 };
    const clientChanges = { ...ETCD_KEEPALIVE, ...(!release.repeatsReads && { retry }) };
    return { cpuScale, isLoopback, release, tally: this.tally, traffic: this.records.traffic, clientChanges };
  }

  private newComponents(): Component[] {
    const { env, options, records, pool } = this;
    const { cpuScale, nodes } = options;
    const perSec = options.kubeApiQpsPerSec;
    const controllerManager: ComponentKind = {
      name: 'kube-controller-manager',
      leaseBytes: LEASE_BYTES.controllerManager,
      startWork: 'controllerManagerStart',
      // --kube-api-burst is one and a half times --kube-api-qps by default.
      limit: { perSec, burst: Math.round(1.5 * perSec) },
      prepare: buildControllers,
      lead: (process) => {
        startControllers(process);
        monitorNodes(process, nodes, records.nodes);
      },
    };
    const scheduler: ComponentKind = {
      name: 'kube-scheduler',
      leaseBytes: LEASE_BYTES.scheduler,
      startWork: 'schedulerStart',
      limit: CLIENT_LIMITS.scheduler,
      // It has filled its caches while it waited for the lease. Source: cmd/kube-scheduler/app/server.go (Run).
      lead: ({ machine, apiserver, newClient }) => {
        new Scheduler({ client: newClient(), machine, pods: new Informer(machine, apiserver, 'pods'), nodes });
      },
    };
    return pool.apiservers.flatMap((_, index) => {
      const apiserver = (): Apiserver => pool.apiservers[index]!;
      const parts = { env, index, apiserver, cpuScale, api: records.api, leaders: records.leaders };
      return [new Component(controllerManager, parts), new Component(scheduler, parts)];
    });
  }
}
