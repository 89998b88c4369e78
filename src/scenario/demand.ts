/*
 * Summarizes what a workload will send, from its options alone, so that memory use can be estimated without a run.
 *
 * A *stream* is one source of requests. An open-loop stream has a fixed rate. In a closed-loop stream, a fixed number of
 * *callers* each wait for a response before they send again.
 */

import { type OptionValues, optionValues } from '../engine/index.ts';
import { OPTIONS as KUBERNETES } from '../model/workload/kubernetes/options.ts';
import { OPERATIONS } from '../model/workload/mixed/operations.ts';
import { builtInWorkload } from './built-ins.ts';
import type { ResolvedScenario } from './config.ts';
import type { KeyPath } from './path.ts';

/** One stream of a workload's requests, as far as memory depends on it. Absent numbers are 0, and absent limits infinite. */
export interface Demand {
  /** Where its options are in the scenario. */
  readonly path: KeyPath;
  /** The option that a warning points at. */
  readonly option: string;
  readonly ratePerSec: number;
  /** The heap that a request takes while it waits for a cluster that is too slow. Callers that wait for each response leave none waiting. */
  readonly waitingBytes?: number;
  /** Whether it is a call of the Kubernetes API. */
  readonly isApiCall?: boolean;
  /** The total number of requests. */
  readonly count?: number | undefined;
  /** When the stream starts, and for how long it runs. */
  readonly atSec?: number;
  readonly forSec?: number | undefined;
  /** Revisions that a request adds, on average. */
  readonly writes?: number;
  readonly valueBytes?: number;
  /** How many different keys it writes, at most. */
  readonly keys?: number;
  /** The share of the writes that only create missing keys, and so add no revision once all `keys` exist. */
  readonly creatingRatio?: number;
  /** What each request leaves behind, such as a watch, and for how long. */
  readonly left?: { readonly bytes: number; readonly forSec: number | undefined } | undefined;
  /** The heap taken by objects that exist from the start. */
  readonly initialBytes?: number;
  /** Whether its requests can wait forever, although a request timeout could end them. */
  readonly hasNoDeadline?: boolean;
  /** The TTL of the stream's leases. */
  readonly ttlUs?: number | undefined;
}

/**
 * Node's heap per object. Each is the growth of the heap after a garbage collection, in a run that does little else. The number of
 * members makes no difference. test/scenario/memory.test.ts repeats the two that matter most.
 */
export const HEAP_BYTES = {
  waitingRequest: 1200,
  /** A request whose deadline has passed, but which is still in a CPU's queue. */
  expiredRequest: 500,
  /** A request that waits for a free caller. */
  waitingArrival: 45,
  waitingApiCall: 1100,
  revision: 195,
  key: 400,
  watch: 850,
  lease: 3000,
  pod: 3800,
  initialPod: 2200,
  job: 5000,
  benchmarkLatency: 8,
} as const;

/** The minimum time that a caller waits for a response, s. */
const MIN_LATENCY_SEC = 0.0003;

/** The options that the synthetic workloads and the streams of `mixed` have. */
interface LoadOptions {
  readonly operation?: string;
  readonly operations?: Readonly<Record<string, number>>;
  readonly options?: Readonly<Record<string, unknown>>;
  readonly streams?: Readonly<Record<string, LoadOptions>>;
  readonly load?: number;
  readonly ratePerSec?: number;
  readonly callers?: number;
  readonly clients?: number;
  readonly thinkTimeUs?: number;
  readonly timeoutUs?: number;
  readonly count?: number;
  readonly atUs?: number;
  readonly forUs?: number;
  readonly ttlUs?: number;
  readonly lifetimeUs?: number;
  readonly valueSizeBytes?: number;
  readonly keySpace?: number;
  readonly keys?: number;
  readonly compactionIntervalUs?: number;
}

/** The flags of etcd's `benchmark`. */
interface BenchmarkOptions {
  readonly total: number;
  readonly clients: number;
  readonly rate?: number;
  readonly putRate?: number;
  readonly valSize?: number;
  readonly keySpaceSize?: number;
  readonly txnOps?: number;
  readonly rwRatio?: number;
  readonly compactIntervalUs?: number;
}

export interface WorkloadDemand {
  readonly streams: readonly Demand[];
  /** Time between the workload's own compactions; undefined if it makes none. */
  readonly compactionSec: number | undefined;
}

/** What a scenario's workload asks for. Nothing is known of plug-ins and recordings. */
export function demandOf({ workload, client }: ResolvedScenario): WorkloadDemand {
  const values = (builtInWorkload(workload)?.values ?? {}) as LoadOptions & Partial<BenchmarkOptions>;
  const compactionSec = seconds(values.compactionIntervalUs || values.compactIntervalUs || undefined);
  const load = (path: KeyPath, options: LoadOptions): Demand =>
    loadDemand(path, { ...options, timeoutUs: options.timeoutUs || client.requestTimeoutUs }, values.load ?? 1);
  const streams = (): readonly Demand[] => {
    if (workload.kind === 'kubernetes') return kubernetesDemand(optionValues(KUBERNETES, workload.options));
    // Other workloads are recognized by their options: `total` for etcd's benchmark, `operations` for a single stream.
    if (values.total !== undefined) return [benchmarkDemand(values as BenchmarkOptions)];
    if (values.operations !== undefined) return [load(['workload'], values)];
    return Object.entries(values.streams ?? {}).map(([name, stream]) => {
      const operation = OPERATIONS.find((each) => each.name === stream.operation)!;
      const own = { ...stream, ...(optionValues(operation.options, stream.options ?? {}) as LoadOptions) };
      return { ...load(['workload', 'streams', name], own), ttlUs: own.ttlUs };
    });
  };
  return { streams: streams(), compactionSec };
}

const WRITES: readonly string[] = ['put', 'txn', 'create', 'update'];

/** The demand of a synthetic workload, or of one stream of the workload `mixed`. `factor` scales an open-loop rate. */
function loadDemand(path: KeyPath, options: LoadOptions, factor: number): Demand {
  const { operation = '', operations = { [operation]: 1 }, ratePerSec, callers, timeoutUs, lifetimeUs } = options;
  const weightOf = (names: readonly string[]): number => names.reduce((sum, name) => sum + (operations[name] ?? 0), 0);
  const closedLoopPerSec = (callers ?? options.clients ?? 1) / (MIN_LATENCY_SEC + (options.thinkTimeUs ?? 0) / 1e6);
  const queuedBytes = timeoutUs ? HEAP_BYTES.expiredRequest : HEAP_BYTES.waitingRequest;
  const retainedBytes = operation === 'watch' || operation === 'lease' ? HEAP_BYTES[operation] : undefined;
  const isOpenLoop = ratePerSec !== undefined;
  // Without a rate, each caller has one watch or lease at a time.
  const callersPerSec = retainedBytes ? 0 : closedLoopPerSec;
  const openLoopWaitingBytes = callers === undefined ? queuedBytes : HEAP_BYTES.waitingArrival;
  return {
    path,
    option: isOpenLoop ? 'rate' : 'count',
    ratePerSec: isOpenLoop ? ratePerSec * factor : callersPerSec,
    waitingBytes: isOpenLoop ? openLoopWaitingBytes : 0,
    hasNoDeadline: !timeoutUs && operation !== 'watch',
    count: options.count || undefined,
    atSec: seconds(options.atUs) ?? 0,
    forSec: seconds(options.forUs),
    writes: weightOf(WRITES) / weightOf(Object.keys(operations)),
    valueBytes: options.valueSizeBytes ?? 0,
    keys: options.keySpace ?? options.keys ?? (lifetimeUs ? 0 : Number.POSITIVE_INFINITY),
    creatingRatio: weightOf(['delete']) > 0 ? 0 : weightOf(['txn']) / (weightOf(WRITES) || 1),
    left: retainedBytes && callers === undefined ? { bytes: retainedBytes, forSec: seconds(lifetimeUs) } : undefined,
  };
}

function benchmarkDemand(flags: BenchmarkOptions): Demand {
  const { total, clients, rate, putRate, valSize, keySpaceSize = 1, txnOps = 1, rwRatio = 0 } = flags;
  return {
    path: ['workload'],
    option: 'total',
    ratePerSec: Math.min(rate || putRate || Number.POSITIVE_INFINITY, clients / MIN_LATENCY_SEC),
    count: total,
    writes: valSize === undefined ? 0 : txnOps / (1 + rwRatio),
    valueBytes: valSize ?? 0,
    keys: keySpaceSize,
    left: { bytes: HEAP_BYTES.benchmarkLatency, forSec: undefined },
  };
}

function kubernetesDemand(options: OptionValues<typeof KUBERNETES>): readonly Demand[] {
  const { podLifetimeUs, jobDurationUs, deployments, replicas } = options;
  const calls = (option: string, ratePerSec = 0): Demand => ({
    path: ['workload'],
    option,
    ratePerSec,
    isApiCall: true,
    waitingBytes: HEAP_BYTES.waitingApiCall,
  });
  const jobSec = (podLifetimeUs + jobDurationUs) / 1e6;
  return [
    { ...calls('pods', options.podsPerSec), left: { bytes: HEAP_BYTES.pod, forSec: podLifetimeUs / 1e6 } },
    { ...calls('jobs', options.jobsPerSec), left: { bytes: HEAP_BYTES.job, forSec: jobSec } },
    calls('pod-lists', options.podListsPerSec),
    calls('custom-resource-updates', options.customResourceUpdatesPerSec),
    { ...calls('deployments'), initialBytes: deployments * replicas * HEAP_BYTES.initialPod },
  ];
}

function seconds(us: number | undefined): number | undefined {
  return us === undefined ? undefined : us / 1e6;
}
