import { optionValues } from '../../../src/engine/index.ts';
import type { Outcome, PutRequest, RangeRequest, Request } from '../../../src/model/api/index.ts';
import { ClientProgram, type EtcdClient, type Operation, type PickerPolicy } from '../../../src/model/client/index.ts';
import type { CpuCosts, EtcdVersion, Member } from '../../../src/model/etcd/index.ts';
import { faults } from '../../../src/model/faults/index.ts';
import { Observations } from '../../../src/model/observations.ts';
import { Cluster } from '../../../src/run/cluster.ts';
import { settle } from '../../../src/run/settle.ts';
import { parseScenario, type ResolvedScenario } from '../../../src/scenario/index.ts';

type Section = Readonly<Record<string, unknown>>;

/** The settings of a test cluster: sections of a scenario file, and shorthands for common settings. */
export interface Setting {
  readonly seed?: number | string;
  readonly members?: number;
  readonly version?: EtcdVersion | `${EtcdVersion}.${number}`;
  /** Egress delay of every member, such as `15ms`. */
  readonly delay?: string;
  readonly fsync?: string;
  readonly raft?: Section;
  /** Additional keys for these scenario sections. */
  readonly cluster?: Section;
  readonly network?: Section;
  readonly client?: Section;
  readonly balancer?: unknown;
  readonly apiservers?: number;
  /** CPU costs. Omitted costs are 0, so that only delays, disks and timeouts take time. */
  readonly costs?: Partial<CpuCosts>;
  /** Receives the cluster's events. */
  readonly observations?: Observations;
}

/** A call that is in flight or has ended. */
export interface Pending {
  readonly startUs: number;
  endUs: number;
  outcome: Outcome | undefined;
}

/** A whole cluster in virtual time, with clients. By default, it has three members and no delays or CPU costs. */
export class TestCluster {
  readonly cluster: Cluster;
  readonly operations: Operation[] = [];
  /** The terms in which a leader was elected, in order. */
  readonly reigns: { readonly member: string; readonly term: number; readonly atUs: number }[] = [];
  private readonly scenario: ResolvedScenario;
  private clients = 0;

  constructor(setting: Setting = {}) {
    const parsed = parseScenario(JSON.stringify(documentOf(setting)), 'fixture.yaml');
    if (!parsed.ok) throw new Error(parsed.errors.map(({ message }) => message).join('\n'));
    this.scenario = withCosts(parsed.scenario, setting.costs ?? {});
    const observations = setting.observations ?? new Observations();
    observations.subscribe('roles', (event) => {
      if (event.kind === 'became-leader') this.reigns.push(event);
    });
    observations.subscribe('clients', (event) => {
      if (event.kind === 'operation-ended') this.operations.push(event.operation);
    });
    this.cluster = new Cluster(this.scenario, String(setting.seed ?? 1), {
      observations,
    });
  }

  /** Creates a cluster, and runs it until `leader` is the leader. */
  static settled(setting: Setting = {}, leader = 'm1'): TestCluster {
    const test = new TestCluster(setting);
    if (!settle(test.cluster, leader)) throw new Error(`${leader} never came to lead`);
    return test;
  }

  get nowUs(): number {
    return this.cluster.simulator.nowUs;
  }

  get members(): readonly Member[] {
    return this.cluster.members;
  }

  get leader(): Member | undefined {
    return this.cluster.leader;
  }

  member(name: string): Member {
    const member = this.members.find((each) => each.name === name);
    if (member === undefined) throw new Error(`no member ${name}`);
    return member;
  }

  /** Creates a connected client. `to` names a fixed member or a policy; the default is the cluster's balancer. */
  client(to?: string | { readonly name: string; readonly options: Section }, apiserver = 0): EtcdClient {
    const balancer = typeof to === 'string' ? { name: 'fixed', options: { to } } : to;
    return this.dialled(this.cluster.programs[apiserver]!.newClient(`client${++this.clients}`, balancer));
  }

  /** Creates a client in its own program, which picks members with `policy`. */
  clientWith(policy: PickerPolicy, options: Section = {}): EtcdClient {
    const { simulator, network, clientHosts, members } = this.cluster;
    const program = new ClientProgram({
      name: `program${++this.clients}`,
      simulator,
      network,
      host: clientHosts[0]!,
      program: this.cluster.newProgram(0),
      endpoints: members.map(({ name, address }) => ({ name, host: address.host })),
      config: { ...this.scenario.client, balancer: { name: policy.name, options } },
      policyNamed: () => policy,
    });
    return this.dialled(program.newClient('client'));
  }

  private dialled(client: EtcdClient): EtcdClient {
    let up = false;
    client.dial(() => {
      up = true;
    });
    this.runUntil(() => up);
    // After this round trip, policies that poll for the leader have found it.
    this.call(client, { kind: 'status' });
    return client;
  }

  send(client: EtcdClient, request: Request, timeoutUs?: number): Pending {
    const pending: Pending = { startUs: this.nowUs, endUs: -1, outcome: undefined };
    const done = (outcome: Outcome): void => {
      pending.endUs = this.nowUs;
      pending.outcome = outcome;
    };
    if (timeoutUs === undefined) client.request(request, done);
    else client.request(request, done, timeoutUs);
    return pending;
  }

  /** Sends a request, and runs the simulation until the response arrives. */
  call(
    client: EtcdClient,
    request: Request,
    timeoutUs?: number,
  ): { readonly outcome: Outcome; readonly tookUs: number } {
    const pending = this.send(client, request, timeoutUs);
    this.runUntil(() => pending.outcome !== undefined);
    if (pending.outcome === undefined) throw new Error(`no answer to a ${request.kind}`);
    return { outcome: pending.outcome, tookUs: pending.endUs - pending.startUs };
  }

  runFor(durationUs: number): void {
    this.cluster.simulator.run(this.nowUs + durationUs);
  }

  /** Runs the simulation until `holds` returns true, checking every `stepUs`. Returns false if `limitUs` passes first. */
  runUntil(holds: () => boolean, limitUs = 60_000_000, stepUs = 1000): boolean {
    const untilUs = this.nowUs + limitUs;
    while (!holds()) {
      if (this.nowUs >= untilUs) return false;
      this.runFor(stepUs);
    }
    return true;
  }

  /** Injects a fault into a member; options are as in a scenario. @returns a function that ends the fault */
  inject(action: string, target: Member, options: Section = {}): () => void {
    const { simulator, network, members, clientHosts } = this.cluster;
    const fault = faults.find(({ name }) => name === action);
    if (fault === undefined) throw new Error(`no fault ${action}`);
    const values = optionValues(fault.options ?? {}, options);
    return fault.inject({ simulator, network, members, clientHosts }, target, values) ?? (() => {});
  }

  /** Whether there is a leader, and all running members have applied the same index. */
  get converged(): boolean {
    const up = this.members.filter((member) => member.up);
    return (
      this.leader !== undefined &&
      up.every((member) => member.appliedIndex === this.leader!.commitIndex && member.leader === this.leader!.name)
    );
  }
}

export function put(key: string, text = key, sizeBytes = 10): PutRequest {
  return { kind: 'put', key, value: { text, sizeBytes } };
}

export function get(key: string): RangeRequest {
  return { kind: 'range', key };
}

export function serializableGet(key: string): RangeRequest {
  return { kind: 'range', key, serializable: true };
}

/** The value's text, or undefined if the key does not exist. */
export function textOf(outcome: Outcome | undefined): string | undefined {
  if (outcome?.kind !== 'range') throw new Error(`expected a range, found ${JSON.stringify(outcome)}`);
  return outcome.kvs[0]?.value.text;
}

function withCosts(scenario: ResolvedScenario, costs: Partial<CpuCosts>): ResolvedScenario {
  const members = scenario.cluster.members.map((member) => {
    const free = Object.fromEntries(Object.keys(member.cpu).map((name) => [name, 0]));
    return { ...member, cpu: { ...(free as unknown as CpuCosts), ...costs } };
  });
  return { ...scenario, cluster: { ...scenario.cluster, members } };
}

function documentOf(setting: Setting): Section {
  const { members = 3, version = '3.5', delay = '0ms', fsync = '100us', raft = {}, apiservers = 1 } = setting;
  return {
    name: 'fixture',
    description: 'a cluster for tests',
    cluster: {
      members,
      version,
      apiservers,
      raft,
      disk: { fsync, 'sync-cpu': '0us' },
      cpu: { cores: 4 },
      'client-cpu': { cores: 4, wake: '0us' },
      ...setting.cluster,
    },
    network: { 'base-latency': '0us', members: { egress: { delay } }, ...setting.network },
    client: {
      'call-cpu': '0us',
      'event-cpu': '0us',
      'loop-cpu': '0us',
      'connect-cpu': '0us',
      balancer: setting.balancer ?? 'round-robin',
      ...setting.client,
    },
    workload: { kind: 'idle' },
    stop: { after: '1h' },
  };
}
