import type { CountingCheck, Invariant } from './invariant.ts';

/** Source: Raft paper §5.4.3, figure 3. */
export const stateMachineSafety: Invariant = {
  property: 'State Machine Safety',
  meaning: 'no two members apply different entries at the same index, and each applies all of them in order',
  events: ['applied'],
  levels: ['core', 'members'],
  start(view): CountingCheck {
    /** By index: the first applied entry. */
    const applied: ({ readonly term: number; readonly digest: number; readonly member: string } | undefined)[] = [];
    return {
      violatedIndex: (event) => (event.kind === 'applied' ? event.entry.index : undefined),
      before(event) {
        if (event.kind !== 'applied') return undefined;
        const { entry, member } = event;
        const { appliedIndex } = view.member(member);
        if (entry.index === appliedIndex + 1) return undefined;
        return `${member} applies index ${entry.index} after ${appliedIndex}`;
      },
      after(event) {
        if (event.kind !== 'applied') return undefined;
        const { entry, member } = event;
        const { index, term } = entry;
        const digest = view.digestOf(entry);
        const first = applied[index];
        if (first === undefined) {
          applied[index] = { term, digest, member };
          return undefined;
        }
        if (first.term === term && first.digest === digest) return undefined;
        const what = first.term === term ? `term ${term}, other content` : `term ${term}`;
        return `${member} applies at index ${index} an entry of ${what}; ${first.member} applied one of term ${first.term}`;
      },
    };
  },
};
