import { meanUs } from '../../engine/index.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import { roundTripUs } from '../../scenario/resolve-network.js';
import { votersOf, voterWithShortestTimeout } from '../../scenario/voters.js';
import type { Timeouts } from './variant.js';

/** The facts about a cluster from which `advise` derives the timeouts and leaders to try. */
export interface Situation {
  /** The cluster's current timeouts. If the voters differ, these are the shortest. */
  readonly today: Timeouts;
  /** The longest round trip between two voters. */
  readonly roundTripMs: number;
  /**
   * One voter of each *kind*, preferably the leader. Voters with equal machines and RTTs are of one kind, and lead equally
   * well.
   */
  readonly kinds: readonly string[];
}

export function situationOf(scenario: ResolvedScenario): Situation {
  const { cluster, network } = scenario;
  const { heartbeatIntervalUs, electionTimeoutUs } = voterWithShortestTimeout(scenario).raft;
  const names = votersOf(scenario).map(({ name }) => name);
  const baseUs = 2 * meanUs(network.config.baseLatency);
  const distanceUs = (one: string, other: string): number =>
    one === other ? 0 : baseUs + roundTripUs(network, one, other);
  // The hosts of the members come first.
  const clients = network.hosts.slice(cluster.members.length).map(({ name }) => name);

  // Group the voters by everything that affects them as leaders. A spare member is not a voter.
  const memberByKind = new Map<string, string>();
  for (const [i, { name, ...machine }] of cluster.members.entries()) {
    if (machine.spare) continue;
    const toMembers = names.map((other) => distanceUs(name, other)).sort((a, b) => a - b);
    const toClients = clients.map((client) => distanceUs(name, client));
    const hasApiserver = cluster.topology === 'stacked' && i < cluster.apiservers;
    const { egress } = network.hosts[i]!;
    const kind = JSON.stringify([machine, egress, toMembers, toClients, hasApiserver]);
    if (!memberByKind.has(kind) || name === cluster.leader) memberByKind.set(kind, name);
  }
  return {
    today: { heartbeatMs: heartbeatIntervalUs / 1000, electionMs: electionTimeoutUs / 1000 },
    roundTripMs: Math.max(0, ...names.flatMap((one) => names.map((other) => distanceUs(one, other)))) / 1000,
    kinds: [...memberByKind.values()],
  };
}
