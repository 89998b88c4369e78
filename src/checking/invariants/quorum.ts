import type { VoterSet } from '../../model/etcd/index.ts';

/** Whether the members that `isInSet` accepts are a quorum: a majority of the voters, and also of any outgoing voters. Raft paper §6. */
export function isQuorum({ voters, votersOutgoing }: VoterSet, isInSet: (member: string) => boolean): boolean {
  return isMajority(voters, isInSet) && (votersOutgoing.length === 0 || isMajority(votersOutgoing, isInSet));
}

function isMajority(voters: readonly string[], isInSet: (member: string) => boolean): boolean {
  let count = 0;
  for (const voter of voters) if (isInSet(voter)) count++;
  return 2 * count > voters.length;
}

/** With more voters, there are too many subsets to list. No cluster has that many. */
const MAX_VOTERS = 16;

/** A quorum of `a` that shares no member with some quorum of `b`; undefined if every two share one. */
export function disjointQuorum(a: VoterSet, b: VoterSet): readonly string[] | undefined {
  const members = [...new Set([...a.voters, ...a.votersOutgoing])].sort();
  if (members.length > MAX_VOTERS) return undefined;
  for (let subset = 1; subset < 1 << members.length; subset++) {
    const chosen = members.filter((_, i) => (subset >> i) & 1);
    if (isQuorum(a, (member) => chosen.includes(member)) && isQuorum(b, (member) => !chosen.includes(member))) {
      return chosen;
    }
  }
  return undefined;
}

export function haveSameVoters(a: VoterSet, b: VoterSet): boolean {
  return isSameSet(a.voters, b.voters) && isSameSet(a.votersOutgoing, b.votersOutgoing);
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((member) => b.includes(member));
}

/** `m1 m2 m3`, or `m1 m2 and m2 m3` for a joint configuration. */
export function describeVoters({ voters, votersOutgoing }: VoterSet): string {
  const incoming = [...voters].sort().join(' ');
  return votersOutgoing.length === 0 ? incoming : `${incoming} and ${[...votersOutgoing].sort().join(' ')}`;
}
