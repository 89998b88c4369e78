/* Turns a scenario's parsed `network` section into the hosts, links and zone latencies of the simulated network. */

import { type HostConfig, NETEM_OFF, type NetemConfig, type NetworkConfig } from '../model/network/types.ts';
import type { MemberFile } from './cluster.ts';
import type { ClusterConfig, NetworkSection } from './config.ts';
import type { InterfaceSettings, NetworkFile } from './network.ts';

/** The host of the forecaster, which reads the members' metrics for the balancer `pick-leader-forecast`. */
export const MONITOR_HOST = 'monitor';

/** Names of the apiservers' own hosts. There are none in the stacked topology, where apiservers run on the members' hosts. */
export function clientHostNames(cluster: Pick<ClusterConfig, 'topology' | 'apiservers'>): readonly string[] {
  if (cluster.topology === 'stacked') return [];
  return Array.from({ length: cluster.apiservers }, (_, i) => `client${i + 1}`);
}

/**
 * The zone that the scenario gives a host, or else the zone that it gets round robin from `zones.spread`.
 *
 * @param index the host's position among the members, or among the clients; if omitted, `zones.spread` does not apply
 */
export function zoneOfHost(
  { hosts, zones }: Partial<NetworkFile>,
  { name, zone }: { readonly name: string; readonly zone?: string | undefined },
  index?: number,
): string | undefined {
  const spreadZone = index === undefined ? undefined : zones?.spread?.[index % zones.spread.length];
  return hosts?.[name]?.zone ?? zones?.of?.[name] ?? zone ?? spreadZone;
}

/** Resolves the settings of every host. A host's own egress replaces that of `members` or `clients`; the two are not merged. */
export function resolveNetwork(
  file: NetworkFile,
  cluster: ClusterConfig,
  members: readonly MemberFile[],
): NetworkSection {
  const memberZones = new Map(members.map(({ name, zone }) => [name, zone]));
  const { rtt = {}, spread = [] } = file.zones ?? {};
  const host = (name: string, defaults: InterfaceSettings | undefined, index?: number): HostConfig => {
    const own = file.hosts?.[name];
    const zone = zoneOfHost(file, { name, zone: memberZones.get(name) }, index);
    const lineRateBitsPerSec = own?.lineRateBitsPerSec ?? defaults?.lineRateBitsPerSec;
    return {
      name,
      egress: own?.egress ?? defaults?.egress ?? NETEM_OFF,
      ...(lineRateBitsPerSec === undefined ? {} : { lineRateBitsPerSec }),
      ...(zone === undefined ? {} : { zone }),
    };
  };
  const hosts = [
    ...members.map(({ name }, i) => host(name, file.members, i)),
    ...clientHostNames(cluster).map((name, i) => host(name, file.clients, i)),
  ];
  // Without a zone, the monitor would have no zone latency to any member. So by default it is in the first client's zone.
  const clientZone = hosts[cluster.topology === 'stacked' ? 0 : members.length]?.zone;
  const monitor = { ...(clientZone !== undefined && { zone: clientZone }), ...host(MONITOR_HOST, undefined) };
  const zones = [...new Set([...spread, ...[...hosts, monitor].flatMap(({ zone }) => zone ?? [])])];
  const zoneLatencyUs = zoneLatencies(typeof rtt === 'number' ? uniformMatrix(zones, rtt) : rtt);
  const zoneLinks = zoneLinksOf(zones, zoneLatencyUs, file.zones);
  return {
    config: {
      baseLatency: file.baseLatency,
      zoneLatencyUs,
      ...(zoneLinks && { zoneLinks }),
      segmentsPerPacket: file.segmentOffload,
      links: Object.fromEntries((file.links ?? []).map((link) => [`${link.from}->${link.to}`, link.netem])),
    },
    hosts,
    ...(spread.length > 0 && { spread }),
    monitor,
  };
}

type Matrix = Readonly<Record<string, Readonly<Record<string, number>>>>;

function uniformMatrix(zones: readonly string[], rttUs: number): Matrix {
  const rowOf = (i: number) => Object.fromEntries(zones.slice(i + 1).map((to) => [to, rttUs]));
  return Object.fromEntries(zones.map((from, i) => [from, rowOf(i)]));
}

/** One-way latencies, which are half the round trips. If a pair of zones is given in one order only, the value holds in both. */
function zoneLatencies(rtt: Matrix): Matrix {
  const oneWay: Record<string, Record<string, number>> = Object.create(null);
  const put = (from: string, to: string, us: number) => {
    // A zone may be called `constructor`, so rows inherit nothing.
    oneWay[from] ??= Object.create(null);
    oneWay[from]![to] = us;
  };
  for (const [from, row] of Object.entries(rtt)) {
    for (const [to, us] of Object.entries(row)) {
      put(from, to, Math.round(us / 2));
      if (!Object.hasOwn(rtt, to) || !Object.hasOwn(rtt[to]!, from)) put(to, from, Math.round(us / 2));
    }
  }
  return oneWay;
}

/** A setting's value for two zones. One value holds for any two different zones, and a map gives each pair in either order. */
export function betweenZones(setting: number | Matrix | undefined, one: string, other: string): number | undefined {
  if (typeof setting !== 'object') return one === other ? undefined : setting;
  return matrixEntry(setting, one, other) ?? matrixEntry(setting, other, one);
}

/** A matrix's value for two zones in this order. A zone may be called `constructor`, so inherited keys do not count. */
export function matrixEntry(matrix: Matrix, from: string, to: string): number | undefined {
  return Object.hasOwn(matrix, from) && Object.hasOwn(matrix[from]!, to) ? matrix[from]![to] : undefined;
}

/** The queues between zones that have jitter or loss; undefined if none has. */
function zoneLinksOf(
  zones: readonly string[],
  oneWayUs: Matrix,
  file: NetworkFile['zones'],
): NetworkConfig['zoneLinks'] {
  const links: Record<string, Record<string, NetemConfig>> = Object.create(null);
  for (const from of zones) {
    for (const to of zones) {
      const [jitterUs = 0, lossRatio = 0] = [file?.jitter, file?.loss].map((setting) =>
        betweenZones(setting, from, to),
      );
      if (jitterUs === 0 && lossRatio === 0) continue;
      links[from] ??= Object.create(null);
      links[from]![to] = { ...NETEM_OFF, delayUs: oneWayUs[from]?.[to] ?? 0, jitterUs, lossRatio };
    }
  }
  return Object.keys(links).length > 0 ? links : undefined;
}

/** The usual round trip between two hosts without jitter and queues, µs. */
export function roundTripUs(network: NetworkSection, one: string, other: string): number {
  return oneWayUs(network, one, other) + oneWayUs(network, other, one);
}

function oneWayUs({ config, hosts }: NetworkSection, from: string, to: string): number {
  if (from === to) return 0;
  const sender = hosts.find(({ name }) => name === from)!;
  const receiver = hosts.find(({ name }) => name === to)!;
  const zonesUs = config.zoneLatencyUs[sender.zone ?? '']?.[receiver.zone ?? ''] ?? 0;
  return sender.egress.delayUs + zonesUs + (config.links[`${from}->${to}`]?.delayUs ?? 0);
}
