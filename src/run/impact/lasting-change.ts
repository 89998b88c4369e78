/*
 * Decides whether latency has settled at a new level after a fault. Drills (impact.ts) and the verdict of a run
 * (experiments/lasting-effect.ts) call it, so that both mean the same by "permanent".
 *
 * Example: a cluster in three sites loses one of its two near members. Every commit now needs the far member, and the mean latency
 * goes from 18 ms to 172 ms for good. That is no slow recovery: nothing will change until somebody replaces the member.
 */

import { sum } from 'd3-array';
import { median } from '../statistics/statistics.ts';

/** Mean latencies at the end of a run: without its faults, and with them. */
export interface LastingChange {
  readonly beforeMs: number;
  readonly afterMs: number;
}

/** Requests that were sent at about the same time. */
export interface RequestGroup {
  readonly sentUs: number;
  readonly count: number;
  /** The sum of their latencies. */
  readonly waitUs: number;
  /** Whether any of them failed or is unanswered. */
  readonly hasFailure: boolean;
}

/** Limits on the length of the *window*: the last part of a run, in which the new level is measured. */
const WINDOW_US = { max: 30_000_000, min: 4_000_000 } as const;
/** Each half of that window needs this many requests. */
const MIN_REQUESTS = 10;
/** The means of the two halves may differ by this share. Otherwise the latency is still changing. */
const STEADY_SHARE = 0.1;
/** A level is new if the higher one exceeds the lower one by this share, and by this many ms. */
const NOTICEABLE = { share: 0.25, ms: 2 } as const;

export function meanLatencyMs(groups: readonly RequestGroup[]): number | undefined {
  const count = sum(groups, (group) => group.count);
  return count < MIN_REQUESTS ? undefined : sum(groups, ({ waitUs }) => waitUs) / count / 1000;
}

export function isNoticeablyHigher(ms: number, otherMs: number): boolean {
  return ms - otherMs > Math.max(NOTICEABLE.ms, NOTICEABLE.share * otherMs);
}

/** From the last time at which a fault began or ended, until the end of the run. */
interface CalmTime {
  readonly fromUs: number;
  readonly endUs: number;
}

/** The start of the window, which is the second half of the calm time, or the last 30 s if that is shorter. */
export function windowStartUs({ fromUs, endUs }: CalmTime): number {
  return endUs - Math.min(WINDOW_US.max, (endUs - fromUs) / 2);
}

/** The lasting change against the same window of the run without faults. */
export function lastingChangeAgainst(
  withoutFaults: readonly RequestGroup[],
  groups: readonly RequestGroup[],
  calm: CalmTime,
): LastingChange | undefined {
  const control = withoutFaults.filter(({ sentUs }) => sentUs >= windowStartUs(calm) && sentUs <= calm.endUs);
  return lastingChangeOf(meanLatencyMs(control), groups, calm);
}

/**
 * Looks at the second half of the time since the last fault. There is a lasting change if no request fails there, if the mean
 * latency is steady, and if it differs noticeably from `beforeMs`.
 */
export function lastingChangeOf(
  beforeMs: number | undefined,
  groups: readonly RequestGroup[],
  calm: CalmTime,
): LastingChange | undefined {
  const windowUs = calm.endUs - windowStartUs(calm);
  if (beforeMs === undefined || windowUs < WINDOW_US.min) return undefined;
  const recent = groups.filter(({ sentUs }) => sentUs >= calm.endUs - windowUs);
  if (recent.some(({ hasFailure }) => hasFailure)) return undefined;

  const middleUs = calm.endUs - windowUs / 2;
  const earlierMs = meanLatencyMs(recent.filter(({ sentUs }) => sentUs < middleUs));
  const laterMs = meanLatencyMs(recent.filter(({ sentUs }) => sentUs >= middleUs));
  if (earlierMs === undefined || laterMs === undefined) return undefined;
  if (Math.abs(laterMs / earlierMs - 1) > STEADY_SHARE) return undefined;

  const isHigher = isNoticeablyHigher(Math.min(earlierMs, laterMs), beforeMs);
  const isLower = isNoticeablyHigher(beforeMs, Math.max(earlierMs, laterMs));
  return isHigher || isLower ? { beforeMs, afterMs: meanLatencyMs(recent)! } : undefined;
}

/** A lasting change that `runs` of `allRuns` runs have. */
export interface SharedChange extends LastingChange {
  readonly runs: number;
  readonly allRuns: number;
}

/** The median latencies of the runs whose latency has risen for good, or else of those in which it has fallen. */
export function sharedLastingChange(ofRuns: readonly (LastingChange | undefined)[]): SharedChange | undefined {
  const all = ofRuns.filter((change) => change !== undefined);
  const rises = all.filter(({ beforeMs, afterMs }) => afterMs > beforeMs);
  const changes = rises.length > 0 ? rises : all;
  if (changes.length === 0) return undefined;
  return {
    beforeMs: median(changes.map(({ beforeMs }) => beforeMs)),
    afterMs: median(changes.map(({ afterMs }) => afterMs)),
    runs: changes.length,
    allRuns: ofRuns.length,
  };
}
