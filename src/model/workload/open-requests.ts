import type { Request } from '../api/index.js';

/** A class of requests with similar latency, and the metrics that count them once they have ended. */
export interface RequestKind {
  /** Unique in the run. It is not read before the request or the run ends. */
  readonly name: string;
  /** The metric that counts the unanswered ones; undefined for work that consists of other requests, such as a pod's start. */
  readonly counter: 'unanswered' | 'api_calls_unanswered' | undefined;
  /** Whether it is a call of a user of Kubernetes, which `user_calls_unanswered` counts too. */
  readonly isUsers?: boolean;
  /** The sampled metrics that get its duration. `*` stands for any text. */
  readonly latencies: readonly string[];
  /** The counts that include it if it fails or is slow. `*` stands for any text. */
  readonly errors: readonly string[];
  /** Nobody waits for the requests of a program that has stopped. Default: a caller that never stops. */
  readonly caller?: { readonly isUp: boolean };
}

/**
 * Where a workload registers each of its requests, watches aside. The run derives the metric `wait`, the series over time and the CDF
 * from these calls, and counts the requests that never end.
 */
export interface OpenRequests {
  /**
   * @param sinceUs when the request began; default: now
   * @returns the ticket for `ended`
   */
  sent(kind: RequestKind, sinceUs?: number): number;
  /** @param request what was sent to etcd; needed for a read or a write */
  ended(ticket: number, succeeded: boolean, request?: Request): void;
}
