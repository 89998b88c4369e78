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
  /** The bucket bounds of some observations, at evenly spaced ranks; empty if the histogram has no buckets. */
  readonly values: readonly (readonly [fromUs: number, toUs: number])[];
  /** What the observations should consist of, given etcd's smoothing; unordered. */
  readonly expected: readonly Expected[];
  /** An upper bound on the duration of the very first probe. */
  readonly firstUs: number;
}

/** A value as a sum: this share of what a new connection takes, and this share of a round trip. */
export interface Expected {
  readonly connection: number;
  readonly trip: number;
}

/** Cap on the effective sample size, since smoothed values are correlated. */
const MAX_VALUES = 20;

interface Process {
  /** Everything since its start. */
  readonly now: Samples;
  /** The increase between two scrapes; with a single scrape, the same as `now`. */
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

/** With more values than this, the lowest bucket holds the zeros of a peer that had not responded yet, not its first probes. */
const MAX_FIRST_PROBES = 4;
/** It also does if the next values are this many times as long: a smoothed time grows only fivefold in its first 30 s. */
const MIN_JUMP_FACTOR = 8;

/** How many values there are from before a peer first answered. */
function missedIn([lowest, ...others]: readonly HistogramBucket[]): number {
  if (lowest === undefined || lowest.cumulativeCount <= 0) return 0;
  const next = others.findIndex(({ cumulativeCount }) => cumulativeCount > lowest.cumulativeCount);
  const nextUs = (next <= 0 ? lowest : others[next - 1]!).upToUs;
  const hasJump = next > 0 && nextUs >= MIN_JUMP_FACTOR * lowest.upToUs;
  return lowest.cumulativeCount > MAX_FIRST_PROBES || hasJump ? lowest.cumulativeCount : 0;
}

/** @param missed number of values from before the peer first responded */
function valuesIn(buckets: readonly HistogramBucket[], missed: number): ProbedPeer['values'] {
  const count = (buckets.at(-1)?.cumulativeCount ?? 0) - missed;
  const shown = Math.min(count, MAX_VALUES);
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
    const firstProbeWeight = (1 - SMOOTHING) ** (probes - 1);
    const convergedShare = startsAtZero ? 1 - (1 - SMOOTHING) ** probes : 1;
    return [
      { connection: convergedShare, trip: 0 },
      { connection: firstProbeWeight * (startsAtZero ? SMOOTHING : 1), trip: 1 - firstProbeWeight },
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
