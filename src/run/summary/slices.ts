/*
 * Condenses the requests of a run into *slices*. A slice covers the requests that were sent in one short interval: it counts the
 * failed and the unanswered requests, and has a latency histogram of the successful ones. Another histogram has the waits of
 * the other requests that were open at the end. The bins have the upper bounds `LATENCY_LIMITS_US`: 1 ms, 2 ms, 5 ms, 10 ms and so on.
 */

import { sum } from 'd3-array';
import { LATENCY_LIMITS_US, type Slice } from './summary.ts';

type GrowingSlice = { -readonly [Key in keyof Slice]: Slice[Key] } & { succeeded: number[]; open?: number[] };

const FIRST_SLICE_US = 100_000;
/** A longer run gets wider slices, so that its summary stays small. */
const MAX_SLICES = 4096;

/** Counts requests by the time at which they were sent. */
export class Slices {
  sliceUs = FIRST_SLICE_US;
  private slices = new Map<number, GrowingSlice>();

  add(sentUs: number, waitUs: number, outcome: 'succeeded' | 'failed' | 'unanswered' | 'unsent'): void {
    const slice = this.sliceAt(sentUs);
    slice.waitUs += waitUs;
    if (outcome === 'failed') slice.firstFailedUs = earlier(slice.firstFailedUs, Math.max(0, sentUs));

    // `longestUs` covers all outcomes, and `slowestUs` only the successes.
    if (waitUs > slice.longestUs) slice.longestUs = waitUs;
    if (outcome === 'unsent') slice.unsent = (slice.unsent ?? 0) + 1;
    if (outcome !== 'succeeded') slice[outcome === 'failed' ? 'failed' : 'unanswered']++;
    else {
      addToHistogram(slice.succeeded, waitUs);
      if (waitUs > slice.slowestUs) slice.slowestUs = waitUs;
    }
    while (this.slices.size > MAX_SLICES) this.widen();
  }

  /** Adds a request that is open at the end of the run, but not unanswered. Call this after the last `add`. */
  addOpen(sentUs: number, waitUs: number): void {
    const slice = this.sliceAt(sentUs);
    slice.longestUs = Math.max(slice.longestUs, waitUs);
    slice.open ??= [];
    addToHistogram(slice.open, waitUs);
  }

  finished(): readonly Slice[] {
    return [...this.slices.values()].sort((a, b) => a.atUs - b.atUs);
  }

  private sliceAt(sentUs: number): GrowingSlice {
    const number = Math.floor(Math.max(0, sentUs) / this.sliceUs);
    let slice = this.slices.get(number);
    if (slice === undefined) {
      const atUs = number * this.sliceUs;
      slice = {
        atUs,
        succeeded: [],
        failed: 0,
        firstFailedUs: undefined,
        unanswered: 0,
        unsent: undefined,
        waitUs: 0,
        longestUs: 0,
        slowestUs: 0,
      };
      this.slices.set(number, slice);
    }
    return slice;
  }

  /** Doubles the width of the slices by merging neighbours. */
  private widen(): void {
    const narrow = this.slices;
    this.slices = new Map();
    this.sliceUs *= 2;
    for (const part of narrow.values()) {
      const slice = this.sliceAt(part.atUs);
      slice.succeeded = addedCounts(slice.succeeded, part.succeeded);
      slice.failed += part.failed;
      if (part.firstFailedUs !== undefined) slice.firstFailedUs = earlier(slice.firstFailedUs, part.firstFailedUs);
      slice.unanswered += part.unanswered;
      if (part.unsent !== undefined) slice.unsent = (slice.unsent ?? 0) + part.unsent;
      slice.waitUs += part.waitUs;
      slice.longestUs = Math.max(slice.longestUs, part.longestUs);
      slice.slowestUs = Math.max(slice.slowestUs, part.slowestUs);
    }
  }
}

const earlier = (knownUs: number | undefined, us: number): number => Math.min(knownUs ?? us, us);

function addToHistogram(counts: number[], waitUs: number): void {
  let bin = 0;
  while (bin < LATENCY_LIMITS_US.length && waitUs > LATENCY_LIMITS_US[bin]!) bin++;
  while (counts.length <= bin) counts.push(0);
  counts[bin]!++;
}

function addedCounts(one: readonly number[], other: readonly number[]): number[] {
  return Array.from({ length: Math.max(one.length, other.length) }, (_, bin) => (one[bin] ?? 0) + (other[bin] ?? 0));
}

/** The number of requests with an outcome. It is 0 if a slice has only open ones. */
export function requestsIn({ succeeded, failed, unanswered }: Slice): number {
  return sum(succeeded) + failed + unanswered;
}

/** The number of operations that were still waiting for a caller when the run ended. */
export function unsentIn({ unsent = 0 }: Slice): number {
  return unsent;
}

/** The number of requests that were sent, and got no response. */
export function withoutResponseIn(slice: Slice): number {
  return slice.unanswered - unsentIn(slice);
}

/** The number of successful or open requests that took longer than `limitUs`, which must be one of `LATENCY_LIMITS_US`. */
export function slowIn(slice: Slice, limitUs: number): number {
  return countAbove(limitUs, slice.succeeded) + openSlowIn(slice, limitUs);
}

/** How many of `slowIn` were still open when the run ended. */
export function openSlowIn({ open = [] }: Slice, limitUs: number): number {
  return countAbove(limitUs, open);
}

function countAbove(limitUs: number, histogram: readonly number[]): number {
  return sum(histogram.slice(LATENCY_LIMITS_US.indexOf(limitUs) + 1));
}

/** A *stretch* is a series of slices with at least this many successful requests, or a fifth of the run's if that is fewer. */
const REQUESTS_PER_STRETCH = 40;

/**
 * The latency bin (an index into `LATENCY_LIMITS_US`) that holds the quantile `share` while the cluster is healthy.
 *
 * The run is cut into stretches, and the fastest 5 % of them count as healthy, whether or not a fault is active then.
 */
export function usualBin(slices: readonly Slice[], share: number): number {
  const size = Math.min(REQUESTS_PER_STRETCH, sum(slices, ({ succeeded }) => sum(succeeded)) / 5);

  // Find the bin of the quantile in each stretch.
  const bins: number[] = [];
  let counts: number[] = [];
  for (const { succeeded } of slices) {
    counts = addedCounts(counts, succeeded);
    const all = sum(counts);
    if (all === 0 || all < size) continue;
    let below = 0;
    bins.push(
      counts.findIndex((count) => {
        below += count;
        return below >= share * all;
      }),
    );
    counts = [];
  }
  const bin = bins.sort((a, b) => a - b)[Math.floor(bins.length / 20)] ?? 0;
  return Math.min(bin, LATENCY_LIMITS_US.length - 1);
}
