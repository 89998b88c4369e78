/*
 * Groups the voters of a scenario into *kinds*. Voters of one kind are interchangeable, so it does not matter which of them leads.
 *
 * Hosts begin in groups of equal machines. A group is split as long as its hosts have different links to the hosts of some group
 * (colour refinement). The names of hosts and zones play no part, so members that mirror each other stay together.
 *
 * Example: three zones with one member and one client each have a single kind. With a client in m1's zone only, the kinds are
 * [m1] and [m2, m3].
 */

import { pickFirst } from '../model/client/balancers/pick-first.ts';
import type { FaultConfig } from '../model/faults/config.ts';
import type { HostConfig } from '../model/network/types.ts';
import { builtInFault, builtInWorkload } from './built-ins.ts';
import type { ResolvedScenario } from './config.ts';
import { apiserverHosts, zoneAround } from './placement.ts';
import { votersOf } from './voters.ts';

/** The names of the voters of each kind, in the scenario's order. */
export type MemberKinds = readonly (readonly string[])[];

/** The kinds by machine and network alone, whatever the clients and the faults do. */
export function kindsByPlacement(scenario: ResolvedScenario): MemberKinds {
  return kindsWith(scenario, () => []);
}

/** The kinds in a run of the scenario. A fault, the workload or the client's endpoints may also single a member out. */
export function kindsInRun(scenario: ResolvedScenario): MemberKinds {
  const { faults, client, workload } = scenario;
  const builtIn = builtInWorkload(workload);
  const hasOneSender = builtIn?.usesOneClientHost?.(builtIn.values);
  const mentions = {
    faults: faults.map((fault) => [targetsOf(fault, scenario), fault.options, peersOf(fault, scenario)]),
    options: [client.endpoints, client.balancer.options, workload.options],
    pinned: pinnedEndpoint(scenario),
    sender: hasOneSender && apiserverHosts(scenario)[0],
  };
  return kindsWith(scenario, ({ name }) => placesOf(name, mentions));
}

/** The members that a fault names, with the rest of their zones if it acts on zones. A role, such as `leader`, names no member. */
function targetsOf({ target, otherTargets = [], options }: FaultConfig, scenario: ResolvedScenario): readonly string[] {
  const named = [target, ...otherTargets].filter((each) => scenario.cluster.members.some(({ name }) => name === each));
  return options['zone'] === true ? named.flatMap((name) => zoneAround(scenario, name).members) : named;
}

/** The hosts at the other end of a fault's links. */
function peersOf(fault: FaultConfig, { network }: ResolvedScenario): readonly string[] {
  const builtIn = builtInFault(fault);
  return builtIn?.linkOf?.(network.hosts, builtIn.values)?.peers ?? [];
}

/** The member that gets all calls because it is listed first. */
function pinnedEndpoint(scenario: ResolvedScenario): string | undefined {
  const { balancer, endpoints } = scenario.client;
  if (balancer.name !== pickFirst.name || balancer.options['shuffle'] === true) return undefined;
  if (endpoints !== undefined) return endpoints[0];
  return scenario.cluster.topology === 'stacked' ? undefined : votersOf(scenario)[0]!.name;
}

/** The paths at which a name occurs in some settings. All names in one list have the same path. */
function placesOf(name: string, settings: unknown, path = ''): readonly string[] {
  if (settings === name || (Array.isArray(settings) && settings.includes(name))) return [path];
  if (typeof settings !== 'object' || settings === null) return [];
  return Object.entries(settings).flatMap(([key, value]) => placesOf(name, value, `${path}.${key}`));
}

/** @param marksOf whatever else sets a host apart */
function kindsWith(scenario: ResolvedScenario, marksOf: (host: HostConfig) => readonly string[]): MemberKinds {
  const { hosts, config } = scenario.network;
  const withApiserver = apiserverHosts(scenario);
  const machineOf = (host: HostConfig): unknown => {
    const member = scenario.cluster.members.find(({ name }) => name === host.name);
    const settings = member && { ...member, name: '', etcdName: undefined };
    return [settings, host.egress, host.lineRateBitsPerSec, withApiserver.includes(host.name), marksOf(host)];
  };
  const pathOf = (from: HostConfig, to: HostConfig): unknown => [
    config.zoneLatencyUs[from.zone ?? '']?.[to.zone ?? ''] ?? 0,
    config.zoneLinks?.[from.zone ?? '']?.[to.zone ?? ''],
    config.links[`${from.name}->${to.name}`],
  ];
  const links = hosts.map((host) =>
    hosts.map((other) =>
      host === other ? '' : JSON.stringify([host.zone === other.zone, pathOf(host, other), pathOf(other, host)]),
    ),
  );

  // Split the groups until a round changes nothing.
  let groups = groupNumbers(hosts.map(machineOf));
  for (let count = 0; count < new Set(groups).size;) {
    count = new Set(groups).size;
    groups = groupNumbers(links.map((own) => own.map((link, i) => `${groups[i]} ${link}`).sort()));
  }

  const voters = votersOf(scenario).map(({ name }) => name);
  return [...Map.groupBy(voters, (voter) => groups[hosts.findIndex(({ name }) => name === voter)]).values()];
}

/** Gives equal values the same number. */
function groupNumbers(values: readonly unknown[]): readonly number[] {
  const keys = values.map((value) => JSON.stringify(value));
  return keys.map((key) => keys.indexOf(key));
}
