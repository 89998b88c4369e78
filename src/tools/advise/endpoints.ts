/*
 * Proposes shorter lists for kube-apiserver's `--etcd-servers`, which `etcdsim advise` then simulates.
 *
 * The voters are ranked by a cost, such as distance, and each clear gap in the ranking gives one list. For example, distances
 * of 2, 2 and 40 ms give the first two voters, and all three.
 *
 * If the cluster spans several zones, a list keeps members in at least two. No list depends on who leads now, since it must still be
 * suitable after the next election.
 */

import { meanUs } from '../../engine/index.ts';
import { mean } from '../../run/index.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { roundTripUs } from '../../scenario/resolve-network.ts';

/** A member counts as further away or slower than another if its cost is higher by more than this factor. */
const COST_GAP_RATIO = 1.1;

/**
 * The lists for `--etcd-servers` that are worth a run: without the members that are furthest from the clients and from the others,
 * or that have the slowest disks or CPUs.
 *
 * Who leads plays no part, since a flag outlasts an election. Each list has two members or more, in two zones if the cluster has several.
 */
export function endpointChoices({ cluster, network, client }: ResolvedScenario): readonly (readonly string[])[] {
  // Distributions other than kubeadm set this flag themselves.
  if (cluster.distribution !== undefined && cluster.distribution !== 'kubeadm') return [];
  // Nothing is nearer than the member beside a stacked API server.
  if (cluster.topology === 'stacked' && client.endpoints === undefined) return [];
  const voters = cluster.members.filter(({ spare }) => !spare).map(({ name }) => name);
  // The members' hosts come first. Stacked API servers run on them, and other API servers on the hosts that follow.
  const hosts = network.hosts.slice(cluster.topology === 'stacked' ? 0 : cluster.members.length);
  const clients = hosts.slice(0, cluster.apiservers).map(({ name }) => name);

  // Rank the voters by each of three costs: distance, distance plus fsync time, and lack of CPU.
  const baseUs = 2 * meanUs(network.config.baseLatency);
  const rttUs = (member: string, others: readonly string[]): number =>
    baseUs + mean(others.map((other) => roundTripUs(network, member, other)));
  const machineOf = (member: string) => cluster.members.find(({ name }) => name === member)!;
  const distanceUs = (name: string): number => rttUs(name, clients) + rttUs(name, voters);
  // A member answers only when it has stored and applied an entry itself.
  const fsyncUs = (name: string): number => {
    const { fsync, slowPhases } = machineOf(name).disk;
    return meanUs(slowPhases?.fsync ?? fsync);
  };
  const costs = [
    distanceUs,
    (name: string) => distanceUs(name) + fsyncUs(name),
    (name: string) => 1 / (machineOf(name).speed * machineOf(name).cores),
  ];
  const lists = costs.flatMap((costOf) => {
    const ranked = voters.map(costOf).sort((a, b) => a - b);
    // Cut the ranking wherever the next member costs clearly more, and keep the members before the cut.
    const cutoffs = ranked.filter((cost, i) => (ranked[i + 1] ?? Number.POSITIVE_INFINITY) > COST_GAP_RATIO * cost);
    return cutoffs.map((cutoff) => voters.filter((name) => costOf(name) <= cutoff));
  });

  // Keep the distinct lists that are redundant enough and differ from the current list.
  const zoneCount = (names: readonly string[]): number =>
    new Set(names.map((name) => network.hosts.find((host) => host.name === name)!.zone)).size;
  const currentList = voters.filter((name) => client.endpoints?.includes(name) ?? true).join();
  return [...new Map(lists.map((names) => [names.join(), names])).values()].filter(
    (names) => names.length > 1 && zoneCount(names) >= Math.min(2, zoneCount(voters)) && names.join() !== currentList,
  );
}
