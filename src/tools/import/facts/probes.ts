import { sum } from 'd3-array';
import type { HistogramBucket } from '../../../engine/index.ts';
import type { Samples } from '../samples.ts';

/*
 * What `etcd_network_peer_round_trip_time_seconds` means.
 *
 * A member probes each peer twice every 4 s: over a connection that stays open, and over a new connection. It keeps an
 * exponential moving average of each duration, and records both in the histogram after 5 s and then every 30 s (every 5 s while
 * the peer does not respond). So half of the values are one RTT, and the other half the time for a request on a new connection.
 * Before etcd 3.7 the averages start at 0, so they are too low in the first minutes. A peer that has not responded yet is
 * recorded as 0.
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
  readonly expected: readonly ExpectedValue[];
  /** An upper bound on the duration of the very first probe. */
  readonly firstUs: number;
}

/** The two weights of a recorded value: value = connection * (time on a new connection) + trip * RTT. */
export interface ExpectedValue {
  readonly connection: number;
  readonly trip: number;
}

/** Cap on the effective sample size, since smoothed values are correlated. */
const MAX_VALUES = 20;

interface Process {
  /** The latest scrape, which counts from the start of the process. */
  readonly now: Samples;
  /** The increase between two scrapes; with a single scrape, the same as `now`. */
  readonly gained: Samples;
  /** Whether the smoothed time grows from zero, as it does before etcd 3.7. */
  readonly startsAtZero: boolean;
}

/** Summarises the probes of the peer with the id `to`. @returns undefined if `gained` has no successful probe */
export function probedPeer({ now, gained, startsAtZero }: Process, to: string): ProbedPeer | undefined {
  const all = now.histogram(PROBE, { To: to });
  const buckets = gained.histogram(PROBE, { To: to });
  const missed = unansweredCount(all);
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
    // Every 30 s two values are recorded, so half of a count is a number of moments.
    expected: expectedBetween(Math.max((counted - count) / 2, 0), counted / 2, { startsAtZero, isLate: missed > 0 }),
    firstUs: startsAtZero ? lowestUs / SMOOTHING : lowestUs,
  };
}

/** With more values than this, the lowest bucket holds the zeros of a peer that had not responded yet, not its first probes. */
const MAX_FIRST_PROBES = 4;
/** The lowest bucket also holds zeros if the next values are this many times as long: an average grows only fivefold in 30 s. */
const MIN_JUMP_FACTOR = 8;

/** How many values there are from before a peer first answered. */
function unansweredCount([lowest, ...others]: readonly HistogramBucket[]): number {
  if (lowest === undefined || lowest.cumulativeCount <= 0) return 0;
  const next = others.findIndex(({ cumulativeCount }) => cumulativeCount > lowest.cumulativeCount);
  const nextUs = (next <= 0 ? lowest : others[next - 1]!).upToUs;
  const hasJump = next > 0 && nextUs >= MIN_JUMP_FACTOR * lowest.upToUs;
  return lowest.cumulativeCount > MAX_FIRST_PROBES || hasJump ? lowest.cumulativeCount : 0;
}

/** @param missed number of values from before the peer first responded */
function valuesIn(buckets: readonly HistogramBucket[], missed: number): ProbedPeer['values'] {
  const count = (buckets.at(-1)?.cumulativeCount ?? 0) - missed;
  const sampleCount = Math.min(count, MAX_VALUES);
  return Array.from({ length: Math.max(Math.round(sampleCount), 0) }, (_, i) => {
    const rank = missed + ((i + 0.5) / sampleCount) * count;
    const index = buckets.findIndex(({ cumulativeCount }) => cumulativeCount >= rank);
    return [buckets[index - 1]?.upToUs ?? 0, buckets[index]!.upToUs];
  });
}

/** Number of instants at which a long interval is sampled. */
const MOMENTS = 60;

/** A peer that was unreachable at first (`isLate`) has answered one or two probes when its first value is recorded. */
const PROBES_OF_LATE = 1.6;

/**
 * The values that etcd should record between two *moments*, which number its recordings from 0, 30 s apart.
 *
 * After n probes, an average that started at 0 has reached 1 - (1 - SMOOTHING)^n of the true duration.
 */
function expectedBetween(
  from: number,
  to: number,
  { startsAtZero, isLate }: { readonly startsAtZero: boolean; readonly isLate: boolean },
): readonly ExpectedValue[] {
  const [first, count] = [Math.floor(from), Math.max(Math.ceil(to) - Math.floor(from), 1)];
  const sampleCount = Math.min(count, MOMENTS);
  return Array.from({ length: sampleCount }, (_, i) => first + Math.floor(((i + 0.5) / sampleCount) * count)).flatMap(
    (moment) => {
      const probes = (isLate ? PROBES_OF_LATE : 1) + (moment * OBSERVE_SEC) / PROBE_SEC;
      // The first probe on the lasting connection has to open it. That probe's weight fades with each later probe.
      const firstProbeWeight = (1 - SMOOTHING) ** (probes - 1);
      const convergedShare = startsAtZero ? 1 - (1 - SMOOTHING) ** probes : 1;
      return [
        { connection: convergedShare, trip: 0 },
        { connection: firstProbeWeight * (startsAtZero ? SMOOTHING : 1), trip: 1 - firstProbeWeight },
      ];
    },
  );
}

/** The mean of each weight. */
export function meanOf(expected: readonly ExpectedValue[]): ExpectedValue {
  return {
    connection: sum(expected, ({ connection }) => connection) / expected.length,
    trip: sum(expected, ({ trip }) => trip) / expected.length,
  };
}
