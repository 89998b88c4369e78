/*
 * Decides for how long a *drill*, a run with a standard failure such as a leader crash, goes on after the failure. "Watching"
 * here means observing the run, and has nothing to do with etcd's watches.
 */

import { latencyQuantilesOf } from '../../run/impact/baseline.ts';
import type { DrillImpact } from '../../run/impact/impact.ts';
import type { SeenRequest } from '../../run/impact/request-log.ts';

/** For how long a recovery must have lasted before the run may end. */
export const CALM_US = 5_000_000;
/**
 * A cluster without errors is in a new steady state if the median latencies of two successive periods differ by at most `ratio`.
 */
const STEADY = { periodUs: 15_000_000, ratio: 0.1 } as const;

/**
 * Whether more of a run would show nothing new: the cluster has recovered, or works at another latency for good, as with a leader
 * in another region.
 *
 * @param requests all so far, including those that are unanswered
 */
export function hasSettled(impact: DrillImpact, requests: readonly SeenRequest[], nowUs: number): boolean {
  // Go on while Kubernetes lacks its controller manager or scheduler, or a request hangs.
  if (impact.isStillAbsent || requests.some(({ outcome }) => outcome === 'unanswered')) return false;
  // It is no use waiting for an overloaded stream to catch up.
  const calmSinceSec = impact.hasOverloadedStream ? impact.troubleSec : impact.recoverySec;
  if (calmSinceSec !== undefined) return 1e6 * (impact.watchedSec - calmSinceSec) >= CALM_US;

  // Without a recovery, look for a new steady state.
  const { periodUs, ratio } = STEADY;
  if (1e6 * impact.watchedSec < 2 * periodUs) return false;
  const recent = requests.filter(({ endedUs }) => endedUs > nowUs - 2 * periodUs);
  if (recent.some(({ outcome }) => outcome === 'failed')) return false;
  const earlier = latencyQuantilesOf(recent.filter(({ endedUs }) => endedUs <= nowUs - periodUs));
  const later = latencyQuantilesOf(recent.filter(({ endedUs }) => endedUs > nowUs - periodUs));
  return earlier !== undefined && later !== undefined && Math.abs(later.medianMs / earlier.medianMs - 1) <= ratio;
}
