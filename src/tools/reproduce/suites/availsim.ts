/*
 * Compares simulated elections with chapter 9 of Ongaro's dissertation on Raft: with the distributions of election times from
 * his simulator AvailSim, and with his formula for split votes. Here, these are the `measured` values.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import type { FigureSeries } from '../../../run/result.ts';
import { mean, quantile } from '../../../run/statistics/statistics.ts';
import { type ElectionConditions, ElectionSeries } from '../election-trials.ts';
import { average, type Results, shareInterval } from '../results.ts';
import type { Cell, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** The quantiles at which the times in `PUBLISHED` were read. */
const SHARES = [0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.995, 0.999, 0.9995];

/**
 * Time until a leader is elected among 5 servers, read off the published curves of 10,000 elections each: [the servers' log
 * lengths, failed servers, ms at each of `SHARES`].
 */
const PUBLISHED = [
  ['equal', 0, [368.1, 375.4, 386.5, 409.5, 445.7, 489.2, 525.5, 833.7, 878.8, 984.9, 1083.7]],
  ['equal', 1, [369.7, 379.5, 393.6, 423.3, 474.1, 563.0, 814.4, 1006.8, 1196.6, 1385.1, 1444.0]],
  ['equal', 2, [371.8, 386.9, 411.3, 468.7, 797.7, 1074.0, 1335.6, 1932.5, 2151.7, 2853.4, 3154.7]],
  ['different', 0, [370.5, 386.1, 416.6, 470.7, 538.8, 613.9, 653.5, 943.3, 1016.3, 1163.5, 1382.0]],
  ['different', 1, [372.3, 391.9, 429.9, 501.9, 599.4, 782.4, 962.5, 1315.3, 1481.7, 1700.1, 1792.7]],
  ['different', 2, [376.3, 416.1, 488.6, 598.6, 871.4, 1148.5, 1459.2, 2016.9, 2295.2, 2881.3, 3274.2]],
] as const;

const MIN_TIMEOUT_MS = 300;
const MEMBERS = [3, 5, 7, 9];
/** One-way latencies, in units of the shortest election timeout. */
const LATENCIES = [0.01, 0.02, 0.05, 0.1, 0.2, 0.3];
/** Elections for each number of members and each latency. */
const VOTES = 5000;
/** Normal quantiles for two-sided 95 % and 99 % intervals. */
const [Z95, Z99] = [1.959964, 2.575829];

const elections = (conditions: Omit<ElectionConditions, 'start'>, count: number, set: Cell = {}): Runs => ({
  scenario: 'reproduce/availsim',
  set,
  simulate: (scenario) => {
    const seed = [scenario.seed, conditions.down, conditions.logs, ...Object.values(set)].join('/');
    return new ElectionSeries(scenario, { ...conditions, start: 'fresh' }, seed).run(count);
  },
});

const curves = PUBLISHED.map(([logs, failed, timesMs]) => {
  return { logs, failed, timesMs, runs: elections({ down: failed, logs }, 20_000) };
});
const withEqualLogs = curves.filter(({ logs }) => logs === 'equal');
const withDifferentLogs = curves.filter(({ logs }) => logs === 'different');

/** Elections with one member down. @param latency one way, in units of the shortest election timeout */
function votes(members: number, latency: number) {
  const cell = {
    'cluster.members': String(members),
    'network.base-latency': `${Math.round(latency * MIN_TIMEOUT_MS)}ms`,
  };
  return { members, latency, cell, runs: elections({ down: 1, logs: 'equal' }, VOTES, cell) };
}
const withLatency = MEMBERS.flatMap((members) => LATENCIES.map((latency) => votes(members, latency)));
const withoutLatency = MEMBERS.map((members) => votes(members, 0));

/** For each limit, the share of the simulated elections that ended within it. */
function sharesWithin(results: Results, runs: Runs, limitsMs: readonly number[]) {
  const times = results.values(runs, 'electedMs');
  return limitsMs.map((limitMs) =>
    shareInterval(times.filter((timeMs) => timeMs <= limitMs).length, times.length, Z95),
  );
}

/**
 * Probability that the first vote has no winner, with timeouts uniform on [1, 2] and a constant latency.
 *
 * With c = available - floor(members / 2) + 1, this is P(X >= c - 1) for X ~ Binomial(available, latency).
 * Source: §9.2 of Raft's thesis: no majority is left once c servers have timed out within one latency of the first.
 *
 * @param available the members that have not failed: at least a majority
 * @param latency one way, in units of the shortest timeout, 0..1
 */
export function splitVoteProbability(members: number, available: number, latency: number): number {
  const candidates = available - Math.floor(members / 2) + 1;
  let sum = 0;
  for (let k = candidates - 1; k <= available; k++) {
    sum += binomial(available, k) * latency ** k * (1 - latency) ** (available - k);
  }
  return sum;
}

function binomial(n: number, k: number): number {
  let value = 1;
  for (let i = 1; i <= k; i++) value = (value * (n - k + i)) / i;
  return value;
}

type Votes = ReturnType<typeof votes>;

const expectedSplits = ({ members, latency }: Votes): number => splitVoteProbability(members, members - 1, latency);
/** Fewer than ten expected split votes cannot be told from half or twice as many, so such cases are counted together. */
const isRare = (each: Votes): boolean => expectedSplits(each) * VOTES < 10;

function splitVotes(cases: readonly Votes[]): Measurement {
  const expected = mean(cases.map(expectedSplits));
  return {
    name: cases.length === 1 ? 'split first votes' : `split first votes, ${cases.length} rare cases together`,
    cell: cases.length === 1 ? cases[0]!.cell : {},
    unit: 'ratio',
    measured: expected,
    simulated: (results) => {
      const terms = cases.flatMap(({ runs }) => results.values(runs, 'terms'));
      return shareInterval(terms.filter((count) => count > 1).length, terms.length, Z95);
    },
    // Accepted if the 99 % interval contains the closed form.
    tolerance: ({ mean: share, n }) => {
      const { ciLow, ciHigh } = shareInterval(Math.round(share * n), n, Z99);
      return share < expected ? ciHigh - share : share - ciLow;
    },
    role: 'analytic',
    absolute: true,
  };
}

/**
 * Elections without disk and CPU time, and how often a vote splits. Nothing is fitted.
 *
 * AvailSim's wide-area network has one-way latencies of 30 to 40 ms, election timeouts of 300 to 600 ms, and timers that start with
 * the crash.
 */
export const availsim: Suite = {
  name: 'availsim',
  summary:
    "elections of AvailSim (chapter 9 of Raft's thesis) without any fitting; split votes against their closed form",
  reference:
    'D. Ongaro, "Consensus: Bridging Theory and Practice", doctoral dissertation, Stanford University, 2014: figures 9.9 and 9.10, and the formulas of §9.1 and §9.2',
  runs: [...curves, ...withLatency, ...withoutLatency].map(({ runs }) => runs),
  figures: [
    // How the lengths of different logs were drawn is not published, so those curves are not judged.
    ...withEqualLogs.flatMap(({ failed, timesMs, runs }) =>
      SHARES.map(
        (share, i): Measurement => ({
          name: `${failed} of 5 failed: elected within ${timesMs[i]} ms`,
          unit: 'ratio',
          measured: share,
          simulated: (results) => sharesWithin(results, runs, [timesMs[i]!])[0]!,
          tolerance: share >= 0.99 ? 0.005 : 0.02,
          role: 'analytic',
          absolute: true,
        }),
      ),
    ),
    ...withLatency.filter((each) => !isRare(each)).map((each) => splitVotes([each])),
    splitVotes(withLatency.filter(isRare)),
    // Without latency the first to time out wins at once: on average after 1 + 1 / (servers left + 1) shortest timeouts.
    ...withoutLatency.map(({ members, cell, runs }): Measurement => {
      return {
        name: 'smallest timeout',
        cell,
        unit: 'ms',
        measured: MIN_TIMEOUT_MS * (1 + 1 / members),
        simulated: average(runs, 'electedMs'),
        tolerance: 0.01,
        role: 'analytic',
      };
    }),
  ],
  notes: (results) => [
    'Curves: the share of simulated elections that end within a published percentile. Split votes are accepted if the 99 %',
    'interval of the simulated share contains the closed form; one member has failed in them.',
    'With logs of different lengths, in random order, the largest difference from the published curve is (not judged):',
    ...withDifferentLogs.map(({ failed, timesMs, runs }) => {
      const differences = sharesWithin(results, runs, timesMs).map((share, i) => share.mean - SHARES[i]!);
      const largest = differences.reduce((max, each) => (Math.abs(each) > Math.abs(max) ? each : max), 0);
      return `  ${failed} of 5 failed  ${largest.toFixed(3)}, at ${timesMs[differences.indexOf(largest)]} ms`;
    }),
  ],
  plots: (results) => ({
    availsim: {
      title: 'Elections across a wide area, by servers failed (of five)',
      xLabel: 'time to a leader',
      xUnit: 'ms',
      yLabel: 'share of elections',
      series: withEqualLogs.flatMap(({ failed, timesMs, runs }): FigureSeries[] => {
        const simulatedMs = Float64Array.from(results.values(runs, 'electedMs')).sort();
        const upTo99 = Array.from({ length: 99 }, (_, i) => (i + 1) / 100);
        const published = SHARES.flatMap((share, i) => (share <= 0.99 ? [[timesMs[i]!, share] as const] : []));
        return [
          {
            name: `${failed} failed`,
            points: upTo99.map((share) => [quantile(simulatedMs, share), share] as const),
          },
          { name: `${failed} failed, AvailSim`, points: published, measured: true },
        ];
      }),
    },
  }),
};
