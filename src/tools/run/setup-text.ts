import { extent } from 'd3-array';
import { placementText } from '../../explain/words/placement.ts';
import { departureFromEtcd, type ResolvedScenario } from '../../scenario/index.ts';
import { releaseWithOrigin } from '../../scenario/kubernetes-release.ts';
import { roundTripUs } from '../../scenario/resolve-network.ts';
import { durationText } from '../../words/duration.ts';

/**
 * The setup of a run, as context for its latencies: `3 members, peer RTT 20 ms, client RTT 10 ms, balancer round-robin`. A second
 * line may say where the hosts are placed.
 */
export function setupText(scenario: ResolvedScenario): string {
  const { cluster, network, client } = scenario;
  const members = cluster.members.map(({ name }) => name);
  // The list of hosts begins with the members.
  const clients = network.hosts.slice(members.length).map(({ name }) => name);
  const rttTexts = (kind: string, hosts: readonly string[]): readonly string[] => {
    const pairs = hosts.flatMap((host) => members.filter((name) => name !== host).map((name) => [host, name] as const));
    const [minUs, maxUs] = extent(pairs, ([host, member]) => roundTripUs(network, host, member));
    if (minUs === undefined || maxUs === 0) return [];
    return [`${kind} RTT ${[...new Set([minUs, maxUs].map((us) => durationText(us)))].join(' to ')}`];
  };
  const delays = [...rttTexts('peer', members), ...rttTexts('client', clients)];
  // Names behaviour that no release of etcd has, such as a protocol variant.
  const departure = departureFromEtcd(scenario);
  const setup = [
    `${members.length} ${members.length === 1 ? 'member' : 'members'}`,
    ...(delays.length > 0 ? delays : ['no added delay']),
    `balancer ${client.balancer.name}`,
    ...[releaseWithOrigin(scenario) ?? []].flat(),
    ...(departure === undefined ? [] : [`with ${departure} (not etcd)`]),
  ].join(', ');
  return `${setup}\n${placementText(scenario)}`.trimEnd();
}
