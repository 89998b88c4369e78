/*
 * Counts what the random runs of `etcdsim check` have exercised, so that a search without a violation can show what it tested.
 *
 * A `CoverageMeter` watches one run, `Coverage` adds up many runs, and `CoverageSummary` is what users see. They count events,
 * such as elections and snapshots, and each property's *occasions*: the moments at which it could have failed. The summary also
 * has the *situations* that steer the search, which are combinations of an event and a member's state (steering/).
 */

import type { SafetyMonitor } from '../checking/index.ts';
import { countOccasions, type Occasions } from '../checking/occasions.ts';
import { EVERY_MEMBER_SERVES } from '../checking/properties.ts';
import { LEADER_STEPS_DOWN, type StepDownRule } from '../checking/step-down.ts';
import type { Member, MemberEvent } from '../model/etcd/index.ts';
import { kindOf } from '../model/raft/confchange/conf-change.ts';
import { type SituationSummary, type SituationTable, summaryOfTable } from './steering/rarity.ts';

/** The events that a search counts, in words. */
export const COUNTED_EVENTS = {
  leaders: 'elections won',
  splitVotes: 'split votes',
  staleLeaders: 'stale leaders',
  transfers: 'leadership transfers',
  overwrites: 'log entries overwritten',
  snapshots: 'snapshots installed',
  configurations: 'membership changes',
  jointConfigurations: 'joint configurations',
  restarts: 'restarts',
  operations: 'operations',
  reads: 'linearizable reads',
  histories: 'histories proved linearizable',
  recoveries: 'recoveries after healing',
} as const;
export type CountedEvent = keyof typeof COUNTED_EVENTS;
const COUNTED_EVENT_NAMES = Object.keys(COUNTED_EVENTS) as readonly CountedEvent[];
const ZERO_COUNTS = Object.fromEntries(COUNTED_EVENT_NAMES.map((name) => [name, 0])) as Record<CountedEvent, number>;

type MemberState = Pick<Member, 'role' | 'term' | 'commitIndex'>;

/** Collects what one run reaches. */
export class CoverageMeter {
  readonly counts = { ...ZERO_COUNTS };
  readonly occasions: Occasions = {};
  readonly faults: string[] = [];
  /** The `protocolState` hash after each election, step-down, start, installed snapshot and membership change. */
  readonly states: number[] = [];
  highestTerm = 0;
  /** How many members have campaigned in the highest term; -Infinity once one has won, so that it is no split vote. */
  private candidates = 0;
  /** The index of the newest configuration. The first one has index 0 or 1. */
  private configurationIndex = 1;
  /** By member: the index of its last stored entry. */
  private readonly lastIndexes = new Map<string, number>();

  /**
   * Counts the occasions of the properties that runs of Raft alone and of complete members share. Call it at the end of the
   * run.
   */
  finish(monitor: SafetyMonitor, stepDownRule: StepDownRule | undefined): void {
    const { occasions, counts } = this;
    monitor.addOccasionsTo(occasions);
    if (stepDownRule !== undefined) countOccasions(occasions, LEADER_STEPS_DOWN, stepDownRule.occasions);
    occasions['Linearizability'] ??= counts.reads;
    for (const property of ['No Panic', 'No Livelock']) countOccasions(occasions, property);
    for (const property of [
      'A Leader Stands',
      'Every Member Catches Up',
      'Every Client Gets Through',
      EVERY_MEMBER_SERVES,
    ])
      countOccasions(occasions, property, counts.recoveries);
    countOccasions(occasions, 'A Change Ends', counts.recoveries * counts.jointConfigurations);
  }

  observe(event: MemberEvent, members: readonly MemberState[]): void {
    const { counts } = this;
    switch (event.kind) {
      case 'entries-stored': {
        const { member, entries } = event;
        if (entries[0]!.index <= (this.lastIndexes.get(member) ?? 0)) counts.overwrites++;
        this.lastIndexes.set(member, entries[entries.length - 1]!.index);
        return;
      }
      case 'term-changed':
        if (event.term <= this.highestTerm) return;
        if (this.candidates > 1) counts.splitVotes++;
        this.highestTerm = event.term;
        this.candidates = 0;
        return;
      case 'campaigned':
        if (!event.preVote && event.term === this.highestTerm) this.candidates++;
        if (event.cause.kind === 'leader-transfer') counts.transfers++;
        return;
      case 'became-leader':
        counts.leaders++;
        if (event.term === this.highestTerm) this.candidates = Number.NEGATIVE_INFINITY;
        if (members.some(({ role, term }) => role === 'leader' && term < event.term)) counts.staleLeaders++;
        break;
      case 'snapshot-stored':
        counts.snapshots++;
        this.lastIndexes.set(event.member, event.index);
        break;
      case 'started':
        if (event.isRestart) counts.restarts++;
        break;
      case 'applied':
        // Count each change once, at the first member that applies it. Entries of term 1 only bootstrap the cluster.
        if (
          event.entry.confChange === undefined ||
          event.entry.term === 1 ||
          event.entry.index <= this.configurationIndex
        )
          return;
        this.configurationIndex = event.entry.index;
        counts.configurations++;
        if (kindOf(event.entry.confChange) === 'enter-joint') counts.jointConfigurations++;
        break;
      case 'stepped-down':
        break;
      default:
        return;
    }
    this.states.push(protocolState(members));
  }
}

const ROLES: readonly string[] = ['down', 'follower', 'pre-candidate', 'candidate', 'leader', 'learner'];

/** A hash of the members' roles, and of how far their terms and commit indexes lag behind. Their order does not matter. */
function protocolState(members: readonly MemberState[]): number {
  let highestTerm = 0;
  let highestCommit = 0;
  for (const { term, commitIndex } of members) {
    highestTerm = Math.max(highestTerm, term);
    highestCommit = Math.max(highestCommit, commitIndex);
  }
  let hash = 0;
  for (const { role, term, commitIndex } of members) {
    const memberCode =
      ROLES.indexOf(role) * 16 + Math.min(3, highestTerm - term) * 4 + Math.min(3, highestCommit - commitIndex);
    const mixed = Math.imul(memberCode + 1, 0x9e3779b1);
    hash = (hash + Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b)) | 0;
  }
  return hash >> 1;
}

/** What many runs reached together. Plain data, which threads can exchange. */
export interface Coverage {
  runs: number;
  events: number;
  highestTerm: number;
  readonly states: Set<number>;
  /** How often each counted event happened, and in how many runs. */
  readonly reached: readonly { readonly name: CountedEvent; total: number; runs: number }[];
  readonly occasions: Occasions;
  /** The number of runs with each fault. */
  readonly faults: Map<string, number>;
}

export function noCoverage(): Coverage {
  const reached = COUNTED_EVENT_NAMES.map((name) => ({ name, total: 0, runs: 0 }));
  return { runs: 0, events: 0, highestTerm: 0, states: new Set(), reached, occasions: {}, faults: new Map() };
}

export function addRun(
  sum: Coverage,
  { counts, highestTerm, faults, states, occasions }: CoverageMeter,
  events: number,
): void {
  sum.runs++;
  sum.events += events;
  sum.highestTerm = Math.max(sum.highestTerm, highestTerm);
  for (const row of sum.reached) {
    row.total += counts[row.name];
    if (counts[row.name] > 0) row.runs++;
  }
  for (const fault of new Set(faults)) sum.faults.set(fault, (sum.faults.get(fault) ?? 0) + 1);
  for (const property in occasions) countOccasions(sum.occasions, property, occasions[property]);
  for (const state of states) sum.states.add(state);
}

export function addCoverage(sum: Coverage, more: Coverage): void {
  sum.runs += more.runs;
  sum.events += more.events;
  sum.highestTerm = Math.max(sum.highestTerm, more.highestTerm);
  sum.reached.forEach((row, i) => {
    row.total += more.reached[i]!.total;
    row.runs += more.reached[i]!.runs;
  });
  for (const [fault, runs] of more.faults) sum.faults.set(fault, (sum.faults.get(fault) ?? 0) + runs);
  for (const property in more.occasions) countOccasions(sum.occasions, property, more.occasions[property]);
  for (const state of more.states) sum.states.add(state);
}

export interface CoverageSummary extends Readonly<Omit<Coverage, 'states' | 'faults'>> {
  /** The number of different protocol states. */
  readonly states: number;
  readonly faults: readonly { readonly name: string; readonly runs: number }[];
  readonly situations: SituationSummary;
}

export function summaryOf(coverage: Coverage, situations: SituationTable<unknown>): CoverageSummary {
  const faults = [...coverage.faults].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, runs]) => ({ name, runs }));
  return { ...coverage, states: coverage.states.size, faults, situations: summaryOfTable(situations) };
}
