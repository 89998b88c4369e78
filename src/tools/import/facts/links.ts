/*
 * Derives the network of an imported cluster: the delay between each pair of members, and whether they use TLS.
 *
 * An RTT (a *trip*) comes from the user's table or `ping`, or else from etcd's peer *probes* (the histogram `PROBE`). Half of
 * the probes open a new connection, so the RTT inferred from them depends on whether TLS is assumed. `read`, `derived` and
 * `assumed` attach a note to a value, which becomes a comment in the scenario file.
 */

import { durationText } from '../../../words/duration.ts';
import { type Annotated, assumed, derived, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { inputsOfKind, LOCAL_US, type ParsedInput } from '../parsed-input.ts';
import { sharedMachineEvidence } from './machine.ts';
import { PROBE } from './probes.ts';
import { PROBE_OVERHEAD_US, type ProbedTrips, probedRoundTrips, probedUs } from './round-trips.ts';
import { shownTls, type Tls, tlsOf } from './tls.ts';

/** On one machine, this much of a probe may be a wait for a core. */
const ONE_MACHINE_US = 3000;
/** Two measurements of the same link differ by this share. */
const RELATIVE_ERROR = 0.25;

/** The network between the members, for the sections `network` and `cluster`. */
export interface Links {
  readonly links: Annotated | undefined;
  readonly tls: Tls;
  /** RTTs in µs, by keys such as `m1 to m2`: 0 within one site, and undefined if unknown. */
  readonly trips: ReadonlyMap<string, Annotated | undefined>;
}

/** What one source says about the round trip between two members. */
interface StatedTrip extends Pair {
  readonly source: string;
  /** Its lower and upper bound. */
  readonly lowUs: number;
  readonly highUs: number;
}

/** What the true RTT may be if a table or `ping` has this one. */
export function measuredRange(us: number): Pick<StatedTrip, 'lowUs' | 'highUs'> {
  return { lowUs: us * (1 - RELATIVE_ERROR), highUs: us * (1 + RELATIVE_ERROR) + LOCAL_US };
}

const pairsOf = (members: readonly MeasuredMember[]) =>
  members.flatMap((a, i) => members.slice(i + 1).map((b) => ({ a, b })));

const isEncrypted = (parsedInputs: readonly ParsedInput[]): boolean | undefined =>
  shownTls(parsedInputs, 'peers')?.isOn;

/**
 * All RTTs that are known for each pair, the most reliable first: from tables and pings, then from the members' probes.
 *
 * @param parsedInputs whose RTTs already refer to members by `name`
 */
export function statedTrips(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
  probed: ProbedTrips = probedRoundTrips(members, isEncrypted(parsedInputs)),
): readonly StatedTrip[] {
  const table = Map.groupBy(inputsOfKind(parsedInputs, 'round-trip'), ({ from, to }) => [from, to].sort().join(' '));
  const waitUs = sharedMachineEvidence(members) === undefined ? PROBE_OVERHEAD_US : ONE_MACHINE_US;
  return pairsOf(members).flatMap(({ a, b }) => {
    const fromTables = (table.get([a.name, b.name].sort().join(' ')) ?? []).map(
      ({ source, us }): StatedTrip => ({ a, b, source, us, otherwiseUs: us, ...measuredRange(us) }),
    );
    // The estimate and its upper bound; then both again under the opposite assumption about TLS.
    const [us, maxUs, otherwiseUs = us, otherwiseMaxUs = 0] = [probed, probed.otherwise].flatMap((trips) =>
      [trips?.us, trips?.maxUs].map((times) => times && probedUs(a, b, times)),
    );
    if (us === undefined) return fromTables;
    const lowUs = Math.max(Math.min(us, otherwiseUs!) * (1 - RELATIVE_ERROR) - waitUs, 0);
    const highUs = Math.max(maxUs!, otherwiseMaxUs) * (1 + RELATIVE_ERROR) + PROBE_OVERHEAD_US;
    return [...fromTables, { a, b, source: PROBE, us, otherwiseUs: otherwiseUs!, lowUs, highUs }];
  });
}

export function linksOf(members: readonly MeasuredMember[], parsedInputs: readonly ParsedInput[]): Links {
  const probed = probedRoundTrips(members, isEncrypted(parsedInputs));
  const nameOf = ({ a, b }: Pick<Pair, 'a' | 'b'>): string => `${a.name} to ${b.name}`;
  const bestByPair = new Map(
    [...Map.groupBy(statedTrips(members, parsedInputs, probed), nameOf)].map(([name, all]) => [name, all[0]!]),
  );
  const pairs = [...bestByPair.values()].filter(({ us }) => us >= LOCAL_US);
  const sources = [...new Set(pairs.map(({ source }) => source))];
  const links = pairs.flatMap(({ a, b, us }) => {
    const delay = delayText(us / 2);
    return [
      { from: a.name, to: b.name, delay },
      { from: b.name, to: a.name, delay },
    ];
  });
  return {
    links: links.length === 0 ? undefined : derived(links, `half of each round trip: ${sources.join(', ')}`),
    tls: tlsOf(parsedInputs, {
      version: probedRoundTrips(members, true).connections.tls,
      ofPeers: probedTls(probed, pairs),
      looksPlain: probed.us.size > 0 && probed.connections.tls === 'off',
    }),
    trips: new Map(
      pairsOf(members)
        .map(nameOf)
        .map((name) => [name, annotatedTrip(bestByPair.get(name))]),
    ),
  };
}

function annotatedTrip(trip: StatedTrip | undefined): Annotated | undefined {
  if (trip === undefined) return undefined;
  const { source, us, lowUs, highUs } = trip;
  const value = us < LOCAL_US ? 0 : us;
  if (source !== PROBE) return read(value, source);
  const inDigits = (ms: number): number => Number(ms.toPrecision(2));
  const low = lowUs < LOCAL_US / 2 ? 0 : inDigits(lowUs / 1000);
  return derived(value, `${low} to ${inDigits(highUs / 1000)} ms by the members' probes`);
}

interface Pair {
  readonly a: MeasuredMember;
  readonly b: MeasuredMember;
  readonly us: number;
  /** The RTT under the opposite assumption about TLS. */
  readonly otherwiseUs: number;
}

/** Below this RTT, TLS cannot be told from CPU contention, and makes no difference. */
const FAR_US = 5000;
/** If the assumption about TLS changes no RTT by this much, the user is not warned of it. */
const NOTABLE_US = 1000;

/** Whether the members talk over TLS. If the metrics are ambiguous, the inferred RTT depends on it. */
function probedTls({ connections: { tls } }: ProbedTrips, pairs: readonly Pair[]): Annotated | undefined {
  if (pairs.every(({ us }) => us < FAR_US)) return undefined;
  const difference = ({ us, otherwiseUs }: Pair) => Math.abs(us - otherwiseUs);
  const [mostAffected] = [...pairs].sort((a, b) => difference(b) - difference(a));
  if (mostAffected === undefined || difference(mostAffected) < NOTABLE_US) {
    return tls === 'off' ? undefined : derived(tls, `${PROBE}: new connections take that long`);
  }
  const { a, b, us, otherwiseUs } = mostAffected;
  const [as, otherwise] = tls === 'off' ? ['without', 'with'] : ['with', 'without'];
  return assumed(
    tls,
    `${PROBE} does not tell`,
    `${capitalized(as)} TLS, the RTT between ${a.name} and ${b.name} is ${durationText(us)}, and ${otherwise} it ${durationText(otherwiseUs)}. Add a \`ping\` between them.`,
  );
}

const capitalized = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);

/** A delay as a scenario writes it, with two to four significant digits. */
function delayText(us: number): string {
  return us < 1000 ? `${Number(us.toPrecision(2))}us` : `${Number((us / 1000).toPrecision(us < 1e5 ? 3 : 4))}ms`;
}
