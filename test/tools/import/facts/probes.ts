/** The conditions under which a member measures the RTT to a peer, as etcd's prober does. */
export interface Probing {
  readonly tripMs: number;
  /** The time until the first response on a new connection. */
  readonly connectionMs: number;
  /** How long the member has been running. */
  readonly ageSec: number;
  /** How much later the peer started. */
  readonly lateSec?: number;
  /** The conditions after `ageSec`. */
  readonly later?: { readonly tripMs: number; readonly connectionMs: number; readonly forSec: number };
  /** From 3.7 on, the smoothed time starts with the first probe. */
  readonly startsAtZero?: boolean;
}

const METRIC = 'etcd_network_peer_round_trip_time_seconds';
const BOUNDS = [...Array.from({ length: 16 }, (_, i) => 0.0001 * 2 ** i), Number.POSITIVE_INFINITY];

/** The lines of a scrape that describe one peer. */
export function probedLines(to: string, probing: Probing): readonly string[] {
  const values = [true, false].flatMap((staysOpen) => observed(probing, staysOpen));
  return [
    ...BOUNDS.map((bound) => {
      const le = bound === Number.POSITIVE_INFINITY ? '+Inf' : Number(bound.toPrecision(5));
      return `${METRIC}_bucket{To="${to}",le="${le}"} ${values.filter((value) => value <= bound).length}`;
    }),
    `${METRIC}_sum{To="${to}"} ${values.reduce((sum, value) => sum + value, 0)}`,
    `${METRIC}_count{To="${to}"} ${values.length}`,
  ];
}

function observed(
  { ageSec, lateSec = 0, startsAtZero = true, later, ...first }: Probing,
  staysOpen: boolean,
): readonly number[] {
  const values: number[] = [];
  let smoothedSec = 0;
  let isOpen = false;
  let nextSec = 5;
  for (let sec = 1; sec <= ageSec + (later?.forSec ?? 0); sec++) {
    const { tripMs, connectionMs } = sec <= ageSec ? first : later!;
    if (sec % 4 === 0 && sec >= lateSec) {
      const tookSec = (staysOpen && isOpen ? tripMs : connectionMs) / 1000;
      const beforeSec = !isOpen && !startsAtZero ? tookSec : smoothedSec;
      smoothedSec = (7 * beforeSec + tookSec) / 8;
      isOpen = true;
    }
    if (sec < nextSec) continue;
    values.push(smoothedSec);
    nextSec += isOpen ? 30 : 5;
  }
  return values;
}
