/*
 * Tells a relapse from a *straggler*: one of the rare slow requests that a healthy cluster has too, after a lost packet or a slow fsync.
 * impact.ts leaves the stragglers out when it measures the time to recover, which would otherwise grow with the length of the run.
 *
 * A request is *bad* if it fails, gets no response, or is much slower than in the *baseline*, a run without faults.
 *
 * Example: the last fault ends at 9 s, and the only bad request after that takes 150 ms at 42 s. That request is a straggler.
 */

import { dueUsOf } from '../measuring/usual-latency.js';
import { type DrillBaseline, isBad } from './baseline.js';
import type { SeenRequest } from './request-log.js';

/** Stragglers follow at least this long a time without a bad request. */
const MIN_CALM_US = 4_000_000;
/** The share of slow requests that a healthy cluster may have. The baseline itself has up to 1 %. */
const MAX_STRAGGLER_RATIO = 0.02;

/**
 * Leaves out the slow requests that follow a calm time after the last fault, if they are rare and no request fails.
 *
 * @param healedUs when the last fault began or ended
 */
export function withoutStragglers(
  requests: readonly SeenRequest[],
  healedUs: number,
  baseline: DrillBaseline,
): readonly SeenRequest[] {
  const inOrder = requests.toSorted((a, b) => dueUsOf(a) - dueUsOf(b));
  const bad = inOrder.filter((request) => isBad(request, baseline));
  const lastFailure = bad.findLastIndex(({ outcome }) => outcome !== 'succeeded');

  // Find the first calm time after which the bad requests are rare, and all succeed.
  let calmFromUs = healedUs;
  for (const [i, request] of bad.entries()) {
    if (i > lastFailure && dueUsOf(request) - calmFromUs >= MIN_CALM_US) {
      const sinceCalm = inOrder.length - inOrder.findIndex((each) => dueUsOf(each) >= calmFromUs);
      if (bad.length - i <= MAX_STRAGGLER_RATIO * sinceCalm) {
        const stragglers = new Set(bad.slice(i));
        return requests.filter((each) => !stragglers.has(each));
      }
    }
    calmFromUs = Math.max(calmFromUs, request.endedUs);
  }
  return requests;
}
