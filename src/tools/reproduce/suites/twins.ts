/*
 * Tests `etcdsim import` against real clusters. A *twin* is the scenario that `import` writes from a cluster's metrics. A
 * `Pair` is the recording of a cluster: these metrics, paired with the client latencies that the twin should reproduce.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { kolmogorovSmirnov, kolmogorovSmirnovLimit } from '../../../run/statistics/statistics.ts';
import { average, exactly } from '../results.ts';
import type { Cell, Runs } from '../runs.ts';
import type { Measurement, RawDataSuite, Suite } from '../suite.ts';
import { memberLatencies, sampleName } from './member-latencies.ts';
import { OPERATIONS, type Pair, readPairs, SHIPPED_PAIRS } from './pairs-measured.ts';

/** The base scenario. A twin replaces its cluster, network, client and workload. */
const SCENARIO = 'reproduce/pairs';

/** A cluster, and the scenario that `import` wrote about it. */
interface Twin {
  readonly pair: Pair;
  /** The sections of the imported scenario, as settings. */
  readonly set: Cell;
  /** From each kill of the leader to the first successful request, ms. */
  readonly outagesMs: readonly number[];
}

interface ClientFile {
  readonly leader_kills: readonly { readonly outage_first_success_ms: number }[];
}

/**
 * etcd's metrics do not tell serializable reads from linearizable ones, so a stream of serializable reads is added to each
 * twin.
 */
const SERIALIZABLE = { operation: 'get', client: 'shared', consistency: 'serializable', prefix: '/registry/' };
const SERIALIZABLE_RATE = '10/s';

/** Runs `etcdsim import` as a user would, and parses the scenario that it prints. */
function runImport(sources: readonly string[]) {
  const { stdout, stderr, status } = spawnSync(
    process.execPath,
    [fileURLToPath(new URL('../../../program.ts', import.meta.url)), 'import', ...sources],
    { encoding: 'utf8' },
  );
  if (status !== 0) throw new Error(`etcdsim import cannot read ${sources.join(' ')}: ${stderr}`);
  return parse(stdout);
}

/** Imports a cluster from its members' scrapes and status files. */
function importTwin(folder: string, pair: Pair): Twin {
  const sources = readdirSync(folder).filter((name) => /^m\d.*\.prom\.gz$|^status-/.test(name));
  const { cluster, network = {}, client, workload } = runImport(sources.map((name) => join(folder, name)));
  const { keys, 'value-size': valueSize } = workload.streams.reads;
  workload.streams.serializable = { ...SERIALIZABLE, rate: SERIALIZABLE_RATE, keys, 'value-size': valueSize };
  const { leader_kills: kills } = JSON.parse(readFileSync(join(folder, 'client.json'), 'utf8')) as ClientFile;
  const sections = { cluster, network, client, workload };
  return {
    pair,
    outagesMs: kills.map((kill) => kill.outage_first_success_ms),
    set: Object.fromEntries(Object.entries(sections).map(([name, section]) => [name, JSON.stringify(section)])),
  };
}

/** `import` names members after their files, so `etcd1` becomes `m1`. */
const importedName = (member: string): string => member.replace('etcd', 'm');

/** The RTT between three members with 30 ms one-way delay, and a sequential client's median latencies at the leader, ms (tls/). */
const DISTANT = {
  plain: { 'round trip': 60, put: 91.7, lget: 91.4 },
  tls: { 'round trip': 60, put: 91.8, lget: 92.4 },
};
type DistantKind = keyof typeof DISTANT;

/** The members' egress delay also applied to clients. No metric shows that delay, so it is added to the twin. */
const TO_CLIENT_MS = 30;

/** Clusters of distant members, with and without TLS, imported from the scrapes of their members. */
function distantTwin(folder: string, kind: DistantKind): Pick<Suite, 'runs' | 'figures'> {
  const scrapes = readdirSync(folder).filter((name) => name.startsWith(`${kind}-member`));
  const { cluster, network } = runImport(scrapes.map((name) => join(folder, name)));
  const links: readonly Link[] = network.links;
  const toClients = cluster.members.map((member: string | { readonly name: string }) => ({
    from: typeof member === 'string' ? member : member.name,
    to: 'client1',
    delay: `${TO_CLIENT_MS}ms`,
  }));
  const set = {
    cluster: JSON.stringify(cluster),
    network: JSON.stringify({ links: [...links, ...toClients] }),
    'client.balancer': 'pick-leader',
    'stop.after': '20s',
  };
  const runsOf = (operation: string): Runs => {
    const workload = { kind: 'closed-loop', operations: operation, clients: 1, 'existing-keys': false };
    return { scenario: SCENARIO, set: { ...set, workload: JSON.stringify(workload) }, replications: 1 };
  };
  const cell = { cluster: kind === 'tls' ? 'distant members, TLS' : 'distant members' };
  const latencies = (['put', 'lget'] as const).map((operation) => ({ operation, runs: runsOf(operation) }));
  return {
    runs: latencies.map(({ runs }) => runs),
    figures: [
      // Links are symmetric, so one direction of each is enough.
      ...links
        .filter(({ from, to }) => from < to)
        .map(
          ({ from, to, delay }): Measurement => ({
            name: 'round trip',
            cell: { ...cell, member: [from, to].map((name) => /member\d/.exec(name)?.[0]).join(' and ') },
            unit: 'ms',
            measured: DISTANT[kind]['round trip'],
            simulated: () => 2 * Number.parseFloat(delay),
            tolerance: 0.1,
          }),
        ),
      ...latencies.map(
        ({ operation, runs }): Measurement => ({
          name: `${operation}, median`,
          cell: { ...cell, member: 'the leader' },
          unit: 'ms',
          measured: DISTANT[kind][operation],
          simulated: average(runs, `${operation}_latency_median`),
          tolerance: 0.1,
        }),
      ),
    ],
  };
}

interface Link {
  readonly from: string;
  readonly to: string;
  readonly delay: string;
}

/** Compares the twins' latencies under steady load, and their outages after a leader kill. */
function suiteOf(twins: readonly Twin[]): Omit<Suite, 'name' | 'summary'> {
  const steady = twins.map(({ pair, set }) => ({
    pair,
    runs: { scenario: SCENARIO, set, replications: 2, simulate: memberLatencies } satisfies Runs,
  }));
  const killed = twins.map(({ set }): Runs => {
    const load = { kind: 'open-loop', operations: { put: 1 }, rate: '20/s', timeout: '5s' };
    const faults = [{ at: '1s', action: 'crash', target: 'leader' }];
    const changes = { workload: JSON.stringify(load), faults: JSON.stringify(faults), 'stop.after': '6s' };
    return { scenario: SCENARIO, set: { ...set, ...changes }, replications: 20 };
  });
  const measured = twins.flatMap(({ pair: { conditions }, outagesMs }) =>
    outagesMs.map((ms) => ms / conditions.election_timeout_ms),
  );
  return {
    runs: [...steady.map(({ runs }) => runs), ...killed],
    figures: [
      ...steady.flatMap(({ pair, runs }) => latencyRows(pair, runs)),
      {
        name: 'outages after a kill, distance of distributions',
        unit: 'ratio',
        measured: 0,
        simulated: (results) => {
          // Metrics do not show the election timeout, so every twin has etcd's default of 1 s.
          const simulated = killed.flatMap((runs) =>
            results.values(runs, 'after_fault_first_success').map((ms) => ms / 1000),
          );
          return exactly(kolmogorovSmirnov(simulated, measured), simulated.length);
        },
        tolerance: ({ n }) => kolmogorovSmirnovLimit(n, measured.length),
        absolute: true,
      },
    ],
    notes: [
      'Each cluster was imported from the metrics of its members alone. Accepted: 20 % for medians, and 35 % for p99.',
      'Outages are compared in units of the election timeout, all kills together.',
    ],
  };
}

/** With fewer requests, p99 depends on the few slowest ones, and says little. */
const MIN_REQUESTS_FOR_P99 = 500;

function latencyRows({ conditions, leader, members }: Pair, runs: Runs): Measurement[] {
  return OPERATIONS.flatMap((operation) =>
    members.flatMap(({ name, latencies: { [operation]: measured } }): Measurement[] => {
      const cell = { cluster: conditions.name, member: name === leader ? `${name}, the leader` : name };
      const measurement = (quantile: 'p50' | 'p99', label: string, tolerance: number): Measurement => ({
        name: `${operation}, ${label}`,
        cell,
        unit: 'ms',
        tolerance,
        measured: measured[quantile],
        simulated: average(runs, sampleName(operation, importedName(name), quantile)),
      });
      const median = measurement('p50', 'median', 0.2);
      return measured.n < MIN_REQUESTS_FOR_P99 ? [median] : [median, measurement('p99', 'p99', 0.35)];
    }),
  );
}

/** @param folder has one subfolder per cluster; the scrapes of the distant members are in ../tls */
function allTwins(folder: string): Omit<Suite, 'name' | 'summary'> {
  const suite = suiteOf(readPairs(folder).map((pair) => importTwin(join(folder, pair.conditions.name), pair)));
  const distant = (['plain', 'tls'] as const).map((kind) => distantTwin(join(folder, '../tls'), kind));
  return {
    ...suite,
    runs: [...suite.runs, ...distant.flatMap(({ runs }) => runs)],
    figures: [...suite.figures, ...distant.flatMap(({ figures }) => figures)],
  };
}

/** Twins of real clusters beside what the clients of the originals saw. Source: measurements of etcd 3.5.30. */
export const twins: RawDataSuite = {
  name: 'twins',
  summary: 'clusters imported from their metrics alone: latency of each operation by member',
  file: 'groundtruth/pairs/pairs.csv',
  // With --reference, read the clusters in the folders beside `file`. Otherwise, `cited` reads the package's own recordings.
  declare: (_text, path) => allTwins(dirname(path)),
  cited: () => allTwins(SHIPPED_PAIRS),
};
