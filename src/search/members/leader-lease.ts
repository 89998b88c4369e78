/*
 * Checks *Exclusive Leader Lease* for a *variant* (a user's change to Raft) that defines `holdsLease`: when a member is elected, no
 * leader of an earlier term still holds its lease. Such a lease causes a stale read only if a write and then a read fall into the
 * same short moment, which a random search seldom achieves. Source: Raft thesis §6.4.1.
 *
 * A variant with `mayCommit` can let a new leader wait for its predecessor's lease. The lease of such a variant has to end only by
 * the new leader's first commit.
 *
 * An *overlap* is such an election or first commit at which an older leader could still answer a read. A run only notes its overlaps, because
 * `holdsLease` may change the variant's memory or draw random numbers, and so change the rest of the run. Runs are deterministic, so
 * the question is asked in a repetition of the run, which ends at the overlap.
 */

import type { Violation } from '../../checking/index.ts';
import { EXCLUSIVE_LEADER_LEASE } from '../../checking/properties.ts';
import type { Member, MemberEvent } from '../../model/etcd/index.ts';
import type { DecisionName } from '../../model/etcd/variant.ts';

export interface LeaderOverlap {
  readonly atUs: number;
  readonly successor: string;
  readonly moment: 'election' | 'first commit';
  readonly term: number;
  readonly oldLeader: string;
  readonly oldTerm: number;
}

/** Finds the overlaps of one run. */
export class OverlapFinder {
  private readonly moment: LeaderOverlap['moment'];
  /** The latest term of which an entry is committed. */
  private committedTerm = 0;

  /** @param decisions those that the variant replaces */
  constructor(decisions: readonly DecisionName[]) {
    this.moment = decisions.includes('mayCommit') ? 'first commit' : 'election';
  }

  /** The overlaps that begin with this event. Call it for every event. */
  overlapsAt(event: MemberEvent, members: readonly Member[]): LeaderOverlap[] {
    const { moment } = this;
    const term = this.termTakenOverAt(event);
    if (term === undefined) return [];
    const { atUs, member: successor } = event;
    const oldLeaders = members.filter((member) => member.term < term && wouldConsultLease(member));
    return oldLeaders.map(({ name, term: oldTerm }) => ({ atUs, successor, moment, term, oldLeader: name, oldTerm }));
  }

  private termTakenOverAt(event: MemberEvent): number | undefined {
    if (this.moment === 'election') return event.kind === 'became-leader' ? event.term : undefined;
    if (event.kind !== 'committed' || event.entryTerm <= this.committedTerm) return undefined;
    this.committedTerm = event.entryTerm;
    return event.entryTerm;
  }
}

/** Whether a read that arrived now would depend on `holdsLease`. A sole voter answers without asking. */
function wouldConsultLease({ process, condition }: Member): boolean {
  if (process === undefined || condition.isPaused) return false;
  const { raft } = process.parts.driver.raw;
  return raft.state === 'StateLeader' && !raft.tracker.isSingleton && raft.rules.mayAnswerReads(raft);
}

/** Asks the old leader of an overlap. The run must not go on afterwards. */
export function judgeLease(overlap: LeaderOverlap, members: readonly Member[]): Violation | undefined {
  const { atUs, successor, moment, term, oldLeader, oldTerm } = overlap;
  const leader = members.find(({ name }) => name === oldLeader)!;
  const { raft } = leader.process!.parts.driver.raw;

  // A member in a later term would ignore the old leader's response.
  const followers = members.filter((each) => each !== leader && each.leader === oldLeader && each.term === oldTerm);
  const reader = [leader, ...followers].find(({ id }) => raft.rules.holdsLease(raft, id));
  if (reader === undefined) return undefined;

  const lease = `${oldLeader} still holds its lease${reader === leader ? '' : ` for reads at ${reader.name}`}`;
  const takeover =
    moment === 'election'
      ? `is elected in term ${term}; if a successor in your design waits for that lease to end, let it wait in mayCommit`
      : `first commits in term ${term}`;
  const text = `${lease} as the leader of term ${oldTerm} when ${successor} ${takeover}`;
  return { property: EXCLUSIVE_LEADER_LEASE, atUs, member: oldLeader, text };
}
