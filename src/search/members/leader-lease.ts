/*
 * Checks *Exclusive Leader Lease* for a *variant* (a user's change to Raft) that defines `holdsLease`: when a member is elected, no
 * leader of an earlier term still holds its lease. Such a lease causes a stale read only if a write and then a read fall into the
 * same short moment, which a random search seldom achieves. Source: Raft thesis §6.4.1.
 *
 * An *overlap* is an election at which an older leader could still answer a read. A run only notes its overlaps, because
 * `holdsLease` may change the variant's memory or draw random numbers, and so change the rest of the run. Runs are deterministic, so
 * the question is asked in a repetition of the run, which ends at the overlap.
 */

import type { Violation } from '../../checking/index.js';
import { EXCLUSIVE_LEADER_LEASE, waiverName } from '../../checking/properties.js';
import type { Member, MemberEvent } from '../../model/etcd/index.js';

export interface LeaderOverlap {
  readonly atUs: number;
  readonly successor: string;
  readonly term: number;
  readonly oldLeader: string;
  readonly oldTerm: number;
}

/** The overlaps that begin with this event. */
export function overlapsAt(event: MemberEvent, members: readonly Member[]): LeaderOverlap[] {
  if (event.kind !== 'became-leader') return [];
  const { atUs, member: successor, term } = event;
  const oldLeaders = members.filter((member) => member.term < term && wouldConsultLease(member));
  return oldLeaders.map(({ name, term: oldTerm }) => ({ atUs, successor, term, oldLeader: name, oldTerm }));
}

/** Whether a read that arrived now would depend on `holdsLease`. A sole voter answers without asking. */
function wouldConsultLease({ process, condition }: Member): boolean {
  if (process === undefined || condition.isPaused) return false;
  const { raft } = process.parts.driver.raw;
  return raft.state === 'StateLeader' && !raft.tracker.isSingleton && raft.rules.mayAnswerReads(raft);
}

/** Asks the old leader of an overlap. The run must not go on afterwards. */
export function judgeLease(overlap: LeaderOverlap, { process }: Member): Violation | undefined {
  const { raft } = process!.parts.driver.raw;
  if (!raft.rules.holdsLease(raft)) return undefined;
  const { atUs, successor, term, oldLeader, oldTerm } = overlap;
  const text =
    `${oldLeader} still holds its lease as the leader of term ${oldTerm} when ${successor} is elected in term ${term}; ` +
    `if a successor in your design waits for that lease to end, waive ${waiverName(EXCLUSIVE_LEADER_LEASE)}`;
  return { property: EXCLUSIVE_LEADER_LEASE, atUs, member: oldLeader, text };
}
