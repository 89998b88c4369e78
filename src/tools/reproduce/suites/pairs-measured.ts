/*
 * Reads recordings of real clusters. Each recording is a *pair*: the members' own metrics, and what clients measured meanwhile.
 *
 * A recording's folder has conditions.json (the setup), client.json (latencies and leader kills), and two scrapes per member, a
 * minute apart: m1-start.prom.gz, m1-end.prom.gz and so on.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { HistogramBucket } from '../../../engine/index.ts';
import { countedBetween, pastedHistogram } from '../../../scenario/pasted-histogram.ts';
import { RAW_MEASUREMENTS } from '../measurements.ts';

/** `lget` is a linearizable get, and `sget` a serializable get. */
export const OPERATIONS = ['put', 'lget', 'sget'] as const;
export type MeasuredOperation = (typeof OPERATIONS)[number];

/** The recording of one cluster. */
export interface Pair {
  readonly conditions: Conditions;
  readonly leader: string;
  readonly members: readonly PairedMember[];
  /** For each kill of the leader, the time until a new leader was elected. */
  readonly electionsMs: readonly number[];
}

/** The fields of conditions.json that are used. */
export interface Conditions {
  readonly name: string;
  readonly member_to_member_tcp_connect_ms_min_of_5: Readonly<Record<string, number>>;
  readonly member_to_member_rtt_ms_set: number | string;
  readonly storage: string;
  readonly heartbeat_ms: number;
  readonly election_timeout_ms: number;
  readonly load_per_s: { readonly put: number; readonly linearizable_get: number; readonly serializable_get: number };
  readonly value_bytes: number;
  readonly keys: number;
  readonly cpu_user_system_idle_pct: readonly number[];
  readonly network: string;
  /** With what priority members and client ran. */
  readonly scheduling: string;
}

export interface PairedMember {
  readonly name: string;
  /** Fsyncs of the WAL up to each bound of etcd's histogram, during the minute in which the latencies were measured. */
  readonly fsyncs: readonly number[];
  /** CPU time in that minute, s. */
  readonly cpuSec: number;
  /** The latencies of the requests that this member served, ms. */
  readonly latencies: Readonly<Record<MeasuredOperation, Latency>>;
}

interface Latency {
  readonly n: number;
  readonly p50: number;
  readonly p99: number;
}

interface Latencies {
  readonly via_leader: Latency;
  readonly via_follower: Readonly<Record<string, Latency>>;
}

interface ClientFile {
  readonly leader: string;
  readonly operations: Readonly<Record<MeasuredOperation, Latencies>>;
  readonly leader_kills: readonly { readonly elected_ms: number }[];
}

/** The buckets of etcd's histograms of disks: up to 1 ms, 2 ms, 4 ms and so on, and +Inf. */
export function bucketsOf(counts: readonly number[]): readonly HistogramBucket[] {
  return counts.map((cumulativeCount, i) => ({
    upToUs: i === counts.length - 1 ? Number.POSITIVE_INFINITY : 1000 * 2 ** i,
    cumulativeCount,
  }));
}

export const SHIPPED_PAIRS = join(RAW_MEASUREMENTS, 'pairs');

/** Reads all clusters in a folder, each from a folder of its own. */
export function readPairs(folder: string): readonly Pair[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort()
    .map((name) => readPair(join(folder, name)));
}

function readPair(folder: string): Pair {
  const json = (name: string): unknown => JSON.parse(readFileSync(join(folder, name), 'utf8'));
  const conditions = json('conditions.json') as Conditions;
  const { leader, operations, leader_kills: kills } = json('client.json') as ClientFile;
  const names = [leader, ...Object.keys(operations.put.via_follower)].sort();
  const latency = (operation: MeasuredOperation, member: string) => {
    const { via_leader, via_follower } = operations[operation];
    const { n, p50, p99 } = member === leader ? via_leader : via_follower[member]!;
    return { n, p50, p99 };
  };
  return {
    conditions,
    leader,
    members: names.map((name, i) => ({
      name,
      fsyncs: countedBetween(
        fsyncsIn(join(folder, `m${i + 1}-start.prom.gz`)),
        fsyncsIn(join(folder, `m${i + 1}-end.prom.gz`)),
      ).map(({ cumulativeCount }) => cumulativeCount),
      cpuSec: round2(
        cpuSecIn(join(folder, `m${i + 1}-end.prom.gz`)) - cpuSecIn(join(folder, `m${i + 1}-start.prom.gz`)),
      ),
      latencies: { put: latency('put', name), lget: latency('lget', name), sget: latency('sget', name) },
    })),
    electionsMs: kills.map((kill) => kill.elected_ms),
  };
}

const metricsIn = (path: string): readonly string[] => gunzipSync(readFileSync(path)).toString('utf8').split('\n');

const round2 = (value: number): number => Math.round(value * 100) / 100;

function cpuSecIn(path: string): number {
  return Number(
    metricsIn(path)
      .find((line) => line.startsWith('process_cpu_seconds_total '))!
      .split(' ')[1],
  );
}

function fsyncsIn(path: string): readonly HistogramBucket[] {
  const lines = metricsIn(path);
  return pastedHistogram(lines.filter((line) => line.startsWith('etcd_disk_wal_fsync_duration_seconds')).join('\n'));
}
