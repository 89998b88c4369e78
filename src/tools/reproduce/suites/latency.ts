/*
 * Compares simulated and measured latencies under an *egress delay*, which is added to everything that a member sends. A
 * request takes three such delays through the leader, and five through a follower. `rr` stands for round robin.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { mean } from '../../../run/statistics/statistics.ts';
import { measurements } from '../measurements.ts';
import { lineAndMarkers } from '../plots.ts';
import { average } from '../results.ts';
import { BALANCER, type Cell, DELAY, EMPTY_STORE, OPERATIONS, type Runs, TO_FOLLOWER, TO_LEADER } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const DELAYS_MS = [0, 15, 45];
const delays = { [DELAY]: DELAYS_MS.map((ms) => `${ms}ms`) };
const BALANCER_OF = { leader: TO_LEADER, follower: TO_FOLLOWER, rr: 'round-robin' };
const TARGETS = ['leader', 'follower', 'rr'] as const;

/** Latencies in ms with the same egress delay on every member. */
interface Latencies extends Readonly<Record<'delayMs' | 'min' | 'median' | 'mean' | 'p95', number>> {}
const REQUESTS = measurements<Latencies & { op: string; target: (typeof TARGETS)[number] }>('latency-requests');
const WATCH_EVENTS = measurements<Latencies & { path: string }>('latency-watch-events');
/** Latencies in ms with egress delays of 5, 20 and 50 ms on members 1, 2 and 3. Member 1 leads. */
const UNEQUAL_DELAYS = measurements<{ op: string; member: string; median: number; mean: number }>(
  'latency-unequal-delays',
);

const balancers = { [BALANCER]: Object.values(BALANCER_OF) };
const COMMON = { scenario: 'latency-sequential', replications: 4 };

/** `lget` is a linearizable get, and `sget` a serializable one. */
const THREE_MEMBERS: Runs = {
  ...COMMON,
  set: EMPTY_STORE,
  axes: { [OPERATIONS]: ['put', 'txn', 'lget', 'sget'], ...balancers, ...delays },
};
const FIVE_MEMBERS: Runs = {
  ...COMMON,
  set: { ...EMPTY_STORE, 'cluster.members': '5' },
  axes: { [OPERATIONS]: ['put', 'lget', 'sget'], ...balancers, ...delays },
};
const WATCHING: Runs = {
  ...COMMON,
  set: {
    'workload.watchers':
      '[{name: leader, balancer: {name: fixed, to: leader}}, {name: follower, balancer: {name: fixed, to: follower}}, ' +
      '{name: follower2, balancer: {name: fixed, to: follower-2}}]',
    [OPERATIONS]: 'put',
  },
  axes: { [BALANCER]: [TO_LEADER, TO_FOLLOWER], ...delays },
};
const toMember = (member: string) => (member === 'rr' ? 'round-robin' : `{name: fixed, to: ${member}}`);
const UNEQUAL: Runs = {
  ...COMMON,
  set: {
    ...EMPTY_STORE,
    // This removes the scenario's axis, which would replace the members' own delays.
    [DELAY]: '0ms',
    'network.hosts.m1.egress.delay': '5ms',
    'network.hosts.m2.egress.delay': '20ms',
    'network.hosts.m3.egress.delay': '50ms',
  },
  axes: { [OPERATIONS]: ['put', 'txn', 'lget'], [BALANCER]: ['m1', 'm2', 'm3', 'rr'].map(toMember) },
};

/** The member that takes a write, the one that the watcher is connected to, and how many egress delays the event takes. */
const WATCH_PATHS = [
  { name: 'leader to leader', writer: TO_LEADER, watcher: 'leader', delays: 3 },
  { name: 'leader to follower', writer: TO_LEADER, watcher: 'follower', delays: 4 },
  { name: 'leader to another follower', writer: TO_LEADER, watcher: 'follower2', delays: 4 },
  { name: 'follower to leader', writer: TO_FOLLOWER, watcher: 'leader', delays: 4 },
  { name: 'follower to itself', writer: TO_FOLLOWER, watcher: 'follower', delays: 5 },
  { name: 'follower to another follower', writer: TO_FOLLOWER, watcher: 'follower2', delays: 5 },
];

/** A relative tolerance of 6 %, or the equivalent of `ms` if that is more. */
const toleranceOf = (measuredMs: number, ms: number): number => Math.max(0.06, ms / measuredMs);

const requests = REQUESTS.map(({ op, target, delayMs, min, median, mean, p95 }): Measurement => {
  // Disk stalls dominate the measurements without a delay and, according to their source, round robin's puts at 45 ms.
  const stalled = delayMs === 0 || (op === 'put' && target === 'rr' && delayMs === 45);
  const byMean = target === 'rr' && !stalled;
  const statistic = byMean ? 'mean' : 'median';
  const measured = byMean ? mean : median;
  return {
    name: `${op} ${statistic}`,
    cell: { [OPERATIONS]: op, [BALANCER]: BALANCER_OF[target], [DELAY]: `${delayMs}ms` },
    unit: 'ms',
    measured,
    simulated: average(THREE_MEMBERS, `${op}_latency_${statistic}`),
    tolerance: stalled ? { from: min, to: p95 } : byMean ? 0.08 : toleranceOf(measured, 2),
  };
});

const watchEvents = WATCH_EVENTS.map(({ path, delayMs, min, median, p95 }): Measurement => {
  const { name, writer, watcher } = WATCH_PATHS.find((each) => each.name === path)!;
  return {
    name: `watch event, ${name}`,
    cell: { [BALANCER]: writer, [DELAY]: `${delayMs}ms` },
    unit: 'ms',
    measured: median,
    simulated: average(WATCHING, `watch_event_latency_${watcher}_median`),
    tolerance: delayMs === 0 ? { from: min, to: p95 } : toleranceOf(median, 2),
  };
});

const unequalDelays = UNEQUAL_DELAYS.map(({ op, member, median, mean }): Measurement => {
  const measured = member === 'rr' ? mean : median;
  return {
    name: `${op} with delays of 5, 20 and 50 ms`,
    cell: { [OPERATIONS]: op, [BALANCER]: toMember(member) },
    unit: 'ms',
    measured,
    simulated: average(UNEQUAL, `${op}_latency_${member === 'rr' ? 'mean' : 'median'}`),
    tolerance: toleranceOf(measured, 3),
  };
});

/**
 * A row for the ms of latency that 1 ms of egress delay adds. `expected` is the number of delayed messages on the critical
 * path.
 */
function slopeRow(name: string, runs: Runs, cell: Cell, metric: string, expected: number): Measurement {
  return {
    name: `slope of ${name}`,
    cell,
    unit: 'ratio',
    measured: expected,
    simulated: (results) =>
      slope(DELAYS_MS.map((ms) => [ms, results.mean(runs, metric, { ...cell, [DELAY]: `${ms}ms` })])),
    tolerance: 0.01,
  };
}

function requestSlopes(members: number, runs: Runs, ops: readonly string[]): Measurement[] {
  const name = (op: string) => `${op}, ${members} members`;
  const expected = { leader: 3, follower: 5, rr: (3 + 5 * (members - 1)) / members };
  const linearizable = ops.flatMap((op) =>
    TARGETS.map((target) => {
      const cell = { [OPERATIONS]: op, [BALANCER]: BALANCER_OF[target] };
      const metric = `${op}_latency_${target === 'rr' ? 'mean' : 'median'}`;
      return slopeRow(name(op), runs, cell, metric, expected[target]);
    }),
  );
  const serializable = { [OPERATIONS]: 'sget', [BALANCER]: 'round-robin' };
  return [...linearizable, slopeRow(name('sget'), runs, serializable, 'sget_latency_median', 1)];
}

/** Least-squares slope of y over x. @param points at least two, with different x */
function slope(points: readonly (readonly [x: number, y: number])[]): number {
  const meanX = mean(points.map(([x]) => x));
  const meanY = mean(points.map(([, y]) => y));
  let covariance = 0;
  let variance = 0;
  for (const [x, y] of points) {
    covariance += (x - meanX) * (y - meanY);
    variance += (x - meanX) ** 2;
  }
  return covariance / variance;
}

/**
 * Latency of single requests and of watch events against the egress delay, with one request in flight.
 *
 * Source: measurements of etcd 3.4.23 (Debian) with clientv3 3.4 and three members.
 */
export const latency: Suite = {
  name: 'latency',
  summary: 'latency of single requests and of watch events, and how it grows with the egress delay',
  runs: [THREE_MEMBERS, FIVE_MEMBERS, WATCHING, UNEQUAL],
  figures: [
    ...requests,
    ...watchEvents,
    ...requestSlopes(3, THREE_MEMBERS, ['put', 'txn', 'lget']),
    ...requestSlopes(5, FIVE_MEMBERS, ['put', 'lget']),
    ...WATCH_PATHS.map(({ name, writer, watcher, delays: expected }) =>
      slopeRow(
        `watch event, ${name}`,
        WATCHING,
        { [BALANCER]: writer },
        `watch_event_latency_${watcher}_median`,
        expected,
      ),
    ),
    ...unequalDelays,
  ],
  notes: [
    'Medians; with round robin, means. Accepted: 6 % or 2 ms (round robin: 8 %; unequal delays: 6 % or 3 ms). Without a delay',
    'the disk decides, so anything from the fastest measured request to the 95th percentile is accepted.',
  ],
  plots: (results) => ({
    latency: {
      title: 'A linearizable read, mean; measured on etcd 3.4.23',
      xLabel: 'egress delay',
      xUnit: 'ms',
      yLabel: 'latency (ms)',
      series: (['follower', 'rr', 'leader'] as const).flatMap((target) => {
        const measured = REQUESTS.filter((row) => row.op === 'lget' && row.target === target);
        const points = measured.map(({ op, delayMs, mean }) => {
          const cell = { [OPERATIONS]: op, [BALANCER]: BALANCER_OF[target], [DELAY]: `${delayMs}ms` };
          return { x: delayMs, simulated: average(THREE_MEMBERS, 'lget_latency_mean')(results, cell), measured: mean };
        });
        return lineAndMarkers(
          target === 'rr' ? 'round robin' : `via ${target === 'leader' ? 'the' : 'a'} ${target}`,
          points,
        );
      }),
    },
  }),
};
