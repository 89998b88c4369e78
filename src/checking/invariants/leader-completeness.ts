import type { CountingCheck, Invariant } from './invariant.ts';

/** Source: Raft paper §5.4, figure 3. Checking the last committed entry is enough: Log Matching covers the earlier ones. */
export const leaderCompleteness: Invariant = {
  property: 'Leader Completeness',
  meaning: 'an entry that is committed is in the log of every later leader',
  events: ['became-leader'],
  levels: ['core', 'members'],
  start(view): CountingCheck {
    return {
      violatedIndex: () => view.committed.lastIndex,
      after(event) {
        if (event.kind !== 'became-leader') return undefined;
        const { committed } = view;
        const index = committed.lastIndex;
        if (index === 0) return undefined;
        const term = committed.termAt(index);
        const { log } = view.member(event.member);
        // The property is about the terms after that of the commit. A leader of an older term may only now learn that it was elected.
        if (view.committedInTerm > event.term) return undefined;
        // `log` is what is on disk. Entries that are still only in memory take precedence.
        const { unstored = [] } = event;
        const isInMemory = unstored.length > 0 && unstored[0]!.index <= index;
        const ownTerm = isInMemory ? unstored.find((entry) => entry.index === index)?.term : log.termAt(index);
        if (isInMemory ? ownTerm === term : log.holds(index, term)) return undefined;
        const lastIndex = unstored.at(-1)?.index ?? log.lastIndex;
        const instead = lastIndex < index ? `ends at ${lastIndex}` : `has term ${ownTerm} there`;
        return `${event.member} leads term ${event.term} without index ${index} of term ${term}, which is committed: its log ${instead}`;
      },
    };
  },
};
