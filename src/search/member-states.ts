/*
 * Describes each member at the end of a run in which a liveness property has failed.
 *
 * Such a violation arises during *healing*, the phase after the faults have ended, which has far too many steps to list. The members'
 * states usually show the cause, such as the only member with the whole log that never campaigns.
 */

import { isAboutLiveness } from '../checking/properties.ts';
import type { Member } from '../model/etcd/index.ts';
import type { MemberId } from '../model/raft/types.ts';
import type { DiagramEvent } from './diagram-rows.ts';

/** `electors` are the `voters`, followed by the outgoing voters of a joint configuration. */
export type MemberState = Pick<Member, 'name' | 'role' | 'term' | 'leader' | 'lastEntry' | 'voters' | 'electors'>;

export const MEMBER_STATES_HEADING = 'members at the end (entries as index/term, campaigns since the faults ended)';

/**
 * One line per member, such as `m2: follower of m1, term 4, last entry 9/3, voters m1 m2 m3, pre-votes 2, elections 1`.
 *
 * @param finalStates in the order of the members' ids. It is not called for other violations, which can come before all members have started.
 * @returns no line if the property is not about liveness, or if the run ended before healing began
 */
export function memberStateTexts(
  property: string,
  finalStates: () => readonly MemberState[],
  events: readonly DiagramEvent[],
): string[] {
  const healedAt = events.findIndex(({ kind }) => kind === 'all-healed');
  if (healedAt === -1 || !isAboutLiveness(property)) return [];
  const members = finalStates();
  const healing = events.slice(healedAt);
  const namesOf = (ids: readonly MemberId[]): string => ids.map((id) => members[id - 1]!.name).join(' ') || 'none';

  return members.map(({ name, role, term, leader, lastEntry, voters, electors }) => {
    if (role === 'down') return `${name}: down`;
    const outgoing = electors.slice(voters.length);
    const parts = [
      role === 'follower' || role === 'learner' ? `${role} of ${leader ?? 'nobody'}` : role,
      `term ${term}`,
      `last entry ${lastEntry.index}/${lastEntry.term}`,
      `voters ${namesOf(voters)}${outgoing.length === 0 ? '' : ` (joint with ${namesOf(outgoing)})`}`,
      campaignsText(name, healing),
    ];
    return `${name}: ${parts.join(', ')}`;
  });
}

function campaignsText(member: string, events: readonly DiagramEvent[]): string {
  // A pre-candidate that times out again keeps its role and term, so only its requests show how often it has asked.
  const preVotesByPeer = new Map<string, number>();
  let elections = 0;
  for (const event of events) {
    if (event.kind === 'campaigned' && event.member === member && !event.preVote) elections++;
    if (event.kind === 'message-sent' && event.member === member && event.message.type === 'MsgPreVote')
      preVotesByPeer.set(event.to, (preVotesByPeer.get(event.to) ?? 0) + 1);
  }
  const preVotes = Math.max(0, ...preVotesByPeer.values());
  return preVotes + elections === 0 ? 'no campaign' : `pre-votes ${preVotes}, elections ${elections}`;
}
