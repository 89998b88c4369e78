/*
 * Compares simulated and real maintenance operations: defragmentation, compaction, restarts, large ranges and deletions. The
 * file has the measured tables, then the rows for each operation, and last the simulations that drive a cluster directly.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { sum } from 'd3-array';
import type { Request } from '../../../model/api/index.ts';
import { BackgroundTraffic } from '../../../run/background-traffic.ts';
import { Cluster } from '../../../run/cluster.ts';
import { settle } from '../../../run/settle.ts';
import { mean, median } from '../../../run/statistics/statistics.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { measurements } from '../measurements.ts';
import { average } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const SCENARIO = 'reproduce/operations';
const PREFILL = 'cluster.prefill';
const TARGET = 'faults[0].target';
const TOLERANCE = { factor: 1.5 };

/**
 * One defragmentation. `longestPutMs` and `errors` were measured at the defragmented member; `otherPutMs` is the others'
 * median.
 */
interface Defragmentation {
  readonly keys: number;
  readonly sizeMB: number;
  readonly inUseMB: number;
  readonly sizeAfterMB: number;
  readonly seconds: number;
  readonly longestPutMs: number;
  readonly errors: number;
  readonly otherPutMs: number;
}

interface Compaction {
  readonly keys: number;
  /** The number of old versions in the database. */
  readonly history: number;
  readonly sizeMB: number;
  /** Only where the history consists of values. After deletions it has tombstones too, which are smaller. */
  readonly inUseAfterMB: number | undefined;
  readonly seconds: number;
  readonly putMs: number;
}

/** The time until a killed member answers linearizable reads again. */
interface Restart {
  readonly keys: number;
  readonly sizeMB: number;
  /** The Raft entries written since the last snapshot. */
  readonly entries: number;
  readonly seconds: number;
}

interface RangeMeasurement {
  readonly keys: number;
  /** The range request's limit; 0 for none. */
  readonly limit: number;
  readonly via: string;
  readonly serializable: string;
  readonly medianMs: number;
}

const DEFRAGMENTATIONS = groups<Defragmentation>('operations-defragmentation', ({ keys }) => String(keys));
const COMPACTIONS = groups<Compaction>('operations-compaction', ({ keys, history }) => `${keys}/${history > 0}`);
const RESTARTS = groups<Restart>('operations-restart', ({ keys, entries }) => `${keys}/${entries}`);
const RANGES = groups<RangeMeasurement>('operations-ranges', ({ keys, limit }) => `${keys}/${limit}`);
/** Half of the keys deleted in ten ranges, seconds in two runs each. Source: compaction.csv */
const DELETIONS = [
  { keys: 75_000, sizeMB: 104, seconds: [0.874, 1.024] },
  { keys: 375_000, sizeMB: 518, seconds: [2.438, 3.17] },
];

/** Reads a CSV table, and groups the rows that repeat the same measurement. */
function groups<Row>(table: string, keyOf: (row: Row) => string): readonly (readonly Row[])[] {
  return [...Map.groupBy(measurements<Row>(table), keyOf).values()];
}

const defragmentations = DEFRAGMENTATIONS.map((rows) => {
  const { keys, sizeMB, inUseMB } = rows[0]!;
  const free = Math.round((1 - inUseMB / sizeMB) * 1000) / 1000;
  const runs: Runs = {
    scenario: SCENARIO,
    set: { [PREFILL]: `{size: ${sizeMB}MB, keys: ${keys}, free: ${free}}` },
    axes: { [TARGET]: ['m1', 'm2'] },
    replications: 2,
  };
  const cell = { action: 'defragment', size: `${sizeMB}MB`, 'in use': `${inUseMB}MB` };
  /** Reads a per-member metric at the member that this run defragmented. */
  const atTarget = (run: Readonly<Record<string, number>>, metric: string): number =>
    run[`${metric}_${run['operation_time_defragment_m1'] === undefined ? 'm2' : 'm1'}`]!;
  const figures: Measurement[] = [
    {
      name: 'duration',
      cell,
      unit: 's',
      tolerance: TOLERANCE,
      measured: median(rows.map(({ seconds }) => seconds)),
      simulated: average(runs, (run) => atTarget(run, 'operation_time_defragment')),
    },
    {
      name: 'size afterwards',
      cell,
      unit: 'MB',
      tolerance: 0.05,
      measured: mean(rows.map(({ sizeAfterMB }) => sizeAfterMB)),
      simulated: average(runs, (run) => atTarget(run, 'database') / 1e6),
    },
    {
      name: 'longest put there',
      cell,
      unit: 'ms',
      tolerance: TOLERANCE,
      measured: median(rows.map(({ longestPutMs }) => longestPutMs)),
      simulated: average(runs, 'put_latency_max'),
    },
    {
      // Of six defragmentations of 517 MB, one took longer than the clients' timeout.
      name: 'failed requests',
      cell,
      unit: 'count',
      absolute: true,
      measured: mean(rows.map(({ errors }) => errors)),
      simulated: average(runs, 'errors'),
      tolerance: { from: 0, to: Math.max(...rows.map(({ errors }) => errors)) },
    },
  ];
  const put = median(rows.map(({ otherPutMs }) => otherPutMs));
  return { runs, figures, concurrentPuts: { what: `defragmentation of ${inUseMB} MB`, runs, put } };
});

const compactions = COMPACTIONS.map((rows) => {
  const { keys, history, sizeMB, inUseAfterMB } = rows[0]!;
  const runs: Runs = {
    scenario: SCENARIO,
    set: {
      [PREFILL]: `{size: ${sizeMB}MB, keys: ${keys}, history: ${history}}`,
      faults: '[{at: 1s, action: compact, target: m1}]',
    },
    replications: 2,
  };
  const cell = { action: 'compact', keys: String(keys), history: String(history) };
  const figures: Measurement[] = [
    {
      name: 'duration',
      cell,
      unit: 's',
      tolerance: TOLERANCE,
      measured: median(rows.map(({ seconds }) => seconds)),
      simulated: average(runs, 'operation_time_compact_m1'),
    },
  ];
  if (inUseAfterMB !== undefined) {
    figures.push({
      name: 'in use afterwards',
      cell,
      unit: 'MB',
      tolerance: TOLERANCE,
      measured: inUseAfterMB,
      simulated: average(runs, (run) => run['database_in_use_m1']! / 1e6),
    });
  }
  const put = median(rows.map(({ putMs }) => putMs));
  return { runs, figures, concurrentPuts: { what: `compaction of ${keys + history} versions`, runs, put } };
});

const restarts = RESTARTS.map((rows) => {
  const { keys, sizeMB, entries } = rows[0]!;
  const runs: Runs = {
    scenario: SCENARIO,
    set: { [PREFILL]: entries > 0 ? '{size: 1MB, keys: 1}' : `{size: ${sizeMB}MB, keys: ${keys}}` },
    simulate: (scenario, replication) => [restartTime(scenario, replication, entries)],
  };
  const measurement: Measurement = {
    name: 'duration',
    cell: { action: 'restart', ...(entries > 0 ? { entries: String(entries) } : { keys: String(keys) }) },
    unit: 's',
    measured: median(rows.map(({ seconds }) => seconds)),
    simulated: average(runs, 'seconds'),
    tolerance: TOLERANCE,
  };
  return { runs, figures: [measurement] };
});

const ranges = RANGES.map((rows) => {
  const { keys, limit } = rows[0]!;
  const runs: Runs = {
    scenario: SCENARIO,
    simulate: (scenario, replication) => rows.map((row) => rangeTime(scenario, replication, row)),
  };
  const measurement: Measurement = {
    name: 'median latency',
    cell: { action: 'range', keys: String(keys), limit: limit === 0 ? 'none' : String(limit) },
    unit: 'ms',
    measured: median(rows.map(({ medianMs }) => medianMs)),
    simulated: average(runs, 'medianMs'),
    tolerance: TOLERANCE,
  };
  return { runs, figures: [measurement] };
});

const deletions = DELETIONS.map(({ keys, sizeMB, seconds }) => {
  const runs: Runs = {
    scenario: SCENARIO,
    set: { [PREFILL]: `{size: ${sizeMB}MB, keys: ${keys}}` },
    simulate: (scenario, replication) => [deletionTime(scenario, replication, keys)],
  };
  const measurement: Measurement = {
    name: 'duration',
    cell: { action: 'delete half in ten ranges', keys: String(keys) },
    unit: 's',
    measured: mean(seconds),
    simulated: average(runs, 'seconds'),
    tolerance: TOLERANCE,
  };
  return { runs, figures: [measurement] };
});

const all = [...defragmentations, ...compactions, ...restarts, ...ranges, ...deletions];

/**
 * What operators do to databases of 38 to 529 MB, while clients send 150 requests per second.
 *
 * Source: measurements of etcd 3.5.30, with three members on one machine with two cores and one disk.
 */
export const operations: Suite = {
  name: 'operations',
  summary: 'how long defragmentations, compactions, restarts and large requests take, by the size of the database',
  runs: all.map(({ runs }) => runs),
  figures: all.flatMap(({ figures }) => figures),
  notes: (results) => [
    'Accepted: a factor of 1.5; sizes after a defragmentation: 5 %.',
    ...[...defragmentations, ...compactions].map(({ concurrentPuts: { what, runs, put } }) => {
      const simulated = results.mean(runs, 'put_latency_median');
      return `Puts beside a ${what}, median: ${put.toFixed(1)} ms measured, ${simulated.toFixed(1)} ms simulated.`;
    }),
  ],
};

const REPEATS = 10;
/** What other clients send meanwhile. */
const BACKGROUND = { putsPerSec: 60, getsPerSec: 60, putBytes: { min: 1024, max: 1024 }, getBytes: 1024, watchers: 0 };

/** Returns a function that names the nth key of the scenario's prefilled database. */
const keyOf =
  ({ cluster }: ResolvedScenario) =>
  (number: number): string => {
    const { prefix, keys } = cluster.prefill!;
    return prefix + String(number).padStart(String(keys - 1).length, '0');
  };

interface RangeKind {
  readonly keys: number;
  readonly limit: number;
  readonly via: string;
  readonly serializable: string;
}

/** Median time of the same Range, asked again and again, ms. */
function rangeTime(scenario: ResolvedScenario, replication: number, range: RangeKind): RunMetrics {
  const cluster = startCluster(scenario, replication);
  const key = keyOf(scenario);
  const serializable = range.serializable === 'true';
  const request: Request = { kind: 'range', key: key(0), rangeEnd: key(range.keys), limit: range.limit, serializable };
  const times = sendInTurn(
    cluster,
    range.via,
    Array.from({ length: REPEATS }, () => request),
  );
  return { medianMs: median(times) };
}

/** Deletes the first half of the keys in ten ranges, one after the other. @returns the whole time, s */
function deletionTime(scenario: ResolvedScenario, replication: number, keys: number): RunMetrics {
  const cluster = startCluster(scenario, replication);
  const key = keyOf(scenario);
  const step = keys / 20;
  const requests = Array.from({ length: 10 }, (_, i): Request => {
    return { kind: 'delete-range', key: key(i * step), rangeEnd: key((i + 1) * step) };
  });
  const times = sendInTurn(cluster, 'leader', requests);
  return { seconds: sum(times) / 1000 };
}

/** Writes `entries` entries, then kills and restarts a follower. @returns the seconds until it has applied them all */
function restartTime(scenario: ResolvedScenario, replication: number, entries: number): RunMetrics {
  const cluster = startCluster(scenario, replication);
  const put = (i: number): Request => {
    return { kind: 'put', key: `key${i}`, value: { text: String(i), sizeBytes: 1024 } };
  };
  sendAtOnce(
    cluster,
    Array.from({ length: entries }, (_, i) => put(i)),
  );
  const { simulator } = cluster;
  const member = cluster.members.find(({ role }) => role === 'follower')!;
  member.crash();
  const startUs = simulator.nowUs;
  member.start();
  const committed = cluster.leader!.commitIndex;
  while (member.leader === undefined || member.appliedIndex < committed) simulator.run(simulator.nowUs + 5000);
  return { seconds: (simulator.nowUs - startUs) / 1e6 };
}

/** Starts a cluster that m1 leads, with background traffic. */
function startCluster(scenario: ResolvedScenario, replication: number): Cluster {
  const cluster = new Cluster(scenario, `${scenario.seed}/operations/${replication}`);
  settle(cluster, 'm1');
  new BackgroundTraffic(cluster, BACKGROUND).start();
  return cluster;
}

/** Sends requests one after another. @returns how long each request took, ms */
function sendInTurn(cluster: Cluster, to: string, requests: readonly Request[]): readonly number[] {
  const { simulator } = cluster;
  const client = cluster.programs[0]!.newClient('operator', { name: 'fixed', options: { to } });
  const times: number[] = [];
  const next = (): void => {
    const request = requests[times.length];
    const startUs = simulator.nowUs;
    if (request === undefined) return;
    client.request(request, (outcome) => {
      if (outcome.kind === 'error') throw new Error(outcome.text);
      times.push((simulator.nowUs - startUs) / 1000);
      next();
    });
  };
  client.dial(() => simulator.schedule(1e6, next, undefined));
  while (times.length < requests.length) simulator.run(simulator.nowUs + 10_000);
  return times;
}

const IN_FLIGHT = 500;

/** Sends requests to the leader, `IN_FLIGHT` at a time, and simulates until all have ended. */
function sendAtOnce(cluster: Cluster, requests: readonly Request[]): void {
  const { simulator } = cluster;
  const client = cluster.programs[0]!.newClient('writer', { name: 'fixed', options: { to: 'leader' } });
  let [sent, ended] = [0, 0];
  const next = (): void => {
    const request = requests[sent++];
    if (request === undefined) return;
    client.request(request, () => {
      ended++;
      next();
    });
  };
  client.dial(() => {
    for (let i = 0; i < IN_FLIGHT; i++) next();
  });
  while (ended < requests.length) simulator.run(simulator.nowUs + 10_000);
}
