/*
 * The *outcomes* of one run over time: latency, failures and throughput in each interval, and when its faults were active.
 * The figure and series.csv of `run` show them, and so does `sweep --x time`.
 *
 * A request counts in the interval in which it was sent, so that its latency stands where the trouble began. Only throughput
 * counts by the time of the response. The series are named like the metrics of the whole run, and come from the same
 * requests: those that the workload registers (model/workload/open-requests.ts). Unlike the metrics, they include the warm-up.
 *
 * Example: a put that is sent at 2.3 s and fails at 9.3 s adds to `errors` and `wait_p99` in the interval from 2 to 3 s.
 */

import { mean, quantile } from 'd3-array';
import type { Request } from '../../model/api/index.ts';
import type { FaultEvent } from '../../model/faults/index.ts';
import type { RequestKind, RequestType } from '../../model/workload/index.ts';
import { faultSpans, isOverAtOnce } from '../recording/fault-spans.ts';
import type { Series } from '../result.ts';
import type { MeasuredRun, Meter } from './meters/meter.ts';
import { parseMetric } from './metric-key.ts';
import { declarationOf } from './metrics.ts';
import type { TrackedRequest, UnansweredRequest } from './request-tracker.ts';
import { injectionLabel } from './timeline.ts';

export interface Outcomes {
  readonly stepSec: number;
  readonly endSec: number;
  /** By metric, one value per interval. A latency is null where no such request was sent. */
  readonly series: Readonly<Record<string, readonly (number | null)[]>>;
  readonly faults: readonly ShadedFault[];
}

/** The time in which a fault was active, which a chart shades. */
export interface ShadedFault {
  /** `crash m1` */
  readonly name: string;
  readonly fromSec: number;
  readonly toSec: number;
  /** Set if it leaves nothing acting, as a member's removal does. A chart then marks only its start. */
  readonly isOverAtOnce?: true;
}

/** A request to etcd, a call of the Kubernetes API, or an operation of a stream, which has ended. */
interface TimedRequest {
  readonly type: RequestType;
  /** The latency that includes it if it succeeds, such as `put_latency` or `latency_writes`. */
  readonly ownLatency: string | undefined;
  readonly sentUs: number;
  readonly endedUs: number;
  readonly hasFailed: boolean;
}

/** The names of the series for requests to etcd and for API calls: those without a response, the latency of all, the failures. */
const TOTALS = {
  'etcd-request': { unanswered: 'unanswered', latency: 'wait', failed: 'errors' },
  'api-call': { unanswered: 'api_calls_unanswered', latency: 'api_latency', failed: 'api_calls_failed' },
} as const;
const REQUEST_LATENCIES = ['put', 'lget', 'sget', 'list', 'txn', 'delete'].map((name) => `${name}_latency`);
const QUANTILES = { median: 0.5, p95: 0.95, p99: 0.99 } as const;

/**
 * Whether a quantity is the latency of a *stream*, a named part of the `mixed` workload. It includes the time in the stream's
 * queue.
 */
export const isStreamLatency = (quantity: string): boolean => quantity.startsWith('latency_');

/** Whether a run that has this metric can also give it over time. */
export function hasSeries(metric: string): boolean {
  const { quantity, statistic = 'mean' } = parseMetric(metric);
  const quantities = ['throughput', ...Object.values(TOTALS).flatMap(Object.values), ...REQUEST_LATENCIES];
  return (
    (statistic === 'mean' || statistic in QUANTILES) && (quantities.includes(quantity) || isStreamLatency(quantity))
  );
}

function ownLatencyOf({ type, latencies }: RequestKind, request: Request | undefined): string | undefined {
  if (type === 'operation') return latencies.find(isStreamLatency);
  switch (request?.kind) {
    case 'put':
      return 'put_latency';
    case 'txn':
      return 'txn_latency';
    case 'delete-range':
      return 'delete_latency';
    case 'range':
      if (request.rangeEnd !== undefined) return 'list_latency';
      return request.serializable ? 'sget_latency' : 'lget_latency';
    default:
      return undefined;
  }
}

/**
 * Whenever more successful requests than this are stored, a pseudo-random half is dropped, which bounds the memory of a long run.
 */
const MAX_KEPT = 400_000;

/** Keeps the requests of a run, and divides them into intervals once the run's length is known. */
export class OutcomeMeter implements Meter {
  private readonly run: Pick<MeasuredRun, 'cluster'>;
  private readonly maxKept: number;
  private readonly moments: FaultEvent[] = [];
  private readonly failed: TimedRequest[] = [];
  private succeeded: TimedRequest[] = [];
  /** How many successful requests each stored one represents. */
  private sampleWeight = 1;
  /** Undefined while the workload prepares itself. */
  private startUs: number | undefined = undefined;

  constructor(run: Pick<MeasuredRun, 'cluster' | 'observations' | 'requests'>, maxKept = MAX_KEPT) {
    this.run = run;
    this.maxKept = maxKept;
    run.observations.subscribe('faults', (event) => this.moments.push(event));
    run.requests.onEnded.push((request) => this.add(request));
  }

  start(): void {
    this.startUs = this.run.cluster.simulator.nowUs;
  }

  private add({ kind, request, sentUs, endedUs, hasSucceeded }: TrackedRequest): void {
    if (kind === undefined || this.startUs === undefined) return;
    const timed = {
      type: kind.type,
      ownLatency: ownLatencyOf(kind, request),
      sentUs,
      endedUs,
      hasFailed: !hasSucceeded,
    };
    if (timed.hasFailed) this.failed.push(timed);
    else if (this.isKept(timed)) this.succeeded.push(timed);
    if (this.succeeded.length <= this.maxKept) return;
    this.sampleWeight *= 2;
    this.succeeded = this.succeeded.filter((each) => this.isKept(each));
  }

  /** To be called when the run has ended. */
  outcomes(unanswered: readonly UnansweredRequest[]): Outcomes {
    const { startUs = 0, moments, sampleWeight } = this;
    const endUs = this.run.cluster.simulator.nowUs;
    return outcomesOf([...this.succeeded, ...this.failed], { startUs, endUs, moments, unanswered, sampleWeight });
  }

  /**
   * Keeps one request in `sampleWeight`, by a hash of its times. Keeping every n-th might always pick the same member's requests.
   */
  private isKept({ sentUs, endedUs }: TimedRequest): boolean {
    return (Math.imul(sentUs + 31 * endedUs, 0x9e3779b1) >>> 0) * this.sampleWeight < 2 ** 32;
  }
}

interface ObservedRun {
  readonly startUs: number;
  readonly endUs: number;
  readonly moments: readonly FaultEvent[];
  readonly unanswered: readonly UnansweredRequest[];
  /** How many successful requests each one that was kept stands for. */
  readonly sampleWeight: number;
}

const MAX_INTERVALS = 80;

/** The length of an interval, µs: the shortest of 1, 2, 5, 10, 20 ms and so on that gives at most `MAX_INTERVALS`. */
function intervalFor(durationUs: number): number {
  for (let decadeUs = 1000; ; decadeUs *= 10) {
    const digit = [1, 2, 5].find((each) => each * decadeUs * MAX_INTERVALS >= durationUs);
    if (digit !== undefined) return digit * decadeUs;
  }
}

const tookMs = ({ sentUs, endedUs }: TimedRequest): number => (endedUs - sentUs) / 1000;
const rounded = (value: number | undefined): number | null =>
  value === undefined ? null : Number(value.toPrecision(4));

function outcomesOf(
  all: readonly TimedRequest[],
  { startUs, endUs, moments, unanswered, sampleWeight }: ObservedRun,
): Outcomes {
  const durationUs = Math.max(1, endUs - startUs);
  const intervalUs = intervalFor(durationUs);
  const length = Math.ceil(durationUs / intervalUs);
  // A request that was in flight when the run began counts in the first interval.
  const intervalAt = (us: number): number => Math.max(0, Math.min(length - 1, Math.floor((us - startUs) / intervalUs)));
  const byInterval = <Item>(items: readonly Item[], timeOf: (item: Item) => number): (readonly Item[])[] => {
    const groups = Map.groupBy(items, (item) => intervalAt(timeOf(item)));
    return Array.from({ length }, (_, i) => groups.get(i) ?? []);
  };

  const series: Record<string, readonly (number | null)[]> = {};
  const addLatency = (name: string, requests: readonly TimedRequest[]): void => {
    // All failures are kept, so among the latencies they are thinned out as the successes were.
    let failures = 0;
    const sample = requests.filter((each) => !each.hasFailed || failures++ % sampleWeight === 0);
    if (sample.length === 0) return;
    const intervals = byInterval(sample, ({ sentUs }) => sentUs);
    series[`${name}_mean`] = intervals.map((own) => rounded(mean(own, tookMs)));
    for (const [statistic, share] of Object.entries(QUANTILES)) {
      series[`${name}_${statistic}`] = intervals.map((own) => rounded(quantile(own, share, tookMs)));
    }
  };

  // The totals over all requests to etcd, and over all API calls.
  for (const [type, names] of Object.entries(TOTALS)) {
    const ended = all.filter((each) => each.type === type);
    const open = unanswered.filter(({ kind }) => kind.type === type);
    if (ended.length + open.length === 0) continue;
    addLatency(names.latency, ended);
    const failures = ended.filter(({ hasFailed }) => hasFailed);
    series[names.failed] = byInterval(failures, ({ sentUs }) => sentUs).map((own) => own.length);
    series[names.unanswered] = byInterval(open, ({ sinceUs }) => sinceUs).map((own) => own.length);
  }

  // The latency of each kind of request, and etcd's throughput.
  const successes = all.filter(({ hasFailed }) => !hasFailed);
  for (const [name, own] of Map.groupBy(successes, ({ ownLatency }) => ownLatency)) {
    if (name !== undefined) addLatency(name, own);
  }
  if ('errors' in series) {
    const responses = successes.filter(({ type }) => type === 'etcd-request');
    const secondsOf = (i: number): number => Math.min(intervalUs, durationUs - i * intervalUs) / 1e6;
    series['throughput'] = byInterval(responses, ({ endedUs }) => endedUs).map((own, i) =>
      rounded((own.length * sampleWeight) / secondsOf(i)),
    );
  }

  // A zone's fault has a span for each member of the zone, but is marked once.
  const spans = faultSpans(moments).filter(({ zone, index, fromUs }, i, all) => {
    const previous = all[i - 1];
    return zone === undefined || previous?.index !== index || previous.fromUs !== fromUs;
  });
  const faults = spans.map(
    (span): ShadedFault => ({
      name: `${injectionLabel(span)}${span.isRefused ? ' (refused)' : ''}`,
      fromSec: (span.fromUs - startUs) / 1e6,
      toSec: (Math.min(span.toUs, endUs) - startUs) / 1e6,
      ...(isOverAtOnce(span) && { isOverAtOnce: true }),
    }),
  );
  return { stepSec: intervalUs / 1e6, endSec: durationUs / 1e6, series, faults };
}

/** A series as points for a figure: each value stands in the middle of its interval, and a count becomes a rate per second. */
export function pointsOf(
  { stepSec, endSec, series }: Outcomes,
  metric: string,
): readonly (readonly [number, number])[] {
  const divisor = declarationOf(metric)?.unit === 'count' ? stepSec : 1;
  return (series[metric] ?? []).flatMap((value, i) =>
    value === null ? [] : [[Math.min(endSec, (i + 0.5) * stepSec), value / divisor] as const],
  );
}

/** For series.csv, in which a time is the end of its interval. */
export function outcomeSeries({ stepSec, series }: Outcomes): readonly Series[] {
  return Object.entries(series).map(([name, values]) => ({
    name,
    unit: declarationOf(name)!.unit,
    points: values.flatMap((value, i) =>
      value === null ? [] : [[Math.round((i + 1) * stepSec * 1000), value] as const],
    ),
  }));
}
