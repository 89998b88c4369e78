/*
 * Compares simulated and real leadership transfers by their longest *gap*: the time in which a client has no successful put.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { medianInterval, shareOfRuns } from '../results.ts';
import { DELAY, type Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const RUNS: Runs = { scenario: 'reproduce/leader-transfer', replications: 10 };
const TIMEOUT_MS = 5000;

/**
 * Longest time without a success around a transfer that lost no put, ms. Accepted: from the length of one operation (five
 * one-way delays and the fsync) to the longest gap measured and one more operation.
 */
const GAPS = [
  { delay: '0ms', medianMs: 38, from: 5, to: 93 + 23 },
  { delay: '45ms', medianMs: 352, from: 225, to: 410 + 234 },
];

/** `move-leader` while one client sends puts. Source: measurements of etcd 3.4.23, 5 transfers at each of two delays. */
export const leaderTransfer: Suite = {
  name: 'leader-transfer',
  summary: 'leadership is moved: usually one operation takes longer, sometimes a put is lost with its whole timeout',
  runs: [RUNS],
  figures: [
    {
      name: 'transfers that cost a timeout',
      unit: 'ratio',
      measured: 4 / 10,
      simulated: shareOfRuns(RUNS, 'longest_gap', (gapMs) => gapMs >= TIMEOUT_MS),
      tolerance: { from: 0.1, to: 0.75 },
      absolute: true,
    },
    ...GAPS.map(
      ({ delay, medianMs, from, to }): Measurement => ({
        name: 'longest gap in the others, median',
        cell: { [DELAY]: delay },
        unit: 'ms',
        measured: medianMs,
        simulated: (results, cell) =>
          medianInterval(results.values(RUNS, 'longest_gap', cell).filter((gapMs) => gapMs < TIMEOUT_MS)),
        tolerance: { from, to },
      }),
    ),
  ],
  notes: ['A leader that hands over drops proposals. If a follower had forwarded one, its client gets no response.'],
};
