/* The points in time that the player's "one event back" and "one event forward" buttons step through. */
import { lastIndexUntil } from '../../run/recording/lookup.ts';
import type { Recording } from '../../run/recording/recording.ts';
import { isHeartbeat } from './message-words.ts';

/**
 * The moments at which something visible happens: a message or a request leaves or arrives, or a member changes.
 *
 * Heartbeats are skipped, since they would dominate the steps.
 */
export class EventTimes {
  private readonly timesUs: Float64Array;

  constructor({ startUs, endUs, moments, messages, requests }: Recording) {
    const { type, sentUs, arrivedUs, droppedUs } = messages.columns;
    const isHeartbeatType = messages.types.map(isHeartbeat);
    const { issuedUs, receivedUs, endedUs } = requests.columns;
    const times = new Float64Array(3 * sentUs.length + 3 * issuedUs.length + moments.length + 2);
    let count = 0;
    const add = (atUs: number): void => {
      // This also skips NaN, which marks something that never happened.
      if (atUs >= startUs && atUs <= endUs) times[count++] = atUs;
    };
    for (let row = 0; row < sentUs.length; row++) {
      if (isHeartbeatType[type[row]!]) continue;
      add(sentUs[row]!);
      add(arrivedUs[row]!);
      add(droppedUs[row]!);
    }
    for (const column of [issuedUs, receivedUs, endedUs]) column.forEach(add);
    for (const { atUs } of moments) add(atUs);
    add(startUs);
    add(endUs);

    // Sort, and remove duplicates in place.
    const sorted = times.subarray(0, count).sort();
    let kept = 0;
    for (const atUs of sorted) if (kept === 0 || atUs > sorted[kept - 1]!) sorted[kept++] = atUs;
    this.timesUs = sorted.slice(0, kept);
  }

  /** The first event after this time; the last event of the run if there is none. */
  after(atUs: number): number {
    const { timesUs } = this;
    return timesUs[Math.min(timesUs.length - 1, lastIndexUntil(timesUs, atUs) + 1)]!;
  }

  /** The last event before this time; the first event of the run if there is none. */
  before(atUs: number): number {
    const { timesUs } = this;
    const last = lastIndexUntil(timesUs, atUs);
    return timesUs[Math.max(0, timesUs[last] === atUs ? last - 1 : last)]!;
  }
}
