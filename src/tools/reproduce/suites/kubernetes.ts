/*
 * Compares the simulated etcd traffic of a running Kubernetes cluster with recordings: the requests in a pod's life, the rates
 * of requests and bytes, and lost leader-election leases. A *window* is a recording with a fixed number of nodes and pod churn.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import type { Request } from '../../../model/api/index.ts';
import type { Operation } from '../../../model/client/index.ts';
import { runScenario } from '../../../run/run.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { measurements } from '../measurements.ts';
import { average } from '../results.ts';
import type { Cell, RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/** The etcd requests for the key of a Deployment's pod, from its creation to its deletion. */
const POD_REQUEST_ORDER =
  'create update get update get update get get update get get update get get get update get delete get'.split(' ');

/**
 * Pauses in a pod's life that do not depend on the speed of the machine: medians, s.
 *
 * `from` and `to` are indexes into `POD_REQUEST_ORDER`. `event` is the kubelet's first Event for the pod.
 */
const POD_PAUSES = [
  { name: 'from the first status to the first container', from: 3, to: 'event', seconds: 0.753 - 0.344 },
  { name: 'from the first container to "running"', from: 'event', to: 4, seconds: 1.369 - 0.753 },
  { name: 'from the deletion to "stopped"', from: 9, to: 10, seconds: 1.118 - 0.42 },
  { name: 'from "stopped" until the kubelet deletes the pod', from: 12, to: 13, seconds: 6.227 - 1.297 },
] as const;

const POD_RUNS: Runs = {
  scenario: 'reproduce/kubernetes',
  set: { 'workload.pods': '2/s' },
  replications: 1,
  simulate: (scenario, replication) => podLives(scenario, replication),
};

const POD = '/registry/pods/';
const EVENT = '/registry/events/';

/** One sample per pod that came and went during the run. */
function podLives(scenario: ResolvedScenario, replication: number): RunMetrics[] {
  const { history } = runScenario(scenario, { replication, document: {}, version: '', history: true });

  // Collect each pod's requests, and the time of its kubelet's first Event.
  const lives = new Map<string, Operation[]>();
  const firstEvents = new Map<string, number>();
  for (const operation of history.toSorted((a, b) => a.invokedUs - b.invokedUs)) {
    const key = keyOf(operation.request);
    if (key.startsWith(POD)) {
      const name = key.slice(POD.length);
      if (kindOf(operation.request) === 'create') lives.set(name, []);
      lives.get(name)?.push(operation);
    } else if (key.startsWith(EVENT)) {
      const name = key.slice(EVENT.length, key.lastIndexOf('.'));
      // The scheduler's event comes before the kubelet has reported anything.
      const life = lives.get(name);
      if (life !== undefined && life.length > 3 && !firstEvents.has(name)) firstEvents.set(name, operation.invokedUs);
    }
  }
  return [...lives].flatMap(([name, life]): RunMetrics[] => {
    const kinds = life.map(({ request }) => kindOf(request));
    // A complete life ends with a get after the delete.
    if (!kinds.includes('delete') || kinds.at(-1) === 'delete') return [];
    const at = (step: number | 'event'): number =>
      step === 'event' ? (firstEvents.get(name) ?? Number.NaN) : (life[step]?.invokedUs ?? Number.NaN);
    const pauses = POD_PAUSES.map((pause) => [pause.name, (at(pause.to) - at(pause.from)) / 1e6]);
    return [{ inOrder: kinds.join() === POD_REQUEST_ORDER.join() ? 1 : 0, ...Object.fromEntries(pauses) }];
  });
}

function keyOf(request: Request): string {
  if (request.kind === 'txn') return request.compares[0]?.key ?? '';
  return request.kind === 'range' ? request.key : '';
}

/** The API server's storage operation behind a request. A create is a txn that compares the key's revision with 0. */
function kindOf(request: Request): string {
  if (request.kind !== 'txn') return 'get';
  if (request.success[0]!.kind === 'delete-range') return 'delete';
  return request.compares[0]?.operand === 0 ? 'create' : 'update';
}

/** Source: kubernetes/pod-lifecycle.csv. */
const POD_ROWS: readonly Measurement[] = [
  {
    name: 'pods whose requests come in the measured order',
    unit: 'ratio',
    measured: 1,
    simulated: average(POD_RUNS, 'inOrder'),
    tolerance: 0.1,
    absolute: true,
  },
  ...POD_PAUSES.map(
    ({ name, seconds }): Measurement => ({
      name: `pause ${name}`,
      unit: 's',
      measured: seconds,
      simulated: (results) => results.mean(POD_RUNS, name),
      tolerance: { factor: 1.5 },
    }),
  ),
];

const SCENARIO = 'reproduce/kubernetes';

/** Requests and watch responses in one window of the measurement. */
interface Row {
  readonly nodes: number;
  /** Pods created and deleted per second. */
  readonly pods: number | undefined;
  readonly seconds: number;
  readonly metric: string;
  readonly count: number;
}

const ROWS = measurements<Row>('kubernetes-requests');

/** All three members together, bytes per second (kubernetes/members.csv). */
const BYTES = [
  { nodes: 0, pods: undefined, toEtcd: 708, fromEtcd: 2681 },
  { nodes: 100, pods: undefined, toEtcd: 10_263, fromEtcd: 32_850 },
  { nodes: 100, pods: 2, toEtcd: 104_828, fromEtcd: 302_890 },
] as const;

/**
 * Rates that vary more than 5 % in a minute or so. Each node reports its status every five minutes, and a component's lease is
 * renewed 2 s after the last two calls have ended, which took up to 0.2 s on the busy machine. How often a controller acts on an old
 * version, and has to read the object again, depends on the members to which its watches happen to be connected.
 */
const NOISY_TOLERANCES = [
  ['minions', 0.25],
  ['leases/kube-system', 0.12],
  ['get deployments', 0.1],
  ['get replicasets', 0.15],
] as const;

const windowOf = ({ nodes, pods }: Pick<Row, 'nodes' | 'pods'>): string => `${nodes} nodes, ${pods ?? 0} pods/s`;
const cellOf = (row: Pick<Row, 'nodes' | 'pods'>): Cell => ({ cluster: windowOf(row) });

const WINDOWS = new Map<string, Runs>(
  BYTES.map(({ nodes, pods }) => [
    windowOf({ nodes, pods }),
    {
      scenario: SCENARIO,
      set: {
        'workload.nodes': String(nodes),
        ...(pods !== undefined && { 'workload.pods': `${pods}/s` }),
        'stop.after': '5m',
      },
      replications: 3,
    },
  ]),
);

/** The share of four processes that lost their lease while etcd's leader was paused (kubernetes/leader-election.csv). */
const LEADER_PAUSES = [
  { seconds: 3, lost: 0 },
  { seconds: 8, lost: 0 },
  { seconds: 12, lost: 3 / 4 },
];

const FAULTS = 'faults';
const faultOf = (seconds: number): string => `[{at: 20s, action: pause, target: leader, for: ${seconds}s}]`;
const PAUSED: Runs = {
  scenario: SCENARIO,
  set: { 'workload.nodes': '0', 'stop.after': '70s' },
  axes: { [FAULTS]: LEADER_PAUSES.map(({ seconds }) => faultOf(seconds)) },
  replications: 10,
};

/** A Kubernetes 1.20 cluster that runs on etcd 3.5. The model was written from these recordings. */
export const kubernetes: Suite = {
  name: 'kubernetes',
  summary: 'a Kubernetes cluster runs: its requests to etcd, the life of a pod, and leases while the leader hangs',
  runs: [...WINDOWS.values(), POD_RUNS, PAUSED],
  figures: [
    ...ROWS.map((row): Measurement => {
      const measured = row.count / row.seconds;
      return {
        name: row.metric,
        cell: cellOf(row),
        unit: '1/s',
        measured,
        // A request that is sent only every few minutes may be missing from a run.
        simulated: average(WINDOWS.get(windowOf(row))!, (run) => run[row.metric] ?? 0),
        tolerance: Math.max(
          0.05,
          3 / row.count,
          NOISY_TOLERANCES.find(([name]) => row.metric.endsWith(name))?.[1] ?? 0,
        ),
      };
    }),
    ...BYTES.flatMap(({ toEtcd, fromEtcd, ...window }): Measurement[] => {
      const runs = WINDOWS.get(windowOf(window))!;
      const shared = { cell: cellOf(window), unit: 'bytes/s', tolerance: 0.05 };
      return [
        { ...shared, name: 'bytes to etcd', measured: toEtcd, simulated: average(runs, 'bytes_to_etcd') },
        { ...shared, name: 'bytes from etcd', measured: fromEtcd, simulated: average(runs, 'bytes_from_etcd') },
      ];
    }),
    ...POD_ROWS,
    ...LEADER_PAUSES.map(
      ({ seconds, lost }): Measurement => ({
        name: 'share of leases lost',
        cell: { [FAULTS]: faultOf(seconds) },
        unit: 'ratio',
        measured: lost,
        // A run has two lease holders: the controller manager and the scheduler.
        simulated: average(PAUSED, (run) => run['leases_lost']! / 2),
        tolerance: 0.35,
        absolute: true,
      }),
    ),
  ],
  notes: [
    'Accepted: 5 %, or three requests in the measured time (45 s to 5 min); for pauses a factor of 1.5.',
    'Only four processes were watched for each pause of the leader, so their share may be off by a third.',
  ],
};
