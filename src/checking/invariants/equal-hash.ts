import type { CountingCheck, Invariant } from './invariant.ts';

/** Source: etcd's HashKV and its corruption check. */
export const equalHash: Invariant = {
  property: 'Equal Hash',
  meaning: 'members at the same revision hold the same keys and values',
  events: ['hashed'],
  start(): CountingCheck {
    const hashes = new Map<number, { readonly hash: number; readonly member: string }>();
    return {
      // Counts as exercised only if there is an earlier hash to compare with.
      isOccasion: (event) => event.kind === 'hashed' && hashes.has(event.revision),
      after(event) {
        if (event.kind !== 'hashed') return undefined;
        const { revision, hash, member } = event;
        const first = hashes.get(revision);
        if (first === undefined) hashes.set(revision, { hash, member });
        if (first === undefined || first.hash === hash) return undefined;
        return `at revision ${revision}, ${member} has hash ${hash}; ${first.member} had ${first.hash}`;
      },
    };
  },
};
