import { sum } from 'd3-array';
import { valueAt } from '../../run/recording/lookup.js';
import { type Recording, ROLES } from '../../run/recording/recording.js';
import { type Stage, type StageName, stagesOf } from '../../run/recording/stages.js';
import { sentences } from '../../words/list.js';
import * as say from '../words/why-words.js';
import { silencedAt } from './blocked-writes.js';
import { whyLong, whyUnanswered } from './held-up.js';
import { isThroughLeader, type Route } from './routes.js';

/** One line of a waterfall. */
interface StageRow extends Stage {
  readonly text: string;
  /** How long a normal request of the same kind spends on this, µs. */
  readonly usualUs: number;
  /** Whether this is why the request took longer than others. */
  readonly isUnusual: boolean;
}

/** Why a request took as long as it did, beside a normal one. */
interface RequestStory {
  /** `A write through m2 took 1.4 s.` */
  readonly title: string;
  readonly reason: string;
  /** Stages that take next to no time are left out. */
  readonly rows: readonly StageRow[];
  readonly issuedUs: number;
  readonly tookUs: number;
  /** The median of the same kind and way; undefined if none succeeded. */
  readonly usualUs: number | undefined;
}

/** Stages shorter than this share of the wait are not shown. */
const MIN_SHARE = 0.01;
/** A request counts as slow at this multiple of the usual latency. */
const SLOW = 1.25;

const NOUNS: Readonly<Record<string, string>> = { read: 'read', 'stale read': 'stale read' };

export function requestStory(recording: Recording, routes: readonly Route[], row: number): RequestStory {
  const { requests, members } = recording;
  const { columns, kinds } = requests;
  const kind = kinds[columns.kind[row]!]!;
  const throughLeader = isThroughLeader(recording, row);
  const route = usualRoute(routes, { kind, isThroughLeader: throughLeader });
  const stages = stagesOf(recording, row);
  const usual = route === undefined ? [] : stagesOf(recording, route.typicalRow);
  const usualOf = (name: StageName): number => durationOf(usual.filter((stage) => stage.name === name));
  const issuedUs = columns.issuedUs[row]!;
  const tookUs = durationOf(stages);
  const unusual = [...stages].sort((a, b) => excess(b, usualOf) - excess(a, usualOf))[0]!;
  const isSlow = route === undefined || tookUs > SLOW * route.medianUs;
  const member = members[columns.member[row]!];
  const noun = NOUNS[kind] ?? 'write';
  const outcome = columns.error[row] === -1 ? 'answered' : Number.isNaN(columns.endedUs[row]!) ? 'waiting' : 'failed';
  const answeredText = (): string => {
    if (!isSlow) return say.isNormal(noun, route.isThroughLeader);
    const stage = say.stageTook(stageText(unusual, members), durationOf([unusual]), usualOf(unusual.name));
    return whyLong(recording, row, unusual, stage);
  };
  return {
    title: say.title(noun, member, outcome, tookUs),
    reason:
      outcome === 'answered'
        ? answeredText()
        : sentences(failureText(recording, row), outcome === 'waiting' ? say.stillWaiting() : ''),
    rows: stages
      .filter((stage) => durationOf([stage]) >= MIN_SHARE * tookUs)
      .map((stage) => ({
        ...stage,
        text: stageText(stage, members),
        usualUs: usualOf(stage.name),
        isUnusual: isSlow && stage === unusual,
      })),
    issuedUs,
    tookUs,
    usualUs: route?.medianUs,
  };
}

/** A route that is this much slower than the fastest is abnormal: a follower takes only 5/3 of the leader's time. */
const TROUBLED = 4;

/** What is normal for requests of this kind: those that took the same way, unless all of them were affected. */
function usualRoute(routes: readonly Route[], way: Pick<Route, 'kind' | 'isThroughLeader'>): Route | undefined {
  const known = routes.filter(({ kind }) => kind === way.kind).sort((a, b) => a.medianUs - b.medianUs);
  const same = known.find(({ isThroughLeader }) => isThroughLeader === way.isThroughLeader);
  const [best] = known;
  return same !== undefined && same.medianUs > TROUBLED * best!.medianUs ? best : (same ?? best);
}

/** Why nothing came back; undefined if that is not known of a request that still waits. */
function failureText(recording: Recording, row: number): string | undefined {
  const { requests, members, states } = recording;
  const { member, receivedUs, begunUs, proposedUs, error, endedUs } = requests.columns;
  const name = members[member[row]!];
  if (name === undefined) return say.foundNoMember();
  const ending = Number.isNaN(endedUs[row]!) ? undefined : say.endedWith(requests.errors[error[row]!]!);
  const leader = ending === undefined ? undefined : forwardedTo(recording, row);
  const roleOf = (place: number, atUs: number) => ROLES[valueAt(states[place]!.role, atUs)];
  // A leader that still leads when the client gives up may only be slow.
  const isGone = (place: number): boolean =>
    roleOf(place, endedUs[row]!) !== 'leader' ||
    valueAt(states[place]!.term, endedUs[row]!) !== valueAt(states[place]!.term, proposedUs[row]!) ||
    silencedAt(recording, (proposedUs[row]! + endedUs[row]!) / 2).includes(members[place]!) ||
    silencedAt(recording, proposedUs[row]!).includes(members[place]!);
  if (leader !== undefined && isGone(leader) && !silencedAt(recording, proposedUs[row]!).includes(name)) {
    return say.passedOn(name, members[leader]!, roleOf(leader, proposedUs[row]!) === 'down');
  }
  const isIgnored = !Number.isNaN(receivedUs[row]!) && Number.isNaN(begunUs[row]!);
  return whyUnanswered(recording, row) ?? (isIgnored ? say.neverBegun(name) : ending);
}

/** The member that a follower passed a write on to, if it had not become an entry by the time that its client gave up. */
function forwardedTo({ states, requests }: Recording, row: number): number | undefined {
  const { member, proposedUs, endedUs, entry } = requests.columns;
  const number = member[row]!;
  if (Number.isNaN(proposedUs[row]!)) return undefined;
  // A proposal that is queued in a connection may arrive after the client has timed out.
  const untilUs = Number.isNaN(endedUs[row]!) ? Number.POSITIVE_INFINITY : endedUs[row]!;
  // If its own member died, the client learned of that and did not wait for the leader.
  if (ROLES[valueAt(states[number]!.role, untilUs)] === 'down') return undefined;
  if (states.some(({ stored }) => valueAt(stored, untilUs) >= entry[row]!)) return undefined;
  const to = valueAt(states[number]!.leader, proposedUs[row]!, -1);
  return to === -1 || to === number ? undefined : to;
}

function excess(stage: Stage, usualOf: (name: StageName) => number): number {
  return durationOf([stage]) - usualOf(stage.name);
}

function durationOf(stages: readonly Stage[]): number {
  return sum(stages, ({ fromUs, toUs }) => toUs - fromUs);
}

/** What happens in a stage, so that both "... took 15 ms" and a label can be made of it. */
function stageText({ name, member }: Stage, members: readonly string[]): string {
  const m = member === undefined ? 'the client' : members[member]!;
  switch (name) {
    case 'client':
      return 'picking a member that responds';
    case 'request':
      return `sending the request to ${m}`;
    case 'queue':
      return `waiting for ${m}'s CPU`;
    case 'round':
      return 'waiting for earlier reads';
    case 'forward':
      return `forwarding it to ${m}`;
    case 'election':
      return 'waiting for a new leader';
    case 'prepare':
      return `waiting at ${m}`;
    case 'copy':
      return `replicating it to ${m}`;
    case 'disk':
      return `writing it to ${m}'s WAL`;
    case 'ask':
      return `the leader's heartbeat to ${m}`;
    case 'confirm':
      return `the acknowledgement to ${m}`;
    case 'commit':
      return `waiting for a quorum at ${m}`;
    case 'tell':
      return `the leader's confirmation to ${m}`;
    case 'execute':
      return `executing it at ${m}`;
    case 'answer':
      return 'the response to the client';
    case 'nothing':
      return 'waiting without a response';
  }
}
