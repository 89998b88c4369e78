/*
 * Reads a *scene* from a run's recording: the state that the cluster's drawing (the *stage*) shows at one moment.
 * A *condition* is a fault that is active on a member. A `Way` is the whole trip of a message, request or response, and a
 * *flight* is its position at that moment. A message that takes far longer than usual is *held up*, and is drawn waiting
 * halfway.
 */
import { wordsOfFault } from '../../explain/words/fault-words.ts';
import { type FaultEffect, hostsOf } from '../../model/faults/index.ts';
import { faultSpans, isOverAtOnce } from '../../run/recording/fault-spans.ts';
import { lastIndexUntil, Spans, valueAt } from '../../run/recording/lookup.ts';
import { type MemberStates, type Recording, ROLES, type Role } from '../../run/recording/recording.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import type { Way, Ways } from './ways.ts';

/** Everything that the stage shows at one moment. */
interface Scene {
  readonly members: readonly MemberScene[];
  /** The number of requests in flight, by apiserver. */
  readonly waiting: readonly number[];
  readonly flights: readonly Flight[];
}

export interface MemberScene {
  readonly role: Role;
  readonly term: number;
  /** The newest entries of the cluster, oldest first, as this member has them. */
  readonly log: readonly LogEntry[];
  /** The terms of those entries; 0 for one that is missing, or whose term is unknown. */
  readonly logTerms: readonly number[];
  /** The index of the last log entry on its disk. */
  readonly stored: number;
  readonly committed: number;
  readonly applied: number;
  /** Faults that act on it now. */
  readonly conditions: readonly Condition[];
  /** Since when it has been down; undefined if it runs. */
  readonly downSinceUs: number | undefined;
  /** The duration of its longest disk write in flight; 0 if there is none. */
  readonly writeUs: number;
  /** Cores that it keeps busy. */
  readonly cpu: number;
  /** How much longer it waits before it stands for election; undefined if its election timer does not run. */
  readonly timerLeftUs: number | undefined;
}

type LogEntry = 'committed' | 'waiting' | 'missing';

const LOG_LENGTH = 6;
/** Maximum number of messages to draw. */
const MAX_SHOWN = 150;

/** Finds what can be seen at any moment of a run, without walking over all of it. */
export class Scenes {
  readonly conditions: readonly Condition[];
  private readonly recording: Recording;
  private readonly ways: Ways;
  private readonly disks: Spans;

  constructor(recording: Recording, ways: Ways) {
    this.recording = recording;
    this.conditions = conditionsOf(recording);
    this.ways = ways;
    this.disks = new Spans(recording.disks.begunUs, recording.disks.endedUs);
  }

  at(frame: FrameTime): Scene {
    const { atUs } = frame;
    const { states } = this.recording;
    const newest = Math.max(...states.map(({ stored }) => valueAt(stored, atUs)));
    const writes = this.writesAt(atUs);
    const messages = this.ways.between(frame.sinceUs, atUs, MAX_SHOWN);
    const { ways: requests, waiting } = this.ways.ofClients(frame.sinceUs, atUs, MAX_SHOWN);
    return {
      members: states.map((_, i) => this.memberAt(i, atUs, { newest, writeUs: writes[i]! })),
      waiting,
      flights: [...messages, ...requests].map((way) => flightAt(this.slowed(way), frame)),
    };
  }

  /** Under a delay fault, takes a message's actual travel time as the usual one, so that it moves evenly and is not held up. */
  private slowed(way: Way): Way {
    const { from, sentUs, arrivedUs } = way;
    const isSlow = ({ effect, senders, fromUs, toUs }: Condition): boolean =>
      effect === 'delayed' &&
      senders[from.kind === 'member' ? 'members' : 'clients'].includes(from.number) &&
      fromUs <= sentUs &&
      sentUs < toUs;
    return arrivedUs > sentUs && this.conditions.some(isSlow) ? { ...way, usualUs: arrivedUs - sentUs } : way;
  }

  private memberAt(i: number, atUs: number, { newest, writeUs }: { newest: number; writeUs: number }): MemberScene {
    const state = this.recording.states[i]!;
    const stored = valueAt(state.stored, atUs);
    const committed = valueAt(state.committed, atUs);
    const role = ROLES[valueAt(state.role, atUs)]!;
    const shownCount = Math.min(newest, LOG_LENGTH);
    const indexes = Array.from({ length: shownCount }, (_, offset) => newest - shownCount + 1 + offset);
    const log = indexes.map((index): LogEntry => {
      if (index > stored) return 'missing';
      return index <= committed ? 'committed' : 'waiting';
    });
    const conditions = this.conditions.filter(
      ({ member, fromUs, toUs }) => member === i && fromUs <= atUs && atUs < toUs,
    );
    // A process that hangs counts no ticks.
    const countedUs = conditions.find(({ effect }) => effect === 'frozen')?.fromUs ?? atUs;
    const timerEndUs = valueAt(state.timerEnd, atUs);
    return {
      role,
      term: valueAt(state.term, atUs),
      log,
      logTerms: indexes.map((index) => (index > stored ? 0 : termOfEntry(state, index, atUs))),
      stored,
      committed,
      applied: valueAt(state.applied, atUs),
      conditions,
      downSinceUs: role === 'down' ? state.role.atUs[lastIndexUntil(state.role.atUs, atUs)] : undefined,
      writeUs,
      cpu: valueAt(state.cpu, atUs),
      timerLeftUs: timerEndUs === 0 ? undefined : Math.max(0, timerEndUs - countedUs),
    };
  }

  /** The duration of each member's longest write in flight. */
  private writesAt(atUs: number): readonly number[] {
    const { members, disks } = this.recording;
    const writes = members.map(() => 0);
    for (const row of this.disks.at(atUs)) {
      const member = disks.member[row]!;
      writes[member] = Math.max(writes[member]!, disks.endedUs[row]! - disks.begunUs[row]!);
    }
    return writes;
  }
}

function termOfEntry({ logTerms }: MemberStates, index: number, atUs: number): number {
  let row = lastIndexUntil(logTerms.atUs, atUs);
  while (row >= 0 && logTerms.index[row]! > index) row--;
  return logTerms.term[row] ?? 0;
}

/**
 * The longest possible election timeout of any member. All timers are drawn as rings on this scale, so that they can be
 * compared.
 */
export function fullRingUs({ cluster }: ResolvedScenario): number {
  return Math.max(
    ...cluster.members.map(({ raft }) =>
      raft.electionTimer === 'ticks' ? 2 * raft.electionTimeoutUs : raft.electionTimeoutMaxUs,
    ),
  );
}

/** A fault that acts on a member for a while. */
export interface Condition {
  /** Index into `Recording.members`. */
  readonly member: number;
  /** Name of the fault: `slow-disk`. */
  readonly fault: string;
  readonly effect: FaultEffect;
  /** The index of the member at the other end of a link; -1 if there is none. */
  readonly peer: number;
  /** If the fault splits the cluster: the indexes of the members and clients on the other side. */
  readonly otherSide?: { readonly members: readonly number[]; readonly clients: readonly number[] };
  /** The members and clients whose messages the fault may delay. */
  readonly senders: NonNullable<Condition['otherSide']>;
  /** The label for the affected member, such as `writes slowly`. */
  readonly text: string;
  readonly fromUs: number;
  readonly toUs: number;
}

/** Turns host names into indexes of members and clients. Clients' hosts are called `client1`, `client2` and so on. */
function hostIndexes(hosts: readonly string[], members: readonly string[]): NonNullable<Condition['otherSide']> {
  const clients = hosts.filter((host) => !members.includes(host));
  return {
    members: [...members.keys()].filter((i) => hosts.includes(members[i]!)),
    clients: clients.map((host) => Number(host.slice('client'.length)) - 1),
  };
}

/** All faults of a run that last, in injection order. */
function conditionsOf({ moments, members, endUs }: Recording): readonly Condition[] {
  const spans = faultSpans(moments);
  return spans.flatMap((span, i) => {
    const { fault, form, effect, member, peer = '', unreachable, fromUs } = span;
    // Of the faults that are over at once, only those that take the member out of the cluster leave something to show.
    if (span.toUs === fromUs || (isOverAtOnce(span) && form === 'add')) return [];
    const next = isOverAtOnce(span) ? spans.slice(i + 1).find((later) => later.member === member) : undefined;
    return {
      member: members.indexOf(member),
      fault,
      effect,
      peer: members.indexOf(peer),
      ...(unreachable && { otherSide: hostIndexes(unreachable, members) }),
      senders: hostIndexes(hostsOf(span), members),
      text: wordsOfFault({ fault, form, member, ...(span.link && { link: span.link }) }).mark,
      fromUs,
      toUs: Math.min(next?.fromUs ?? span.toUs, endUs + 1),
    };
  });
}

/** A message that is in flight, or was just lost, at one moment. */
export interface Flight {
  readonly way: Way;
  /** 0 at its sender, 1 at its receiver. */
  readonly progress: number;
  /** The progress at the start of the motion trail. */
  readonly before: number;
  /** How long the whole way takes, µs. */
  readonly travelUs: number;
  readonly isLost: boolean;
  /** Whether it waits half-way, as it does while the network is cut. */
  readonly isHeldUp: boolean;
}

/** The time to draw, and the earlier time at which motion trails start. */
interface FrameTime {
  readonly atUs: number;
  readonly sinceUs: number;
}

/** A message that takes this many times as long as usual is held up on its way. */
const HELD_UP_FACTOR = 3;

function flightAt(way: Way, { atUs, sinceUs }: FrameTime): Flight {
  const travelUs = way.arrivedUs - way.sentUs;
  const progress = progressAt(way, atUs);
  return {
    way,
    progress,
    before: progressAt(way, sinceUs),
    travelUs: Number.isNaN(travelUs) ? way.usualUs : travelUs,
    isLost: atUs >= way.lostUs,
    isHeldUp: progress === 0.5 && atUs - way.sentUs > way.usualUs,
  };
}

/**
 * A message's progress, 0..1. If it is held up, it waits halfway, and covers the rest at its usual speed just before it
 * arrives.
 */
function progressAt({ sentUs, arrivedUs, usualUs }: Way, atUs: number): number {
  if (atUs <= sentUs) return 0;
  if (atUs >= arrivedUs) return 1;
  const travelUs = arrivedUs - sentUs;
  if (travelUs <= HELD_UP_FACTOR * usualUs) return (atUs - sentUs) / travelUs;
  const leftUs = arrivedUs - atUs;
  return leftUs < usualUs / 2 ? 1 - leftUs / usualUs : Math.min(0.5, (atUs - sentUs) / usualUs);
}
