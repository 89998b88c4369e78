/*
 * Compares the simulation with the results reported for etcd's proposed leader-aware client balancer.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { confidenceInterval } from '../../../run/statistics/statistics.ts';
import { average, type Metric } from '../results.ts';
import { BALANCER, type Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const SCENARIO = 'reproduce/leader-aware';
const VALUE_BYTES = 64 * 1024;
const PUTS = 300;

const BYTES: Runs = { scenario: SCENARIO, axes: { [BALANCER]: ['round-robin', 'leader-aware'] }, replications: 4 };
/** Bytes that the members send each other per put, as a multiple of the value's size. */
const valueCopiesPerPut: Metric = (run) => run['peer_sent']! / PUTS / VALUE_BYTES;

/** etcd's pull request 22328 was measured without the response headers of 22327, so it found the leader by Status calls alone. */
const AS_MEASURED = '{name: leader-aware, headers: false}';
/** Puts that all succeed before the member hangs: by then the policy has found the leader. */
const WARM_UP_PUTS = 100;

const hanging = (target: string, puts: number, seconds: number): Runs => ({
  scenario: SCENARIO,
  set: {
    'workload.value-size': '256B',
    'workload.timeout': '750ms',
    'workload.count': String(WARM_UP_PUTS + puts),
    'client.retry': '{attempts: 1}',
    faults: `[{at: 5020ms, action: pause, target: ${target}, for: ${seconds}s}]`,
  },
  axes: { [BALANCER]: ['round-robin', AS_MEASURED] },
  replications: 24,
});
/** The member hangs for longer than the puts last, one every 50 ms. */
const FOLLOWER_HANGS = hanging('follower', 101, 6);
const LEADER_HANGS = hanging('leader', 275, 15);

/** Puts that succeed within 750 ms while a member is stopped, as the proposal's own tests report them. */
const WHILE_PAUSED = [
  { target: 'follower', runs: FOLLOWER_HANGS, puts: 101, balancer: 'round-robin', measured: 67, from: 62, to: 72 },
  { target: 'follower', runs: FOLLOWER_HANGS, puts: 101, balancer: AS_MEASURED, measured: 101, from: 101, to: 101 },
  { target: 'leader', runs: LEADER_HANGS, puts: 275, balancer: 'round-robin', measured: 165, from: 150, to: 180 },
  { target: 'leader', runs: LEADER_HANGS, puts: 275, balancer: AS_MEASURED, measured: 200, from: 185, to: 215 },
];

const bytesPerPut = (balancer: string, measured: number): Measurement => ({
  name: 'peer bytes per put, relative to its size',
  cell: { [BALANCER]: balancer },
  unit: 'ratio',
  measured,
  simulated: average(BYTES, valueCopiesPerPut),
  tolerance: 0.02,
  role: 'analytic',
});

/**
 * A client balancer that sends mutations to the leader, as proposed for etcd.
 */
export const leaderAware: Suite = {
  name: 'leader-aware',
  summary: "etcd's proposed leader-aware balancer: bytes between members, and successful puts while a member hangs",
  reference:
    '@gyuho, @SaranBalaji90 and @jamesmthompson, "Opt-in leader-aware client balancer", etcd-io/etcd issue 22268, 2026, with the results in pull request 22328',
  runs: [BYTES, FOLLOWER_HANGS, LEADER_HANGS],
  figures: [
    // The leader sends each value to two followers. With round robin, two thirds of the puts are forwarded first: 2 + 2/3
    // copies.
    bytesPerPut('round-robin', 8 / 3),
    bytesPerPut('leader-aware', 2),
    {
      name: 'peer bytes saved',
      unit: 'ratio',
      measured: 0.25,
      simulated: (results) => {
        const [roundRobin, aware] = ['round-robin', 'leader-aware'].map((balancer) =>
          results.values(BYTES, valueCopiesPerPut, { [BALANCER]: balancer }),
        );
        return confidenceInterval(aware!.map((value, i) => 1 - value / roundRobin![i]!));
      },
      tolerance: 0.01,
      role: 'analytic',
      absolute: true,
    },
    ...WHILE_PAUSED.map(({ target, runs, puts, balancer, measured, from, to }): Measurement => {
      return {
        name: `successful puts, of ${puts}`,
        cell: { 'faults[0].target': target, [BALANCER]: balancer },
        unit: 'count',
        measured,
        simulated: average(runs, (run) => run['operations']! - WARM_UP_PUTS),
        tolerance: { from, to },
        absolute: true,
      };
    }),
  ],
  notes: [
    'Peer bytes are what the members send each other: the value (64 KiB), the headers of messages, and heartbeats.',
    'A put has failed if it has not succeeded after 750 ms. Nothing is retried.',
  ],
};
