/*
 * Describes a run by the abstract situations that it reaches, so that the search can tell rare runs from common ones.
 *
 * - An *encounter* is one event at one member: a message, a request, a fault, or a step that the member has just taken. It
 *   records the member's role and its *traits*: yes/no facts such as "has uncommitted entries", stored as bit masks
 *   (traits.ts).
 * - A *situation* is a small part of an encounter. It is either the event with the role and at most one trait, or the role with
 *   two traits. Nearly every encounter is unique as a whole, but its situations are few enough to be counted.
 * - A *moment* is when and where a run had an encounter. A *variation* repeats the run up to there, and continues differently.
 *
 * Example: MsgVote meets a leader that is in a joint configuration and has uncommitted entries. Among its situations are "MsgVote at
 * a leader that is in a joint configuration" and "a leader is in a joint configuration and has uncommitted entries".
 */

import type { MemberEvent } from '../../model/etcd/index.ts';
import type { RaftState } from '../../model/raft/types.ts';
import type { RaftStatus } from '../core/raft-node.ts';
import { TraitSet } from './trait-set.ts';
import { PendingEntries, raftTraits, TRAIT_TEXTS } from './traits.ts';

export interface Moment {
  /** The time since the run's first step. A run of Raft alone has no clock, and counts each step as 1 ms. */
  readonly atMs: number;
  /** The member's id. */
  readonly member: number;
}

export interface Encounter extends Moment {
  readonly event: string;
  readonly role: number;
  readonly raftTraits: number;
  readonly applicationTraits: number;
}

const ROLES = ['follower', 'pre-candidate', 'candidate', 'leader'];
const ROLE_NUMBERS: Readonly<Record<RaftState, number>> = {
  StateFollower: 0,
  StatePreCandidate: 1,
  StateCandidate: 2,
  StateLeader: 3,
};

/** Collects the encounters of one run. Of several equal ones, it keeps the first. */
export class EncounterLog {
  readonly encounters: Encounter[] = [];
  /** Earlier encounters are not kept. A variation has them in common with its original, which has counted them. */
  private readonly fromMs: number;
  /** By event: hashes of the member states in which the event has occurred. */
  private readonly seen = new Map<string, Set<number>>();
  private readonly pending = new Map<string, PendingEntries>();
  private readonly cluster = { highestTerm: 0, acknowledgedIndex: 0 };

  constructor(fromMs = 0) {
    this.fromMs = fromMs;
  }

  /** Call this with every event of every member, from the start of the run. */
  observe(event: MemberEvent): void {
    const { cluster } = this;
    if (event.kind === 'entries-stored') this.pendingAt(event.member).stored(event.entries);
    else if (event.kind === 'term-changed') cluster.highestTerm = Math.max(cluster.highestTerm, event.term);
    else if (event.kind === 'acknowledged')
      cluster.acknowledgedIndex = Math.max(cluster.acknowledgedIndex, event.index);
  }

  add(event: string, member: MemberView, atMs: number): void {
    if (atMs < this.fromMs) return;
    const { raft, name, appliedIndex, applicationTraits } = member;
    const role = ROLE_NUMBERS[raft.state];
    const traits = raftTraits(raft, appliedIndex, this.cluster) | this.pendingAt(name).traitsAfter(appliedIndex);

    let seen = this.seen.get(event);
    if (seen === undefined) {
      seen = new Set();
      this.seen.set(event, seen);
    }
    // A small integer makes the look-up fast. A collision only loses one encounter.
    const hash = (((traits << 2) | role) ^ Math.imul(applicationTraits, 0x9e3779b1)) & 0x3fffffff;
    if (seen.has(hash)) return;
    seen.add(hash);
    this.encounters.push({ event, role, raftTraits: traits, applicationTraits, atMs, member: raft.id });
  }

  private pendingAt(member: string): PendingEntries {
    let pending = this.pending.get(member);
    if (pending === undefined) {
      pending = new PendingEntries();
      this.pending.set(member, pending);
    }
    return pending;
  }
}

/** The state of a running member at one moment. */
export interface MemberView {
  readonly name: string;
  readonly raft: RaftStatus;
  /** The last index that its state machine has applied. */
  readonly appliedIndex: number;
  /** A mask of `APPLICATION` in traits.ts. */
  readonly applicationTraits: number;
}

/** The `event` of a situation that consists only of a role and two traits. */
export const NO_EVENT = '';
/** The trait index that stands for "no trait". */
const NO_TRAIT = TRAIT_TEXTS.length;
const TRAIT_SLOTS = NO_TRAIT + 1;
export const CODE_COUNT = ROLES.length * TRAIT_SLOTS * TRAIT_SLOTS;

/** A situation is named by its event and by this number, which packs its role and its two traits. */
function codeOf(role: number, first: number, second: number): number {
  return (role * TRAIT_SLOTS + first) * TRAIT_SLOTS + second;
}

/** The event of one of the encounter's situations. A situation with two traits has `NO_EVENT`. */
export function eventOf(encounter: Encounter, code: number): string {
  return code % TRAIT_SLOTS === NO_TRAIT ? encounter.event : NO_EVENT;
}

/**
 * Calls `visit` once for each distinct situation of the encounters, with the first encounter that has the situation.
 *
 * This is a hot path. Most situations of an encounter have occurred earlier in the same run, and bit masks skip those all at once.
 */
export function forEachSituation(
  encounters: readonly Encounter[],
  visit: (encounter: Encounter, code: number) => void,
): void {
  // By role: the traits that have been visited together with an event, and those visited together with an earlier trait.
  const visited = ROLES.map(() => ({
    withEvent: new Map<string, TraitSet>(),
    withTrait: new Array<TraitSet>(NO_TRAIT),
  }));

  for (const encounter of encounters) {
    const { event, role } = encounter;
    const { withEvent, withTrait } = visited[role]!;
    let traitsOfEvent = withEvent.get(event);
    if (traitsOfEvent === undefined) {
      traitsOfEvent = new TraitSet();
      withEvent.set(event, traitsOfEvent);
      visit(encounter, codeOf(role, NO_TRAIT, NO_TRAIT));
    }

    // Combine each trait with the event, and then with each later trait.
    const later = new TraitSet(encounter);
    while (!later.isEmpty) {
      const trait = later.removeFirst();
      if (traitsOfEvent.add(trait)) visit(encounter, codeOf(role, trait, NO_TRAIT));
      withTrait[trait] ??= new TraitSet();
      const partners = withTrait[trait];
      while (!partners.includesAll(later)) visit(encounter, codeOf(role, trait, partners.addFirstMissing(later)));
    }
  }
}

/** Such as `MsgVote at a leader that is in a joint configuration`. */
export function situationText(event: string, code: number): string {
  const role = ROLES[Math.floor(code / TRAIT_SLOTS / TRAIT_SLOTS)];
  const slots = [Math.floor(code / TRAIT_SLOTS) % TRAIT_SLOTS, code % TRAIT_SLOTS];
  const traits = slots.filter((slot) => slot !== NO_TRAIT).map((slot) => TRAIT_TEXTS[slot]);
  if (event === NO_EVENT) return `a ${role} ${traits.join(' and ')}`;
  return traits.length === 0 ? `${event} at a ${role}` : `${event} at a ${role} that ${traits[0]}`;
}
