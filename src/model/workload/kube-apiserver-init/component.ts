/*
 * A *component* (kube-controller-manager or kube-scheduler) during a control plane's start-up. It replays steps that were
 * recorded from the real program, beginning with the sequence named `main`; the step `elect` acquires the leader election
 * lease.
 * A `machine` is one OS process of the component, so every restart creates a new one.
 */

import { type Process, sleep, spawn } from '../../../engine/index.ts';
import type { CallObserver } from '../apiserver/api-client.ts';
import type { Apiserver } from '../apiserver/apiserver.ts';
import { type LeaderElectionConfig, LeaderElector } from '../apiserver/leader-elector.ts';
import { ProcessCpu } from '../apiserver/process-cpu.ts';
import { RecordedProgram } from '../apiserver/recorded-program.ts';
import { commandsOf, type Lease, leaseOf, type ProgramName, type ProgramSteps } from '../apiserver/recording.ts';
import { RESTART_US } from '../apiserver/restarts.ts';
import { leaseLostNote } from '../notes.ts';
import { CONTROLLER_LIMIT, RateLimitClock } from '../rate-limit.ts';
import { Signal } from '../signal.ts';
import type { WorkloadEnv } from '../workload.ts';

export type ComponentName = Exclude<ProgramName, 'apiserver'>;

/** A process that holds the lease of its component. */
export interface Leader {
  /** The component's name, such as `kube-scheduler`. */
  readonly component: string;
  readonly machine: ProcessCpu;
  /** Fires when it could not renew the lease. */
  readonly lost: Signal;
}

/** API calls are not measured during start-up. The API server counts the etcd requests that they cause. */
const NO_RECORD: CallObserver = { sent: () => 0, ended() {} };

interface ComponentParts {
  readonly env: WorkloadEnv;
  readonly name: ComponentName;
  readonly apiserver: Apiserver;
  readonly cpuScale: number;
  readonly leaderElection: boolean;
  readonly election: LeaderElectionConfig;
}

/**
 * The controller manager or the scheduler of a control plane that starts.
 *
 * A process ends if it loses its lease, or if an essential request fails. The next process has to wait until that lease has
 * expired, and then starts over.
 */
export class StartingComponent {
  /** Start-up milestones. Each fires as soon as any process of the component reaches it. */
  readonly reached = { lease: new Signal(), controllers: new Signal(), caches: new Signal() };
  private readonly parts: ComponentParts;
  private readonly steps: ProgramSteps;
  /** The current OS process. */
  private machine: ProcessCpu;
  private leader: Leader | undefined;
  private starts = 0;
  private isHandedOver = false;

  constructor(parts: ComponentParts) {
    const { release } = parts.apiserver;
    this.parts = parts;
    this.steps = release.recording.programs[parts.name];
    this.machine = this.newProcess();
  }

  /** Starts the recorded steps in the current process. */
  start(): void {
    const { name, apiserver, leaderElection } = this.parts;
    const { machine } = this;
    const program = new RecordedProgram({
      steps: this.steps,
      apiserver,
      machine,
      conditions: { elected: leaderElection, published: true },
      elect: (lease) => this.elect(machine, lease),
      exit: (reason) => this.exit(machine, reason),
      ...(name === 'controller-manager' && { limit: new RateLimitClock(CONTROLLER_LIMIT) }),
    });
    for (const [milestone, signal] of Object.entries(this.reached)) program.milestone(milestone).whenFired(signal.fire);
    spawn(program.run('main'));
  }

  /** Continues a process that has long been the leader, and only renews its lease. */
  resumeAsLeader(): void {
    const { machine } = this;
    const step = commandsOf(this.steps.chains['main']!.steps).find((each) => each.startsWith('elect '))!;
    const elector = this.newElector(machine, leaseOf(step));
    elector.assumeLeadership();
    spawn(this.lead(machine, elector));
  }

  /** Leaves restarts to the caller from now on. @returns the current process if it holds the lease; otherwise it is stopped */
  handOver(): Leader | undefined {
    this.isHandedOver = true;
    if (this.leader === undefined) this.machine.stop();
    return this.leader;
  }

  private *elect(machine: ProcessCpu, lease: Lease): Process {
    const elector = this.newElector(machine, lease);
    yield* elector.acquire();
    spawn(this.lead(machine, elector));
  }

  /** Renews the lease until it is lost. Then restarts the process or, after `handOver`, only signals the loss. */
  private *lead(machine: ProcessCpu, elector: LeaderElector): Process {
    const { env, name } = this.parts;
    const lost = new Signal();
    this.leader = { component: `kube-${name}`, machine, lost };
    yield* elector.hold();
    if (!machine.isUp && !this.isHandedOver) return;
    this.leader = undefined;
    if (this.isHandedOver) {
      lost.fire();
      return;
    }
    env.note(leaseLostNote(name.replace('-', ' ')));
    yield* elector.release();
    yield* this.restart(machine);
  }

  private exit(machine: ProcessCpu, reason: string): void {
    if (!machine.isUp) return;
    this.parts.env.note(`the ${this.parts.name.replace('-', ' ')} exits: ${reason}`);
    if (this.isHandedOver) this.leader?.lost.fire();
    this.leader = undefined;
    spawn(this.restart(machine));
  }

  private *restart(machine: ProcessCpu): Process {
    machine.stop();
    yield* sleep(machine.simulator, RESTART_US);
    if (this.isHandedOver) return;
    this.machine = this.newProcess();
    this.start();
  }

  private newElector(machine: ProcessCpu, lease: Lease): LeaderElector {
    const { apiserver, name } = this.parts;
    const releases = name === 'scheduler' && apiserver.release.schedulerReleasesLease;
    return new LeaderElector({
      ...lease,
      machine,
      apiserver: () => apiserver,
      election: this.parts.election,
      record: NO_RECORD,
      releases,
    });
  }

  private newProcess(): ProcessCpu {
    const { env, apiserver, cpuScale } = this.parts;
    const { index, release } = apiserver;
    const name = `kube-${this.parts.name}${++this.starts === 1 ? '' : `/${index + 1}/start-${this.starts}`}`;
    return new ProcessCpu({ name, program: env.newProgram(index), cpuScale, release }, env.simulator);
  }
}
