/*
 * Compares the network delays at which a simulated and a real cluster lose their leader. A *delay step* raises the egress
 * delay of all members at once. A *kill* raises it gradually, and then crashes the leader.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { average, medianRun, shareOfRuns } from '../results.ts';
import type { Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** The share of leaders that survive a step from 0 to this delay. Where the source says "mostly", half or more is accepted. */
const STEPS = [
  { delayMs: 300, measured: 1, tolerance: { from: 1, to: 1 } },
  { delayMs: 600, measured: 1, tolerance: { from: 0.5, to: 1 } },
  // No leader survived, but one might have in a larger number of runs.
  { delayMs: 750, measured: 0, tolerance: { from: 0, to: 0.25 } },
];
/** A leader checks its quorum once a second, so the outcome depends on when within a second the step comes. */
const STEP_TIMES_MS = Array.from({ length: 10 }, (_, i) => 2000 + 100 * i);

/** The measured range of the time from a kill to a new leader, ms, by delay. */
const KILLS = [
  { delayMs: 100, from: 1000, to: 2000 },
  { delayMs: 200, from: 1000, to: 2000 },
  { delayMs: 300, from: 2000, to: 12_000 },
  { delayMs: 400, from: 2000, to: 12_000 },
  { delayMs: 450, from: 2000, to: 12_000 },
];
/** Delays with which no new leader is elected. */
const NO_ELECTION_DELAYS_MS = [500, 600, 750];

/** A leader survives any step up to this size, so longer delays are reached in several steps. */
const SAFE_STEP_MS = 250;
const STEP_EVERY_MS = 4000;

const delayFaults = (delayMs: number, atMs: number): string[] =>
  ['m1', 'm2', 'm3'].map((member) => `{at: ${atMs}ms, action: egress-delay, target: ${member}, delay: ${delayMs}ms}`);

const yamlList = (faults: readonly string[]): string => `[${faults.join(', ')}]`;

const stepped = (delayMs: number): Runs => ({
  scenario: 'reproduce/stability',
  axes: { faults: STEP_TIMES_MS.map((atMs) => yamlList(delayFaults(delayMs, atMs))) },
  replications: 3,
});

function killed(delayMs: number): Runs {
  const steps = Math.ceil(delayMs / SAFE_STEP_MS);
  const ramp = Array.from({ length: steps }, (_, i) =>
    delayFaults(Math.round((delayMs * (i + 1)) / steps), 2000 + STEP_EVERY_MS * i),
  ).flat();
  const faults = yamlList([...ramp, `{at: 15s, action: crash, target: leader}`]);
  return { scenario: 'reproduce/stability', set: { 'stop.after': '60s', faults }, replications: 16 };
}

/** The label of a row. All members have the same delay, so the first fault's setting stands for all. */
const stepCell = (delayMs: number) => ({ 'faults[0].delay': `${delayMs}ms` });
const killCell = (delayMs: number) => ({ ...stepCell(delayMs), 'faults[3].action': 'crash' });

const cases = [
  ...STEPS.map(({ delayMs, measured, tolerance }) => {
    const runs = stepped(delayMs);
    const measurement: Measurement = {
      name: 'leaders that survive a step of the delay',
      cell: stepCell(delayMs),
      unit: 'ratio',
      measured,
      simulated: shareOfRuns(runs, 'after_fault_step_downs', (count) => count === 0),
      tolerance,
      absolute: true,
    };
    return { runs, measurement };
  }),
  ...KILLS.map(({ delayMs, from, to }) => {
    const runs = killed(delayMs);
    const measurement: Measurement = {
      name: `time to a new leader after a kill, median (measured: ${from / 1000} to ${to / 1000} s)`,
      cell: killCell(delayMs),
      unit: 'ms',
      // Only the range was recorded.
      measured: (from + to) / 2,
      simulated: medianRun(runs, 'after_fault_new_leader'),
      tolerance: { from, to },
    };
    return { runs, measurement };
  }),
  ...NO_ELECTION_DELAYS_MS.map((delayMs) => {
    const runs = killed(delayMs);
    const measurement: Measurement = {
      name: 'successful puts after a kill',
      cell: killCell(delayMs),
      unit: 'count',
      measured: 0,
      simulated: average(runs, 'after_fault_successes'),
      tolerance: 0,
      absolute: true,
    };
    return { runs, measurement };
  }),
];

/**
 * Egress delays that a leader survives, and delays with which one can be elected, at an election timeout of 1 s.
 *
 * Source: experiments with etcd 3.4.23, whose outcomes are given in words and ranges.
 */
export const stability: Suite = {
  name: 'stability',
  summary: 'leaders survive delays with which none would be elected, until the RTT reaches the election timeout',
  runs: cases.map(({ runs }) => runs),
  figures: cases.map(({ measurement }) => measurement),
  notes: [
    'Steps: the share of runs in which the same member still leads 28 s after the delay of all members stepped up from 0.',
    `Kills: the delay was reached in steps of at most ${SAFE_STEP_MS} ms. Puts: those sent in the 45 s after the kill.`,
  ],
};
