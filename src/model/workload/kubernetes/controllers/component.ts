/*
 * The life cycle of a *component* (kube-controller-manager or kube-scheduler) on one control plane machine: start, wait as a
 * standby for the leader election lease, lead, exit, restart.
 * In the code, `machine` (a `ProcessCpu`) is one OS process of the component, and a `Process` is a generator that waits in
 * virtual time.
 */

import { type Process, sleep, spawn } from '../../../../engine/index.ts';
import { ApiClient } from '../../apiserver/api-client.ts';
import { ApiWatch } from '../../apiserver/api-watch.ts';
import type { Apiserver } from '../../apiserver/apiserver.ts';
import { type LeaderElectionConfig, LeaderElector } from '../../apiserver/leader-elector.ts';
import { ProcessCpu } from '../../apiserver/process-cpu.ts';
import { Restarts } from '../../apiserver/restarts.ts';
import type { CPU } from '../../apiserver/timing.ts';
import type { Leader } from '../../kube-apiserver-init/component.ts';
import { Signal } from '../../signal.ts';
import type { WorkloadEnv } from '../../workload.ts';
import type { Records } from '../records/cluster-metrics.ts';
import { Informer, type InformerParts } from './informer.ts';

/** What differs between the controller manager and the scheduler. */
export interface ComponentKind {
  /** The component's name, such as `kube-scheduler`. */
  readonly name: string;
  readonly leaseBytes: number;
  /** CPU work from the start of its process to its first request. */
  readonly startWork: keyof typeof CPU;
  /** Rate limit of each of its clients, as QPS and burst. */
  readonly limit: { readonly perSec: number; readonly burst: number };
  /** Whether a process tries to give its lease back before it exits. */
  readonly releasesLease?: boolean;
  /** A resource that a process watches before it asks for the lease, and without which it cannot work. */
  readonly watches?: string;
  /** Runs after the lease is acquired, before `lead`. @param isSuccessor whether the process takes over from an earlier leader */
  readonly prepare?: (process: ComponentProcess, isSuccessor: boolean) => Process;
  /** Starts the leader's work, which continues until the process exits. */
  readonly lead: (process: ComponentProcess) => Process;
}

/** A running process of a component. */
export interface ComponentProcess {
  readonly machine: ProcessCpu;
  /** Returns the current apiserver process on the same machine. A component never calls another machine's apiserver. */
  readonly apiserver: () => Apiserver;
  readonly newInformer: (resource: string) => Informer;
  /** Makes a client with a rate limit of its own. @param rateFactor multiplies the component's QPS, but not its burst */
  readonly newClient: (controller: string, rateFactor?: number) => ApiClient;
  /** Ends the process. Its lease stays until it expires. */
  readonly exit: (reason: string) => void;
}

/** What a process that has got the lease waits for. */
interface LeadershipWaits {
  /** Ends when the process has an open watch, and so knows the current state of the cluster. */
  readonly untilInformed?: Process;
  /** Ends when the lease is lost. */
  readonly untilLost: Process;
  /** Runs between the loss of the lease and the exit. */
  readonly untilExit?: Process;
}

interface ComponentParts {
  readonly env: WorkloadEnv;
  /** Number of the machine, which it shares with an apiserver, from 0. */
  readonly index: number;
  readonly apiserver: () => Apiserver;
  readonly cpuScale: number;
  readonly election: LeaderElectionConfig;
  readonly records: Records;
  /** Whether a kubelet runs it. */
  readonly isStaticPod: boolean;
}

/**
 * One machine's replica of a component. Only the replica that holds the lease works.
 *
 * A process ends if it loses its lease, or cannot begin to work. A new process starts, and waits for the lease like all others.
 */
export class Component {
  /** Fires when one of its processes holds the lease for the first time. */
  readonly led = new Signal();
  /** The informers of its current process, by resource. Only a leader has any. */
  readonly informers = new Map<string, Informer>();
  private readonly kind: ComponentKind;
  private readonly parts: ComponentParts;
  private readonly restarts: Restarts;
  private machine: ProcessCpu | undefined;
  private starts = 0;

  constructor(kind: ComponentKind, parts: ComponentParts) {
    this.kind = kind;
    this.parts = parts;
    this.restarts = new Restarts(parts.isStaticPod);
  }

  get name(): string {
    return this.kind.name;
  }

  get index(): number {
    return this.parts.index;
  }

  /** Whether its current process acts as the leader. */
  get isWorking(): boolean {
    return this.informers.size > 0 && this.machine?.isUp === true;
  }

  start(): void {
    spawn(this.run());
  }

  /** Continues with a process that holds the lease already. */
  adopt({ machine, lost }: Leader): void {
    this.machine = machine;
    const run = function* (this: Component): Process {
      if (yield* this.leadUntilLost(machine, { untilLost: lost.wait() })) yield* this.run();
    };
    spawn(run.call(this));
  }

  /** Stops the component without a restart, because its machine has lost power. */
  stop(): void {
    const { machine } = this;
    this.machine = undefined;
    this.restarts.forget();
    machine?.stop();
    if (machine !== undefined) this.parts.records.leaders.ended(this.kind.name, machine.name);
  }

  private *run(): Process {
    const { env, index, cpuScale, apiserver, records, election } = this.parts;
    const { name, startWork, leaseBytes: sizeBytes, releasesLease: releases = false } = this.kind;
    for (;;) {
      const identity = `${name}/${index + 1}/${++this.starts}`;
      const { release } = apiserver();
      const parts = { name: identity, program: env.newProgram(index), cpuScale, release };
      const machine = new ProcessCpu(parts, env.simulator);
      this.machine = machine;
      this.informers.clear();
      yield* machine.worker(startWork, 'main')();
      const watch = this.standbyWatch(machine);
      yield* watch.awaitOpen();
      const lease = { name: `kube-system/${name}`, sizeBytes, releases };
      const elector = new LeaderElector({ machine, apiserver, election, record: records.api, ...lease });
      yield* elector.acquire();
      const waits = { untilInformed: watch.handOver(), untilLost: elector.hold(), untilExit: elector.release() };
      if (!(yield* this.leadUntilLost(machine, waits))) return;
    }
  }

  /** The watch of a process that does not lead yet. Its events are not simulated, only whether it is open. */
  private standbyWatch(machine: ProcessCpu): StandbyWatch {
    const { apiserver, records } = this.parts;
    return new StandbyWatch(this.kind.watches, { machine, apiserver, recordWatch: records.apiservers.clientWatch });
  }

  /** @returns whether to start another process; false if the whole machine has stopped */
  private *leadUntilLost(
    machine: ProcessCpu,
    { untilInformed, untilLost, untilExit }: LeadershipWaits,
  ): Process<boolean> {
    const { leaders } = this.parts.records;
    const { name } = this.kind;
    if (!machine.isUp) return false;
    const isSuccessor = leaders.hasHadLeader(name);
    leaders.took(name, machine.name);

    // The leadership is over when the lease is lost, or when the process exits by itself.
    const isOver = new Signal();
    let hasExited = false;
    const exit = (reason: string): void => {
      if (!machine.isUp || isOver.fired) return;
      hasExited = true;
      leaders.exited(name, machine.name, reason);
      machine.stop();
      isOver.fire();
    };
    spawn(this.beginToLead({ machine, exit }, isSuccessor, untilInformed));
    this.led.fire();
    spawn(untilLost, isOver.fire);
    yield* isOver.wait();

    if (!hasExited) {
      if (!machine.isUp) return false;
      leaders.lost(name, machine.name);
      if (untilExit !== undefined) yield* untilExit;
      if (!machine.isUp) return false;
      machine.stop();
    }
    yield* sleep(machine.simulator, this.restarts.afterExit(machine.simulator.nowUs));
    return this.machine === machine;
  }

  private *beginToLead(
    { machine, exit }: Pick<ComponentProcess, 'machine' | 'exit'>,
    isSuccessor: boolean,
    untilInformed: Process | undefined,
  ): Process {
    const { simulator } = machine;
    const { apiserver, records } = this.parts;
    const { prepare, lead, limit } = this.kind;
    const process: ComponentProcess = {
      machine,
      exit,
      apiserver,
      newInformer: (resource) => {
        const parts = { machine, apiserver, recordWatch: records.apiservers.clientWatch };
        const informer = new Informer({ ...parts, hasListed: resource === this.kind.watches }, resource);
        this.informers.set(resource, informer);
        return informer;
      },
      newClient: (controller, rateFactor = 1) =>
        new ApiClient({
          simulator,
          caller: 'controller',
          controller,
          record: records.api,
          machine,
          limit: { ...limit, perSec: rateFactor * limit.perSec },
          apiserver,
        }),
    };
    if (untilInformed !== undefined) yield* untilInformed;
    if (prepare !== undefined) yield* prepare(process, isSuccessor);
    if (machine.isUp) yield* lead(process);
  }
}

/** A watch that delivers no events, and only tracks whether it is open. Without a resource, it counts as open. */
class StandbyWatch {
  private readonly watch: ApiWatch | undefined;
  private opened = new Signal();

  constructor(resource: string | undefined, { machine, apiserver, recordWatch }: InformerParts) {
    const parts = { simulator: machine.simulator, apiserver, record: recordWatch, isOn: () => machine.isUp };
    const listBytes = (at: Apiserver): number => at.cache(resource!).sizeBytes;
    const opened = (): void => this.opened.fire();
    this.watch = resource === undefined ? undefined : new ApiWatch({ ...parts, resource, listBytes, opened });
    this.watch?.open();
  }

  *awaitOpen(): Process {
    if (this.watch === undefined || this.watch.at !== undefined) return;
    this.opened = new Signal();
    yield* this.opened.wait();
  }

  /** Waits until the watch is open, and then closes it, because the leader's informer takes over. */
  *handOver(): Process {
    yield* this.awaitOpen();
    this.watch?.stop();
  }
}
