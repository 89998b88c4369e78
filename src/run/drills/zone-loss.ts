import { groupBy } from '../../engine/index.js';
import { machineOf, type Site, siteOfZone, zonesOf } from '../../scenario/placement.js';
import { roundTripUs } from '../../scenario/resolve-network.js';
import type { DrilledScenario, Injection } from './drill.js';

/** The loss of each zone that differs from the others. Of equal zones, the leader's stands for all, since it also costs an election. */
export function zoneLoss(scenario: DrilledScenario): Injection {
  const { leader, members, apiservers } = scenario.cluster;
  const voters = members.filter(({ spare }) => !spare).map(({ name }) => name);
  const size = (site: Site): number => site.members.filter((name) => voters.includes(name)).length;
  const weight = (site: Site): number => size(site) + (site.members.includes(leader) ? 0.5 : 0);
  const all = zonesOf(scenario).map((zone) => siteOfZone(scenario, zone));
  const zones = all.filter((site) => site.members.length > 0 && size(site) < voters.length);
  const sites = zones.some((site) => site.members.includes(leader)) ? zones : [...zones, machineOf(scenario, leader)];
  const kinds = groupBy(
    sites.toSorted((a, b) => weight(b) - weight(a)),
    (site) => contentsOf(scenario, site),
  );
  const [first, ...alternatives] = [...kinds.values()].map(([site]) => lossOf(scenario, site!));
  // A fault needs a member as its target.
  const fatal = all.find((site) => site.members.length === 0 && site.apiservers.length === apiservers);
  const caveat =
    fatal && scenario.workload.kind === 'kubernetes'
      ? `Zone ${fatal.zone} has all API servers, so its loss stops all writes; that was not run, since it has no member.`
      : undefined;
  return { ...first!, alternatives, caveat };
}

/** What is lost with a site, without names: equal for sites that are interchangeable. */
function contentsOf({ cluster, client, network, workload }: DrilledScenario, site: Site): string {
  const members = cluster.members
    .filter(({ name }) => site.members.includes(name))
    .map(({ name, spare, disk, cores }) => {
      const rttsUs = cluster.members.map((other) => roundTripUs(network, name, other.name)).sort((a, b) => a - b);
      return JSON.stringify([spare, disk, cores, client.endpoints?.includes(name), rttsUs]);
    });
  // Other clients outlive their zone.
  const hasApiservers = workload.kind === 'kubernetes' || cluster.topology === 'stacked';
  return JSON.stringify([members.sort(), hasApiservers && site.apiservers.length]);
}

function lossOf({ client }: DrilledScenario, { zone, members, apiservers }: Site): Injection {
  const target = members[0]!;
  const isZone = zone !== undefined;
  return {
    title: isZone ? `loss of zone ${zone}` : 'loss of a machine',
    noun: isZone ? `the loss of zone ${zone}` : 'the loss of a machine',
    whom: zone ?? target,
    faults: [{ action: 'power-off', target, ...(isZone && { zone: true }) }],
    isPermanent: true,
    takesApiserver: apiservers.length > 0,
    // With requests in flight, clients notice that nothing is acknowledged.
    patienceUs: client.keepaliveTimeoutUs,
  };
}
