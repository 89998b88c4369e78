/*
 * The *outcomes* of one run over time: latency, failures and throughput in each interval, and when its faults were active.
 * The figure and series.csv of `run` show them, and so does `sweep --x time`.
 *
 * A request counts in the interval in which it was sent, so that its latency stands where the trouble began. Only throughput
 * counts by the time of the response. The series are named like the metrics of the whole run.
 *
 * Example: a put that is sent at 2.3 s and fails at 9.3 s adds to `errors` and `wait_p99` in the interval from 2 to 3 s.
 */

import { mean, quantile } from 'd3-array';
import { groupBy } from '../../engine/index.js';
import type { FaultEvent } from '../../model/faults/index.js';
import type { Observations } from '../../model/observations.js';
import { isUpkeep } from '../drills/request-log.js';
import { requestKindOf } from '../judging/experiments/summarizer.js';
import { faultSpans } from '../recording/fault-spans.js';
import type { Recording } from '../recording/recording.js';
import type { Series } from '../result.js';
import { declarationOf } from './metrics.js';
import { isUnanswered } from './unanswered.js';

export interface Outcomes {
  readonly stepSec: number;
  readonly endSec: number;
  /** By metric, one value per interval. A latency is null where no such request was sent. */
  readonly series: Readonly<Record<string, readonly (number | null)[]>>;
  readonly faults: readonly ShadedFault[];
}

export interface ShadedFault {
  /** `crash m1` */
  readonly name: string;
  readonly fromSec: number;
  readonly toSec: number;
}

/** A request to etcd, or a call of the Kubernetes API. */
interface TimedRequest {
  readonly kind: string;
  readonly sentUs: number;
  /** NaN while it is open. */
  endedUs: number;
  hasFailed: boolean;
}

const API_CALL = 'API call';
/** The latency metric of each kind of request. It leaves out failed requests, unlike `wait`. */
const LATENCY_OF_KIND = {
  put: 'put_latency',
  read: 'lget_latency',
  'stale read': 'sget_latency',
  txn: 'txn_latency',
} as const;
const QUANTILES = { median: 0.5, p95: 0.95, p99: 0.99 } as const;

/** The metrics that have a series. */
export const METRICS_OVER_TIME: readonly string[] = [
  ...['wait', 'api_latency', ...Object.values(LATENCY_OF_KIND)].flatMap((name) =>
    ['mean', ...Object.keys(QUANTILES)].map((statistic) => `${name}_${statistic}`),
  ),
  ...['errors', 'unanswered', 'throughput', 'api_calls_failed', 'api_calls_unanswered'],
];

/** Of more successful requests, a random half is dropped, so that a long run needs no more memory. */
const MAX_KEPT = 400_000;

type RunSpan = Pick<Recording, 'startUs' | 'endUs'>;

/** Subscribes before a run. @returns a function to call after it */
export function observeOutcomes(observations: Observations, maxKept = MAX_KEPT): (run: RunSpan) => Outcomes {
  const [openRequests, openCalls] = [new Map<number, TimedRequest>(), new Map<number, TimedRequest>()];
  const failed: TimedRequest[] = [];
  let succeeded: TimedRequest[] = [];
  let eachStandsFor = 1;
  // A hash of the time decides, since every second request might always go to the same member.
  const isKept = ({ sentUs, endedUs }: TimedRequest): boolean =>
    (Math.imul(sentUs + 31 * endedUs, 0x9e3779b1) >>> 0) * eachStandsFor < 2 ** 32;

  const end = (open: typeof openCalls, { id, atUs }: { id: number; atUs: number }, hasFailed: boolean): void => {
    const request = open.get(id);
    if (request === undefined) return;
    open.delete(id);
    request.endedUs = atUs;
    request.hasFailed = hasFailed;
    if (hasFailed) failed.push(request);
    else if (isKept(request) && succeeded.push(request) > maxKept) {
      eachStandsFor *= 2;
      succeeded = succeeded.filter(isKept);
    }
  };
  const opened = (kind: string, sentUs: number): TimedRequest => ({
    kind,
    sentUs,
    endedUs: Number.NaN,
    hasFailed: false,
  });

  observations.subscribe('requests', (event) => {
    if (event.kind === 'request-ended') end(openRequests, event, event.outcome.kind === 'error');
    if (event.kind !== 'request-issued' || event.client.endsWith('/compactor')) return;
    const kind = requestKindOf(event.request);
    if (!isUpkeep(kind)) openRequests.set(event.id, opened(kind, event.atUs));
  });
  observations.subscribe('api', (event) => {
    if (event.kind === 'api-call-sent') openCalls.set(event.id, opened(API_CALL, event.atUs));
    else end(openCalls, event, event.failure !== undefined);
  });
  const moments: FaultEvent[] = [];
  observations.subscribe('faults', (event) => moments.push(event));

  return ({ startUs, endUs }) =>
    outcomesOf([...succeeded, ...failed, ...openRequests.values(), ...openCalls.values()], {
      startUs,
      endUs,
      moments,
      eachStandsFor,
    });
}

/** The same for the requests to etcd in a run's recording. */
export function recordedOutcomes({ requests, startUs, endUs, moments }: Recording): Outcomes {
  const { kinds, columns, eachStandsFor = 1 } = requests;
  const all = Array.from(
    columns.issuedUs,
    (sentUs, row): TimedRequest => ({
      kind: kinds[columns.kind[row]!]!,
      sentUs,
      endedUs: columns.endedUs[row]!,
      hasFailed: columns.error[row]! >= 0,
    }),
  );
  return outcomesOf(
    all.filter(({ kind }) => !isUpkeep(kind)),
    { startUs, endUs, moments, eachStandsFor },
  );
}

interface ObservedRun extends RunSpan {
  readonly moments: Parameters<typeof faultSpans>[0];
  /** How many successful requests each one that was kept stands for. */
  readonly eachStandsFor: number;
}

const MAX_INTERVALS = 80;

/** 1, 2, 5, 10, 20 ms and so on: the shortest that needs no more than `MAX_INTERVALS`. */
function stepFor(durationUs: number): number {
  for (let decadeUs = 1000; ; decadeUs *= 10) {
    const digit = [1, 2, 5].find((each) => each * decadeUs * MAX_INTERVALS >= durationUs);
    if (digit !== undefined) return digit * decadeUs;
  }
}

const isEnded = ({ endedUs }: TimedRequest): boolean => !Number.isNaN(endedUs);
const hasSucceeded = (request: TimedRequest): boolean => isEnded(request) && !request.hasFailed;
const tookMs = ({ sentUs, endedUs }: TimedRequest): number => (endedUs - sentUs) / 1000;
const rounded = (value: number | undefined): number | null =>
  value === undefined ? null : Number(value.toPrecision(4));

function outcomesOf(all: readonly TimedRequest[], { startUs, endUs, moments, eachStandsFor }: ObservedRun): Outcomes {
  const durationUs = Math.max(1, endUs - startUs);
  const stepUs = stepFor(durationUs);
  const length = Math.ceil(durationUs / stepUs);
  const byInterval = (requests: readonly TimedRequest[], time: 'sentUs' | 'endedUs' = 'sentUs') => {
    const groups = groupBy(requests, (each) => Math.min(length - 1, Math.floor((each[time] - startUs) / stepUs)));
    return Array.from({ length }, (_, i) => groups.get(i) ?? []);
  };

  const series: Record<string, readonly (number | null)[]> = {};
  const addLatency = (name: string, requests: readonly TimedRequest[]): void => {
    // All failures are kept, so among the latencies they are thinned out as the successes were.
    let failures = 0;
    const sample = requests.filter((each) => isEnded(each) && (!each.hasFailed || failures++ % eachStandsFor === 0));
    if (sample.length === 0) return;
    const intervals = byInterval(sample);
    series[`${name}_mean`] = intervals.map((own) => rounded(mean(own, tookMs)));
    for (const [statistic, share] of Object.entries(QUANTILES)) {
      series[`${name}_${statistic}`] = intervals.map((own) => rounded(quantile(own, share, tookMs)));
    }
  };
  const addFailures = (
    names: Readonly<Record<'failed' | 'unanswered', string>>,
    requests: readonly TimedRequest[],
  ): void => {
    if (requests.length === 0) return;
    const medianUs = 1000 * (quantile(requests.filter(hasSucceeded), 0.5, tookMs) ?? 0);
    const unanswered = requests.filter((each) => !isEnded(each) && isUnanswered(endUs - each.sentUs, medianUs));
    series[names.failed] = byInterval(requests.filter(({ hasFailed }) => hasFailed)).map((own) => own.length);
    series[names.unanswered] = byInterval(unanswered).map((own) => own.length);
  };

  // Requests to etcd.
  const requests = all.filter(({ kind, sentUs }) => kind !== API_CALL && sentUs >= startUs);
  const successes = requests.filter(hasSucceeded);
  addLatency('wait', requests);
  for (const [kind, name] of Object.entries(LATENCY_OF_KIND))
    addLatency(
      name,
      successes.filter((each) => each.kind === kind),
    );
  addFailures({ failed: 'errors', unanswered: 'unanswered' }, requests);
  if (requests.length > 0) {
    const secondsOf = (i: number): number => Math.min(stepUs, durationUs - i * stepUs) / 1e6;
    series['throughput'] = byInterval(successes, 'endedUs').map((own, i) =>
      rounded((own.length * eachStandsFor) / secondsOf(i)),
    );
  }

  // Calls of the Kubernetes API.
  const calls = all.filter(({ kind, sentUs }) => kind === API_CALL && sentUs >= startUs);
  addLatency('api_latency', calls);
  addFailures({ failed: 'api_calls_failed', unanswered: 'api_calls_unanswered' }, calls);

  const faults = faultSpans(moments).map(({ fault, member, fromUs, toUs, isRefused }) => ({
    name: `${fault} ${member}${isRefused ? ' (refused)' : ''}`,
    fromSec: (fromUs - startUs) / 1e6,
    toSec: (Math.min(toUs, endUs) - startUs) / 1e6,
  }));
  return { stepSec: stepUs / 1e6, endSec: durationUs / 1e6, series, faults };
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
