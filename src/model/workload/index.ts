import { benchmarkLeaseKeepalive } from './benchmark/lease-keepalive.ts';
import { benchmarkPut } from './benchmark/put.ts';
import { benchmarkRange } from './benchmark/range.ts';
import { benchmarkTxnMixed } from './benchmark/txn-mixed.ts';
import { benchmarkTxnPut } from './benchmark/txn-put.ts';
import { benchmarkWatchLatency } from './benchmark/watch-latency.ts';
import { checkPerf } from './check-perf.ts';
import { closedLoop } from './closed-loop.ts';
import { idle } from './idle.ts';
import { kubeApiserverInit } from './kube-apiserver-init/index.ts';
import { kubernetes } from './kubernetes/index.ts';
import { mixed } from './mixed/index.ts';
import { openLoop } from './open-loop.ts';
import { sequential } from './sequential.ts';
import { traceReplay } from './trace-replay/index.ts';
import type { Workload } from './workload.ts';

export type * from './config.ts';
export type { ApiCallEnd, ApiCallEvent, ApiCaller, ApiFailure, ApiVerb, WorkloadEvent } from './events.ts';
export type { ApiCallSubject, OpenRequests, QueuedOperation, RequestKind, RequestType } from './open-requests.ts';
export type { OperationMix } from './operation-source.ts';
export type { PowerLoss, Workload, WorkloadEnv } from './workload.ts';

/** All workloads. A scenario selects one by its `kind`. */
export const workloads: readonly Workload[] = [
  sequential,
  openLoop,
  closedLoop,
  mixed,
  kubeApiserverInit,
  kubernetes,
  traceReplay,
  benchmarkPut,
  benchmarkRange,
  benchmarkTxnPut,
  benchmarkTxnMixed,
  benchmarkWatchLatency,
  benchmarkLeaseKeepalive,
  checkPerf,
  idle,
];
