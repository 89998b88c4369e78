import type { RoleEvent } from '../../../model/etcd/index.js';
import type { FaultEvent } from '../../../model/faults/index.js';
import type { WorkloadEvent } from '../../../model/workload/index.js';
import type { StuckClient } from '../../measuring/availability.js';
import { matches } from '../../measuring/metrics.js';

/** What is needed to explain a run's outcome. It can be serialised as JSON. Times are µs since the workload began. */
export interface RunSummary {
  /** The number of simulator events, without those that only serve observers. */
  readonly events: number;
  readonly endUs: number;
  /** The values of the run's metrics, and apart from them those that are only lower bounds. */
  readonly metrics: Readonly<Record<string, number>>;
  readonly bounds?: Readonly<Record<string, number>>;
  /** Set if too few writes were sent around a fault to measure the outage. */
  readonly isThin?: true;
  /** What callers got: from the Kubernetes API if `isApi`, otherwise from etcd. In chronological order; none is empty. */
  readonly slices: readonly Slice[];
  readonly sliceUs: number;
  readonly isApi: boolean;
  /** The write outages, whose sum is the metric `no_writes`. */
  readonly stalls: readonly (Span & { readonly stuck?: StuckClient; readonly isOpen?: true })[];
  /** The times in which too few members took part for a quorum. */
  readonly minorities: readonly Minority[];
  readonly moments: readonly SummaryMoment[];
  /** Successful requests to etcd, the most used route first. */
  readonly routes: readonly RouteSummary[];
  /** Failed requests to etcd by their error. */
  readonly errors: Readonly<Record<string, number>>;
  readonly members: readonly MemberStrain[];
}

/** The requests that were sent in one slice of time. */
export interface Slice {
  readonly atUs: number;
  /** The successful ones by latency: the count at `i` is of those above `LATENCY_LIMITS_US[i - 1]`, up to the next limit. */
  readonly succeeded: readonly number[];
  readonly failed: number;
  readonly unanswered: number;
  /** How long all of them waited together, and the longest wait. */
  readonly waitUs: number;
  readonly longestUs: number;
  /** The highest latency of a successful one. */
  readonly slowestUs: number;
}

export const LATENCY_LIMITS_US: readonly number[] = [1e3, 1e4, 1e5, 1e6, 1e7].flatMap((us) => [us, 2 * us, 5 * us]);

export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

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

export interface RouteSummary {
  /** `read`, `stale read`, or the kind of request. */
  readonly kind: string;
  readonly isThroughLeader: boolean;
  readonly count: number;
  readonly medianUs: number;
}

/** The load on a member. */
export interface MemberStrain {
  readonly name: string;
  /** Requests and watches that it received, and requests that were sent to it and failed. */
  readonly received: number;
  readonly failed: number;
  /** For how long its CPU was saturated. */
  readonly saturatedUs: number;
  readonly longestFsyncUs: number;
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

/** The values or lower bounds of the metrics that fit a pattern. */
export function atLeast({ metrics, bounds }: RunSummary, pattern: string): readonly number[] {
  return Object.entries({ ...metrics, ...bounds }).flatMap(([name, value]) => (matches(pattern, name) ? value : []));
}

export function lengthOf({ fromUs, toUs }: Span): number {
  return toUs - fromUs;
}

/** Negative if there is a gap between the two. */
export function overlapOf(one: Span, other: Span): number {
  return Math.min(one.toUs, other.toUs) - Math.max(one.fromUs, other.fromUs);
}
