/*
 * Compares simulated start-up times of Kubernetes with table 6.1 of Iliadis's thesis (see `reference` below). It sets round
 * robin against *pick leader*, a balancer that sends all requests to etcd's leader.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { sum } from 'd3-array';
import { lineAndMarkers } from '../plots.ts';
import { average, pairedRatio, type Results } from '../results.ts';
import { BALANCER, DELAY, type Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const RUNS: Runs = { scenario: 'thesis-init-time', replications: 8 };
const BALANCERS = ['round-robin', 'pick-leader'] as const;
const MEMBERS = ['m1', 'm2', 'm3'];

/** Seconds from the start script until control plane and node are up; one run per cell. */
const TABLE_6_1 = [
  { delayMs: 0, 'round-robin': 26.548, 'pick-leader': 26.157 },
  { delayMs: 15, 'round-robin': 47.43, 'pick-leader': 41.223 },
  { delayMs: 30, 'round-robin': 80.785, 'pick-leader': 66.459 },
  { delayMs: 45, 'round-robin': 104.395, 'pick-leader': 82.486 },
] as const;

const cellOf = (delayMs: number, balancer: string) => ({ [DELAY]: `${delayMs}ms`, [BALANCER]: balancer });

const times = BALANCERS.flatMap((balancer) =>
  TABLE_6_1.map(
    (measured): Measurement => ({
      name: 'initialisation time',
      cell: cellOf(measured.delayMs, balancer),
      unit: 's',
      measured: measured[balancer],
      simulated: average(RUNS, 'total'),
      tolerance: 0.12,
    }),
  ),
);

const speedups = TABLE_6_1.map(
  (measured): Measurement => ({
    name: 'speedup',
    cell: { [DELAY]: `${measured.delayMs}ms` },
    unit: 'ratio',
    measured: measured['round-robin'] / measured['pick-leader'],
    simulated: pairedRatio(
      RUNS,
      'total',
      cellOf(measured.delayMs, 'round-robin'),
      cellOf(measured.delayMs, 'pick-leader'),
    ),
    tolerance: 0.09,
    noEffect: 1,
    absolute: true,
  }),
);

/** Share of all requests that each member received, mean over the delays. */
const sharesOf = (results: Results, balancer: string): number[] =>
  MEMBERS.map((member) => results.mean(RUNS, `request_share_${member}`, { [BALANCER]: balancer }));

/** The chart's title: how much time pick leader saves, if it wins at every delay above 0. */
function finding(results: Results): string {
  const saved = TABLE_6_1.filter(({ delayMs }) => delayMs > 0).map(({ delayMs }) => {
    const [all, leader] = BALANCERS.map((balancer) => results.mean(RUNS, 'total', cellOf(delayMs, balancer)));
    return Math.round(100 * (1 - leader! / all!));
  });
  const [minPercent, maxPercent] = [Math.min(...saved), Math.max(...saved)];
  if (minPercent <= 0) return 'How long a control plane takes to start';
  return `With pick leader, a control plane takes ${minPercent === maxPercent ? minPercent : `${minPercent} to ${maxPercent}`} % less time to start`;
}

/**
 * Initialisation time of the Kubernetes services against the egress delay.
 *
 * No row is held out for validation: the machines' speed is calibrated on the two times without delay, and the others were known all along.
 */
export const thesisInit: Suite = {
  name: 'thesis-init',
  summary: "the thesis's table 6.1: start-up time with one-way delays of 0 to 45 ms, round robin against pick leader",
  reference:
    'I. Iliadis, "Machine Learning for improved communication between Kubernetes - etcd", diploma thesis, University of Thessaly, 2023: table 6.1 and figure 6.2',
  runs: [RUNS],
  figures: [
    ...times,
    {
      name: 'mean |error| of the eight times',
      unit: 'ratio',
      measured: 0,
      simulated: (_results, _cell, above) => sum(above, ({ error }) => Math.abs(error)) / above.length,
      tolerance: 0.06,
      absolute: true,
    },
    ...speedups,
  ],
  notes: (results) => [
    'Share of requests per member (figure 6.2: equal with round robin, all on the leader with pick leader):',
    ...BALANCERS.map((balancer) => {
      const parts = sharesOf(results, balancer).map((share, i) => {
        const role = MEMBERS[i] === 'm1' ? ' (leader)' : '';
        return `${MEMBERS[i]}${role} ${(share * 100).toFixed(1)} %`;
      });
      return `  ${balancer.padEnd(12)} ${parts.join('   ')}`;
    }),
  ],
  startUp: {
    release: 'Kubernetes 1.19',
    measuredBy: 'the thesis',
    source: 'table 6.1 of the thesis',
    method:
      "This is a fit, not a prediction: we knew table 6.1 when we built the model, and calibrated the machines' speed on its first row. The simulated requests come from Kubernetes 1.20, the oldest release that we recorded.",
    rows: 'initialisation time',
    pickLeader: 'pick-leader',
  },
  question: {
    runs: RUNS,
    metric: 'total',
    measured: ({ [DELAY]: delay = '', [BALANCER]: balancer }) => {
      const row = TABLE_6_1.find(({ delayMs }) => delayMs === Number.parseFloat(delay));
      return row?.[balancer as (typeof BALANCERS)[number]];
    },
    source: 'thesis, table 6.1',
    notes: ['Why? A request through a follower takes five one-way delays, and one through the leader takes three.'],
  },
  plots: (results) => ({
    'thesis-init': {
      title: finding(results),
      xLabel: 'one-way delay of everything that an etcd member sends',
      xUnit: 'ms',
      yLabel: 'start-up time of Kubernetes 1.20; the thesis measured 1.19.16 (s)',
      series: BALANCERS.flatMap((balancer) => {
        const points = TABLE_6_1.map((measured) => ({
          x: measured.delayMs,
          simulated: average(RUNS, 'total')(results, cellOf(measured.delayMs, balancer)),
          measured: measured[balancer],
        }));
        return lineAndMarkers(balancer.replace('-', ' '), points, 'measured (thesis, table 6.1)');
      }),
    },
    'thesis-init-shares': {
      title: 'Share of requests by member',
      yLabel: 'share of all requests',
      groups: MEMBERS.map((member) => (member === 'm1' ? 'm1 (leader)' : member)),
      series: BALANCERS.map((balancer) => ({
        name: balancer.replace('-', ' '),
        values: sharesOf(results, balancer),
      })),
    },
  }),
};
