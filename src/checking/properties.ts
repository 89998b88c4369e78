import { invariants } from './invariants/index.js';

/** What `etcdsim check` looks for in every run, by what it is about. A violation names one of these. */
export const CHECKED_PROPERTIES: Readonly<Record<string, readonly string[]>> = {
  safety: [...invariants.map(({ property }) => property), 'No Panic'],
  'client histories': ['Linearizability', 'Serializable Reads', 'Monotone Session'],
  watches: ['Watch Ordered', 'Watch Unique', 'Watch Reliable', 'Watch Atomic', 'Watch Resumable', 'Watch Bookmarkable'],
  leases: ['Lease Lives Its Time', 'Lease Ends'],
  'liveness, if a majority is left': [
    ...['A Leader Stands', 'Every Member Is Back', 'Every Member Catches Up', 'Every Operation Ends'],
    ...['Every Client Gets Through', 'A Change Ends', 'No Livelock'],
  ],
};
