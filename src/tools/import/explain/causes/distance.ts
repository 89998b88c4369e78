/*
 * Finds high RTTs in a real cluster's peer probe metrics, as a cause of latency for `import --explain`. A member's
 * `roundTripsMs` are the RTTs that it measures to its peers, and `incomingRttsMs` those that the peers measure to it. Both are
 * in ascending order.
 */

import { median } from '../../../../run/statistics/statistics.ts';
import { millisecondsText } from '../../../../words/duration.ts';
import type { ClusterIndicators, MemberIndicators } from '../indicators.ts';
import type { CandidateCause } from './cause.ts';

/** The round trip that every write takes: from the leader to the nearest members that are a majority with it. */
export function majorityTripMs({ leader, members, size }: ClusterIndicators): number {
  const trips = leader?.roundTripsMs ?? members.find(({ roundTripsMs }) => roundTripsMs.length > 0)?.roundTripsMs ?? [];
  return trips[Math.max(Math.floor(size / 2) - 1, 0)] ?? 0;
}

/** One member is far if its RTT to the nearest other one is this many times as long as is usual for the others. */
const FAR_FACTOR = 3;

interface FarMember {
  readonly member: MemberIndicators;
  /** The RTT to its nearest peer. */
  readonly tripMs: number;
  /** The median of the other members' RTTs to their nearest peers. */
  readonly usualMs: number;
}

/** The member that is far from all others, while those are close to each other. */
export function farMemberOf({ members }: ClusterIndicators): FarMember | undefined {
  const nearest = members
    .filter(({ incomingRttsMs }) => incomingRttsMs.length > 1)
    .map((member) => ({ member, tripMs: member.incomingRttsMs[0]! }))
    .sort((a, b) => b.tripMs - a.tripMs);
  const [farthest, ...others] = nearest;
  if (farthest === undefined || others.length < 2) return undefined;
  const usualMs = median(others.map(({ tripMs }) => tripMs));
  return farthest.tripMs > FAR_FACTOR * usualMs ? { ...farthest, usualMs } : undefined;
}

/** An RTT from which members count as distant. It lies between the limits that vendors give, 33 and 50 ms. */
const FAR_MS = 40;

export const distantMembers: CandidateCause = {
  name: 'distant-members',
  find(cluster) {
    const tripMs = majorityTripMs(cluster);
    // If only the leader is far, the cause is `far-member`: moving the leadership helps.
    if (tripMs < FAR_MS || farMemberOf(cluster)?.member.isLeader) return undefined;
    const { size } = cluster;
    return {
      // One RTT for the quorum, and a second one for the share of requests that a follower forwards.
      waitMs: tripMs * (1 + (size - 1) / size),
      what: `The RTT between the members is high: every write takes at least ${millisecondsText(tripMs)}.`,
      evidence: [`That is the RTT to a majority (etcd_network_peer_round_trip_time_seconds).`],
      helps: 'Put a majority of the members close to each other, or use pick leader.',
    };
  },
};
