import type { ZoneContents } from '../model/workload/workload.ts';
import type { ResolvedScenario } from './config.ts';

type Placed = Pick<ResolvedScenario, 'cluster' | 'network'>;

/** A failure domain: a machine or a zone, with all that runs there. */
export interface Site extends ZoneContents {
  /** Undefined where the scenario names none. */
  readonly zone: string | undefined;
  /** In the order of the scenario. */
  readonly members: readonly string[];
}

const NO_NODES = { shares: [], of: 1 } as const;

/** The host of each API server, or of each client of another workload. */
export function apiserverHosts({ cluster, network }: Placed): readonly string[] {
  const hosts = network.hosts.slice(cluster.topology === 'stacked' ? 0 : cluster.members.length);
  return hosts.slice(0, cluster.apiservers).map(({ name }) => name);
}

/** A member's machine, which it shares with an API server in the stacked topology. */
export function machineOf(scenario: Placed, member: string): Site {
  const apiservers = indexesWhere(apiserverHosts(scenario), (host) => host === member);
  return { zone: undefined, members: [member], apiservers, nodes: NO_NODES };
}

/**
 * Everything in a member's zone, or only its machine if other hosts have a zone and the member has none.
 *
 * Without any zones, every member counts as a zone, with the API server of the same number and an equal share of the nodes.
 */
export function zoneAround(scenario: Placed, member: string): Site {
  const zone = zoneOfHost(scenario, member);
  if (zone !== undefined) return siteOfZone(scenario, zone);
  if (zonesOf(scenario).length > 0) return machineOf(scenario, member);
  const { members, apiservers } = scenario.cluster;
  const index = members.findIndex(({ name }) => name === member);
  const nodes = { shares: [index], of: members.length };
  return { zone, members: [member], apiservers: index < apiservers ? [index] : [], nodes };
}

/** The zones that have a member or an API server, by name. */
export function zonesOf({ network }: Placed): readonly string[] {
  return [...new Set(network.hosts.flatMap(({ zone }) => zone ?? []))].sort();
}

/**
 * @param zone undefined: what has no zone
 *
 * Model: Kubernetes nodes are spread evenly over the zones in `network.zones.spread`, or over the members' zones if that is not
 * set. A load balancer does not belong to any zone, and never fails.
 */
export function siteOfZone(scenario: Placed, zone: string | undefined): Site {
  const { cluster, network } = scenario;
  const isHere = (host: string): boolean => zoneOfHost(scenario, host) === zone;
  const memberZones = cluster.members.flatMap(({ name, spare }) => (spare ? [] : (zoneOfHost(scenario, name) ?? [])));
  const nodeZones = network.spread ?? [...new Set(memberZones)].sort();
  return {
    zone,
    members: cluster.members.map(({ name }) => name).filter(isHere),
    apiservers: indexesWhere(apiserverHosts(scenario), isHere),
    nodes: { shares: indexesWhere(nodeZones, (each) => each === zone), of: nodeZones.length },
  };
}

function zoneOfHost({ network }: Placed, host: string): string | undefined {
  return network.hosts.find(({ name }) => name === host)!.zone;
}

function indexesWhere(names: readonly string[], isWanted: (name: string) => boolean): readonly number[] {
  return names.flatMap((name, i) => (isWanted(name) ? [i] : []));
}

/** The names of the members with which an API server starts, like kube-apiserver's `--etcd-servers`. */
export function firstEndpoints({ cluster, client }: ResolvedScenario, apiserverIndex: number): readonly string[] {
  if (client.endpoints !== undefined) return client.endpoints;

  // A client does not discover members that join later. So if its balancer is to send `to` a spare, that spare is listed from the start.
  const listed = cluster.members.filter(({ name, spare }) => !spare || client.balancer.options['to'] === name);
  const names = listed.map(({ name }) => name);
  return cluster.topology === 'stacked' ? [names[apiserverIndex]!] : names;
}
