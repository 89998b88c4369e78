import type { CountingCheck, Invariant } from './invariant.ts';

/** Source: Raft paper §5.3, figure 3. */
export const leaderAppendOnly: Invariant = {
  property: 'Leader Append-Only',
  meaning: 'a leader never overwrites or deletes entries in its log',
  events: ['entries-stored', 'snapshot-stored'],
  levels: ['core', 'members'],
  start(view): CountingCheck {
    return {
      // Counts as exercised only when a leader writes.
      isOccasion: ({ member }) => view.member(member).leads !== undefined,
      before(event) {
        const { leads, log, durableTerm } = view.member(event.member);
        // `leads` is the term that the member leads. Until that term is stored, its disk still completes writes from its time as
        // a follower.
        if (leads === undefined || durableTerm < leads) return undefined;
        const who = (): string => `${event.member}, leader of term ${leads},`;
        if (event.kind === 'snapshot-stored') {
          return `${who()} replaces its log by a snapshot at index ${event.index}`;
        }
        const first = event.kind === 'entries-stored' ? event.entries[0] : undefined;
        if (first === undefined || first.index > log.lastIndex) return undefined;
        return `${who()} overwrites index ${first.index} of its log, which ends at ${log.lastIndex}`;
      },
    };
  },
};
