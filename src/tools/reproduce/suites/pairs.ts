/*
 * Rebuilds real clusters from their recorded setup and fsync histograms, and compares latencies and election times. A `Pair` is
 * the recording of one cluster: its members' metrics, paired with what clients measured. The *switch* is a user-space program
 * that forwarded and delayed the testbed's packets.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { dirname } from 'node:path';
import { sum } from 'd3-array';
import { kolmogorovSmirnov, kolmogorovSmirnovLimit } from '../../../run/statistics/statistics.ts';
import { DISK_PROFILES, measuredDisk } from '../../../scenario/disks.ts';
import { average, exactly } from '../results.ts';
import type { Cell, Runs } from '../runs.ts';
import type { Measurement, RawDataSuite, Suite } from '../suite.ts';
import { memberLatencies, sampleName } from './member-latencies.ts';
import { bucketsOf, type Conditions, OPERATIONS, type Pair, readPairs, SHIPPED_PAIRS } from './pairs-measured.ts';

const SCENARIO = 'reproduce/pairs';
/** The cores of the machine, and how long the metrics were observed. */
const CORES = 2;
const MINUTE_SEC = 60;

/** The scenario settings for one measured cluster (a `Pair`). Everything comes from what was recorded; nothing is fitted. */
export function settingsFor({ conditions, leader, members }: Pair): Cell {
  const { load_per_s: load, storage, network } = conditions;
  const kind = /tmpfs|memory/.test(storage) ? 'memory' : 'virtual-disk';
  const operations = { put: load.put, lget: load.linearizable_get, sget: load.serializable_get };
  const settings = {
    'cluster.members': members.map(({ name, fsyncs }) => ({ name, disk: measuredDisk(bucketsOf(fsyncs), kind) })),
    'cluster.leader': leader,
    'cluster.raft.heartbeat-interval': `${conditions.heartbeat_ms}ms`,
    'cluster.raft.election-timeout': `${conditions.election_timeout_ms}ms`,
    'network.base-latency': inUs(baseLatencyMs(conditions)),
    'network.links': delays(conditions),
    ...neighbours({ conditions, members }),
    'workload.operations': operations,
    'workload.rate': `${operations.put + operations.lget + operations.sget}/s`,
    'workload.value-size': `${conditions.value_bytes}B`,
    'workload.key-space': conditions.keys,
    // The switch's CPU costs, as in the `throughput` suite, which was measured with the same switch.
    ...(network.includes('user-space switch') && { 'cluster.switch': { loop: '45us', packet: '13us' } }),
  };
  return Object.fromEntries(Object.entries(settings).map(([path, value]) => [path, JSON.stringify(value)]));
}

/** CPU time that one request costs the load generator, as simulated, and the packet switch (throughput.csv). */
const CLIENT_SEC = 0.0003;
const SWITCH_SEC = 0.0001;

/**
 * The setting for the CPU share of other programs on the machine. It is the measured busy share, minus that of the members, the
 * load generator, the switch, and the kernel's work for fsyncs.
 *
 * Real-time threads (SCHED_RR) wait for no other program.
 */
function neighbours({ conditions, members }: Pick<Pair, 'conditions' | 'members'>) {
  const { cpu_user_system_idle_pct: percent, load_per_s: load, scheduling, storage, network } = conditions;
  if (scheduling.includes('SCHED_RR')) return {};
  const idle = percent[2]! / 100;
  const requests = load.put + load.linearizable_get + load.serializable_get;
  const requestSec = CLIENT_SEC + (network.includes('user-space switch') ? SWITCH_SEC : 0);
  const kernelSec = storage.includes('tmpfs') ? 0 : DISK_PROFILES['virtual-disk'].kernelUs / 1e6;
  const memberCores = members.map(({ cpuSec, fsyncs }) => (cpuSec + fsyncs.at(-1)! * kernelSec) / MINUTE_SEC);
  const ratio = 1 - idle - (sum(memberCores) + requests * requestSec) / CORES;
  return ratio > 0 ? { 'cluster.cpu.neighbours': { busy: Math.round(ratio * 1000) / 1000 } } : {};
}

/** The one-way latency between two hosts without the added delay, from the fastest TCP connect. */
function baseLatencyMs(conditions: Conditions): number {
  const { member_to_member_tcp_connect_ms_min_of_5: connectMs, member_to_member_rtt_ms_set: addedRtt } = conditions;
  // A string describes which members are far away; the nearest then have no added delay.
  const oneWayMs = (Math.min(...Object.values(connectMs)) - (typeof addedRtt === 'number' ? addedRtt : 0)) / 2;
  return Math.min(Math.max(oneWayMs, 0), MAX_BASE_MS);
}

/** Even the packet switch takes no longer than this, so anything above is an added delay. */
const MAX_BASE_MS = 0.25;

/** The delays between members, in both directions. */
function delays(conditions: Conditions) {
  return Object.entries(conditions.member_to_member_tcp_connect_ms_min_of_5).flatMap(([pair, ms]) => {
    const [from = '', to = ''] = pair.split('-');
    const delay = inUs(Math.max(ms / 2 - baseLatencyMs(conditions), 0));
    return [
      { from, to, delay },
      { from: to, to: from, delay },
    ];
  });
}

const inUs = (ms: number): string => `${Math.round(ms * 1000)}us`;

/** Kills of the leader, under a load that does not matter for the election. */
const kills = (pair: Pair): Runs => ({
  scenario: SCENARIO,
  set: {
    ...settingsFor(pair),
    'workload.rate': '20/s',
    faults: '[{ at: 1s, action: crash, target: leader }]',
    'stop.after': `${1000 + 4 * pair.conditions.election_timeout_ms}ms`,
  },
  replications: 20,
});

function suiteOf(pairs: readonly Pair[]): Omit<Suite, 'name' | 'summary'> {
  const steady = pairs.map((pair) => ({
    pair,
    runs: { scenario: SCENARIO, set: settingsFor(pair), replications: 2, simulate: memberLatencies } satisfies Runs,
  }));
  const killed = pairs.map((pair) => ({ pair, runs: kills(pair) }));
  /** The measured election times, in units of the election timeout. */
  const measured = pairs.flatMap(({ conditions, electionsMs }) =>
    electionsMs.map((ms) => ms / conditions.election_timeout_ms),
  );
  return {
    runs: [...steady, ...killed].map(({ runs }) => runs),
    figures: [
      ...steady.flatMap(({ pair, runs }) => latencyRows(pair, runs)),
      {
        name: 'elections after a kill, distance of distributions',
        unit: 'ratio',
        measured: 0,
        simulated: (results) => {
          const simulated = killed.flatMap(({ pair, runs }) =>
            results.values(runs, 'after_fault_new_leader').map((ms) => ms / pair.conditions.election_timeout_ms),
          );
          return exactly(kolmogorovSmirnov(simulated, measured), simulated.length);
        },
        tolerance: ({ n }) => kolmogorovSmirnovLimit(n, measured.length),
        absolute: true,
      },
    ],
    notes: [
      'Each disk comes from the histogram of fsyncs that the member itself measured. Accepted: 20 % for medians, and a',
      'factor of 2 for p99. Elections are compared in units of the election timeout, all kills together.',
    ],
  };
}

/** With fewer requests, p99 depends on the few slowest ones, and says little. */
const MIN_REQUESTS_FOR_P99 = 500;

function latencyRows({ conditions, leader, members }: Pair, runs: Runs): Measurement[] {
  return OPERATIONS.flatMap((operation) =>
    members.flatMap(({ name, latencies: { [operation]: measured } }): Measurement[] => {
      const cell = { cluster: conditions.name, member: name === leader ? `${name}, the leader` : name };
      const measurement = (
        quantile: 'p50' | 'p99',
        label: string,
        tolerance: Measurement['tolerance'],
      ): Measurement => ({
        name: `${operation}, ${label}`,
        cell,
        unit: 'ms',
        tolerance,
        measured: measured[quantile],
        simulated: average(runs, sampleName(operation, name, quantile)),
      });
      const median = measurement('p50', 'median', 0.2);
      return measured.n < MIN_REQUESTS_FOR_P99 ? [median] : [median, measurement('p99', 'p99', { factor: 2 })];
    }),
  );
}

/** Real clusters, as their own metrics describe them, and what their clients saw. Source: measurements of etcd 3.5.30. */
export const pairs: RawDataSuite = {
  name: 'pairs',
  summary: 'clusters built from the fsyncs that their members measured: latency of each operation by member',
  file: 'groundtruth/pairs/pairs.csv',
  // With --reference, read the clusters in the folders beside `file`. Otherwise, `cited` reads the package's own recordings.
  declare: (_text, path) => suiteOf(readPairs(dirname(path))),
  cited: () => suiteOf(readPairs(SHIPPED_PAIRS)),
};
