import type { Member } from '../../model/etcd/index.js';

/** `electors` are the `voters`, followed by the outgoing voters of a joint configuration. */
export type Elector = Pick<Member, 'id' | 'term' | 'voters' | 'electors' | 'lastEntry'>;

/**
 * Whether any of these members could win an election by the rules of Raft, if all messages arrive.
 *
 * After some changes of membership none can, in etcd as well as here:
 *
 * - The members that know of the last change may have been removed, while the others still need their votes but have
 *   shorter logs.
 * - Without PreVote, a member may raise its term again and again, in a configuration without the candidate. Nobody tells the
 *   candidate of that term.
 *
 * Neither happens to an operator who waits until a change has reached all members.
 *
 * @param members that run and have no lasting fault
 */
export function someoneCanWin(members: readonly Elector[], preVote: boolean): boolean {
  return members.some((candidate) => {
    if (!candidate.electors.includes(candidate.id)) return false;
    const votes = members.filter((voter) => mayVoteFor(voter, candidate, preVote)).map(({ id }) => id);
    const incoming = candidate.voters;
    const outgoing = candidate.electors.slice(incoming.length);
    return [incoming, outgoing].every((half) => {
      const granted = half.filter((id) => votes.includes(id)).length;
      return half.length === 0 || 2 * granted > half.length;
    });
  });
}

function mayVoteFor(voter: Elector, candidate: Elector, preVote: boolean): boolean {
  if (voter === candidate) return true;
  const voterLast = voter.lastEntry;
  const candidateLast = candidate.lastEntry;
  const isUpToDate =
    candidateLast.term > voterLast.term ||
    (candidateLast.term === voterLast.term && candidateLast.index >= voterLast.index);
  const hearsOfTerms = preVote || voter.term <= candidate.term || voter.electors.includes(candidate.id);
  return isUpToDate && hearsOfTerms;
}
