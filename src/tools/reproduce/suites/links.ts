/*
 * Checks the simulated network against theory. Each case sends single packets (*probes*) through one tc-netem configuration,
 * and compares their delays and losses with a closed form, which takes the place of the `measured` value.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { Simulator } from '../../../engine/index.ts';
import { Network } from '../../../model/network/index.ts';
import { mean } from '../../../run/statistics/statistics.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { average } from '../results.ts';
import type { Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

interface ProbePlan {
  readonly count: number;
  readonly arrivals: 'spaced' | 'poisson';
  /** 0 sends all packets at once. */
  readonly meanGapUs: number;
  readonly payloadBytes: number;
}

/** One packet, and the delays with which it arrived, µs: none if it was lost, two if it was duplicated. */
interface Probe {
  readonly sentUs: number;
  readonly delaysUs: number[];
}

/** Sends packets from the scenario's first host to its second. @param seed for all random streams */
export function probe(scenario: ResolvedScenario, seed: string, probes: ProbePlan): readonly Probe[] {
  const simulator = new Simulator(seed);
  const network = new Network(simulator, scenario.network.config);
  for (const host of scenario.network.hosts) network.addHost(host);
  const [from, to] = scenario.network.hosts;
  const draws = simulator.streams.stream('links/gaps');
  const sent: Probe[] = [];
  const send = (): void => {
    const sentUs = simulator.nowUs;
    const one: Probe = { sentUs, delaysUs: [] };
    sent.push(one);
    network.datagram(from!.name, to!.name, probes.payloadBytes, () => {
      one.delaysUs.push(simulator.nowUs - sentUs);
    });
    if (sent.length === probes.count) return;
    const gaps = probes.arrivals === 'poisson' ? draws.exponential() : 1;
    simulator.schedule(Math.round(gaps * probes.meanGapUs), send, undefined);
  };
  simulator.schedule(0, send, undefined);
  simulator.run();
  return sent;
}

interface LinkMetric {
  readonly unit: 'ms' | 'ratio' | 'count';
  /** Largest |error| accepted: relative, but for ratios absolute. */
  readonly tolerance: number;
  readonly of: (probes: readonly Probe[]) => number;
}

/** Metrics of the packets that were sent over a link. Delays are in ms. */
const LINK_METRICS = {
  'mean delay': { unit: 'ms', tolerance: 0.005, of: (probes) => mean(delaysMs(probes)) },
  'standard deviation': { unit: 'ms', tolerance: 0.02, of: (probes) => deviation(delaysMs(probes)) },
  'correlation with the previous delay': { unit: 'ratio', tolerance: 0.01, of: lagOneCorrelation },
  lost: { unit: 'ratio', tolerance: 0.003, of: (probes) => share(probes, isLost) },
  duplicated: { unit: 'ratio', tolerance: 0.003, of: (probes) => share(probes, (one) => one.delaysUs.length === 2) },
  'mean length of a burst of losses': { unit: 'count', tolerance: 0.04, of: meanBurst },
  'not delayed': { unit: 'ratio', tolerance: 0.005, of: (probes) => share(probes, (one) => one.delaysUs[0] === 0) },
  'later packets that arrive before it': { unit: 'count', tolerance: 0.03, of: overtakers },
  arrived: { unit: 'count', tolerance: 0, of: (probes) => probes.filter((one) => !isLost(one)).length },
  'delay of the last one': {
    unit: 'ms',
    tolerance: 0.0005,
    of: (probes) => delaysMs(probes).reduce((maxMs, ms) => Math.max(maxMs, ms), 0),
  },
} satisfies Record<string, LinkMetric>;

function delaysMs(probes: readonly Probe[]): number[] {
  // `flatMap` is slow for this many packets.
  const all: number[] = [];
  for (const { delaysUs } of probes) for (const us of delaysUs) all.push(us / 1000);
  return all;
}

function share(probes: readonly Probe[], holds: (probe: Probe) => boolean): number {
  return probes.filter(holds).length / probes.length;
}

function isLost({ delaysUs }: Probe): boolean {
  return delaysUs.length === 0;
}

function deviation(values: readonly number[]): number {
  const centre = mean(values);
  return Math.sqrt(mean(values.map((value) => (value - centre) ** 2)));
}

function lagOneCorrelation(probes: readonly Probe[]): number {
  const values = delaysMs(probes);
  const centre = mean(values);
  let covariance = 0;
  for (let i = 1; i < values.length; i++) covariance += (values[i]! - centre) * (values[i - 1]! - centre);
  return covariance / (values.length - 1) / deviation(values) ** 2;
}

function meanBurst(probes: readonly Probe[]): number {
  const begins = (probe: Probe, i: number) => isLost(probe) && (i === 0 || !isLost(probes[i - 1]!));
  return probes.filter(isLost).length / probes.filter(begins).length;
}

/** How many packets that were sent later arrive before an average one. */
function overtakers(probes: readonly Probe[]): number {
  let pairs = 0;
  for (let i = 0; i < probes.length; i++) {
    const arrivalUs = probes[i]!.sentUs + probes[i]!.delaysUs[0]!;
    for (let later = i + 1; later < probes.length && probes[later]!.sentUs < arrivalUs; later++) {
      if (probes[later]!.sentUs + probes[later]!.delaysUs[0]! < arrivalUs) pairs++;
    }
  }
  return pairs / probes.length;
}

const EGRESS = 'network.members.egress';

/** Packets so far apart that none waits for another. */
const ALONE: ProbePlan = { count: 20_000, arrivals: 'spaced', meanGapUs: 1_000_000, payloadBytes: 100 };
/** With its headers a packet has 1250 bytes: 1 ms at 10 Mbit/s. */
const PAYLOAD_BYTES = 1184;
const SERVICE_MS = 1;
const atRandom = (meanGapUs: number) =>
  ({ count: 40_000, arrivals: 'poisson', meanGapUs, payloadBytes: PAYLOAD_BYTES }) as const;
const atOnce = (count: number) => ({ count, arrivals: 'spaced', meanGapUs: 0, payloadBytes: PAYLOAD_BYTES }) as const;

/**
 * The mean and standard deviation of tc's Pareto table, in units of the jitter. The table is X = 4/3 (u^(-1/3) - 3/2) for a
 * uniform u, capped at about 4. `beyond` is the probability of the cap; `mean` and `square` integrate X and X² over u.
 */
function cutPareto(): { readonly mean: number; readonly sd: number } {
  const cut = 32767 / 8192;
  const beyond = (1.5 + 0.75 * cut) ** -3;
  const mean = (4 / 3) * (1.5 * (1 - beyond ** (2 / 3)) - 1.5 * (1 - beyond)) + cut * beyond;
  const square =
    (16 / 9) * (3 * (1 - beyond ** (1 / 3)) - 4.5 * (1 - beyond ** (2 / 3)) + 2.25 * (1 - beyond)) + cut ** 2 * beyond;
  return { mean, sd: Math.sqrt(square - mean ** 2) };
}

/** Mean wait in the queue M/D/1 (Pollaczek, Khinchine). @param load 0..1 */
function meanWaitMs(load: number): number {
  return (load / (2 * (1 - load))) * SERVICE_MS;
}

/** Erlang B: the share of arrivals that find all places of a queue taken. @param offered the offered load, in erlangs */
export function erlangB(offered: number, places: number): number {
  let blocked = 1;
  for (let i = 1; i <= places; i++) blocked = (offered * blocked) / (i + offered * blocked);
  return blocked;
}

const pareto = cutPareto();
const uniformSd = 10 / Math.sqrt(3);

type Expected = { readonly [name in keyof typeof LINK_METRICS]?: number | readonly [value: number, tolerance: number] };

/** Configurations of tc-netem(8), the packets sent through each, and the expected values in closed form. */
const CASES: readonly (readonly [egress: string, probes: ProbePlan, expected: Expected])[] = [
  ['{delay: 50ms}', ALONE, { 'mean delay': [50, 0], lost: [0, 0] }],
  [
    '{delay: 50ms, jitter: 10ms}',
    ALONE,
    { 'mean delay': 50, 'standard deviation': uniformSd, 'correlation with the previous delay': 0 },
  ],
  ['{delay: 50ms, jitter: 10ms, distribution: normal}', ALONE, { 'mean delay': 50, 'standard deviation': 10 }],
  [
    '{delay: 50ms, jitter: 10ms, distribution: pareto}',
    ALONE,
    { 'mean delay': 50 + 10 * pareto.mean, 'standard deviation': [10 * pareto.sd, 0.03] },
  ],
  // Each delay is a weighted average of a new draw and the previous delay, which correlates neighbours and lowers the spread.
  ...[0.25, 0.75].map((ratio) => {
    const sd = uniformSd * Math.sqrt((1 - ratio) / (1 + ratio));
    return [
      `{delay: 50ms, jitter: 10ms, correlation: ${ratio * 100}%}`,
      ALONE,
      { 'mean delay': 50, 'standard deviation': [sd, 0.03], 'correlation with the previous delay': ratio },
    ] as const;
  }),
  ['{loss: 1%}', ALONE, { lost: [0.01, 0.001] }],
  ['{loss: 10%}', ALONE, { lost: 0.1, 'mean length of a burst of losses': 1 / 0.9 }],
  // Gilbert's model: the share of time in the bad state, and the mean time of a stay there.
  ['{loss: {p: 1%, r: 20%}}', ALONE, { lost: 1 / 21, 'mean length of a burst of losses': 5 }],
  [
    '{loss: {p: 2%, r: 10%, loss-in-bad: 50%, loss-in-good: 1%}}',
    ALONE,
    { lost: [(0.02 * 0.5 + 0.1 * 0.01) / 0.12, 0.005] },
  ],
  ['{duplicate: 5%}', ALONE, { duplicated: 0.05, lost: [0, 0] }],
  // sch_netem: a packet that is both duplicated and lost arrives once.
  ['{duplicate: 20%, loss: 10%}', ALONE, { lost: 0.8 * 0.1, duplicated: 0.2 * 0.9 ** 2 }],
  [
    '{delay: 50ms, reorder: 25%}',
    { ...ALONE, meanGapUs: 9_000 },
    { 'not delayed': 0.25, 'mean delay': 0.75 * 50, 'later packets that arrive before it': 0.75 * 0.25 * 5 },
  ],
  ['{rate: 10Mbit}', atOnce(1000), { arrived: 1000, 'delay of the last one': 1000 * SERVICE_MS }],
  ...[0.5, 0.8].map((load) => {
    const delayMs = SERVICE_MS + meanWaitMs(load);
    return [
      '{rate: 10Mbit}',
      atRandom((SERVICE_MS * 1000) / load),
      { 'mean delay': [delayMs, 0.03], lost: [0, 0] },
    ] as const;
  }),
  ['{rate: 10Mbit, limit: 50}', atOnce(200), { arrived: 50, 'delay of the last one': 50 * SERVICE_MS }],
  // Delayed packets take up places in the queue, so Erlang's B applies, whatever the jitter.
  ['{delay: 50ms, limit: 50}', atRandom(1000), { lost: [erlangB(50, 50), 0.005] }],
  ['{delay: 50ms, jitter: 20ms, limit: 40}', atRandom(1000), { lost: [erlangB(50, 40), 0.005] }],
];

function arrivalsText({ arrivals, count, meanGapUs }: ProbePlan): string {
  if (meanGapUs === 0) return ` of ${count} sent at once`;
  return arrivals === 'poisson' ? `, ${Math.round(1e6 / meanGapUs)} packets/s at random` : '';
}

const cases = CASES.map(([egress, probes, expected]) => {
  const names = Object.keys(expected) as (keyof Expected)[];
  const runs: Runs = {
    scenario: 'reproduce/links',
    set: { [EGRESS]: egress },
    replications: 8,
    simulate: (scenario, replication) => {
      const sent = probe(scenario, `${scenario.seed}/${replication}`, probes);
      return [Object.fromEntries(names.map((name) => [name, LINK_METRICS[name].of(sent)]))];
    },
  };
  const figures = names.map((name): Measurement => {
    const { unit, tolerance: defaultTolerance } = LINK_METRICS[name];
    // The default is used only if the case has no tolerance of its own.
    const [measured, tolerance] = [expected[name]!, defaultTolerance].flat() as [number, number];
    return {
      name: `${name}${arrivalsText(probes)}`,
      cell: { [EGRESS]: egress },
      unit,
      measured,
      simulated: average(runs, name),
      tolerance,
      absolute: unit === 'ratio',
      role: 'analytic',
    };
  });
  return { runs, figures };
});

/** The effect of queueing disciplines on single packets. */
export const links: Suite = {
  name: 'links',
  summary: 'jitter, correlation, loss, bursts, duplicates, reordering, rate and queue limit against their closed forms',
  reference:
    'no measurements: the moments of the distributions in tc-netem(8), and the formulas of Pollaczek and Khinchine (M/D/1) and of Erlang (B)',
  runs: cases.map(({ runs }) => runs),
  figures: cases.flatMap(({ figures }) => figures),
  notes: [
    'Instead of measurements there are closed forms: moments of the distributions, geometric bursts, the M/D/1 queue (rate),',
    'and Erlang B (limit).',
  ],
};
