/*
 * Reads the state of the whole simulated cluster, which no single member may know. An operator's actions, such as a membership
 * change, use it to choose whom to ask, and to confirm their effect.
 */

import type { Member } from '../etcd/index.ts';

/** The leader of the highest term. A member that hangs or is cut off may still consider itself the leader of an earlier term. */
export function leaderOf(members: readonly Member[]): Member | undefined {
  return members.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term)[0];
}

/** The running member that has applied the most entries; undefined if all members are down. */
export function mostAdvanced(members: readonly Member[]): Member | undefined {
  return members.filter(({ up }) => up).sort((a, b) => b.appliedIndex - a.appliedIndex)[0];
}

/** Whether `etcdctl member list` shows a member, as a voter or a learner. While no member can answer, the member's own disk decides. */
export function isListed(member: Member, members: readonly Member[]): boolean {
  const informed = mostAdvanced(members.filter(({ voters }) => voters.length > 0));
  return informed?.knows(member.id) ?? member.hasJoined;
}

/** Whether a member's process exists and does not hang. */
export function isResponsive({ up, condition }: Member): boolean {
  return up && !condition.isPaused;
}

/** The member to which a leader is handing over, and for whose sake it drops all proposals; undefined if there is none. */
export function transfereeOf(member: Member): Member['id'] | undefined {
  return (isResponsive(member) && member.process!.parts.driver.raw.raft.leadTransferee) || undefined;
}
