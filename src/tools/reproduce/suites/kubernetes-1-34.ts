/*
 * Compares the simulation with a real control plane of Kubernetes 1.34: its start, a restart of the API server, and its idle
 * traffic. *Calibration* values were used to fit the model, and *validation* values were held out.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import type { Role } from '../../../run/result.ts';
import { median } from '../../../run/statistics/statistics.ts';
import { measurements, RAW_MEASUREMENTS } from '../measurements.ts';
import { lineAndMarkers } from '../plots.ts';
import { average } from '../results.ts';
import { BALANCER, type Cell, DELAY, type Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** Everything ran on one machine with two cores, and etcd's data lay in memory. */
const TESTBED: Cell = {
  'workload.version': '1.34',
  'cluster.version': '3.5',
  'cluster.disk': 'memory',
  'cluster.shared-cores': '2',
};

/** `--etcd-servers` had the addresses of all members, or only the leader's. */
const ALL = 'round-robin';
const LEADER = 'pick-first';

const STARTS: Runs = {
  scenario: 'control-plane-start',
  set: TESTBED,
  axes: { [DELAY]: ['0ms', '15ms', '30ms', '45ms'], [BALANCER]: [ALL, LEADER] },
  replications: 8,
};
const RESTARTS: Runs = {
  scenario: 'control-plane-start',
  set: { ...TESTBED, 'workload.restart': 'true' },
  axes: { [DELAY]: ['0ms', '30ms'], [BALANCER]: [ALL] },
  replications: 4,
};
/** Starts in which only one member has an egress delay. */
const oneSlow = (member: string, delays: readonly string[]) => {
  const path = `network.hosts.${member}.egress.delay`;
  const runs: Runs = {
    scenario: 'control-plane-start',
    set: { ...TESTBED, 'cluster.version': '3.4' },
    axes: { [DELAY]: ['0ms'], [BALANCER]: [ALL], [path]: delays },
    replications: 3,
  };
  return { path, runs };
};
/** The runs at 0 ms are the baseline for both the slow leader and the slow follower. */
const SLOW_LEADER = oneSlow('m1', ['0ms', '30ms']);
const SLOW_FOLLOWER = oneSlow('m3', ['30ms', '100ms']);
const IDLE: Runs = {
  scenario: 'reproduce/kubernetes',
  set: { 'workload.version': '1.34', 'workload.nodes': '0', 'workload.loopback': 'false', 'stop.after': '305s' },
  replications: 3,
};

/** The milestones of a start, in order. At `kcm_lease`, kube-controller-manager has acquired its lease. */
const STEPS = ['serving', 'readyz', 'kcm_lease', 'controllers_started', 'total'] as const;

interface Start {
  readonly delay: string;
  readonly balancer: string;
  /** Seconds from the start of the API server's process until each of the `STEPS`: medians of four starts. */
  readonly times: readonly number[];
  readonly role: Role;
}

const CALIBRATION: readonly Start[] = [
  { delay: '0ms', balancer: ALL, times: [1.14, 2.68, 3.13, 7.58, 8.16], role: 'calibration' },
  { delay: '30ms', balancer: ALL, times: [4.92, 44.73, 45.94, 62.11, 63.29], role: 'calibration' },
  { delay: '0ms', balancer: LEADER, times: [1.23, 2.85, 3.56, 8.06, 8.56], role: 'calibration' },
  { delay: '30ms', balancer: LEADER, times: [4.74, 33.18, 34.11, 45.42, 46.21], role: 'calibration' },
];

const COLUMNS = ['serving_s', 'readyz_s', 'kcm_lease_s', 'kcm_controllers_started_s', 'total_s'] as const;
type HeldOutStart = Record<(typeof COLUMNS)[number] | 'egress_delay_ms', number> & { readonly balancer: string };

/** The starts that were held out while the model was built. They are validation until one of them leads to a change. */
const VALIDATION = [
  ...Map.groupBy(
    measurements<HeldOutStart>('kubernetes-1.34/validation-times', RAW_MEASUREMENTS),
    (start) => `${start.egress_delay_ms} ${start.balancer}`,
  ).values(),
].map(
  (starts): Start => ({
    delay: `${starts[0]!.egress_delay_ms}ms`,
    balancer: starts[0]!.balancer === 'round-robin' ? ALL : LEADER,
    times: COLUMNS.map((column) => median(starts.map((start) => start[column]))),
    role: 'validation',
  }),
);

const MEASURED_STARTS = [...VALIDATION, ...CALIBRATION];

/** Requests until everything is up: medians of four starts. */
const REQUESTS = [
  ['30ms', ALL, { get: 274, list: 58, revision: 119, create: 231, update: 47, health: 77, dial: 63, watch: 57 }],
  ['30ms', LEADER, { get: 273, list: 58, revision: 117, create: 231, update: 41, health: 55, dial: 63, watch: 57 }],
] as const;

/** Seconds that one member adds to a start if it alone has a delay: differences of medians of seven starts, on etcd 3.4.23. */
const ONE_SLOW_TIMES = [
  ['leader', SLOW_LEADER, '30ms', 21.49],
  ['follower', SLOW_FOLLOWER, '30ms', 6.31],
  ['follower', SLOW_FOLLOWER, '100ms', 24],
] as const;

/** Seconds until the API server is ready again, with the objects of a cluster in etcd. */
const RESTART_TIMES = [
  ['0ms', 2.33],
  ['30ms', 24.34],
] as const;

/** Requests of a restart with a one-way delay of 30 ms, until the API server is ready. */
const RESTART_REQUESTS = { get: 145, revision: 59, update: 22, dial: 63, watch: 57 } as const;

/** Requests per second of a control plane without nodes, in 305 s. */
const IDLE_RATES = {
  etcd_requests: 2.652,
  'etcd_requests: update leases/kube-system': 1.092,
  'etcd_requests: revision': 0.839,
  'etcd_requests: lease_grant': 0.098,
  'etcd_requests: list masterleases': 0.098,
  'watch_responses: leases/kube-system': 1.092,
} as const;

/** A phase is the time between two milestones. It may be off by 8 %, or by 0.3 s if that is more. */
const phases = MEASURED_STARTS.flatMap(({ delay, balancer, times, role }) =>
  times.map((measured, i): Measurement => {
    const [step, before] = [STEPS[i]!, STEPS[i - 1]];
    const seconds = measured - (times[i - 1] ?? 0);
    return {
      name: before === undefined ? `until ${step}` : `${before} to ${step}`,
      cell: { [DELAY]: delay, [BALANCER]: balancer },
      unit: 's',
      measured: seconds,
      simulated: average(STARTS, (run) => run[step]! - (before === undefined ? 0 : run[before]!)),
      tolerance: Math.max(0.08, 0.3 / seconds),
      role,
    };
  }),
);

/**
 * Source: Kubernetes 1.34.3 on etcd 3.5.30, on an otherwise idle machine. Only the starts with one slow member had a busier
 * one.
 */
export const kubernetes134: Suite = {
  name: 'kubernetes-1-34',
  summary: 'a control plane of Kubernetes 1.34 starts with one-way delays of 0 to 45 ms, restarts, and idles',
  runs: [STARTS, SLOW_LEADER.runs, SLOW_FOLLOWER.runs, RESTARTS, IDLE],
  figures: [
    ...MEASURED_STARTS.map(
      ({ delay, balancer, times, role }): Measurement => ({
        name: 'total',
        cell: { [DELAY]: delay, [BALANCER]: balancer },
        unit: 's',
        measured: times.at(-1)!,
        simulated: average(STARTS, 'total'),
        tolerance: Math.max(0.03, 0.3 / times.at(-1)!),
        role,
      }),
    ),
    ...phases,
    ...REQUESTS.flatMap(([delay, balancer, counts]) =>
      Object.entries(counts).map(
        ([kind, measured]): Measurement => ({
          name: `${kind} requests`,
          cell: { [DELAY]: delay, [BALANCER]: balancer },
          unit: 'count',
          measured,
          simulated: average(STARTS, `requests_${kind}`),
          tolerance: 0.03,
        }),
      ),
    ),
    ...ONE_SLOW_TIMES.map(
      ([role, { path, runs }, delay, measured]): Measurement => ({
        name: `added by one slow ${role}`,
        cell: { [path]: delay },
        unit: 's',
        measured,
        simulated: (results, cell) => {
          const without = results.mean(SLOW_LEADER.runs, 'total', { [SLOW_LEADER.path]: '0ms' });
          return average(runs, (run) => run['total']! - without)(results, cell);
        },
        tolerance: Math.max(0.08, 1 / measured),
      }),
    ),
    ...RESTART_TIMES.map(
      ([delay, measured]): Measurement => ({
        name: 'restart of the API server',
        cell: { [DELAY]: delay },
        unit: 's',
        measured,
        simulated: average(RESTARTS, 'total'),
        tolerance: Math.max(0.08, 0.3 / measured),
      }),
    ),
    ...Object.entries(RESTART_REQUESTS).map(
      ([kind, measured]): Measurement => ({
        name: `${kind} requests of a restart`,
        cell: { [DELAY]: '30ms' },
        unit: 'count',
        measured,
        simulated: average(RESTARTS, `requests_${kind}`),
        tolerance: Math.max(0.03, 1 / measured),
      }),
    ),
    ...Object.entries(IDLE_RATES).map(
      ([metric, measured]): Measurement => ({
        name: metric,
        cell: { cluster: 'idle' },
        unit: '1/s',
        measured,
        simulated: average(IDLE, metric),
        tolerance: 0.05,
      }),
    ),
  ],
  startUp: {
    release: 'Kubernetes 1.34',
    measuredBy: 'we',
    source: 'our own measurement, medians of four starts',
    method:
      'We timed a real Kubernetes 1.34 on one machine with emulated delays. To approximate pick leader, we made the leader the only endpoint.',
    rows: 'total',
    pickLeader: LEADER,
  },
  question: {
    runs: STARTS,
    metric: 'total',
    measured: ({ [DELAY]: delay, [BALANCER]: balancer }) =>
      MEASURED_STARTS.find((start) => start.delay === delay && start.balancer === balancer)?.times.at(-1),
    source: 'Kubernetes 1.34.3 on etcd 3.5.30, medians of four starts',
    notes: [
      'Why? The start waits for some 400 requests, one after another. Round robin sends two thirds of them to a follower, which adds an RTT to the leader.',
    ],
  },
  plots: (results) => ({
    'kubernetes-1-34': {
      title: 'Kubernetes 1.34 starts sooner if its API server uses only the etcd leader',
      xLabel: 'one-way delay of everything that an etcd member sends',
      xUnit: 'ms',
      yLabel: 'time until the control plane is up (s)',
      series: Object.entries({ 'round robin': ALL, 'pick leader': LEADER }).flatMap(([name, balancer]) => {
        const points = MEASURED_STARTS.filter((start) => start.balancer === balancer).map(({ delay, times }) => ({
          x: Number.parseFloat(delay),
          simulated: average(STARTS, 'total')(results, { [DELAY]: delay, [BALANCER]: balancer }),
          measured: times.at(-1)!,
        }));
        return lineAndMarkers(
          name,
          points.sort((a, b) => a.x - b.x),
          'measured (held out at 15 and 45 ms)',
        );
      }),
    },
  }),
  notes: [
    'Accepted: 3 % or 0.3 s for totals, 8 % or 0.3 s for phases, 3 % for numbers of requests, 5 % for the idle control plane.',
    `\`${LEADER}\` stands for an API server whose --etcd-servers has only the leader's address.`,
    'Starts with one slow member were measured on a slower and busier machine, where those of one cell differed by 1.4 to 5 s. Accepted: 8 % or 1 s.',
  ],
};
