/* Decides whether a cluster can elect a leader at all. `etcdsim check` demands liveness only of a cluster that can. */

import type { Member } from '../model/etcd/index.ts';

/** `electors` are the `voters`, followed by the outgoing voters of a joint configuration. */
export type Elector = Pick<Member, 'id' | 'term' | 'voters' | 'electors' | 'lastEntry'>;

/**
 * Whether any of the candidates could win an election by the rules of Raft, if all messages arrive.
 *
 * After some membership changes no member can win, in real etcd as well as here:
 *
 * - The members that know of the last change may have been removed, while the others still need their votes but have
 *   shorter logs.
 * - Without PreVote, a member may raise its term again and again, in a configuration without the candidate. Nobody tells the
 *   candidate of that term. Its requests also raise the terms of removed members, whose votes the candidate may need.
 * - In a whole etcd server: the member with the longest log was removed, does not know it, and exits whenever it campaigns.
 *
 * None of these happens to an operator who waits until a change has reached all members.
 *
 * @param members the members that are running and have no permanent fault
 * @param candidates the subset of `members` that can campaign
 */
export function someoneCanWin(members: readonly Elector[], preVote: boolean, candidates = members): boolean {
  return candidates.some((candidate) => {
    if (!asksForVote(candidate, candidate)) return false;
    const mayVote = (voter: Elector): boolean =>
      isUpToDate(candidate, voter) && (preVote || !staysInLaterTerm(voter, candidate, members));
    const votes = members.filter(mayVote).map(({ id }) => id);
    const incoming = candidate.voters;
    const outgoing = candidate.electors.slice(incoming.length);
    return [incoming, outgoing].every((half) => {
      const granted = half.filter((id) => votes.includes(id)).length;
      return half.length === 0 || 2 * granted > half.length;
    });
  });
}

/**
 * Whether the voter's term stays ahead of the candidate's. Without PreVote, a voter ignores requests of earlier terms, and the
 * candidate learns of the later term only if it is asked for its own vote.
 */
function staysInLaterTerm(voter: Elector, candidate: Elector, members: readonly Elector[]): boolean {
  if (voter.term <= candidate.term || asksForVote(voter, candidate)) return false;
  if (!voter.electors.includes(candidate.id)) return true;
  // The voter does not campaign, so the candidate catches up unless a rival keeps raising the voter's term.
  return members.some((rival) => asksForVote(rival, voter) && !asksForVote(rival, candidate));
}

/** A member campaigns only if it is an elector of its own configuration, and then asks all of those electors. */
function asksForVote({ id, electors }: Elector, asked: Elector): boolean {
  return electors.includes(id) && electors.includes(asked.id);
}

/**
 * Whether the candidate was removed from the cluster without knowing it, and would learn so by asking for votes. A voter that has
 * applied the removal rejects the request, and the candidate's process exits: see `Roster.ignores`.
 */
export function exitsIfItCampaigns(candidate: Member, members: readonly Member[]): boolean {
  return members.some((asked) => {
    const hasRemovedIt =
      asked.appliedIndex > candidate.appliedIndex && ![...asked.electors, ...asked.learners].includes(candidate.id);
    return candidate.electors.includes(asked.id) && hasRemovedIt && isUpToDate(asked, candidate);
  });
}

/** Whether the first member's log is at least as up to date as the second member's. */
function isUpToDate({ lastEntry: own }: Elector, { lastEntry: other }: Elector): boolean {
  return own.term > other.term || (own.term === other.term && own.index >= other.index);
}
