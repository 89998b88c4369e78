import { countText, roughSize } from '../words/number.js';
import type { ResolvedScenario } from './config.js';
import { type Demand, demandOf, HEAP_BYTES } from './demand.js';
import type { Problem } from './issues.js';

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
  const { stream, kind, requests } = uses.reduce((most, use) => (use.bytes > most.bytes ? use : most));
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

/** The least CPU time that an API server needs for a call, s. */
const API_CALL_SEC = 0.001;

/**
 * Estimates the peak of the heap without running anything.
 *
 * It takes the cluster to be as fast as its CPU time per call allows. Slow disks, long RTTs and faults leave more requests waiting.
 */
export function memoryUses(scenario: ResolvedScenario): readonly MemoryUse[] {
  const { streams, compactionSec = Number.POSITIVE_INFINITY } = demandOf(scenario);
  const { autoCompaction, quotaBackendBytes } = scenario.cluster.members[0]!.raft;
  const offeredPerSec = sum(streams, ({ waitingBytes, ratePerSec }) => (waitingBytes ? ratePerSec : 0));
  const servedPerSec = (stream: Demand): number => {
    const capacity = capacityPerSec(scenario, stream);
    // Streams that run to the end share the cluster. One that is over soon may have it for itself.
    const isLasting = streams.every(({ count, forSec }) => count === undefined && forSec === undefined);
    const share = isLasting && offeredPerSec > capacity ? capacity / offeredPerSec : 1;
    return Math.min(stream.ratePerSec * share, capacity);
  };
  const endTimesSec = streams.flatMap((stream) =>
    stream.count === undefined ? [] : (stream.atSec ?? 0) + stream.count / servedPerSec(stream),
  );
  const isEndedByCount = scenario.stop.whenDone && endTimesSec.length > 0;
  const runSec = Math.min(
    scenario.stop.afterUs / 1e6,
    isEndedByCount ? Math.max(...endTimesSec) : Number.POSITIVE_INFINITY,
  );
  const retentionSec = autoCompaction?.mode === 'periodic' ? autoCompaction.periodUs / 1e6 : runSec;
  // A compaction removes only what predates the previous one, so up to two intervals of history are kept.
  const keptSec = 2 * Math.min(compactionSec, retentionSec);
  const flows = streams.map((stream) => {
    const { ratePerSec, count = Number.POSITIVE_INFINITY, atSec = 0, forSec = runSec, writes = 0, keys = 0 } = stream;
    const perSec = servedPerSec(stream);
    const activeSec = Math.max(0, Math.min(forSec, runSec - atSec));
    const served = Math.min(count, perSec * activeSec);
    const requests = stream.waitingBytes ? Math.min(count, ratePerSec * activeSec) : served;
    const revisionLimit =
      autoCompaction?.mode === 'revision'
        ? autoCompaction.revisions + perSec * writes * REVISION_CHECK_SEC
        : served * writes;
    const newKeys = Math.min(keys, served * writes);
    const revisions = Math.max(newKeys, Math.min(served * writes, perSec * writes * keptSec, revisionLimit));
    const waiting = ratePerSec > 0 ? requests * (1 - perSec / ratePerSec) : 0;
    return { stream, requests, waiting, newKeys, revisions };
  });
  // Writes beyond the quota are refused.
  const databaseBytes = sum(
    flows,
    ({ stream, revisions }) => revisions * ((stream.valueBytes ?? 0) + REVISION_OVERHEAD_BYTES),
  );
  const acceptedRatio = databaseBytes > quotaBackendBytes ? quotaBackendBytes / databaseBytes : 1;
  return flows.flatMap(({ stream, requests, waiting, newKeys, revisions }): MemoryUse[] => {
    const { left, ratePerSec, waitingBytes = 0, initialBytes = 0 } = stream;
    const alive = left?.forSec === undefined ? requests : ratePerSec * left.forSec;
    // A Kubernetes cluster has been running for long when the run begins.
    const leftBytes = (left?.bytes ?? 0) * (stream.isApiCall ? alive : Math.min(alive, requests));
    return [
      { stream, requests, kind: 'waiting', bytes: waiting * waitingBytes },
      {
        stream,
        requests,
        kind: 'history',
        bytes: acceptedRatio * (revisions * HEAP_BYTES.revision + newKeys * HEAP_BYTES.key),
      },
      { stream, requests, kind: 'left', bytes: leftBytes },
      { stream, requests, kind: 'initial', bytes: initialBytes },
    ];
  });
}

/** etcd's compaction by revision runs every five minutes. */
const REVISION_CHECK_SEC = 300;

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
