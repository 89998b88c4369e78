import { meanUs } from '../../engine/index.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { kindsByPlacement } from '../../scenario/member-kinds.ts';
import { roundTripUs } from '../../scenario/resolve-network.ts';
import { votersOf, voterWithShortestTimeout } from '../../scenario/voters.ts';
import type { Timeouts } from './variant.ts';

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
  return {
    today: { heartbeatMs: heartbeatIntervalUs / 1000, electionMs: electionTimeoutUs / 1000 },
    roundTripMs: Math.max(0, ...names.flatMap((one) => names.map((other) => distanceUs(one, other)))) / 1000,
    kinds: kindsByPlacement(scenario).map((kind) => kind.find((name) => name === cluster.leader) ?? kind[0]!),
  };
}
