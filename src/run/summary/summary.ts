/*
 * The compact record of one run, from which its outcome is explained, and by which it is compared with runs that have fewer
 * faults. A request is *unanswered* if it had waited unusually long when the run ended. A metric is a *lower bound* if it is a
 * duration that had not ended by then.
 */

import type { RoleEvent } from '../../model/etcd/index.ts';
import type { FaultEvent } from '../../model/faults/index.ts';
import type { WorkloadEvent } from '../../model/workload/index.ts';
import { matches } from '../measuring/metrics.ts';
import type { StuckClient } from '../measuring/stuck-client.ts';
import type { NotInjected } from '../result.ts';

/** What is needed to explain a run's outcome. It can be serialised as JSON. Times are µs since the workload began. */
export interface RunSummary {
  /** The number of simulator events, without those that only serve observers. */
  readonly events: number;
  readonly endUs: number;
  /** The exact values of the run's metrics, by name. */
  readonly metrics: Readonly<Record<string, number>>;
  /** The metrics that are only lower bounds. */
  readonly bounds?: Readonly<Record<string, number>>;
  /** Set if too few writes were sent around a fault to measure the outage. */
  readonly isThin?: true;
  /** The streams and rollouts that never began; left out if there are none. */
  readonly missedLoad?: readonly NotInjected[];
  /** The Kubernetes API calls if `isApi`, otherwise the requests to etcd. In chronological order, without empty slices. */
  readonly slices: readonly Slice[];
  readonly sliceUs: number;
  readonly isApi: boolean;
  /**
   * The write outages, whose sum is the metric `no_writes`. `stuck` is set if the outage was mostly caused by a waiting client,
   * not by the cluster, and `isOpen` if no write succeeded after it.
   */
  readonly stalls: readonly (Span & { readonly stuck?: StuckClient; readonly isOpen?: true })[];
  /** The times in which too few members took part for a quorum. */
  readonly minorities: readonly Minority[];
  /** Notable events, such as faults and elections. */
  readonly moments: readonly SummaryMoment[];
  /** Successful requests to etcd, the most used route first. */
  readonly routes: readonly RouteSummary[];
  /** Failed requests to etcd by their error. */
  readonly errors: Readonly<Record<string, number>>;
  readonly members: readonly MemberLoad[];
}

/** The requests that were sent in one slice of time. */
export interface Slice {
  readonly atUs: number;
  /** A latency histogram of the successful requests. Bin `i` has the upper bound `LATENCY_LIMITS_US[i]`, and is not cumulative. */
  readonly succeeded: readonly number[];
  readonly failed: number;
  /** When the first of the failed requests was sent; undefined if none failed. */
  readonly firstFailedUs?: number | undefined;
  readonly unanswered: number;
  /** How many of the unanswered ones were never sent, because they waited for a caller of their stream; undefined if none. */
  readonly unsent?: number | undefined;
  /** A histogram like `succeeded` of the waits so far of the requests that are open, but not unanswered; undefined if none. */
  readonly open?: readonly number[] | undefined;
  /** The sum of the latencies of the successful, failed and unanswered requests. */
  readonly waitUs: number;
  /** The longest wait of any request, including the open ones. */
  readonly longestUs: number;
  /** The highest latency of a successful request. */
  readonly slowestUs: number;
}

export const LATENCY_LIMITS_US: readonly number[] = [1e3, 1e4, 1e5, 1e6, 1e7].flatMap((us) => [us, 2 * us, 5 * us]);

export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** A time in which `missing` of the `voters` were down or unable to work, so that the rest was no quorum. */
export interface Minority extends Span {
  readonly missing: number;
  readonly voters: number;
}

export type SummaryMoment =
  | FaultEvent
  | WorkloadEvent
  | Exclude<RoleEvent, { kind: 'campaigned' | 'leader-changed' }>
  /** A leader was elected without a leadership transfer. */
  | { readonly kind: 'elected'; readonly atUs: number; readonly member: string }
  | { readonly kind: 'program-panicked'; readonly atUs: number; readonly text: string };

/** The successful requests of one kind that were sent to the leader, or those that were sent to a follower. */
export interface RouteSummary {
  /** `read`, `stale read`, or the kind of request. */
  readonly kind: string;
  readonly isThroughLeader: boolean;
  readonly count: number;
  readonly medianUs: number;
}

/** The load on a member. */
export interface MemberLoad {
  readonly name: string;
  /** Requests and watches that it received, and requests that were sent to it and failed. */
  readonly received: number;
  readonly failed: number;
  /** For how long its CPU was saturated. */
  readonly saturatedUs: number;
  readonly longestFsyncUs: number;
  /** Set if it has been a member, and is none at the end of the run. */
  readonly isRemoved?: true;
}

/** The summary of a run about which nothing is known. */
export const NO_SUMMARY: RunSummary = {
  events: 0,
  endUs: 0,
  metrics: {},
  slices: [],
  sliceUs: 1,
  isApi: false,
  stalls: [],
  minorities: [],
  moments: [],
  routes: [],
  errors: {},
  members: [],
};

/** Whether a run is judged by its Kubernetes API calls. A start-up has some API calls too, but is judged by its requests to etcd. */
export function isJudgedByApiCalls(metrics: Readonly<Record<string, unknown>>): boolean {
  return 'api_calls' in metrics;
}

/** The values or lower bounds of the metrics that fit a pattern. */
export function valuesOrBounds({ metrics, bounds }: RunSummary, pattern: string): readonly number[] {
  return Object.entries({ ...metrics, ...bounds }).flatMap(([name, value]) => (matches(pattern, name) ? value : []));
}

export function lengthOf({ fromUs, toUs }: Span): number {
  return toUs - fromUs;
}

/** For how long two spans overlap, µs. Negative if there is a gap between them. */
export function overlapOf(one: Span, other: Span): number {
  return Math.min(one.toUs, other.toUs) - Math.max(one.fromUs, other.fromUs);
}
