import { extent } from 'd3-array';
import { placementText } from '../../explain/words/placement.js';
import { departureFromEtcd, type ResolvedScenario } from '../../scenario/index.js';
import { releaseWithOrigin } from '../../scenario/kubernetes-release.js';
import { roundTripUs } from '../../scenario/resolve-network.js';
import { durationText } from '../../words/duration.js';

/** What a reader needs to judge a run's latencies: `3 members, peer RTT 20 ms, client RTT 10 ms, balancer round-robin`, and where they are. */
export function setupText(scenario: ResolvedScenario): string {
  const { cluster, network, client } = scenario;
  const members = cluster.members.map(({ name }) => name);
  const clients = network.hosts.slice(members.length).map(({ name }) => name);
  const rtt = (kind: string, hosts: readonly string[]): readonly string[] => {
    const pairs = hosts.flatMap((host) => members.filter((name) => name !== host).map((name) => [host, name] as const));
    const [leastUs, mostUs] = extent(pairs, ([host, member]) => roundTripUs(network, host, member));
    if (leastUs === undefined || mostUs === 0) return [];
    return [`${kind} RTT ${[...new Set([leastUs, mostUs].map((us) => durationText(us)))].join(' to ')}`];
  };
  const delays = [...rtt('peer', members), ...rtt('client', clients)];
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
