/*
 * Estimates the RTTs (*trips*) between members from etcd's peer probes, `etcd_network_peer_round_trip_time_seconds`.
 *
 * Half of that histogram's values are one RTT. The other half open a new connection, and take `roundTrips * RTT + handshake`: 2
 * round trips without TLS, 3 with TLS 1.3 and 4 with TLS 1.2, plus the handshake's CPU time. The RTT is fitted to the buckets
 * with and without TLS, and the likelier fit wins. A *misfit* is a negative log likelihood.
 */

import { sum } from 'd3-array';
import { ETCD_RELEASES } from '../../../model/etcd/index.ts';
import { median } from '../../../run/statistics/statistics.ts';
import { DEFAULT_VERSION } from '../../../scenario/cluster.ts';
import type { MeasuredMember } from '../members.ts';
import { type ExpectedValue, meanOf, PROBE, type ProbedPeer, probedPeer } from './probes.ts';
import { releaseOf, simulatedRelease } from './release.ts';

/**
 * What a probe takes besides the network: one request to a process that has to wake up.
 *
 * With less than 0.3 ms between hosts, the measured clusters show 0.3 to 0.9 ms.
 */
export const PROBE_OVERHEAD_US = 500;

/** Whether members talk to each other over TLS, and what that makes a new connection cost. */
interface PeerConnections {
  readonly tls: 'off' | '1.2' | '1.3';
  /** Round trips until a first request is answered. */
  readonly roundTrips: number;
}

const PLAIN: PeerConnections = { tls: 'off', roundTrips: 2 };
const TLS_1_3: PeerConnections = { tls: '1.3', roundTrips: 3 };
const TLS_1_2: PeerConnections = { tls: '1.2', roundTrips: 4 };

/**
 * A TLS handshake takes CPU time on both sides. Source: 5 ms with RSA keys on one machine (measurements/tls/), 13 ms in a
 * cluster whose scrape is public, and up to 30 ms where the cores are busy. Elliptic curves take 1 or 2 ms.
 */
const USUAL_HANDSHAKE: Handshake = { medianUs: 6000, sigma: 0.9 };

/** A lognormal prior for the CPU time of a TLS handshake. */
interface Handshake {
  readonly medianUs: number;
  readonly sigma: number;
}

/** Round-trip times between members, as their probes saw them. */
export interface ProbedTrips {
  /** RTTs by the key `FROM_ID TO_ID`; without pairs whose probes failed. */
  readonly us: ReadonlyMap<string, number>;
  /** An upper bound on each RTT, by the same keys. */
  readonly maxUs: ReadonlyMap<string, number>;
  /** Pairs whose new connections take no longer than a request on an old one. Their delay is in a process, not in the network. */
  readonly waiting: ReadonlySet<string>;
  readonly connections: PeerConnections;
  /** The RTTs under the opposite assumption about TLS; undefined if the metrics leave no doubt. */
  readonly otherwise: Pick<ProbedTrips, 'us' | 'maxUs' | 'connections'> | undefined;
}

/** One member's probes of a peer: all since the member's start, and the `recent` ones between its two scrapes. */
interface Probed {
  readonly key: string;
  readonly sinceStart: ProbedPeer;
  readonly recent: ProbedPeer;
}

/** Nearly all clusters use TLS between their members, so this is its prior, as a log likelihood ratio. */
const TLS_PRIOR = 5;
/** Minimum log likelihood ratio for a decision. */
const DECISIVE_LOG_RATIO = 10;

/**
 * Estimates all RTTs, and whether the members use TLS, which is taken to be the same for all of them.
 *
 * @param isEncrypted whether members use TLS, if a source says so
 */
export function probedRoundTrips(members: readonly MeasuredMember[], isEncrypted?: boolean): ProbedTrips {
  const probed = members.flatMap(probesOf);
  const withTls = members.some(hasOldTls) ? TLS_1_2 : TLS_1_3;
  const misfit = (connections: PeerConnections) =>
    sum(probed, ({ sinceStart }) => fitTrip(sinceStart, connections).misfit);
  const hasBuckets = probed.some(({ sinceStart }) => sinceStart.values.length > 0);
  const isPlain = isEncrypted === false || !hasBuckets;
  // The log likelihood ratio of TLS to plain connections; infinite if there is nothing to decide.
  const evidenceForTls = isEncrypted ? Infinity : isPlain ? -Infinity : misfit(PLAIN) - misfit(withTls);
  const hasTls = evidenceForTls > -TLS_PRIOR;
  const tripsWith = (connections: PeerConnections) => {
    const handshake = handshakeIn(probed, connections);
    const trips = probed.map((pair) => ({ key: pair.key, ...tripOf(pair, connections, handshake) }));
    const byPair = (name: 'us' | 'maxUs') => new Map(trips.map((trip) => [trip.key, trip[name]]));
    return { connections, us: byPair('us'), maxUs: byPair('maxUs') };
  };
  const isClear = Math.abs(evidenceForTls) > DECISIVE_LOG_RATIO;
  return {
    ...tripsWith(hasTls ? withTls : PLAIN),
    waiting: new Set(probed.filter(({ recent }) => isWaiting(recent)).map(({ key }) => key)),
    otherwise: isClear || probed.length === 0 ? undefined : tripsWith(hasTls ? PLAIN : withTls),
  };
}

/** A pasted histogram has only the ids of the peers, so a name may have to stand in for `FROM_ID`. */
const keyOf = ({ id, name }: MeasuredMember): string => id ?? name;

function probesOf(member: MeasuredMember): readonly Probed[] {
  const { now, gained } = member;
  const release = releaseOf(member);
  const { probesStartAtZero: startsAtZero } = ETCD_RELEASES[simulatedRelease(release ?? DEFAULT_VERSION)];
  const peers = new Set(now.series(`${PROBE}_sum`).map(({ labels }) => labels['To'] ?? ''));
  return [...peers].flatMap((to) => {
    const sinceStart = probedPeer({ now, gained: now, startsAtZero }, to);
    if (sinceStart === undefined) return [];
    // etcd records probes every 30 s, so there may be none between two scrapes.
    const recent = now === gained ? sinceStart : (probedPeer({ now, gained, startsAtZero }, to) ?? sinceStart);
    return [{ key: `${keyOf(member)} ${to}`, sinceStart, recent }];
  });
}

/** Below this RTT, the CPU time of the TLS handshake dominates the time for a new connection. */
const NEAR_US = 10_000;
/** How much that CPU time varies between pairs of one cluster, as the sigma of a lognormal distribution. */
const HANDSHAKE_SIGMA = 0.4;

/** The CPU time of a TLS handshake in this cluster, from its nearby pairs. On busy machines, it can be ten times the usual. */
function handshakeIn(probed: readonly Probed[], connections: PeerConnections): Handshake {
  const near = probed.map(({ recent }) => fitTrip(recent, connections)).filter(({ us }) => us < NEAR_US);
  return near.length === 0
    ? USUAL_HANDSHAKE
    : { medianUs: Math.max(median(near.map(({ handshakeUs }) => handshakeUs)), 1000), sigma: HANDSHAKE_SIGMA };
}

/** Minimum sample size. */
const MIN_VALUES = 4;

/**
 * Whether both quartiles lie in one bucket, so that the probes wait for a process and not for the network. Otherwise new
 * connections, which take at least two RTTs, would lie in a higher bucket: the bounds double.
 */
function isWaiting({ values }: ProbedPeer): boolean {
  const [low, high] = [values[Math.floor(values.length / 4)], values[Math.floor((3 * values.length) / 4)]];
  return values.length >= MIN_VALUES && low![1] === high![1];
}

/**
 * The round trip that the latest probes show.
 *
 * A probe also waits for both processes to get a core. On a busy machine, this takes longer than a local network. The first probe
 * of all was sent before anybody used the cluster, so the network takes no longer than that.
 */
function tripOf({ sinceStart, recent }: Probed, connections: PeerConnections, handshake: Handshake) {
  const { us } = fitTrip(recent, connections, handshake);
  // A longer delay cannot be CPU contention. The network may have changed since.
  if (us <= sinceStart.firstUs || us > NEAR_US) return { us, maxUs: us };
  // The first probe usually opens a connection. Bucket bounds double, so dividing by √2 gives the bucket's geometric middle.
  return { us: sinceStart.firstUs / connections.roundTrips / Math.SQRT2, maxUs: sinceStart.firstUs };
}

/** Programs use TLS 1.3 by default if they were built with Go 1.13 or later. etcd's own 3.4 was built with 1.12. */
function hasOldTls(member: MeasuredMember): boolean {
  const go = /^go1\.(\d+)/.exec(member.now.label('go_info', 'version') ?? '')?.[1];
  if (go !== undefined) return Number(go) < 13;
  return simulatedRelease(releaseOf(member) ?? DEFAULT_VERSION) === '3.4';
}

/** The RTT between two members, without the probe's overhead. The faster direction is used, since it waited less for a core. */
export function probedUs(
  a: MeasuredMember,
  b: MeasuredMember,
  probed: ReadonlyMap<string, number>,
): number | undefined {
  const times = [probed.get(`${keyOf(a)} ${b.id}`), probed.get(`${keyOf(b)} ${a.id}`)].filter((us) => us !== undefined);
  return times.length === 0 ? undefined : Math.max(Math.min(...times) - PROBE_OVERHEAD_US, 0);
}

/** A peer's round trip, and how badly the histogram fits it: minus the logarithm of its likelihood. */
interface FittedTrip {
  readonly us: number;
  readonly handshakeUs: number;
  readonly misfit: number;
}

/** Between close members, handshakes can take this many times as long as a round trip. */
const MAX_HANDSHAKE_FACTOR = 200;
const MIN_US = 50;
const SEARCH_STEP_FACTOR = 1.06;

/**
 * The RTT that explains a histogram best if the members have connections of this kind.
 *
 * The histogram's mean is `mean.connection * connectionUs + mean.trip * RTT`, so each candidate RTT implies a handshake time.
 * The search goes down from the RTT that implies none, and minimises the misfit plus a penalty for an unlikely handshake time.
 */
function fitTrip(
  peer: ProbedPeer,
  { tls, roundTrips }: PeerConnections,
  handshake: Handshake = USUAL_HANDSHAKE,
): FittedTrip {
  const mean = meanOf(peer.expected);
  const longestUs = peer.meanUs / (mean.connection * roundTrips + mean.trip);
  const fitted = (us: number): FittedTrip & { readonly cost: number } => {
    const connectionUs = (peer.meanUs - mean.trip * us) / mean.connection;
    const misfit = misfitOf(peer, { connectionUs, tripUs: us });
    const handshakeUs = connectionUs - roundTrips * us;
    const handshakeZScore = (Math.log(Math.max(handshakeUs, 0) + 500) - Math.log(handshake.medianUs)) / handshake.sigma;
    return { us, handshakeUs, misfit, cost: misfit + handshakeZScore ** 2 / 2 };
  };
  let best = fitted(longestUs);
  if (tls === 'off' || peer.values.length === 0) return best;
  for (
    let us = longestUs / SEARCH_STEP_FACTOR;
    us > Math.max(longestUs / MAX_HANDSHAKE_FACTOR, MIN_US);
    us /= SEARCH_STEP_FACTOR
  ) {
    const next = fitted(us);
    if (next.cost < best.cost) best = next;
  }
  return best;
}

/** How much the values vary, as standard deviations of their logarithms: on an idle machine, and on ever busier ones. */
const NOISE = [0.015, 0.06, 0.12, 0.24];

/** A few values come from something else, such as a member that stalled. */
const OUTLIER_SHARE = 0.05;
const BUCKETS = 16;

/** The CDF of a logistic distribution with variance 1, which has heavier tails than a normal distribution. */
const logisticCdf = (z: number): number => 1 / (1 + Math.exp((-Math.PI / Math.sqrt(3)) * z));

/** The negative log likelihood that each expected value falls into the bucket observed at its rank, at the best noise level. */
function misfitOf(
  { values, expected }: ProbedPeer,
  { connectionUs, tripUs }: { readonly connectionUs: number; readonly tripUs: number },
): number {
  const inUs = ({ connection, trip }: ExpectedValue) => connection * connectionUs + trip * tripUs;
  const wanted = expected.map(inUs).sort((a, b) => a - b);
  const misfits = NOISE.map((noise) =>
    sum(values, ([fromUs, toUs], i) => {
      const us = wanted[Math.floor(((i + 0.5) / values.length) * wanted.length)]!;
      const share = logisticCdf(Math.log(toUs / us) / noise) - logisticCdf(Math.log(fromUs / us) / noise);
      return -Math.log((1 - OUTLIER_SHARE) * share + OUTLIER_SHARE / BUCKETS);
    }),
  );
  return Math.min(...misfits);
}
