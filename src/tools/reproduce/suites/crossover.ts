/*
 * Finds the *crossover*: the number of clients from which round robin has a higher throughput than sending everything to the
 * leader. `lget` is a linearizable get.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { measurements } from '../measurements.ts';
import { lineAndMarkers } from '../plots.ts';
import { average, type Results } from '../results.ts';
import { BALANCER, CLIENTS, closedLoop, DELAY, OPERATIONS, type Runs, TO_LEADER } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const BALANCERS = { leader: TO_LEADER, 'round-robin': 'round-robin' };

/** Puts and reads of 256 bytes with each member held to 0.3 core. Source: measurements of etcd 3.4.23. */
const MEASURED = measurements<{ op: string; clients: number; target: string; opsPerSec: number; meanMs: number }>(
  'throughput-quota',
);

const cases = MEASURED.map((each) => {
  return { ...each, runs: closedLoop('reproduce/throughput-quota', each.op, each.clients, each.target) };
});

/** The settings in which the crossing is searched: clients, egress delays, and cores of each member. */
const GRID = {
  cores: ['0.3', '1', '4'],
  delays: ['0ms', '2ms', '10ms'],
  clients: [1, 2, 4, 8, 16, 32, 64, 128, 256, 512],
};
const SEARCH: Runs = {
  scenario: 'reproduce/throughput-quota',
  set: { 'workload.connections': '1', 'stop.after': '1500ms' },
  axes: {
    'cluster.cpu.cores': GRID.cores,
    [DELAY]: GRID.delays,
    [CLIENTS]: GRID.clients.map(String),
    [BALANCER]: Object.values(BALANCERS),
  },
  replications: 1,
};

/** Throughput through the leader alone relative to round robin. It must be on the measured side of 1. */
function leaderOverRoundRobin(op: string, clients: number): Measurement {
  const [leader, roundRobin] = cases.filter((each) => each.op === op && each.clients === clients);
  const measured = leader!.opsPerSec / roundRobin!.opsPerSec;
  return {
    name: 'leader alone, relative to round robin',
    cell: { [OPERATIONS]: op, [CLIENTS]: String(clients) },
    unit: 'ratio',
    measured,
    simulated: (results) => results.mean(leader!.runs, 'throughput') / results.mean(roundRobin!.runs, 'throughput'),
    tolerance: Math.min(0.2, Math.abs(measured - 1) / measured),
    noEffect: 1,
  };
}

/** For each number of cores and each delay, the number of clients from which round robin is faster. */
function crossings(results: Results): string[] {
  const isLeaderFaster = (cell: Readonly<Record<string, string>>, clients: number): boolean => {
    const [leader, roundRobin] = Object.values(BALANCERS).map((balancer) =>
      results.mean(SEARCH, 'throughput', { ...cell, [CLIENTS]: String(clients), [BALANCER]: balancer }),
    );
    return leader! > roundRobin!;
  };
  return GRID.cores.map((cores) => {
    const parts = GRID.delays.map((delay) => {
      const cell = { 'cluster.cpu.cores': cores, [DELAY]: delay };
      const last = GRID.clients.findLastIndex((clients) => isLeaderFaster(cell, clients));
      return `${delay.padStart(5)}: ${GRID.clients[last + 1] ?? `over ${GRID.clients[last]}`}`;
    });
    return `  ${cores.padStart(4)} cores per member, egress delay ${parts.join('   ')}`;
  });
}

/** Sending everything to the leader stops paying once the leader's CPU is busy while its followers' CPUs are not. */
export const crossover: Suite = {
  name: 'crossover',
  summary: 'pick leader wins with few clients and loses with many: puts under a CPU quota, and where the lines cross',
  runs: [...cases.map(({ runs }) => runs), SEARCH],
  figures: [
    ...cases.flatMap(({ op, target, clients, opsPerSec, meanMs, runs }): Measurement[] => {
      const cell = { [OPERATIONS]: op, [BALANCER]: target, [CLIENTS]: String(clients) };
      const common = { cell, tolerance: { factor: 1.3 } };
      return [
        { ...common, name: 'operations', unit: '1/s', measured: opsPerSec, simulated: average(runs, 'throughput') },
        { ...common, name: 'latency', unit: 'ms', measured: meanMs, simulated: average(runs, `${op}_latency_mean`) },
      ];
    }),
    ...[8, 64, 256, 1000].map((clients) => leaderOverRoundRobin('put', clients)),
    ...[8, 256].map((clients) => leaderOverRoundRobin('lget', clients)),
  ],
  notes: (results) => [
    'Accepted: a factor of 1.3 (sources: throughput-cpu-quota.csv, throughput-reads-cpu-quota.csv).',
    'Number of clients (on one connection) from which round robin has a higher write throughput than pick leader:',
    ...crossings(results),
  ],
  plots: (results) => ({
    crossover: {
      title: 'Write throughput with a CPU quota of 0.3 core per member',
      xLabel: 'clients',
      xUnit: '',
      yLabel: 'writes (1/s)',
      series: Object.keys(BALANCERS).flatMap((target) => {
        const points = cases
          .filter((each) => each.op === 'put' && each.target === target)
          .map(({ clients, opsPerSec, runs }) => {
            return { x: clients, simulated: average(runs, 'throughput')(results), measured: opsPerSec };
          });
        return lineAndMarkers(target === 'leader' ? 'leader alone' : 'round robin', points);
      }),
    },
  }),
};
