import type { Member } from '../model/etcd/index.ts';
import type { Cluster } from './cluster.ts';

/** How often the cluster is checked while it starts, µs. */
const POLL_INTERVAL_US = 10_000;
/** Time after which the leadership is transferred again: two of etcd's default election timeouts. */
const TRANSFER_RETRY_US = 2_000_000;
/** Time limit for a leader: with very long delays, nobody can win an election. */
const TIME_LIMIT_US = 120_000_000;

/**
 * Starts the members and runs until all of them follow one leader and have applied its log.
 *
 * Ends at a random time between two heartbeats, so that workloads do not always start at the same phase.
 *
 * @param wanted name of the member that must lead; undefined: whoever wins
 * @param onSettled is called as soon as that leader is established
 * @returns false if there was no such leader within two minutes
 */
export function settle(cluster: Cluster, wanted: string | undefined, onSettled?: () => void): boolean {
  const { simulator } = cluster;
  const members = initialMembers(cluster);
  for (const member of members) member.start();
  const successor = members.find(({ name }) => name === wanted);
  let nextTransferUs = 0;
  while (simulator.nowUs < TIME_LIMIT_US) {
    simulator.run(simulator.nowUs + POLL_INTERVAL_US);
    const { leader } = cluster;
    if (leader === undefined || !isFollowed(cluster)) continue;
    if (successor === undefined || successor === leader) {
      onSettled?.();
      simulator.run(
        simulator.nowUs + simulator.streams.stream('experiment/phase').below(leader.config.raft.heartbeatIntervalUs),
      );
      return true;
    }
    if (simulator.nowUs < nextTransferUs) continue;
    nextTransferUs = simulator.nowUs + TRANSFER_RETRY_US;
    leader.transferLeadership(successor.id);
  }
  return false;
}

function initialMembers({ members }: Cluster): readonly Member[] {
  return members.filter(({ config }) => !config.spare);
}

function isFollowed(cluster: Cluster): boolean {
  const { leader } = cluster;
  if (leader === undefined || leader.commitIndex === 0) return false;
  return initialMembers(cluster).every(
    (member) => member.leader === leader.name && member.appliedIndex === leader.commitIndex,
  );
}
