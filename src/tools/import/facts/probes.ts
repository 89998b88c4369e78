import { sum } from 'd3-array';
import type { HistogramBucket } from '../../../engine/index.js';
import type { Samples } from '../samples.js';

/*
 * What `etcd_network_peer_round_trip_time_seconds` means.
 *
 * A member probes each peer twice every 4 s: over a connection that stays open, and with a new connection each time. It
 * smooths both times, and counts them after 5 s, and then every 30 s; or every 5 s while the peer does not answer. So one half of
 * the values is one round trip, and the other half is what a new connection takes. In the first minutes, all are too low, and a
 * peer that has not answered yet counts as 0.
 *
 * Source: etcd, rafthttp/probing_status.go, transport.go and peer.go; xiang90/probing, prober.go and status.go.
 */

export const PROBE = 'etcd_network_peer_round_trip_time_seconds';

const PROBE_SEC = 4;
export const OBSERVE_SEC = 30;
/** Weight of the newest probe in the smoothed time. */
const SMOOTHING = 1 / 8;

/** What a member's histogram says about a peer. */
export interface ProbedPeer {
  readonly meanUs: number;
  readonly count: number;
  /** Between which times some of the values lie, in ascending order and evenly chosen; none if the histogram has no buckets. */
  readonly values: readonly (readonly [fromUs: number, toUs: number])[];
  /** What the values would be, in no order. */
  readonly expected: readonly Expected[];
  /** The very first probe took no longer. */
  readonly firstUs: number;
}

/** A value as a sum: this share of what a new connection takes, and this share of a round trip. */
export interface Expected {
  readonly connection: number;
  readonly trip: number;
}

/** Cap on the effective sample size, since smoothed values are correlated. */
const ENOUGH = 20;

interface Process {
  /** Everything since its start. */
  readonly now: Samples;
  /** What came last, or everything again. */
  readonly gained: Samples;
  /** Whether the smoothed time grows from zero, as it does before etcd 3.7. */
  readonly startsAtZero: boolean;
}

/** @returns undefined if the peer has not been reached in this time */
export function probedPeer({ now, gained, startsAtZero }: Process, to: string): ProbedPeer | undefined {
  const all = now.histogram(PROBE, { To: to });
  const buckets = gained.histogram(PROBE, { To: to });
  const missed = missedIn(all);
  const missedNow = Math.min(missed, buckets[0]?.cumulativeCount ?? 0);
  const count = (gained.value(`${PROBE}_count`, { To: to }) ?? 0) - missedNow;
  const sumUs = (gained.value(`${PROBE}_sum`, { To: to }) ?? 0) * 1e6;
  if (!(count > 0 && sumUs > 0)) return undefined;
  const counted = (now.value(`${PROBE}_count`, { To: to }) ?? count) - missed;
  const lowestUs = all.find(({ cumulativeCount }) => cumulativeCount > missed)?.upToUs ?? Number.POSITIVE_INFINITY;
  return {
    meanUs: sumUs / count,
    count,
    values: valuesIn(buckets, missedNow),
    // Each time, there is a value of either probe.
    expected: expectedBetween(Math.max((counted - count) / 2, 0), counted / 2, { startsAtZero, isLate: missed > 0 }),
    firstUs: startsAtZero ? lowestUs / SMOOTHING : lowestUs,
  };
}

/** Count in the lowest bucket that rules out their being the first probes of a local peer. */
const SEVERAL = 4;
/** Nor can any if the next values are this many times as long: a smoothed time grows to five times the first one in 30 s. */
const JUMP = 8;

/** How many values there are from before a peer first answered. */
function missedIn([lowest, ...others]: readonly HistogramBucket[]): number {
  if (lowest === undefined || lowest.cumulativeCount <= 0) return 0;
  const next = others.findIndex(({ cumulativeCount }) => cumulativeCount > lowest.cumulativeCount);
  const nextUs = (next <= 0 ? lowest : others[next - 1]!).upToUs;
  const hasJump = next > 0 && nextUs >= JUMP * lowest.upToUs;
  return lowest.cumulativeCount > SEVERAL || hasJump ? lowest.cumulativeCount : 0;
}

/** @param missed number of values from before the peer first responded */
function valuesIn(buckets: readonly HistogramBucket[], missed: number): ProbedPeer['values'] {
  const count = (buckets.at(-1)?.cumulativeCount ?? 0) - missed;
  const shown = Math.min(count, ENOUGH);
  return Array.from({ length: Math.max(Math.round(shown), 0) }, (_, i) => {
    const rank = missed + ((i + 0.5) / shown) * count;
    const place = buckets.findIndex(({ cumulativeCount }) => cumulativeCount >= rank);
    return [buckets[place - 1]?.upToUs ?? 0, buckets[place]!.upToUs];
  });
}

/** Number of instants at which a long interval is sampled. */
const MOMENTS = 60;

/** A late peer answers one or two probes before it is counted. */
const PROBES_OF_LATE = 1.6;

/** What is counted from one moment to another, where moments are 30 s apart. */
function expectedBetween(
  from: number,
  to: number,
  { startsAtZero, isLate }: { readonly startsAtZero: boolean; readonly isLate: boolean },
): readonly Expected[] {
  const [first, count] = [Math.floor(from), Math.max(Math.ceil(to) - Math.floor(from), 1)];
  const shown = Math.min(count, MOMENTS);
  return Array.from({ length: shown }, (_, i) => first + Math.floor(((i + 0.5) / shown) * count)).flatMap((moment) => {
    const probes = (isLate ? PROBES_OF_LATE : 1) + (moment * OBSERVE_SEC) / PROBE_SEC;
    // The connection that stays open has to be opened first.
    const ofFirst = (1 - SMOOTHING) ** (probes - 1);
    const reached = startsAtZero ? 1 - (1 - SMOOTHING) ** probes : 1;
    return [
      { connection: reached, trip: 0 },
      { connection: ofFirst * (startsAtZero ? SMOOTHING : 1), trip: 1 - ofFirst },
    ];
  });
}

/** The mean of what is expected: its two weights. */
export function meanOf(expected: readonly Expected[]): Expected {
  return {
    connection: sum(expected, ({ connection }) => connection) / expected.length,
    trip: sum(expected, ({ trip }) => trip) / expected.length,
  };
}
