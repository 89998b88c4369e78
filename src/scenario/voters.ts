import { listed } from '../words/list.ts';
import type { ResolvedScenario } from './config.ts';

type Members = ResolvedScenario['cluster']['members'];

/** The members that are there from the start. A spare joins only if a fault adds it. */
export function votersOf({ cluster }: Pick<ResolvedScenario, 'cluster'>): Members {
  return cluster.members.filter(({ spare }) => !spare);
}

/** The voter with the shortest election timeout. It is the first to campaign, so its timeouts decide when a leader is replaced. */
export function voterWithShortestTimeout(scenario: Pick<ResolvedScenario, 'cluster'>): Members[number] {
  return votersOf(scenario).reduce((first, member) =>
    member.raft.electionTimeoutUs < first.raft.electionTimeoutUs ? member : first,
  );
}

/** `m1 has 500 / 5000 ms; m2 and m3 have 100 / 1000 ms`. Undefined if all voters have the same heartbeat interval and election timeout. */
export function differingTimeoutsText(scenario: Pick<ResolvedScenario, 'cluster'>): string | undefined {
  const byTimeouts = Map.groupBy(
    votersOf(scenario),
    ({ raft }) => `${raft.heartbeatIntervalUs / 1000} / ${raft.electionTimeoutUs / 1000} ms`,
  );
  if (byTimeouts.size < 2) return undefined;
  const clauses = [...byTimeouts].map(
    ([timeouts, members]) =>
      `${listed(members.map(({ name }) => name))} ${members.length === 1 ? 'has' : 'have'} ${timeouts}`,
  );
  return clauses.join('; ');
}
