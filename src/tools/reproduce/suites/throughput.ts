/*
 * Compares simulated and measured throughput, latency and CPU time of clients that each send one request after another. m1
 * leads.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { measurements } from '../measurements.ts';
import { average, type Metric } from '../results.ts';
import { BALANCER, CLIENTS, closedLoop, OPERATIONS } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

/**
 * One measured load, with values of 256 bytes on up to 100 connections. CPU times are per operation; the followers' are
 * averaged.
 */
interface Measured {
  readonly op: string;
  readonly target: 'leader' | 'follower' | 'round-robin';
  readonly clients: number;
  readonly opsPerSec: number;
  readonly latencyMs: number;
  /** Undefined for reads, which write nothing. */
  readonly entriesPerFsync: number | undefined;
  readonly leaderCpuUs: number;
  readonly followerCpuUs: number;
  readonly clientCpuUs: number;
}

/** A CPU time per operation below this value comes from heartbeats, and is not compared. */
const IDLE_CPU_US = 20;

const cells = measurements<Measured>('throughput').map((measured) => {
  const { op, target, clients } = measured;
  return { measured, runs: closedLoop('reproduce/throughput', op, clients, target) };
});

const cpuUs =
  (process: string): Metric =>
  (run) =>
    (run[`cpu_${process}`]! * 1e6) / run['operations']!;

const followerCpuUs: Metric = (run) => {
  const [second, third] = ['m2', 'm3'].map((member) => (run[`cpu_${member}`]! * 1e6) / run['operations']!);
  return (second! + third!) / 2;
};

function measurementsOf({ measured, runs }: (typeof cells)[number]): Measurement[] {
  const { op, target, clients, entriesPerFsync } = measured;
  const cell = { [OPERATIONS]: op, [BALANCER]: target, [CLIENTS]: String(clients) };
  const measurement = (name: string, unit: string, value: number, metric: Metric, factor: number): Measurement => {
    return { name, cell, unit, measured: value, simulated: average(runs, metric), tolerance: { factor } };
  };
  return [
    measurement('operations', '1/s', measured.opsPerSec, 'throughput', 1.4),
    measurement('latency', 'ms', measured.latencyMs, `${op}_latency_mean`, 1.4),
    ...(measured.leaderCpuUs > IDLE_CPU_US
      ? [measurement("leader's CPU time per operation", 'us', measured.leaderCpuUs, cpuUs('m1'), 1.5)]
      : []),
    ...(measured.followerCpuUs > IDLE_CPU_US
      ? [measurement("a follower's CPU time per operation", 'us', measured.followerCpuUs, followerCpuUs, 1.5)]
      : []),
    measurement("client's CPU time per operation", 'us', measured.clientCpuUs, cpuUs('clients'), 1.6),
    ...(entriesPerFsync === undefined
      ? []
      : [measurement('entries per fsync', 'ratio', entriesPerFsync, 'entries_per_fsync_m1', 1.6)]),
  ];
}

/** A row that checks that many clients write faster through the leader than with round robin, as measured on two shared cores. */
function leaderAhead(clients: number): Measurement {
  const [leader, roundRobin] = (['leader', 'round-robin'] as const).map(
    (wanted) =>
      cells.find(({ measured: row }) => row.op === 'put' && row.target === wanted && row.clients === clients)!,
  );
  const measured = leader!.measured.opsPerSec / roundRobin!.measured.opsPerSec;
  return {
    name: 'leader alone, relative to round robin',
    cell: { [OPERATIONS]: 'put', [CLIENTS]: String(clients) },
    unit: 'ratio',
    measured,
    simulated: (results) => results.mean(leader!.runs, 'throughput') / results.mean(roundRobin!.runs, 'throughput'),
    tolerance: { from: 1, to: 1.5 * measured },
    noEffect: 1,
  };
}

/**
 * Closed loops on a machine where all processes share the cores.
 *
 * Source: measurements of etcd 3.4.23; members, client and packet switch on one machine with two cores.
 */
export const throughput: Suite = {
  name: 'throughput',
  summary: '1 to 1000 clients in a closed loop: throughput, latency, CPU time, entries per fsync',
  runs: cells.map(({ runs }) => runs),
  figures: [...cells.flatMap(measurementsOf), leaderAhead(256), leaderAhead(1000)],
  notes: [
    'Accepted: a factor of 1.4 for operations and latency, 1.5 for the CPU time of members, 1.6 for the rest. Repeated',
    'measurements of one cell differ by 15 to 25 %. Sources: throughput.csv, throughput-reads.csv.',
  ],
};
