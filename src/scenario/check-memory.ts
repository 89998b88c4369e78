/*
 * Warns before a run that will probably not fit into Node's heap. parse.ts calls it for every scenario.
 *
 * The estimate runs nothing. A *stream* is one source of a workload's requests (`Demand` in demand.ts), and its *flow* is what it
 * does in the whole run: how many requests it sends, how many are left waiting, and how many revisions it leaves in the store.
 *
 * Example: a million puts per second arrive at a cluster that serves about 50,000. After an hour, 95 % of them are waiting. They take
 * more memory than anything else, so the warning points at the stream's rate.
 */

import { countText, roughSize } from '../words/number.ts';
import type { ResolvedScenario } from './config.ts';
import { type Demand, demandOf, HEAP_BYTES } from './demand.ts';
import type { Problem } from './issues.ts';

/** Node's heap limit on a 64-bit machine with 16 GB of memory or more. */
export const USUAL_HEAP_BYTES = 4.3e9;

/** Something that fills the heap during a run. */
export interface MemoryUse {
  readonly stream: Demand;
  /** Queued requests, MVCC revisions, what requests leave behind (such as watches or pods), or initial objects. */
  readonly kind: 'waiting' | 'history' | 'left' | 'initial';
  readonly bytes: number;
  /** Requests of the stream in the whole run. */
  readonly requests: number;
}

/** Warns if a run will probably not fit into the heap. */
export function checkMemory(scenario: ResolvedScenario, heapBytes = USUAL_HEAP_BYTES): readonly Problem[] {
  const uses = memoryUses(scenario);
  const bytes = sum(uses, (use) => use.bytes);
  if (bytes <= heapBytes) return [];
  const { stream, kind, requests } = uses.reduce((max, use) => (use.bytes > max.bytes ? use : max));
  const what = kind === 'initial' ? 'the initial objects need' : `${roughCount(requests)} requests need`;
  const heap = `NODE_OPTIONS=--max-old-space-size=${Math.ceil((1.5 * bytes) / 1e9) * 1000}`;
  return [
    {
      path: [...stream.path, stream.option],
      message: `the run will probably run out of memory:\n  ${what} about ${roughSize(bytes)}, and the heap limit is ${roughSize(heapBytes)}`,
      hint: `${REMEDIES[kind]};\n  or raise the heap limit: ${heap}`,
      isWarning: true,
    },
  ];
}

const REMEDIES: Readonly<Record<MemoryUse['kind'], string>> = {
  waiting: 'requests arrive faster than they can be served: lower the rate, the count or stop.after',
  history: 'every revision is kept: turn on compaction, or lower the rate, the count or stop.after',
  left: 'lower the rate, the count, the lifetime or stop.after',
  initial: 'start with fewer objects; cluster.prefill makes a large database in little memory',
};

/** Two significant digits. */
function roughCount(count: number): string {
  return countText(Number(count.toPrecision(2)));
}

/** What a revision takes in the database besides its value, bytes. */
const REVISION_OVERHEAD_BYTES = 120;

/** The minimum CPU time that an API server needs for a call, s. */
const API_CALL_SEC = 0.001;

/** etcd's compaction by revision runs every five minutes. */
const REVISION_CHECK_SEC = 300;

/** A stream, and the rate at which the cluster serves it. */
interface ServedStream {
  readonly stream: Demand;
  readonly servedPerSec: number;
}

/** What a stream does in the whole run. */
interface Flow {
  readonly stream: Demand;
  readonly requests: number;
  /** Requests that have not been served when the stream ends. */
  readonly waiting: number;
  readonly newKeys: number;
  /** The maximum number of the stream's revisions that the store holds at once. */
  readonly revisions: number;
}

/** How long a run lasts, and how much of its history the store keeps. */
interface RunLimits {
  readonly runSec: number;
  /** The age of the oldest revision, under periodic compactions. */
  readonly keptSec: number;
  /** What a compaction by revision leaves; infinite without one. */
  readonly keptRevisions: number;
}

/**
 * Estimates the peak of the heap.
 *
 * Assumes that the cluster is as fast as its CPU time per call allows. Slow disks, long RTTs and faults leave more requests waiting.
 */
export function memoryUses(scenario: ResolvedScenario): readonly MemoryUse[] {
  const { streams, compactionSec } = demandOf(scenario);
  const served = servedStreams(scenario, streams);
  const limits = runLimits(scenario, served, compactionSec);
  const flows = served.map((each) => flowOf(each, limits));

  // Writes beyond the quota are refused.
  const { quotaBackendBytes } = scenario.cluster.members[0]!.raft;
  const databaseBytes = sum(
    flows,
    ({ stream, revisions }) => revisions * ((stream.valueBytes ?? 0) + REVISION_OVERHEAD_BYTES),
  );
  const acceptedRatio = databaseBytes > quotaBackendBytes ? quotaBackendBytes / databaseBytes : 1;
  return flows.flatMap((flow) => usesOf(flow, acceptedRatio));
}

/** Streams that all run to the end share the cluster's capacity. If one ends early, each may have the cluster to itself. */
function servedStreams(scenario: ResolvedScenario, streams: readonly Demand[]): readonly ServedStream[] {
  const offeredPerSec = sum(streams, ({ waitingBytes, ratePerSec }) => (waitingBytes ? ratePerSec : 0));
  const allRunToTheEnd = streams.every(({ count, forSec }) => count === undefined && forSec === undefined);
  return streams.map((stream) => {
    const capacity = capacityPerSec(scenario, stream);
    const share = allRunToTheEnd && offeredPerSec > capacity ? capacity / offeredPerSec : 1;
    return { stream, servedPerSec: Math.min(stream.ratePerSec * share, capacity) };
  });
}

/** @param compactionSec the time between the workload's own compactions */
function runLimits(
  { stop, cluster }: ResolvedScenario,
  served: readonly ServedStream[],
  compactionSec = Number.POSITIVE_INFINITY,
): RunLimits {
  // A run ends at its time limit. If a stream has a count, it ends sooner: when all streams with a count or a duration have ended.
  const endTimesSec = served.flatMap(({ stream: { count, atSec = 0, forSec }, servedPerSec }) => {
    const lengthSec = count === undefined ? forSec : count / servedPerSec;
    return lengthSec === undefined ? [] : atSec + lengthSec;
  });
  const isEndedByCount = stop.whenDone && served.some(({ stream }) => stream.count !== undefined);
  const runSec = Math.min(stop.afterUs / 1e6, isEndedByCount ? Math.max(...endTimesSec) : Number.POSITIVE_INFINITY);

  // A compaction removes only what predates the previous one, so up to two intervals of history are kept.
  const { autoCompaction } = cluster.members[0]!.raft;
  const retentionSec = autoCompaction?.mode === 'periodic' ? autoCompaction.periodUs / 1e6 : runSec;
  const keptSec = 2 * Math.min(compactionSec, retentionSec);
  const keptRevisions = autoCompaction?.mode === 'revision' ? autoCompaction.revisions : Number.POSITIVE_INFINITY;
  return { runSec, keptSec, keptRevisions };
}

function flowOf({ stream, servedPerSec }: ServedStream, { runSec, keptSec, keptRevisions }: RunLimits): Flow {
  const { ratePerSec, count = Number.POSITIVE_INFINITY, atSec = 0, forSec = runSec, writes = 0, keys = 0 } = stream;

  // Callers that wait for each response send only as many requests as are served.
  const activeSec = Math.max(0, Math.min(forSec, runSec - atSec));
  const served = Math.min(count, servedPerSec * activeSec);
  const requests = stream.waitingBytes ? Math.min(count, ratePerSec * activeSec) : served;
  const waiting = ratePerSec > 0 ? requests * (1 - servedPerSec / ratePerSec) : 0;

  // Compactions limit the revisions by age or by number, but each key keeps its last one.
  const written = served * writes;
  const writtenPerSec = servedPerSec * writes;
  const uncompacted = Math.min(written, writtenPerSec * keptSec, keptRevisions + writtenPerSec * REVISION_CHECK_SEC);
  const newKeys = Math.min(keys, written);
  return { stream, requests, waiting, newKeys, revisions: Math.max(newKeys, uncompacted) };
}

/** @param acceptedRatio the share of the writes that fit into the quota */
function usesOf({ stream, requests, waiting, newKeys, revisions }: Flow, acceptedRatio: number): MemoryUse[] {
  const { left, ratePerSec, waitingBytes = 0, initialBytes = 0 } = stream;
  const historyBytes = acceptedRatio * (revisions * HEAP_BYTES.revision + newKeys * HEAP_BYTES.key);

  // A Kubernetes cluster has been running for long when the run begins, so it has more objects than the run's requests create.
  const alive = left?.forSec === undefined ? requests : ratePerSec * left.forSec;
  const leftBytes = (left?.bytes ?? 0) * (stream.isApiCall ? alive : Math.min(alive, requests));
  return [
    { stream, requests, kind: 'waiting', bytes: waiting * waitingBytes },
    { stream, requests, kind: 'history', bytes: historyBytes },
    { stream, requests, kind: 'left', bytes: leftBytes },
    { stream, requests, kind: 'initial', bytes: initialBytes },
  ];
}

/** The highest request rate that the CPUs of the clients and of the members allow. */
function capacityPerSec({ cluster, client }: ResolvedScenario, { isApiCall }: Demand): number {
  const clientCores = cluster.apiservers * cluster.clientCores * cluster.clientSpeed;
  if (isApiCall) return clientCores / API_CALL_SEC;
  const membersPerSec = sum(cluster.members, ({ cores, speed, cpu }) => (cores * speed * 1e6) / cpu.callUs);
  return Math.min(membersPerSec, (clientCores * 1e6) / client.callCpuUs);
}

function sum<Item>(items: readonly Item[], of: (item: Item) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}
