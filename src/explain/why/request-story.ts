/*
 * Explains one request of a recorded run: a waterfall of its *stages* (such as forwarding or the WAL write), and why it was
 * slow or failed. It is compared with the median request of its *route*: the successful requests of the same kind that also
 * went through the leader, or also through a follower, in the same run without faults. `say` has the sentence templates.
 */

import { sum } from 'd3-array';
import { valueAt } from '../../run/recording/lookup.js';
import { type Recording, ROLES } from '../../run/recording/recording.js';
import { sentences } from '../../words/list.js';
import * as say from '../words/why-words.js';
import { disabledVotersAt } from './blocked-writes.js';
import { whyLong, whyUnanswered } from './held-up.js';
import { nounOfRequest } from './request-noun.js';
import { isThroughLeader, type Route, type UsualRun } from './routes.js';
import { type Wait, type WaitName, waitsOf } from './waits.js';

/** One line of a waterfall. */
interface StageRow extends Wait {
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
  /** The median latency of the route that the request is compared with; undefined if no request of its kind succeeded. */
  readonly usualUs: number | undefined;
}

/** Stages shorter than this share of the wait are not shown. */
const MIN_STAGE_RATIO = 0.01;
/** A request counts as slow at this multiple of the usual latency. */
const SLOW_FACTOR = 1.25;

/**
 * Explains one row of the recording's request table. There, a step that never happened has the time NaN, and error -1 is
 * success.
 *
 * @param usual undefined if it is not known what is normal
 */
export function requestStory(recording: Recording, row: number, usual: UsualRun | undefined): RequestStory {
  const { requests, members } = recording;
  const { columns, kinds } = requests;
  const kind = kinds[columns.kind[row]!]!;
  const throughLeader = isThroughLeader(recording, row);
  const route = usual && usualRoute(usual.routes, { kind, isThroughLeader: throughLeader });
  const stages = waitsOf(recording, row);
  const typicalStages = route === undefined ? [] : waitsOf(usual!.recording, route.typicalRow);
  const usualUsOf = (name: WaitName): number => totalUs(typicalStages.filter((stage) => stage.name === name));
  const issuedUs = columns.issuedUs[row]!;
  const tookUs = totalUs(stages);
  const mostDelayed = [...stages].sort((a, b) => excessUs(b, usualUsOf) - excessUs(a, usualUsOf))[0]!;
  const isSlow = route === undefined || tookUs > SLOW_FACTOR * route.medianUs;
  const member = members[columns.member[row]!];
  const noun = nounOfRequest(recording, row);
  const outcome = columns.error[row] === -1 ? 'answered' : Number.isNaN(columns.endedUs[row]!) ? 'waiting' : 'failed';
  const answeredText = (): string => {
    if (!isSlow) return say.isNormal(noun, route.isThroughLeader);
    const stage = say.stageTook(
      stageText(mostDelayed, members),
      totalUs([mostDelayed]),
      route && usualUsOf(mostDelayed.name),
    );
    return whyLong(recording, row, mostDelayed, stage);
  };
  return {
    title: say.title(noun, member, outcome, tookUs),
    reason:
      outcome === 'answered'
        ? answeredText()
        : sentences(failureText(recording, row), outcome === 'waiting' ? say.stillWaiting() : ''),
    rows: stages
      .filter((stage) => totalUs([stage]) >= MIN_STAGE_RATIO * tookUs)
      .map((stage) => ({
        ...stage,
        text: stageText(stage, members),
        usualUs: usualUsOf(stage.name),
        isUnusual: route !== undefined && isSlow && stage === mostDelayed,
      })),
    issuedUs,
    tookUs,
    usualUs: route?.medianUs,
  };
}

/** The route to compare with: the request's own, or else the other one of its kind. */
function usualRoute(routes: readonly Route[], way: Pick<Route, 'kind' | 'isThroughLeader'>): Route | undefined {
  const known = routes.filter(({ kind }) => kind === way.kind);
  return known.find(({ isThroughLeader }) => isThroughLeader === way.isThroughLeader) ?? known[0];
}

/** Why a request failed or got no response; undefined if it is still in flight and no cause was recorded. */
function failureText(recording: Recording, row: number): string | undefined {
  const { requests, members, states } = recording;
  const { member, receivedUs, begunUs, proposedUs, error, endedUs } = requests.columns;
  const name = members[member[row]!];
  if (name === undefined) return say.foundNoMember();
  const ending = Number.isNaN(endedUs[row]!) ? undefined : say.endedWith(requests.errors[error[row]!]!);
  const leader = ending === undefined ? undefined : forwardedTo(recording, row);
  const roleOf = (index: number, atUs: number) => ROLES[valueAt(states[index]!.role, atUs)];
  // A leader that still leads when the client gives up may only be slow.
  const isGone = (index: number): boolean =>
    roleOf(index, endedUs[row]!) !== 'leader' ||
    valueAt(states[index]!.term, endedUs[row]!) !== valueAt(states[index]!.term, proposedUs[row]!) ||
    disabledVotersAt(recording, (proposedUs[row]! + endedUs[row]!) / 2).includes(members[index]!) ||
    disabledVotersAt(recording, proposedUs[row]!).includes(members[index]!);
  if (leader !== undefined && isGone(leader) && !disabledVotersAt(recording, proposedUs[row]!).includes(name)) {
    return say.passedOn(name, members[leader]!, roleOf(leader, proposedUs[row]!) === 'down');
  }
  const isIgnored = !Number.isNaN(receivedUs[row]!) && Number.isNaN(begunUs[row]!);
  return whyUnanswered(recording, row) ?? (isIgnored ? say.neverBegun(name) : ending);
}

/** The member that a follower passed a write on to, if it had not become an entry by the time that its client gave up. */
function forwardedTo({ states, requests }: Recording, row: number): number | undefined {
  const { member, proposedUs, endedUs, entry } = requests.columns;
  const receiver = member[row]!;
  if (Number.isNaN(proposedUs[row]!)) return undefined;
  // A proposal that is queued in a connection may arrive after the client has timed out.
  const untilUs = Number.isNaN(endedUs[row]!) ? Number.POSITIVE_INFINITY : endedUs[row]!;
  // If its own member died, the client learned of that and did not wait for the leader.
  if (ROLES[valueAt(states[receiver]!.role, untilUs)] === 'down') return undefined;
  if (states.some(({ stored }) => valueAt(stored, untilUs) >= entry[row]!)) return undefined;
  const to = valueAt(states[receiver]!.leader, proposedUs[row]!, -1);
  return to === -1 || to === receiver ? undefined : to;
}

function excessUs(stage: Wait, usualUsOf: (name: WaitName) => number): number {
  return totalUs([stage]) - usualUsOf(stage.name);
}

function totalUs(stages: readonly Wait[]): number {
  return sum(stages, ({ fromUs, toUs }) => toUs - fromUs);
}

/** A stage as a noun phrase, which serves both as a label and as the subject of "... took 15 ms". */
function stageText({ name, member }: Wait, members: readonly string[]): string {
  const who = member === undefined ? 'the client' : members[member]!;
  switch (name) {
    case 'client':
      return 'waiting for a connection';
    case 'retry':
      return 'retrying';
    case 'unreceived':
      return `an attempt that never reached ${who}`;
    case 'dead-leader':
      return `waiting in vain for the leader ${who}`;
    case 'stopped':
      return `waiting while ${who} did not run`;
    case 'request':
      return `sending the request to ${who}`;
    case 'queue':
      return `waiting for ${who}'s CPU`;
    case 'round':
      return 'waiting for earlier reads';
    case 'forward':
      return `forwarding it to ${who}`;
    case 'election':
      return 'waiting for a new leader';
    case 'held':
    case 'prepare':
      return `waiting at ${who}`;
    case 'copy':
      return `replicating it to ${who}`;
    case 'disk':
      return `writing it to ${who}'s WAL`;
    case 'ask':
      return `the leader's heartbeat to ${who}`;
    case 'confirm':
      return `the acknowledgement to ${who}`;
    case 'commit':
      return `waiting for a quorum at ${who}`;
    case 'tell':
      return `the leader's confirmation to ${who}`;
    case 'execute':
      return `executing it at ${who}`;
    case 'answer':
      return 'the response to the client';
    case 'nothing':
      return 'waiting without a response';
  }
}
