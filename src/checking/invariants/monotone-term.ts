import type { Invariant } from './invariant.ts';

/** Source: Raft paper §5.1. After a restart, only the term on disk counts. */
export const monotoneTerm: Invariant = {
  property: 'Monotone Term',
  meaning: "a member's term never decreases",
  events: ['term-changed', 'vote-stored', 'started'],
  levels: ['core', 'members'],
  start(view) {
    return {
      before(event) {
        const { term, durableTerm } = view.member(event.member);
        if (event.kind === 'term-changed' && event.term < term) {
          return `${event.member} goes from term ${term} back to ${event.term}`;
        }
        if ((event.kind === 'vote-stored' || event.kind === 'started') && event.term < durableTerm) {
          const how = event.kind === 'started' ? 'restarts with' : 'writes';
          return `${event.member} ${how} term ${event.term}, but had ${durableTerm} on disk`;
        }
        return undefined;
      },
    };
  },
};
