import type { CountingCheck, Invariant } from './invariant.ts';

/** Source: Raft paper §5.2; figure 2, persistent state `votedFor`. */
export const oneVotePerTerm: Invariant = {
  property: 'One Vote per Term',
  meaning: 'a member stores at most one vote per term',
  events: ['vote-stored'],
  levels: ['core', 'members'],
  start(): CountingCheck {
    const votes = new Map<string, { readonly term: number; readonly candidate: string | undefined }>();
    return {
      // Counts as exercised only if the member has a stored vote.
      isOccasion: ({ member }) => votes.get(member)?.candidate !== undefined,
      after(event) {
        if (event.kind !== 'vote-stored') return undefined;
        const { member, term, candidate } = event;
        const before = votes.get(member);
        votes.set(member, { term, candidate });
        if (before?.term !== term || before.candidate === undefined || before.candidate === candidate) return undefined;
        const now = candidate === undefined ? 'takes its vote back' : `votes for ${candidate} too`;
        return `${member} voted for ${before.candidate} in term ${term} and ${now}`;
      },
    };
  },
};
