import { Cpu, invariant, Program, Simulator, type WakeUp } from '../engine/index.js';
import { balancers, ClientProgram, type Endpoint, type PickerPolicy, RequestTrace } from '../model/client/index.js';
import {
  clusterVersionOf,
  Disk,
  Member,
  type MemberOverrides,
  MessageLog,
  prefilledState,
  SharedHistory,
} from '../model/etcd/index.js';
import { Network } from '../model/network/index.js';
import { Observations } from '../model/observations.js';
import type { MemberId } from '../model/raft/types.js';
import type { ResolvedScenario, SwitchCosts } from '../scenario/config.js';
import { apiserverHosts } from '../scenario/placement.js';
import { startCpuNeighbours } from './cpu-neighbours.js';

interface ClusterOptions {
  readonly observations?: Observations;
  /** Lets two clusters share one run; default: a new simulator with the seed. */
  readonly simulator?: Simulator;
  /** How a variant or a mutant changes the members' behaviour; default: they behave as etcd. */
  readonly overrides?: MemberOverrides | undefined;
  /** The voters of the first configuration; default: all members. */
  readonly initialVoters?: readonly MemberId[];
  /** Finds a balancer by name; default: among those that ship. */
  readonly policyNamed?: (name: string) => PickerPolicy;
}

/** The hosts, members and apiservers of one scenario, connected but not started. */
export class Cluster {
  readonly simulator: Simulator;
  readonly network: Network;
  /** In the order of the scenario and of their ids. */
  readonly members: readonly Member[];
  /** One per apiserver. */
  readonly programs: readonly [ClientProgram, ...ClientProgram[]];
  /** Hosts with clients but no member. */
  readonly clientHosts: readonly string[];
  /** Makes a new process for an apiserver. They are named `apiserver1`, then `apiserver1/2` after a restart, and so on. */
  readonly newClientProgram: (apiserverIndex: number) => ClientProgram;
  /** By apiserver: the endpoints that its next process starts with. */
  readonly endpoints: (readonly Endpoint[])[];
  private readonly cpus: ReadonlyMap<string, Cpu>;
  /** The host of each of the `programs`. */
  readonly programHosts: readonly string[];
  private readonly clientWakeUp: WakeUp;

  constructor(scenario: ResolvedScenario, seed: string, options: ClusterOptions = {}) {
    const { cluster, network, client } = scenario;
    const { simulator = new Simulator(seed) } = options;
    invariant(cluster.variant === undefined || options.overrides !== undefined, 'a variant needs its plug-in');
    this.clientWakeUp = cluster.clientWakeUp;
    this.simulator = simulator;
    this.network = new Network(simulator, network.config);
    for (const host of network.hosts) this.network.addHost(host);
    const memberHosts = network.hosts.slice(0, cluster.members.length).map((host) => host.name);
    this.clientHosts = network.hosts.slice(cluster.members.length).map((host) => host.name);
    this.programHosts = apiserverHosts(scenario);
    const { sharedCores, switchCosts } = cluster;
    this.cpus = makeCpus(simulator, scenario, memberHosts, this.clientHosts);

    if (sharedCores !== undefined && switchCosts !== undefined) {
      this.network.listenIn(packetSwitch(new Program(this.cpus.get(memberHosts[0]!)!), switchCosts));
    }

    cluster.members.forEach(({ cpuNeighbours }, i) => {
      // Shared cores have the neighbours of the first member.
      if (cpuNeighbours === undefined || (sharedCores !== undefined && i > 0)) return;
      const host = memberHosts[i]!;
      startCpuNeighbours(simulator, this.cpus.get(host)!, cpuNeighbours, sharedCores === undefined ? host : 'shared');
    });

    const sharedDisk = cluster.sharedDisk
      ? new Disk({ simulator, cpu: this.cpus.get(memberHosts[0]!)!, config: cluster.members[0]!.disk, owner: 'shared' })
      : undefined;
    const addresses = cluster.members.map(({ name }, i) => ({ id: (i + 1) as MemberId, name, host: memberHosts[i]! }));
    const isSpare = cluster.members.map(({ spare }) => spare === true);
    const { observations = new Observations(), overrides } = options;
    const { initialVoters = addresses.filter((_, i) => !isSpare[i]).map(({ id }) => id) } = options;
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
    const initialState = cluster.prefill && prefilledState(cluster.prefill);
    const clusterVersion = clusterVersionOf(
      cluster.members.filter((_, i) => !isSpare[i]).map(({ version }) => version),
    );
    const history = new SharedHistory();
    this.members = cluster.members.map((config, i) => {
      const cpu = this.cpus.get(memberHosts[i]!)!;
      const shared = { simulator, network: this.network, addresses, disk: sharedDisk, publish, messageLog, history };
      return new Member({ ...shared, cpu, config, clusterVersion, initialVoters, initialState, overrides });
    });
    const publishByClients = {
      clients: observations.publisher('clients'),
      requests: publish.requests && new RequestTrace(publish.requests, simulator),
    };
    // Clients keep the list that they were started with. To read from a learner, they have to name it.
    const endpoints = addresses
      .filter(({ name }, i) => !isSpare[i] || client.balancer.options['to'] === name)
      .map(({ name, host }) => ({ name, host }));
    const configuredEndpoints = client.endpoints?.map((name) => ({ name, host: memberHosts[names.indexOf(name)]! }));
    this.endpoints = this.programHosts.map(
      (_, i) => configuredEndpoints ?? (cluster.topology === 'stacked' ? [endpoints[i]!] : endpoints),
    );
    const processCounts = this.programHosts.map(() => 0);
    this.newClientProgram = (i) => {
      const processNumber = ++processCounts[i]!;
      return new ClientProgram({
        name: `apiserver${i + 1}${processNumber === 1 ? '' : `/${processNumber}`}`,
        simulator,
        network: this.network,
        host: this.programHosts[i]!,
        program: this.newProgram(i),
        endpoints: this.endpoints[i]!,
        config: client,
        hasProxy: client.proxy,
        policyNamed: options.policyNamed ?? policyNamed,
        publish: publishByClients,
      });
    };
    this.programs = this.programHosts.map((_, i) => this.newClientProgram(i)) as [ClientProgram, ...ClientProgram[]];
  }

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

function makeCpus(
  simulator: Simulator,
  { cluster }: ResolvedScenario,
  memberHosts: readonly string[],
  clientHosts: readonly string[],
): Map<string, Cpu> {
  const { sharedCores, clientCores, clientSpeed } = cluster;
  // Whatever members share has the settings of the first.
  const shared = sharedCores === undefined ? undefined : new Cpu(simulator, sharedCores, cluster.members[0]!.speed);
  const cpus = new Map<string, Cpu>();
  cluster.members.forEach(({ cores, speed, quotaPeriodUs }, i) => {
    cpus.set(memberHosts[i]!, shared ?? new Cpu(simulator, cores, speed, quotaPeriodUs));
  });
  for (const host of clientHosts) cpus.set(host, shared ?? new Cpu(simulator, clientCores, clientSpeed));
  return cpus;
}

export function policyNamed(name: string): PickerPolicy {
  const policy = balancers.find((each) => each.name === name);
  invariant(policy !== undefined, 'a scenario must name a policy', { name });
  return policy as PickerPolicy;
}

/**
 * A packet switch that runs as a program on the cores of the hosts that it connects, and so takes their CPU time.
 *
 * Model: packets do not wait until the testbed's software switch gets CPU time. Under overload, latencies are lower
 * than the measured ones. The delay that the switch causes on an idle machine is part of the measured base latency.
 *
 * @returns to be called for each packet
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
