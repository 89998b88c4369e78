/*
 * Explains one request of a recorded run: a waterfall of what each of its attempts waited for (waits.ts), and a sentence that
 * restates the largest rows. It is compared with the median request of its *route*: the successful requests of the same kind that
 * also went through the leader, or also through a follower, in the same run without faults. `say` has the sentence templates.
 */

import { greatest, groups, rollup, sum } from 'd3-array';
import type { Attempt } from '../../run/recording/attempts.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { durationText } from '../../words/duration.ts';
import { sentences } from '../../words/list.ts';
import * as say from '../words/why-words.ts';
import { nounOfRequest } from './request-noun.ts';
import { isThroughLeader, type Route, type UsualRun } from './routes.ts';
import { isLost, type Wait } from './wait-chain.ts';
import { messageNoun, waitText } from './wait-text.ts';
import { followAttempts } from './waits.ts';

/** One line of a waterfall: all waits of an attempt for the same thing. */
export interface WaitRow {
  readonly text: string;
  readonly waits: readonly Wait[];
  readonly us: number;
  /** How long a normal request waits for the like, at any member; undefined if that is not known. */
  readonly usualUs: number | undefined;
  /** Whether the sentence restates it. */
  readonly isLargest: boolean;
}

interface AttemptRows {
  /** `Attempt 2, a hedge, sent to m1 after 20 ms: succeeded`; undefined if the request had only one attempt. */
  readonly heading: string | undefined;
  readonly rows: readonly WaitRow[];
}

/** Why a request took as long as it did, beside a normal one. */
export interface RequestStory {
  /** `A write through m2 took 1.4 s.` */
  readonly title: string;
  readonly reason: string;
  /** Their rows add up to `tookUs`. */
  readonly attempts: readonly AttemptRows[];
  readonly issuedUs: number;
  readonly tookUs: number;
  /** The median latency of the route that the request is compared with; undefined if no request of its kind succeeded. */
  readonly usualUs: number | undefined;
}

/** Waits that add up to less than this share of the latency share one row. */
const MIN_ROW_RATIO = 0.01;
const SHORT_WAITS = 'shorter waits';
/** The sentence restates the rows that have at least this share of the largest, but no more than `MAX_RESTATED`. */
const RESTATED_RATIO = 0.2;
const MAX_RESTATED = 3;
/** A request counts as slow at this multiple of the usual latency. */
const SLOW_FACTOR = 1.25;

/**
 * Explains one row of the recording's request table. There, a step that never happened has the time NaN, and error -1 is
 * success.
 *
 * @param usual undefined if it is not known what is normal
 */
export function requestStory(recording: Recording, row: number, usual: UsualRun | undefined): RequestStory {
  const { columns, kinds, errors } = recording.requests;
  const followed = followAttempts(recording, row);
  const attempts = followed.flatMap(({ attempt }) => attempt ?? []);
  const waits = followed.flatMap((each) => each.waits);
  const tookUs = totalUs(waits);
  const noun = nounOfRequest(recording, row);
  const outcome = columns.error[row] === -1 ? 'answered' : Number.isNaN(columns.endedUs[row]!) ? 'waiting' : 'failed';

  // Compare with a normal request.
  const way = { kind: kinds[columns.kind[row]!]!, isThroughLeader: isThroughLeader(recording, row) };
  const route = usual && usualRoute(usual.routes, way);
  const typicalWaits = route && followAttempts(usual!.recording, route.typicalRow).flatMap((each) => each.waits);
  const usualUsBySort = typicalWaits && rollup(typicalWaits, totalUs, (wait) => sortOf(usual!.recording, wait));
  const isNormal = outcome === 'answered' && route !== undefined && tookUs <= SLOW_FACTOR * route.medianUs;

  // Make the rows.
  const usByText = rollup(waits, totalUs, (wait) => waitText(recording, wait));
  const largest = isNormal ? [] : largestOf(usByText);
  const isShort = (text: string): boolean =>
    usByText.get(text)! < MIN_ROW_RATIO * tookUs && !largest.some((each) => each.text === text);
  const rowsOf = (own: readonly Wait[]): readonly WaitRow[] =>
    groups(own, (wait) => (isShort(waitText(recording, wait)) ? SHORT_WAITS : waitText(recording, wait)))
      .map(([text, alike]) => ({
        text,
        waits: alike,
        us: totalUs(alike),
        usualUs: text === SHORT_WAITS ? undefined : usualUsBySort?.get(sortOf(recording, alike[0]!)),
        isLargest: largest.some((each) => each.text === text),
      }))
      .sort((a, b) => placeOf(a) - placeOf(b));

  const isProposalLost = waits.some(({ name, message }) => name === 'message' && isLostProposal(recording, message!));
  return {
    title: say.title(noun, recording.members[columns.member[row]!], outcome, tookUs),
    reason: sentences(
      attemptsText(recording, attempts, outcome === 'answered'),
      isNormal
        ? say.isNormal(noun, route.isThroughLeader)
        : largest.length > 0
          ? say.waitedFor(attempts.length > 1 ? `The ${noun}` : 'It', largest)
          : '',
      isProposalLost ? say.proposalNotRepeated() : '',
      outcome === 'failed' ? say.endedWith(errors[columns.error[row]!]!) : '',
      outcome === 'waiting' ? say.stillWaiting() : '',
    ),
    attempts: followed.map((each, i) => ({
      heading: attempts.length > 1 ? `Attempt ${i + 1}${attemptText(recording, row, attempts[i]!)}` : undefined,
      rows: rowsOf(each.waits),
    })),
    issuedUs: columns.issuedUs[row]!,
    tookUs,
    usualUs: route?.medianUs,
  };
}

/** The route to compare with: the request's own, or else the other one of its kind. */
function usualRoute(routes: readonly Route[], way: Pick<Route, 'kind' | 'isThroughLeader'>): Route | undefined {
  const known = routes.filter(({ kind }) => kind === way.kind);
  return known.find(({ isThroughLeader }) => isThroughLeader === way.isThroughLeader) ?? known[0];
}

/** A key that is equal for waits that differ only in their members. */
function sortOf(recording: Recording, { name, message }: Wait): string {
  return name === 'message' ? messageNoun(recording, message!) : name;
}

function largestOf(usByText: ReadonlyMap<string, number>): readonly Pick<WaitRow, 'text' | 'us'>[] {
  const largest: Pick<WaitRow, 'text' | 'us'>[] = [];
  for (const [text, us] of [...usByText].sort((a, b) => b[1] - a[1]).slice(0, MAX_RESTATED)) {
    if (us >= RESTATED_RATIO * (largest[0]?.us ?? 0)) largest.push({ text, us });
  }
  return largest;
}

/** Rows are in the order of their longest waits. */
function placeOf({ text, waits }: WaitRow): number {
  return text === SHORT_WAITS ? Number.MAX_VALUE : greatest(waits, (wait) => totalUs([wait]))!.fromUs;
}

function isLostProposal(recording: Recording, row: number): boolean {
  const { columns, types } = recording.messages;
  return types[columns.type[row]!] === 'MsgProp' && isLost(recording, row);
}

/** Says that the client hedged or retried; empty if it did neither. */
function attemptsText({ members }: Recording, attempts: readonly Attempt[], isAnswered: boolean): string {
  const [first, ...others] = attempts;
  if (first === undefined || others.length === 0) return '';
  if (first.failedUs <= others[0]!.sentUs || others.some(({ isHedge }) => isHedge === 0))
    return say.retried(attempts.length);
  const responder = isAnswered ? members[attempts.find(({ isDeciding }) => isDeciding)!.member] : undefined;
  const asked = [...new Set(others.map(({ member }) => members[member]!))];
  return say.hedged(members[first.member]!, others[0]!.sentUs - first.sentUs, asked, responder);
}

/** `, a hedge, sent to m1 after 20 ms: succeeded` */
function attemptText({ requests, members }: Recording, row: number, attempt: Attempt): string {
  const { issuedUs, error } = requests.columns;
  const afterUs = attempt.sentUs - issuedUs[row]!;
  const sent = `${attempt.isHedge ? ', a hedge' : ''}, sent to ${members[attempt.member]}${afterUs > 0 ? ` after ${durationText(afterUs)}` : ''}`;
  if (attempt.failure >= 0) return `${sent}: "${requests.errors[attempt.failure]}"`;
  if (error[row] !== -1) return `${sent}: no response`;
  return `${sent}: ${attempt.isDeciding ? 'succeeded' : 'cancelled'}`;
}

function totalUs(waits: readonly Wait[]): number {
  return sum(waits, ({ fromUs, toUs }) => toUs - fromUs);
}
