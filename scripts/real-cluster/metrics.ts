/*
 * Computes the metrics of a real cluster and of a simulated one with the same code, from a record of etcd's writes and of API calls.
 * A *stored start* runs from the write that creates a pod to the write that makes it Running.
 */

import { greatest, median, pairs, rollups, sort } from 'd3-array';
import type { DeploymentStatus } from '../../src/model/workload/kubernetes/object-state.ts';
import type { WorkloadOptions } from './scenario.ts';

/** What the metrics need to know about a pod, a node or a Deployment. */
export interface ObjectFacts {
  readonly node?: string;
  readonly isRunning?: boolean;
  readonly isReady?: boolean;
  readonly isTainted?: boolean;
  readonly status?: DeploymentStatus;
}

export interface Write extends ObjectFacts {
  readonly atUs: number;
  readonly key: string;
  /** 1 for a creation, and 0 for a deletion. */
  readonly version: number;
}

export interface ApiCall {
  /** When the call began. */
  readonly atUs: number;
  readonly caller: string;
  readonly verb: string;
  readonly resource: string;
}

export interface UserCall {
  readonly sentUs: number;
  /** When the call ended. */
  readonly atUs: number;
  readonly isProbe: boolean;
  readonly hasFailed: boolean;
}

/** The lists are in chronological order, and may begin before `startUs`. */
export interface ClusterRecord {
  readonly startUs: number;
  readonly endUs: number;
  readonly writes: readonly Write[];
  readonly apiCalls: readonly ApiCall[];
  readonly userCalls: readonly UserCall[];
  readonly lostLeases: number;
}

/** Times are in seconds, except for `user_latency_median`, which is in ms. A metric is missing if its event never happened. */
export type Metrics = Record<string, number>;

const WORKLOAD_RESOURCE =
  /^(pods|events|deployments|replicasets|jobs|endpointslices|services\/\w+|ipaddresses|minions)/;

export function metricsOf(record: ClusterRecord, options: WorkloadOptions): Metrics {
  const writes = during(record, record.writes);
  const resourceOf = ({ key }: Write) => WORKLOAD_RESOURCE.exec(key.slice('/registry/'.length))?.[0] ?? 'other';
  const metrics = {
    ...podMetrics(record),
    rollout: rolloutSec(record, options),
    ...nodeMetrics(record),
    ...userMetrics(record),
    leases_lost: record.lostLeases,
    writes: writes.length,
    ...countBy(writes, (write) => `writes: ${resourceOf(write)}`),
    ...countBy(during(record, record.apiCalls), ({ caller, verb, resource }) => `calls: ${caller} ${verb} ${resource}`),
  };
  const known = Object.entries(metrics).filter(([, value]) => value !== undefined);
  return Object.fromEntries(known.map(([name, value]) => [name, Number(value!.toFixed(2))]));
}

function podMetrics(record: ClusterRecord) {
  const createdUs = new Map<string, number>();
  const allStarts: { atUs: number; tookSec: number }[] = [];
  for (const { atUs, key, version, isRunning } of record.writes) {
    if (version === 1 && isRunning === false) createdUs.set(key, atUs);
    if (!isRunning || !createdUs.has(key)) continue;
    allStarts.push({ atUs, tookSec: (atUs - createdUs.get(key)!) / 1e6 });
    createdUs.delete(key);
  }
  const starts = during(record, allStarts);
  const durations = sort(starts.map(({ tookSec }) => tookSec));
  const percentile = (share: number) => durations[Math.ceil(durations.length * share) - 1];
  return {
    pod_start_count: starts.length,
    stored_start_p50: percentile(0.5),
    stored_start_p99: percentile(0.99),
    no_pod_starts: longestGapSec(record, starts),
  };
}

function rolloutSec(record: ClusterRecord, { deployments, replicas, rollOutAtUs = 0 }: WorkloadOptions) {
  const rolledOut = new Set<string>();
  for (const { atUs, key, status } of during(record, record.writes)) {
    if (status?.observed !== 2) continue;
    if ([status.replicas, status.updated, status.ready].every((count) => count === replicas)) rolledOut.add(key);
    if (rolledOut.size === deployments) return (atUs - record.startUs - rollOutAtUs) / 1e6;
  }
  return undefined;
}

function nodeMetrics(record: ClusterRecord) {
  const [notReady, everNotReady] = [new Set<string>(), new Set<string>()];
  const wasReady = new Map<string, boolean | undefined>();
  let [notReadyUs, markedPods, previousUs] = [0, 0, record.startUs];
  for (const { atUs, key, node, isReady, isRunning } of record.writes) {
    const becomesUnready = wasReady.get(key) && isReady === false;
    wasReady.set(key, isReady);
    if (atUs < record.startUs || atUs >= record.endUs) continue;
    if (notReady.size > 0) notReadyUs += atUs - previousUs;
    previousUs = atUs;
    if (isReady) notReady.delete(key);
    if (becomesUnready && isRunning && notReady.has(`/registry/minions/${node}`)) markedPods++;
    if (becomesUnready && key.startsWith('/registry/minions/')) {
      notReady.add(key);
      everNotReady.add(key);
    }
  }
  if (notReady.size > 0) notReadyUs += record.endUs - previousUs;
  return { nodes_not_ready: everNotReady.size, nodes_not_ready_time: notReadyUs / 1e6, pods_not_ready: markedPods };
}

function userMetrics(record: ClusterRecord) {
  const calls = during(record, record.userCalls);
  const probes = calls.filter(({ isProbe }) => isProbe);
  const updates = probes.filter(({ hasFailed }) => !hasFailed);
  return {
    user_calls: calls.length,
    user_calls_failed: calls.filter(({ hasFailed }) => hasFailed).length,
    user_latency_median: median(calls, ({ sentUs, atUs }) => (atUs - sentUs) / 1000),
    user_write_gap: probes.length === 0 ? undefined : longestGapSec(record, updates),
  };
}

function during<Event extends { readonly atUs: number }>({ startUs, endUs }: ClusterRecord, events: readonly Event[]) {
  return events.filter(({ atUs }) => atUs >= startUs && atUs < endUs);
}

function longestGapSec({ startUs, endUs }: ClusterRecord, events: readonly { readonly atUs: number }[]): number {
  return greatest(pairs([startUs, ...events.map(({ atUs }) => atUs), endUs], (from, to) => to - from))! / 1e6;
}

function countBy<Item>(items: readonly Item[], nameOf: (item: Item) => string): Metrics {
  return Object.fromEntries(rollups(items, ({ length }) => length, nameOf).sort());
}
