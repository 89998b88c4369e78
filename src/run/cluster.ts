/*
 * Builds the simulated machines of a scenario: the network, the CPUs, the etcd members, and the processes of their clients. It starts
 * no member; settle.ts does that. run.ts builds one `Cluster` per run, and so do `check` and the other commands that drive members directly.
 *
 * Terms:
 * - A *host* is a machine of the network. Each member has one. A client runs on a host of its own, or on a member's host.
 * - An *apiserver* is any client process, whatever its workload. In the *stacked* topology, apiserver i talks only to member i.
 * - A *spare* is a member that is not part of the cluster at first, and can be added during the run.
 * - A *program* is a process's share of a host's CPU. A `ClientProgram` adds the etcd client.
 *
 * Example: `cluster: { members: 3 }` gives the members m1 to m3 with the ids 1 to 3, and the client `apiserver1` on the host client1,
 * with all three members as its endpoints.
 */

import { Cpu, invariant, Program, Simulator, type WakeUp } from '../engine/index.ts';
import { pickLeaderForecast } from '../model/client/balancers/pick-leader-forecast.ts';
import type { ClientPublishers } from '../model/client/events.ts';
import {
  balancers,
  type CallTracker,
  ClientProgram,
  type Endpoint,
  type PickerPolicy,
  RequestTrace,
} from '../model/client/index.ts';
import { PolicyClock } from '../model/client/policy-clock.ts';
import {
  clusterVersionOf,
  Disk,
  initialStateOf,
  Member,
  type MemberOverrides,
  MessageLog,
  SharedHistory,
} from '../model/etcd/index.ts';
import { Network } from '../model/network/index.ts';
import { Observations } from '../model/observations.ts';
import type { MemberId } from '../model/raft/types.ts';
import type { ExistingKeys } from '../model/workload/existing-keys.ts';
import type { ClusterConfig, ResolvedScenario, SwitchCosts } from '../scenario/config.ts';
import { apiserverHosts, firstEndpoints } from '../scenario/placement.ts';
import { startCpuNeighbours } from './cpu-neighbours.ts';
import { probePeers } from './scrapes/peer-probes.ts';

interface ClusterOptions {
  /** Where members and clients publish their events. Subscribe before the cluster is built. */
  readonly observations?: Observations;
  /** Is told of each call of the clients. */
  readonly calls?: CallTracker;
  /** Lets two clusters share one run; default: a new simulator with the seed. */
  readonly simulator?: Simulator;
  /** How a variant or a mutant changes the members' behaviour; default: they behave as etcd. */
  readonly overrides?: MemberOverrides | undefined;
  /** The voters of the first configuration; default: all members except the spares. */
  readonly initialVoters?: readonly MemberId[];
  /** What the workload expects to find, besides the scenario's prefill. */
  readonly existingKeys?: readonly ExistingKeys[] | undefined;
  /** Finds a balancer by name; default: among those that ship. */
  readonly policyNamed?: (name: string) => PickerPolicy;
}

/** How members and clients find a member. */
interface MemberAddress extends Endpoint {
  readonly id: MemberId;
}

/** The hosts, members and apiservers of one scenario, connected but not started. */
export class Cluster {
  readonly simulator: Simulator;
  readonly network: Network;
  /** The clock of all apiservers' balancers. */
  readonly policyClock: PolicyClock;
  /** In the order of the scenario, which is also the order of their ids. */
  readonly members: readonly Member[];
  /** The first process of each apiserver. A restart does not replace it here. */
  readonly programs: readonly [ClientProgram, ...ClientProgram[]];
  /** The host of each apiserver. */
  readonly programHosts: readonly string[];
  /** Hosts with clients but no member. */
  readonly clientHosts: readonly string[];
  /** For each apiserver, the endpoints that its next process starts with. Callers may replace an entry. */
  readonly endpoints: (readonly Endpoint[])[];
  /** Makes a new process for an apiserver. The processes are named `apiserver1`, then `apiserver1/2` after a restart, and so on. */
  readonly newClientProgram: (apiserverIndex: number) => ClientProgram;
  /** The OS processes of `programs`, and of those that have replaced them after a restart. */
  readonly clientProcesses: Program[] = [];
  /** Makes a process on the first apiserver's host that has this member as its only endpoint, as etcdctl often has. */
  readonly newDirectProgram: (member: Member) => ClientProgram;
  /** The CPU of each host. */
  private readonly cpus: ReadonlyMap<string, Cpu>;
  private readonly clientWakeUp: WakeUp;
  private isProbingPeers = false;

  constructor(scenario: ResolvedScenario, seed: string, options: ClusterOptions = {}) {
    const { cluster, network } = scenario;
    const { simulator = new Simulator(seed), observations = new Observations() } = options;
    invariant(cluster.variant === undefined || options.overrides !== undefined, 'a variant needs its plug-in');
    this.simulator = simulator;
    this.clientWakeUp = cluster.clientWakeUp;

    // 1. The hosts. The scenario lists the members' hosts first.
    this.network = new Network(simulator, network.config);
    for (const host of network.hosts) this.network.addHost(host);
    const hosts = network.hosts.map(({ name }) => name);
    const memberHosts = hosts.slice(0, cluster.members.length);
    this.clientHosts = hosts.slice(cluster.members.length);
    this.programHosts = apiserverHosts(scenario);

    // 2. The CPUs, and the other programs that compete for them.
    this.cpus = makeCpus(simulator, scenario, memberHosts, this.clientHosts);
    this.startOtherCpuLoad(cluster, memberHosts);

    // 3. The members.
    const addresses = cluster.members.map(({ name }, i) => ({ id: (i + 1) as MemberId, name, host: memberHosts[i]! }));
    this.members = this.makeMembers(cluster, addresses, { ...options, observations });

    // 4. The clients.
    this.policyClock = new PolicyClock(simulator);
    const endpointOf = (name: string): Endpoint => ({ name, host: addresses.find((each) => each.name === name)!.host });
    this.endpoints = this.programHosts.map((_, i) => firstEndpoints(scenario, i).map(endpointOf));
    const publish = { ...clientPublishers(observations, simulator), calls: options.calls };
    this.newClientProgram = this.clientFactory(scenario, publish, options.policyNamed ?? policyNamed);
    this.newDirectProgram = (member) => this.makeDirectProgram(scenario, publish, member);
    this.programs = this.programHosts.map((_, i) => this.newClientProgram(i)) as [ClientProgram, ...ClientProgram[]];
    // A forecaster needs the peer RTTs. On a real cluster it finds them, since the members are older than a few seconds.
    if (scenario.client.balancer.name === pickLeaderForecast.name) this.probePeers({ reportsAtOnce: true });
  }

  /** Lets the members measure their RTTs to each other from now on, unless they already do. Only scrapes show the result. */
  probePeers(options: Parameters<typeof probePeers>[1] = {}): void {
    if (!this.isProbingPeers) probePeers(this, options);
    this.isProbingPeers = true;
  }

  /** Starts what takes CPU time besides etcd and its clients: a software switch, and *neighbours*, which are unrelated programs. */
  private startOtherCpuLoad(
    { members, sharedCores, switchCosts }: ClusterConfig,
    memberHosts: readonly string[],
  ): void {
    if (sharedCores === undefined) {
      for (const [i, { cpuNeighbours }] of members.entries()) {
        const host = memberHosts[i]!;
        if (cpuNeighbours !== undefined) startCpuNeighbours(this.simulator, this.cpus.get(host)!, cpuNeighbours, host);
      }
      return;
    }

    // All hosts share one CPU, which has the neighbours of the first member only.
    const sharedCpu = this.cpus.get(memberHosts[0]!)!;
    if (switchCosts !== undefined) this.network.listenIn(packetSwitch(new Program(sharedCpu), switchCosts));
    const { cpuNeighbours } = members[0]!;
    if (cpuNeighbours !== undefined) startCpuNeighbours(this.simulator, sharedCpu, cpuNeighbours, 'shared');
  }

  private makeMembers(
    cluster: ClusterConfig,
    addresses: readonly MemberAddress[],
    options: ClusterOptions & { readonly observations: Observations },
  ): readonly Member[] {
    const { simulator, network } = this;
    const { observations, overrides } = options;
    const cpuOf = (memberIndex: number): Cpu => this.cpus.get(addresses[memberIndex]!.host)!;

    // Each member makes its own disk, unless all share one. A shared disk has the settings of the first member.
    let disk: Disk | undefined;
    if (cluster.sharedDisk)
      disk = new Disk({ simulator, cpu: cpuOf(0), config: cluster.members[0]!.disk, owner: 'shared' });

    // A publisher is undefined if nobody has subscribed to its topic, so that unobserved events cost nothing.
    const publish = {
      roles: observations.publisher('roles'),
      steps: observations.publisher('steps'),
      disks: observations.publisher('disks'),
      requests: observations.publisher('requests'),
      raft: observations.publisher('raft'),
      timers: observations.publisher('timers'),
    };
    const publishMessage = observations.publisher('messages');
    const names = addresses.map(({ name }) => name);
    const messageLog = publishMessage && new MessageLog({ publish: publishMessage, clock: simulator, names });

    // The state in which the cluster begins. Spares are not part of it.
    const founders = cluster.members.filter(({ spare }) => !spare);
    const founderIds = addresses.filter((_, i) => !cluster.members[i]!.spare).map(({ id }) => id);
    const initialVoters = options.initialVoters ?? founderIds;
    const initialState = initialStateOf(cluster.prefill, options.existingKeys);
    const clusterVersion = clusterVersionOf(founders.map(({ version }) => version));

    const shared = { simulator, network, addresses, disk, publish, messageLog, history: new SharedHistory() };
    return cluster.members.map((config, i) => {
      const own = { cpu: cpuOf(i), quotaPeriodUs: config.quotaPeriodUs, config };
      return new Member({ ...shared, ...own, clusterVersion, initialVoters, initialState, overrides });
    });
  }

  /** Returns the function that becomes `newClientProgram`. */
  private clientFactory(
    { client }: ResolvedScenario,
    publish: ClientPublishers,
    findPolicy: (name: string) => PickerPolicy,
  ): (apiserverIndex: number) => ClientProgram {
    const processCounts = this.programHosts.map(() => 0);

    return (index) => {
      const processNumber = ++processCounts[index]!;
      const suffix = processNumber === 1 ? '' : `/${processNumber}`;
      const program = this.newProgram(index);
      this.clientProcesses.push(program);
      return new ClientProgram({
        name: `apiserver${index + 1}${suffix}`,
        simulator: this.simulator,
        network: this.network,
        host: this.programHosts[index]!,
        program,
        endpoints: this.endpoints[index]!,
        config: client,
        hasProxy: client.proxy,
        policyNamed: findPolicy,
        policyClock: this.policyClock,
        publish,
      });
    };
  }

  private makeDirectProgram({ client }: ResolvedScenario, publish: ClientPublishers, member: Member): ClientProgram {
    return new ClientProgram({
      name: `direct/${member.name}`,
      simulator: this.simulator,
      network: this.network,
      host: this.programHosts[0]!,
      program: this.newProgram(0),
      endpoints: [member.address],
      config: { ...client, balancer: { name: 'round-robin', options: {} } },
      policyNamed,
      publish,
    });
  }

  /** Makes a program that takes CPU time on an apiserver's host, without an etcd client. */
  newProgram(apiserverIndex: number): Program {
    return new Program(this.cpus.get(this.programHosts[apiserverIndex]!)!, this.clientWakeUp);
  }

  /** The member that leads in the highest term; undefined if none does. */
  get leader(): Member | undefined {
    let leader: Member | undefined;
    for (const member of this.members) {
      if (member.role === 'leader' && (leader === undefined || member.term > leader.term)) leader = member;
    }
    return leader;
  }
}

/** All clients share these, so that their requests get different ids. */
function clientPublishers(observations: Observations, simulator: Simulator): ClientPublishers {
  const publishRequest = observations.publisher('requests');
  return {
    clients: observations.publisher('clients'),
    requests: publishRequest && new RequestTrace(publishRequest, simulator),
  };
}

/** Gives each host a CPU. */
function makeCpus(
  simulator: Simulator,
  { cluster }: ResolvedScenario,
  memberHosts: readonly string[],
  clientHosts: readonly string[],
): Map<string, Cpu> {
  const cpus = new Map<string, Cpu>();

  // With `shared-cores`, everything runs on one machine, which has the speed of the first member.
  if (cluster.sharedCores !== undefined) {
    const sharedCpu = new Cpu(simulator, cluster.sharedCores, cluster.members[0]!.speed);
    for (const host of [...memberHosts, ...clientHosts]) cpus.set(host, sharedCpu);
    return cpus;
  }

  for (const [i, { cores, speed, quotaPeriodUs }] of cluster.members.entries()) {
    cpus.set(memberHosts[i]!, new Cpu(simulator, cores, speed, quotaPeriodUs));
  }
  for (const host of clientHosts) cpus.set(host, new Cpu(simulator, cluster.clientCores, cluster.clientSpeed));
  return cpus;
}

/** Finds a built-in balancer by its name, such as `round-robin`. */
export function policyNamed(name: string): PickerPolicy {
  const policy = balancers.find((each) => each.name === name);
  invariant(policy !== undefined, 'a scenario must name a policy', { name });
  return policy as PickerPolicy;
}

/**
 * A packet switch that runs as a program on the cores of the hosts that it connects, and so takes their CPU time.
 *
 * Model: when the testbed's software packet switch is simulated, it uses CPU time, but packets do not wait for it to be scheduled.
 * Under overload, simulated latencies are therefore lower than measured ones. The delay that the switch adds on an idle machine is
 * included in the measured base latency.
 *
 * @returns the function to call for each packet
 */
function packetSwitch(program: Program, { loopUs, packetUs }: SwitchCosts): () => void {
  let waiting = 0;
  let busy = false;
  const forward = (): void => {
    busy = waiting > 0;
    if (!busy) return;
    const costUs = loopUs + packetUs * waiting;
    waiting = 0;
    program.run(costUs, forward, undefined);
  };
  return () => {
    waiting++;
    if (!busy) forward();
  };
}
