/*
 * Compares how many puts succeed, second by second, while a simulated and a real member is paused.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { runScenario } from '../../../run/run.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { average } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const TARGET = 'faults[0].target';
const SECONDS = Array.from({ length: 10 }, (_, second) => second);

/**
 * Successful puts of 200, by the second in which they began: mean of three runs. A member is stopped from 2 s to 7 s.
 *
 * Accepted: a few puts more or less in total; 2 more or less in one second, or 6 in the second in which an election ends.
 */
const MEASURED = [
  {
    target: 'follower',
    total: 171,
    accepted: { from: 171 - 4, to: 171 + 4 },
    bySecond: [20, 20, 13, 13.3, 13.7, 13, 18, 20, 20, 20],
    electionEnds: undefined,
  },
  {
    target: 'leader',
    total: 155.7,
    accepted: { from: 154 - 6, to: 159 + 6 },
    bySecond: [20, 20, 0.7, 12, 13.7, 13, 16.3, 20, 20, 20],
    electionEnds: 3,
  },
];

const RUNS: Runs = {
  scenario: 'reproduce/paused',
  axes: { [TARGET]: ['follower', 'leader'] },
  replications: 32,
  simulate: (scenario, replication) => [successes(scenario, replication)],
};

/** Puts that succeed: `second-0`, `second-1`, ..., and the `total`. */
function successes(scenario: ResolvedScenario, replication: number): RunMetrics {
  const { history } = runScenario(scenario, { replication, document: {}, version: '', history: true });
  const firstUs = Math.min(...history.map(({ invokedUs }) => invokedUs));
  const counts: Record<string, number> = Object.fromEntries(SECONDS.map((second) => [`second-${second}`, 0]));
  let total = 0;
  for (const { invokedUs, outcome } of history) {
    if (outcome.kind === 'error') continue;
    counts[`second-${Math.floor((invokedUs - firstUs) / 1e6)}`]!++;
    total++;
  }
  return { ...counts, total };
}

/** A member stalls while a round-robin client sends a put every 50 ms. Source: measurements of etcd 3.4.23. */
export const paused: Suite = {
  name: 'paused',
  summary: 'a member hangs for 5 s: successful puts per second of a round-robin client with deadlines of 750 ms',
  runs: [RUNS],
  figures: MEASURED.flatMap(({ target, total, accepted, bySecond, electionEnds }): Measurement[] => {
    const common = { cell: { [TARGET]: target }, unit: 'count', absolute: true };
    return [
      {
        ...common,
        name: 'successful puts, of 200',
        measured: total,
        simulated: average(RUNS, 'total'),
        tolerance: accepted,
      },
      ...bySecond.map((measured, second) => ({
        ...common,
        name: `successful puts, of 20 sent in second ${second}`,
        measured,
        simulated: average(RUNS, `second-${second}`),
        tolerance: second === electionEnds ? 6 : 2,
      })),
    ];
  }),
  notes: ['Every third put goes to the member that hangs. If that is the leader, the others wait for an election.'],
  plots: (results) => ({
    paused: {
      title: 'Successful puts while a member hangs (2 s to 7 s)',
      yLabel: 'successful puts per second, of 20',
      groups: SECONDS.map((second) => `${second} s`),
      series: MEASURED.flatMap(({ target, bySecond }) => [
        {
          name: `${target} hangs`,
          values: SECONDS.map((second) => results.mean(RUNS, `second-${second}`, { [TARGET]: target })),
        },
        { name: `${target} hangs, measured`, values: bySecond, measured: true },
      ]),
    },
  }),
};
