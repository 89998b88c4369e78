import { type Annotated, derived, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';

const IS_LEADER = 'etcd_server_is_leader';
const RECEIVED = 'etcd_network_peer_received_bytes_total';

/**
 * The name of the leader, with a note on the evidence; undefined if it is unknown.
 *
 * A member's `now` is its latest scrape, and `gained` is the increase of its counters.
 */
export function leaderOf(members: readonly MeasuredMember[]): Annotated | undefined {
  const leading = members.find(({ now }) => now.value(IS_LEADER) === 1);
  if (leading !== undefined) return read(leading.name, IS_LEADER);
  const { leaderId } = members.find(({ status }) => status !== undefined)?.status ?? {};
  const named = members.find(({ id }) => id !== undefined && id === leaderId);
  if (named !== undefined) return read(named.name, 'etcdctl endpoint status');
  // A follower gets all entries from the leader, and hardly anything from the others.
  const [largestFlow] = members
    .flatMap(({ gained }) => gained.series(RECEIVED))
    .filter(({ value }) => value > 0)
    .sort((a, b) => b.value - a.value);
  const sender = members.find(({ id }) => id !== undefined && id === largestFlow?.labels['From']);
  return sender && derived(sender.name, `${RECEIVED}: the others get most from it`);
}
