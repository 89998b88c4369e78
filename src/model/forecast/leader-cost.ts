/*
 * Estimates a member's *cost*: how long a write would take if that member led. It is the sum of
 * - the RTT from a client to the member, averaged over the clients,
 * - the RTT from the member to the peer that completes its quorum, and
 * - the member's fsync duration.
 *
 * The forecaster runs beside the first client, so its scrapes measure that client's RTT. No metric says where further clients are.
 * They are assumed to be beside the *original leader*, the member that would lead without the forecaster. That is the assumption
 * under which a transfer gains least.
 *
 * A member's *added delay* is by how much the RTT of its scrape exceeds the lowest one so far. It counts on every path of that member.
 *
 * Example: one client, m1 and m3 are in one place, and m2 is 20 ms away. With fsyncs of 1 ms, m1 and m3 cost 1 ms, and m2 costs
 * 41 ms. While m1 has an added delay of 300 ms, it costs 601 ms, and m3 costs 21 ms, since m2 then completes its quorum.
 */

import type { MemberLatency, RoundSample } from './member-latency.ts';
import type { PeerRtts } from './peer-rtts.ts';

/** What the scrapes have shown of one member. */
export interface ScrapedMember {
  readonly latency: MemberLatency;
  readonly peers: PeerRtts;
  /** False for a learner, and for a member that has never responded. */
  readonly isVoter: boolean;
}

/** What a member's cost depends on besides the member itself. */
export interface CostContext {
  readonly members: readonly ScrapedMember[];
  readonly originalLeader: ScrapedMember;
  readonly clientCount: number;
  /** The scrape interval whose samples say which peers respond, and with which added delay. */
  readonly round: number;
}

/** The cost with one of the member's samples. It is infinite if that scrape failed, or if no RTT to a peer is known. */
export function leaderCostUs(member: ScrapedMember, sample: RoundSample | undefined, context: CostContext): number {
  if (sample === undefined) return Number.POSITIVE_INFINITY;
  const { originalLeader, clientCount } = context;
  const furtherClientsUs = clientCount === 1 ? 0 : (clientCount - 1) * member.peers.toUs(originalLeader.peers);
  const clientRttUs = (member.latency.lowestRttUs + furtherClientsUs) / clientCount;
  return clientRttUs + quorumRttUs(member, context) + 2 * member.latency.addedDelayUs(sample) + sample.fsyncUs;
}

/** The RTT to the farthest peer of the nearest quorum, without the member's own added delay. */
function quorumRttUs(member: ScrapedMember, { members, round }: CostContext): number {
  const peers = members.filter((other) => other !== member && other.isVoter);
  const rttsUs = peers
    .map((peer) => member.peers.toUs(peer.peers) + peer.latency.addedDelayUs(peer.latency.sampleOf(round)))
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  // If too few peers respond for a quorum, the silent ones are probably no longer members.
  const needed = Math.min(Math.ceil(peers.length / 2), rttsUs.length);
  return rttsUs[needed - 1] ?? Number.POSITIVE_INFINITY;
}
