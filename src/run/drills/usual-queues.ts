/*
 * Keeps a failure from being charged with a queue that exists without it. A stream of a mixed workload queues its operations while
 * all its callers are busy. Drills and the metric `recovery` compare each queue with that of the *baseline*, a run without the failure.
 *
 * A stream is *overloaded* if its callers do not keep up even in the baseline. Its waits then grow by themselves, and any delay stays
 * in its queue for good. So its requests are timed from when they were sent, and only the length of its queue is compared.
 */

import { min } from 'd3-array';
import { groupBy } from '../../engine/index.js';
import { isUnanswered } from '../measuring/request-tracker.js';
import { dueUsOf, type SeenRequest } from '../measuring/usual-latency.js';
import type { RunTimes } from './request-log.js';

/** A stream's queue in the baseline. Plain data. */
interface UsualQueue {
  /** Its greatest length until the end of each second of the run. */
  readonly longest: readonly number[];
  readonly isOverloaded: boolean;
}

/** By the name of the stream. Streams that never queue are missing. */
export type UsualQueues = Readonly<Record<string, UsualQueue>>;

/** An overloaded stream's queue is never empty after this share of the stream's time. */
const FILLING_SHARE = 0.25;
/** A queue of up to this many times the baseline's length is put down to chance. The value is assumed, not measured. */
const USUAL_SPREAD = 1.5;

const queuedUsOf = (request: SeenRequest): number => request.sentUs - dueUsOf(request);

/** @param requests those of the baseline */
export function usualQueuesOf(requests: readonly SeenRequest[], times: RunTimes): UsualQueues {
  const queueing = [...groupBy(requests, ({ stream }) => stream)].filter(
    ([stream, own]) => stream !== undefined && own.some((request) => queuedUsOf(request) > 0),
  );
  return Object.fromEntries(queueing.map(([stream, own]) => [stream, usualQueueOf(own, times)]));
}

function usualQueueOf(requests: readonly SeenRequest[], { startUs, endUs }: RunTimes): UsualQueue {
  const waited = requests.filter((request) => queuedUsOf(request) > 0);
  const changes = waited
    .flatMap((request) => [
      { atUs: dueUsOf(request), by: 1 },
      { atUs: request.sentUs, by: -1 },
    ])
    .sort((a, b) => a.atUs - b.atUs);

  const longest: number[] = [];
  let [length, greatest, lastEmptyUs] = [0, 0, startUs];
  for (const { atUs, by } of changes) {
    while (startUs + 1e6 * (longest.length + 1) < atUs) longest.push(greatest);
    if (length === 0) lastEmptyUs = atUs;
    length += by;
    greatest = Math.max(greatest, length);
  }
  while (startUs + 1e6 * longest.length < endUs) longest.push(greatest);

  const firstUs = min(requests, dueUsOf)!;
  const lastUs = requests.reduce((latest, { sentUs }) => Math.max(latest, sentUs), firstUs);
  const staysFilled = lastEmptyUs - firstUs <= FILLING_SHARE * (lastUs - firstUs);
  return { longest, isOverloaded: staysFilled && waited.some((each) => isUnanswered(queuedUsOf(each), undefined)) };
}

/** The requests of a run, without the queued operations and the waits that the baseline has too. Their order is kept. */
export function withoutUsualQueues(
  requests: readonly SeenRequest[],
  queues: UsualQueues | undefined,
  { startUs, endUs }: RunTimes,
): readonly SeenRequest[] {
  let charged = requests;
  for (const [name, queue] of Object.entries(queues ?? {})) {
    const unanswered = requests.filter(({ stream, outcome }) => stream === name && outcome === 'unanswered');
    const queued = unanswered.filter(({ isQueued }) => isQueued);
    const usualLength = usualLengthAt(queue, (endUs - startUs) / 1e6);
    // A queue behind a request that hangs is never as usual, however long the baseline's is.
    const hasHangingCaller = queued.length < unanswered.length;
    const isUsual = !hasHangingCaller && queued.length <= USUAL_SPREAD * usualLength;
    const excused = new Set(isUsual ? queued : queued.slice(0, Math.min(usualLength, queued.length - 1)));

    charged = charged.filter((request) => !excused.has(request));
    if (queue.isOverloaded) charged = charged.map((each) => (each.stream === name ? timedFromSending(each) : each));
  }
  return charged;
}

/** A drill may run for longer than its baseline. An overloaded stream's queue then goes on growing at the same rate. */
function usualLengthAt({ longest, isOverloaded }: UsualQueue, sec: number): number {
  const growth = isOverloaded ? Math.max(1, sec / longest.length) : 1;
  return Math.round(growth * (longest[Math.min(Math.ceil(sec), longest.length) - 1] ?? 0));
}

function timedFromSending(request: SeenRequest): SeenRequest {
  return request.isQueued ? request : { ...request, dueUs: request.sentUs };
}
