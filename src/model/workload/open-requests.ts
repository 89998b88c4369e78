/*
 * The interface through which a workload registers its *open* (in-flight) requests. Latency and error metrics only count
 * requests that have ended, so each request names the metrics from which it is missing if it is still unanswered when the run
 * ends.
 */

import type { ApiVerb } from './events.ts';

/** What is tracked. An `operation` is any other work that consists of requests, such as one turn of a stream. */
export type RequestType = 'etcd-request' | 'api-call' | 'pod-start' | 'operation';

/** A class of requests with similar latency, and the metrics that count them once they have ended. */
export interface RequestKind {
  /** Unique in the run. The name is not read before the request or the run ends. */
  readonly name: string;
  /** The stream of a mixed workload that sends them. */
  readonly stream?: string | undefined;
  readonly type: RequestType;
  /** Whether these are a user's calls of the Kubernetes API, which `user_calls_unanswered` counts too. */
  readonly isUsers?: boolean;
  /** Whether their caller has given up on them. They are then unanswered, however short their wait is. */
  readonly isAbandoned?: boolean;
  /** Whether these requests wait in the client, and have not been sent. They say nothing about whether etcd is available. */
  readonly isQueued?: boolean;
  /** The names of the latency metrics that include the request's duration. `*` is a wildcard. */
  readonly latencies: readonly string[];
  /** The names of the counters that include the request if it fails or is slow. `*` is a wildcard. */
  readonly errors: readonly string[];
  /** The sending program. Once it has stopped, nobody waits for its requests. Default: a caller that never stops. */
  readonly caller?: { readonly isUp: boolean };
}

/** An operation that is due, but has not been sent. */
export interface QueuedOperation {
  readonly kind: RequestKind;
  readonly sinceUs: number;
}

/** What a call of the Kubernetes API asks for. */
export interface ApiCallSubject {
  readonly verb: ApiVerb;
  readonly resource: string;
}

/**
 * Where a workload registers each of its requests, watches aside. The run derives the time series, the latency CDF and the
 * metric `wait` (latency including failed requests) from these calls, and counts the requests that never end.
 */
export interface OpenRequests {
  /**
   * @param sinceUs when the request was due, or when work that consists of other requests began; default: now
   * @returns the ticket for `ended`. A request to etcd also passes it to `EtcdClient.submit`, which records the attempts.
   */
  sent(kind: RequestKind, sinceUs?: number): number;
  /** Like `sent`, for a call of the Kubernetes API. @param isAwaited false if nobody waits for it */
  called(kind: RequestKind, call: ApiCallSubject, isAwaited: boolean): number;
  ended(ticket: number, succeeded: boolean): void;
  /** Registers a queue in the client. `queued` gives the operations that wait in it at the time of the call. */
  addQueue(queued: () => readonly QueuedOperation[]): void;
}
