import { type Process, sleep, spawn } from '../../../engine/index.js';
import { ApiClient } from '../apiserver/api-client.js';
import type { Apiserver } from '../apiserver/apiserver.js';
import { LeaderElector, RESTART_US } from '../apiserver/leader-elector.js';
import { Machine } from '../apiserver/machine.js';
import type { CPU } from '../apiserver/timing.js';
import type { Leader } from '../kube-apiserver-init/component.js';
import type { WorkloadEnv } from '../workload.js';
import type { ApiRecord, LeaderRecord } from './records.js';

/** What is special about one component. */
export interface ComponentKind {
  /** `kube-scheduler` */
  readonly name: string;
  readonly leaseBytes: number;
  /** CPU work from the start of its process to its first request. */
  readonly startWork: keyof typeof CPU;
  /** Rate limit of each of its clients, requests per second and at once. */
  readonly limit: { readonly perSec: number; readonly burst: number };
  /** What a process does between its lease and its work. @param isSuccessor it takes over from a leader that has ended */
  readonly prepare?: (process: ComponentProcess, isSuccessor: boolean) => Process;
  /** Starts what only the leader does. It ends with the process. */
  readonly lead: (process: ComponentProcess) => void;
}

/** A running process of a component. */
export interface ComponentProcess {
  readonly machine: Machine;
  readonly apiserver: Apiserver;
  /** Makes a client with a rate limit of its own. */
  readonly newClient: () => ApiClient;
}

interface ComponentParts {
  readonly env: WorkloadEnv;
  /** Number of the machine, which it shares with an apiserver, from 0. */
  readonly index: number;
  readonly apiserver: () => Apiserver;
  readonly cpuScale: number;
  readonly api: ApiRecord;
  readonly leaders: LeaderRecord;
}

/**
 * The controller manager or the scheduler beside one apiserver. Of all its processes, one holds a lease and works.
 *
 * A process that loses its lease ends. After one second a new process starts, and waits for the lease like all others.
 */
export class Component {
  private readonly kind: ComponentKind;
  private readonly parts: ComponentParts;
  private machine: Machine | undefined;
  private starts = 0;

  constructor(kind: ComponentKind, parts: ComponentParts) {
    this.kind = kind;
    this.parts = parts;
  }

  get name(): string {
    return this.kind.name;
  }

  get index(): number {
    return this.parts.index;
  }

  start(): void {
    spawn(this.run());
  }

  /** Continues with a process that holds the lease already. */
  adopt({ machine, lost }: Leader): void {
    this.machine = machine;
    const run = function* (this: Component): Process {
      if (yield* this.leadUntilLost(machine, lost.wait())) yield* this.run();
    };
    spawn(run.call(this));
  }

  /** Its machine stops. */
  stop(): void {
    const { machine } = this;
    this.machine = undefined;
    machine?.stop();
    if (machine !== undefined) this.parts.leaders.ended(this.kind.name, machine.name);
  }

  private *run(): Process {
    const { env, index, cpuScale, apiserver, api: record } = this.parts;
    const { name, startWork, leaseBytes: sizeBytes } = this.kind;
    for (;;) {
      const identity = `${name}/${index + 1}/${++this.starts}`;
      const { release } = apiserver();
      const parts = { name: identity, program: env.newProgram(index), cpuScale, release };
      const machine = new Machine(parts, env.simulator);
      this.machine = machine;
      yield* machine.worker(startWork, 'main')();
      const elector = new LeaderElector({ machine, apiserver, record, name: `kube-system/${name}`, sizeBytes });
      yield* elector.acquire();
      if (!(yield* this.leadUntilLost(machine, elector.hold()))) return;
    }
  }

  /** @returns whether the process has ended alone, so that another one may start; false: the whole machine has */
  private *leadUntilLost(machine: Machine, untilLost: Process): Process<boolean> {
    const { leaders } = this.parts;
    const { name } = this.kind;
    if (!machine.isUp) return false;
    const isSuccessor = leaders.isVacant(name);
    leaders.took(name, machine.name);
    spawn(this.beginToLead(machine, isSuccessor));
    yield* untilLost;
    if (!machine.isUp) return false;
    leaders.lost(name, machine.name);
    machine.stop();
    yield* sleep(machine.simulator, RESTART_US);
    return this.machine === machine;
  }

  private *beginToLead(machine: Machine, isSuccessor: boolean): Process {
    const { simulator } = machine;
    const { apiserver, api: record } = this.parts;
    const { prepare, lead, limit } = this.kind;
    const process = (): ComponentProcess => ({
      machine,
      apiserver: apiserver(),
      newClient: () => new ApiClient({ simulator, record, machine, limit, apiserver }),
    });
    if (prepare !== undefined) yield* prepare(process(), isSuccessor);
    if (machine.isUp) lead(process());
  }
}
