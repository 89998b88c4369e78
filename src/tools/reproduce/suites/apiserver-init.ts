/*
 * Compares the simulated start of a Kubernetes control plane with a real one. Its milestones are `serving` (the API server
 * listens), `readyz` (it is ready) and `total` (everything is up). `pick-leader` sends all requests to etcd's leader, m1.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { median } from '../../../run/statistics/statistics.ts';
import { average, medianOfFew, pairedRatio } from '../results.ts';
import { BALANCER, DELAY, type Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const RUNS: Runs = { scenario: 'apiserver-init-time', replications: 8 };

const AT_30_MS = {
  'round-robin': { [DELAY]: '30ms', [BALANCER]: 'round-robin' },
  'pick-leader': { [DELAY]: '30ms', [BALANCER]: 'pick-leader' },
};

/** Seconds from the start of the apiserver's process in three runs, with an egress delay of 30 ms (init-times.csv). */
const TIMES = [
  ['round-robin', 'serving', [9.551, 8.499, 9.154]],
  ['round-robin', 'readyz', [51.276, 48.68, 50.743]],
  ['round-robin', 'total', [69.186, 66.125, 68.358]],
  ['pick-leader', 'serving', [8.615, 8.434, 8.547]],
  ['pick-leader', 'readyz', [35.659, 35.48, 35.741]],
  ['pick-leader', 'total', [50.055, 50.538, 51.261]],
] as const;

/** Total seconds without delay, four runs per balancer. They are pooled, since CPU noise matters more here than the balancer. */
const TOTAL_AT_0_MS = [13.569, 13.798, 11.69, 12.195, 13.2, 11.868, 12.189, 12.702];

/** Requests until the control plane is up, in the runs with a complete recording (init-trace-*). */
const REQUESTS = [
  ['0ms', 'pick-leader', { get: 284, list: 81, count: 70, create: 250, update: 65, dial: 75, watch: 68 }],
  ['0ms', 'round-robin', { get: 284, list: 81, count: 70, create: 250, update: 67, dial: 75, watch: 68 }],
  ['30ms', 'round-robin', { get: 295, list: 85, count: 74, create: 248, update: 76, dial: 75, watch: 68 }],
] as const;

/** The leader's share of all requests: median of the runs, and the accepted range (init-traffic.csv). */
const LEADER_SHARES = [
  ['0ms', 'round-robin', 0.341, { from: 0.3, to: 0.37 }],
  ['30ms', 'round-robin', 0.335, { from: 0.3, to: 0.37 }],
  ['0ms', 'pick-leader', 0.931, { from: 0.88, to: 1 }],
  ['30ms', 'pick-leader', 0.973, { from: 0.92, to: 1 }],
] as const;

const totalAt30Ms = (balancer: string) =>
  median(TIMES.find(([name, step]) => name === balancer && step === 'total')![2]);

/**
 * A real control plane that starts on a real etcd.
 *
 * Source: measurements of Kubernetes 1.20.2 on etcd 3.4.23 in memory, everything on two cores.
 */
export const apiserverInit: Suite = {
  name: 'apiserver-init',
  summary: 'Kubernetes 1.20 starts with one-way delays of 0 and 30 ms: times, requests, and the leader’s share of them',
  runs: [RUNS],
  figures: [
    ...TIMES.map(
      ([balancer, step, seconds]): Measurement => ({
        name: step,
        cell: AT_30_MS[balancer],
        unit: 's',
        measured: median(seconds),
        simulated: medianOfFew(RUNS, step),
        tolerance: step === 'total' ? 0.07 : 0.1,
      }),
    ),
    {
      name: 'total, both policies',
      cell: { [DELAY]: '0ms' },
      unit: 's',
      measured: median(TOTAL_AT_0_MS),
      simulated: medianOfFew(RUNS, 'total'),
      tolerance: 0.12,
    },
    {
      name: 'speedup',
      cell: { [DELAY]: '30ms' },
      unit: 'ratio',
      measured: totalAt30Ms('round-robin') / totalAt30Ms('pick-leader'),
      simulated: pairedRatio(RUNS, 'total', AT_30_MS['round-robin'], AT_30_MS['pick-leader']),
      tolerance: 0.06,
      noEffect: 1,
      absolute: true,
    },
    ...REQUESTS.flatMap(([delay, balancer, counts]) =>
      Object.entries(counts).map(
        ([kind, count]): Measurement => ({
          name: `${kind} requests`,
          cell: { [DELAY]: delay, [BALANCER]: balancer },
          unit: 'count',
          measured: count,
          simulated: average(RUNS, `requests_${kind}`),
          tolerance: 0.05,
        }),
      ),
    ),
    ...LEADER_SHARES.map(
      ([delay, balancer, measured, tolerance]): Measurement => ({
        name: "leader's share",
        cell: { [DELAY]: delay, [BALANCER]: balancer },
        unit: 'ratio',
        measured,
        simulated: average(RUNS, 'request_share_m1'),
        tolerance,
        absolute: true,
      }),
    ),
  ],
  notes: [
    'Times are medians of the runs. Sources: init-times.csv (three runs per cell at 30 ms, eight together at 0 ms),',
    'init-trace-* (requests until everything is up), init-traffic.csv (shares).',
  ],
};
