/*
 * The emulated network of a trial: its interface, and the model that delays and drops its packets.
 *
 * `RealNetwork` has two implementations: network namespaces with a user-space *packet switch* (namespaces.ts), and TCP *relays*
 * on loopback (relays.ts). The *harness* is the process that runs the trial. A *program* is a client of etcd, such as an API
 * server.
 */

import { Simulator } from '../../../engine/index.ts';
import type { Cut } from '../../../model/faults/cut-link.ts';
import { saveSnapshot } from '../../../model/faults/save-snapshot.ts';
import { Network } from '../../../model/network/index.ts';
import { LOST } from '../../../model/network/netem.ts';
import type { Traffic } from '../../../model/network/types.ts';
import type { ResolvedScenario } from '../../../scenario/index.ts';
import { apiserverHosts, type Site, zoneAround } from '../../../scenario/placement.ts';
import type { CommandLine } from './processes.ts';

/** The hosts of a trial, and the network between them. */
export interface Topology {
  readonly network: ResolvedScenario['network'];
  readonly members: readonly string[];
  /** The host of each program that uses etcd. */
  readonly programHosts: readonly string[];
  /** The hosts from which members are called: the `programHosts`, and then any others on which a backup may run. */
  readonly callerHosts: readonly string[];
  /** The zone of each member. */
  readonly zones: Readonly<Record<string, Site>>;
  readonly seed: string;
}

export function topologyOf(scenario: ResolvedScenario): Topology {
  const { cluster, network, seed } = scenario;
  const members = cluster.members.map(({ name }) => name);
  const zones = Object.fromEntries(members.map((name) => [name, zoneAround(scenario, name)]));
  const programHosts = apiserverHosts(scenario);
  const hasBackups = scenario.faults.some(({ action }) => action === saveSnapshot.name);
  const otherHosts = network.hosts.map(({ name }) => name).filter((host) => !programHosts.includes(host));
  const callerHosts = hasBackups ? [...programHosts, ...otherHosts] : programHosts;
  return { network, members, programHosts, callerHosts, zones, seed };
}

export type NetemChanges = Parameters<Network['disturbEgress']>[1];

/** What a fault does to the network. */
export type LinkChange =
  | ({ readonly kind: 'block' } & Cut)
  | { readonly kind: 'link'; readonly from: string; readonly to: string; readonly changes: NetemChanges }
  | { readonly kind: 'egress'; readonly host: string; readonly changes: NetemChanges };

/** The hosts between which a packet travels, and its kind. */
export interface Route {
  readonly from: string;
  readonly to: string;
  readonly traffic: Traffic;
}

/** Where a member runs. Addresses are `host:port`. */
export interface MemberPlacement {
  /** A command prefix that runs a program in the member's network namespace; empty on loopback. */
  readonly prefix: CommandLine;
  readonly listensForClients: string;
  readonly listensForPeers: string;
  /** Where other members reach it. */
  readonly peerAddress: string;
  /** Where the harness reaches it, without delays and faults. */
  readonly directAddress: string;
  /** Like `directAddress`, but it also bypasses the packet switch, so that the switch's overhead can be measured. */
  readonly bypassAddress: string;
}

/** A network with a scenario's delays and losses, between processes of this machine. */
export interface RealNetwork {
  placeOf(member: string): MemberPlacement;
  /** Where a member is reached from the host with this index in `Topology.callerHosts`. */
  clientAddress(member: string, caller: number): string;
  /** Applies a change. @returns a function that undoes it */
  change(change: LinkChange): () => void;
  /** Drops the TCP state of a member's host, as a reboot does. */
  reboot(member: string): Promise<void>;
  /** Tells the network a member's hexadecimal id, so that it can recognise the sender of peer traffic. */
  learnId(member: string, id: string): void;
  /** How much later than due packets were forwarded since the last call, on average, µs. */
  lateness(): Promise<number>;
  close(): void;
}

/**
 * The real latency of a hop through the switch or a relay, which is subtracted from each delay. It is about the default of
 * `network.base-latency`.
 */
const OWN_LATENCY_US = 100;

/** Decides when each packet arrives. These are the simulator's queueing disciplines, which stand in for `tc netem`. */
export class Links {
  private readonly simulator: Simulator;
  private readonly network: Network;

  constructor({ network, seed }: Topology) {
    this.simulator = new Simulator(seed);
    this.network = new Network(this.simulator, { ...network.config, segmentsPerPacket: 1 });
    for (const host of network.hosts) this.network.addHost(host);
  }

  /** The arrival times of a packet: none if it is lost, and two if it is duplicated. */
  arrivalsUs(
    { from, to, traffic }: Route,
    packet: { readonly atUs: number; readonly bytes: number },
  ): readonly number[] {
    this.simulator.run(packet.atUs);
    const path = this.network.path(from, to, traffic);
    // `packet` also sets `copyUs`, the arrival of a duplicate.
    const times = [path.packet(packet.atUs, packet.bytes), path.copyUs];
    return times.flatMap((timeUs) => (timeUs === LOST ? [] : Math.max(packet.atUs, timeUs - OWN_LATENCY_US)));
  }

  /** Applies a change. @returns a function that undoes it */
  change(change: LinkChange): () => void {
    if (change.kind === 'block') return this.network.block(change.from, change.to, change.traffic);
    if (change.kind === 'link') return this.network.disturbLink(change.from, change.to, change.changes);
    return this.network.disturbEgress(change.host, change.changes);
  }
}
