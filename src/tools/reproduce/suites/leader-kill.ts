/*
 * Compares simulated and real elections after the leader is killed: their duration, split votes, and the effect on clients. A
 * *gap* is a time in which a client has no successful request.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { kolmogorovSmirnov, kolmogorovSmirnovLimit, mean, median } from '../../../run/statistics/statistics.ts';
import { measurements } from '../measurements.ts';
import { exactly, medianRun, type Results, shareOfRuns } from '../results.ts';
import { DELAY, type Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** Elections after kills of a leader. All times are in ms, or in thousandths of the election timeout if that is not 1 s. */
interface KillTimes {
  /** From the kill until the new leader's log says that it leads. */
  readonly electedMs: readonly number[];
  /** From the kill until a put that was sent after it succeeded. */
  readonly firstPutMs: readonly number[];
}

/** etcd 3.4.23 by egress delay. Without a delay, the logs exist for only 8 of the 14 kills. */
const MEASURED_KILLS: Readonly<Record<'0ms' | '45ms', KillTimes>> = {
  '0ms': {
    electedMs: [1113, 1649, 1457, 1105, 1561, 1179, 1715, 1625],
    firstPutMs: [1213, 2565, 2792, 1053, 2041, 1575, 1156, 1664, 1480, 1143, 1580, 1188, 1748, 1652],
  },
  '45ms': {
    electedMs: [1672, 2824, 1122, 1238, 1553, 2024, 1140, 1037, 2008, 1785, 2218, 1703, 1591, 1259],
    firstPutMs: [1902, 3064, 1353, 1470, 1853, 2272, 1381, 1267, 2278, 2016, 2449, 1935, 1825, 1498],
  },
};

/** Six clusters of etcd 3.5.30 with delays of 0 to 10 ms, one of which has an election timeout of 5 s. */
const FURTHER_KILLS: KillTimes = {
  electedMs: [1159, 1149, 1605, 1217, 1027, 1251, 1619, 1464, 1717, 1076, 1148],
  firstPutMs: [1235, 1220, 1655, 1273, 1075, 1295, 1642, 1481, 1727, 1088, 1211],
};

/**
 * 330 more kills of etcd 3.4.23, since the samples above are too small to compare distributions.
 *
 * Three clusters of three members on one machine without a delay, with a log in memory, a put every 50 ms, heartbeats every
 * 100 ms and an election timeout of 1 s. Each leader was killed with SIGKILL 2 to 2.3 s after the last killed member had
 * started again; the times are those in the members' logs.
 */
export const REPEATED_KILLS = measurements<{
  /** From the kill until a member first stood for election. */
  readonly candidateMs: number;
  readonly leaderMs: number;
  /** How many terms it took until there was a leader. */
  readonly terms: number;
}>('leader-kill-elections');

const DELAYS = ['0ms', '45ms'];
/** The timeout of the sequential client. A lost put blocks the client for at least this long. */
const TIMEOUT_MS = 5000;

/** One client that sends one put after another. The runs differ in when the leader is killed, and share their elections. */
const SEQUENTIAL: Runs = { scenario: 'reproduce/leader-kill', replications: 24 };
/**
 * A put every 50 ms, as when most of the kills were measured. The load matters: each append starts the election timers of the
 * followers again. There are many runs, because with fewer the test of distributions accepts more.
 */
const OPEN_LOOP: Runs = {
  scenario: 'reproduce/leader-kill',
  set: { workload: '{kind: open-loop, operations: put, rate: 20/s, arrivals: even, timeout: 5s}' },
  axes: { [DELAY]: ['0ms', '15ms', '45ms'], 'faults[0].at': ['1s'] },
  replications: 400,
};

// The names of simulated metrics, each in ms since the kill.
const CANDIDATE = 'after_fault_first_candidate';
const NEW_LEADER = 'after_fault_new_leader';
const FIRST_SUCCESS = 'after_fault_first_success';

/** The time to a new leader in all kills of etcd 3.4.23 without a delay that have a log. */
const ELECTED_UNDELAYED_MS = [...MEASURED_KILLS['0ms'].electedMs, ...REPEATED_KILLS.map(({ leaderMs }) => leaderMs)];
const SPLIT_VOTES_UNDELAYED = REPEATED_KILLS.filter(({ terms }) => terms > 1).length;

const electionTime = (
  delay: string,
  runs: Runs,
  measured: number,
  tolerance: Measurement['tolerance'],
): Measurement => ({
  name: 'median time to a new leader',
  cell: { [DELAY]: delay },
  unit: 'ms',
  measured,
  simulated: medianRun(runs, NEW_LEADER),
  tolerance,
});

/**
 * The Kolmogorov-Smirnov distance between the times of all measured kills and of the simulated ones, in units of the election timeout.
 * It is accepted up to the limit that two samples of one distribution exceed in 5 % of cases.
 */
function distance(
  name: string,
  { undelayedMs, delayedMs }: { readonly undelayedMs: readonly number[]; readonly delayedMs: readonly number[] },
  runs: Runs,
  metric: string,
): Measurement {
  const measured = [...undelayedMs, ...delayedMs];
  return {
    name: `${name}, distance of distributions`,
    unit: 'ratio',
    measured: 0,
    simulated: (results) => {
      const undelayed = results.values(runs, metric, { [DELAY]: '0ms' });
      // Mix runs with and without a delay in the same proportion as the measurements.
      const delayed = results
        .values(runs, metric, { [DELAY]: '45ms' })
        .slice(0, Math.round((undelayed.length * delayedMs.length) / undelayedMs.length));
      const simulated = [...undelayed, ...delayed];
      return exactly(kolmogorovSmirnov(simulated, measured), simulated.length);
    },
    tolerance: ({ n }) => kolmogorovSmirnovLimit(n, measured.length),
    absolute: true,
  };
}

const splitVotes = (
  delay: string,
  split: number,
  elections: number,
  tolerance: Measurement['tolerance'],
): Measurement => ({
  name: 'split votes',
  cell: { [DELAY]: delay },
  unit: 'ratio',
  measured: split / elections,
  simulated: shareOfRuns(OPEN_LOOP, 'after_fault_terms_to_leader', (terms) => terms > 1),
  tolerance,
  absolute: true,
});

const electionToPut = (delay: string, medianMs: number, from: number, to: number): Measurement => ({
  name: 'from the election to the first put, median',
  cell: { [DELAY]: delay },
  unit: 'ms',
  measured: medianMs,
  simulated: medianRun(OPEN_LOOP, (run) => run[FIRST_SUCCESS]! - run[NEW_LEADER]!),
  tolerance: { from, to },
});

const isTimeout = (gapMs: number): boolean => gapMs >= TIMEOUT_MS;
const timedOutShare = shareOfRuns(SEQUENTIAL, 'longest_gap', isTimeout);

/** Mean of the longest gaps with or without a lost put, s. */
function meanGap(results: Results, delay: string, putIsLost: boolean): number {
  const gaps = results.values(SEQUENTIAL, 'longest_gap', { [DELAY]: delay });
  const chosen = gaps.filter((gapMs) => isTimeout(gapMs) === putIsLost);
  return chosen.length === 0 ? 0 : mean(chosen) / 1000;
}

/**
 * The leader is killed: duration of the election, and effect on clients.
 *
 * Source: measurements of etcd 3.4.23 without PreVote, with heartbeats every 100 ms and an election timeout of 1 s: 14
 * kills at each of two egress delays, and 330 further ones without a delay.
 */
export const leaderKill: Suite = {
  name: 'leader-kill',
  summary: 'the leader is killed: time to the next one, split votes, and clients that wait for a whole timeout',
  runs: [SEQUENTIAL, OPEN_LOOP],
  figures: [
    electionTime('0ms', OPEN_LOOP, median(ELECTED_UNDELAYED_MS), 0.1),
    electionTime('15ms', OPEN_LOOP, 1450, { from: 1000, to: 1900 }),
    electionTime('45ms', OPEN_LOOP, median(MEASURED_KILLS['45ms'].electedMs), { from: 1000, to: 1900 }),
    distance(
      'first candidate',
      { undelayedMs: REPEATED_KILLS.map(({ candidateMs }) => candidateMs), delayedMs: [] },
      OPEN_LOOP,
      CANDIDATE,
    ),
    distance(
      'first leader',
      {
        undelayedMs: [...ELECTED_UNDELAYED_MS, ...FURTHER_KILLS.electedMs],
        delayedMs: MEASURED_KILLS['45ms'].electedMs,
      },
      OPEN_LOOP,
      NEW_LEADER,
    ),
    // Two shares of 200 and 338 elections differ by this much in 5 % of cases.
    splitVotes('0ms', SPLIT_VOTES_UNDELAYED, ELECTED_UNDELAYED_MS.length, 0.05),
    splitVotes('45ms', 3, 14, { from: 0, to: 0.25 }),
    {
      name: 'sequential clients that wait for a whole timeout',
      unit: 'ratio',
      measured: 22 / 28,
      simulated: timedOutShare,
      tolerance: { from: 0.59, to: 0.92 },
      absolute: true,
    },
    distance(
      'first success',
      {
        undelayedMs: [...MEASURED_KILLS['0ms'].firstPutMs, ...FURTHER_KILLS.firstPutMs],
        delayedMs: MEASURED_KILLS['45ms'].firstPutMs,
      },
      OPEN_LOOP,
      FIRST_SUCCESS,
    ),
    electionToPut('0ms', 25, 9, 43),
    electionToPut('45ms', 233, 230, 300),
  ],
  notes: (results) => {
    const losses = DELAYS.map(
      (delay) => `${delay} ${(timedOutShare(results, { [DELAY]: delay }).mean * 100).toFixed(0)} %`,
    );
    return [
      'Distances are two-sample Kolmogorov-Smirnov statistics over all measured kills, whatever the delay, in units of the',
      'election timeout. Accepted: up to the 5 % limit. Split votes: elections that took more than one term.',
      `Clients that wait for a whole timeout, by delay: ${losses.join(', ')}.`,
    ];
  },
  plots: (results) => ({
    'leader-kill': {
      title: 'Longest time without a success, one sequential client',
      yLabel: 'mean (s)',
      groups: DELAYS,
      series: [
        { name: 'put survives', values: DELAYS.map((delay) => meanGap(results, delay, false)) },
        { name: 'put is lost', values: DELAYS.map((delay) => meanGap(results, delay, true)) },
      ],
    },
  }),
};
