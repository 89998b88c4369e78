/*
 * Describes one request of a recorded run: a waterfall of what held while each of its attempts waited (waits.ts), and the faults that
 * were in force meanwhile. It names no cause, since a recording shows only what coincided.
 *
 * The request is compared with the median request of its *route*: the successful requests of the same kind that also went through
 * the leader, or also through a follower, in the same run without faults.
 */

import { greatest, groups, rollup, sum } from 'd3-array';
import type { Attempt } from '../../run/recording/attempts.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { durationText } from '../../words/duration.ts';
import { type FaultRow, faultsDuring } from './faults-during.ts';
import { nounOfRequest } from './request-noun.ts';
import { isThroughLeader, type Route, type UsualRun } from './routes.ts';
import type { Wait } from './wait-chain.ts';
import { messageNoun, waitText } from './wait-text.ts';
import { followAttempts } from './waits.ts';

/** One line of a waterfall: all waits of an attempt with the same fact. */
export interface WaitRow {
  readonly text: string;
  readonly waits: readonly Wait[];
  readonly us: number;
  /** How long the same fact holds for a normal request, at any member; undefined if that is not known. */
  readonly usualUs: number | undefined;
}

interface AttemptRows {
  /** `Attempt 2, a hedge, sent to m1 after 20 ms: succeeded`; undefined if the request had only one attempt. */
  readonly heading: string | undefined;
  readonly rows: readonly WaitRow[];
}

/** Where a request's time went, beside a normal request. */
export interface RequestStory {
  /** `A write through m2 took 1.4 s.` */
  readonly title: string;
  /** The request's error, or that it was still open, or that its latency is normal; otherwise empty. */
  readonly outcome: string;
  /** Their rows add up to `tookUs`. */
  readonly attempts: readonly AttemptRows[];
  readonly faults: readonly FaultRow[];
  readonly issuedUs: number;
  readonly tookUs: number;
  /** The median latency of the route that the request is compared with; undefined if no request of its kind succeeded. */
  readonly usualUs: number | undefined;
}

/** Waits that add up to less than this share of the latency share one row. */
const MIN_ROW_RATIO = 0.01;
const SHORT_WAITS = 'shorter waits';
/** A request counts as slow at this multiple of the usual latency. */
const SLOW_FACTOR = 1.25;

/**
 * Describes one row of the recording's request table. There, a step that never happened has the time NaN, and error -1 is
 * success.
 *
 * @param usual undefined if it is not known what is normal
 */
export function requestStory(recording: Recording, row: number, usual: UsualRun | undefined): RequestStory {
  const { columns, kinds } = recording.requests;
  const followed = followAttempts(recording, row);
  const attempts = followed.flatMap(({ attempt }) => attempt ?? []);
  const waits = followed.flatMap((each) => each.waits);
  const tookUs = totalUs(waits);
  const issuedUs = columns.issuedUs[row]!;

  // Compare with a normal request.
  const way = { kind: kinds[columns.kind[row]!]!, isThroughLeader: isThroughLeader(recording, row) };
  const route = usual && usualRoute(usual.routes, way);
  const typicalWaits = route && followAttempts(usual!.recording, route.typicalRow).flatMap((each) => each.waits);
  const usualUsBySort = typicalWaits && rollup(typicalWaits, totalUs, (wait) => sortOf(usual!.recording, wait));

  // Make the rows.
  const usByText = rollup(waits, totalUs, (wait) => waitText(recording, wait));
  const isShort = (text: string): boolean => usByText.get(text)! < MIN_ROW_RATIO * tookUs;
  const rowsOf = (own: readonly Wait[]): readonly WaitRow[] =>
    groups(own, (wait) => (isShort(waitText(recording, wait)) ? SHORT_WAITS : waitText(recording, wait)))
      .map(([text, alike]) => ({
        text,
        waits: alike,
        us: totalUs(alike),
        usualUs: text === SHORT_WAITS ? undefined : usualUsBySort?.get(sortOf(recording, alike[0]!)),
      }))
      .sort((a, b) => placeOf(a) - placeOf(b));

  return {
    ...headingOf(recording, row, { tookUs, route }),
    attempts: followed.map((each, i) => ({
      heading: attempts.length > 1 ? `Attempt ${i + 1}${attemptText(recording, row, attempts[i]!)}` : undefined,
      rows: rowsOf(each.waits),
    })),
    faults: faultsDuring(recording, { fromUs: issuedUs, toUs: issuedUs + tookUs }),
    issuedUs,
    tookUs,
    usualUs: route?.medianUs,
  };
}

function headingOf(
  recording: Recording,
  row: number,
  { tookUs, route }: { readonly tookUs: number; readonly route: Route | undefined },
): Pick<RequestStory, 'title' | 'outcome'> {
  const { columns, errors } = recording.requests;
  const noun = nounOfRequest(recording, row);
  const member = recording.members[columns.member[row]!];
  const title = (verb: string): string =>
    `A ${noun}${member === undefined ? '' : ` through ${member}`} ${verb} ${durationText(tookUs)}.`;
  if (Number.isNaN(columns.endedUs[row]!))
    return { title: title('was still open after'), outcome: 'The run ended before the request did.' };
  if (columns.error[row] !== -1)
    return { title: title('failed after'), outcome: `It ended with "${errors[columns.error[row]!]}".` };
  if (route === undefined || tookUs > SLOW_FACTOR * route.medianUs) return { title: title('took'), outcome: '' };
  const way = route.isThroughLeader ? 'the leader' : 'a follower';
  return { title: title('took'), outcome: `That is normal for a ${noun} through ${way}.` };
}

/** The route to compare with: the request's own, or else the other one of its kind. */
function usualRoute(routes: readonly Route[], way: Pick<Route, 'kind' | 'isThroughLeader'>): Route | undefined {
  const known = routes.filter(({ kind }) => kind === way.kind);
  return known.find(({ isThroughLeader }) => isThroughLeader === way.isThroughLeader) ?? known[0];
}

/** A key that is equal for waits that differ only in their members. */
function sortOf(recording: Recording, { name, message }: Wait): string {
  return message === undefined ? name : `${name} ${messageNoun(recording, message)}`;
}

/** Rows are in the order of their longest waits. */
function placeOf({ text, waits }: WaitRow): number {
  return text === SHORT_WAITS ? Number.MAX_VALUE : greatest(waits, (wait) => totalUs([wait]))!.fromUs;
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
