/*
 * Summarizes the runs of one *drill*, a standard failure such as a leader crash, and formats the summary for tables and CSV.
 *
 * A run's *impact* is what its clients saw. A duration is *censored*, and so only a lower bound, if it had not ended when the
 * run did, or if the run is *thin*: it sent too few writes to measure an outage. The summary's field names are printed as JSON.
 */

import type { DrillImpact, DrillResult } from '../../analysis/drills/index.ts';
import type { Estimate } from '../../analysis/statistics/estimate.ts';
import type { DrillRow } from '../../host/jobs/study.ts';
import { csvOf } from '../../report/csv.ts';
import { isNoticeablyHigher, type SharedChange, sharedLastingChange } from '../../run/impact/lasting-change.ts';
import type { StuckClient } from '../../run/measuring/stuck-client.ts';
import { confidenceInterval, median } from '../../run/statistics/statistics.ts';
import { durationText } from '../../words/duration.ts';

/** One metric over all replications. `least` and `most` are its minimum and maximum. */
export interface MetricSummary extends Estimate {
  readonly median: number;
  readonly least: number;
  readonly most: number;
  /** The number of runs in which it is above 0. */
  readonly affected: number;
}

/** What users see of one failure. Metrics are undefined where there is nothing to measure. */
export interface DrillSummary {
  readonly failure: string;
  readonly title: string;
  /** The failure's name as a noun phrase, for use in a sentence. */
  readonly noun: string;
  /** The member or zone that fails. */
  readonly strikes: string | undefined;
  readonly withoutWritesSec: MetricSummary | undefined;
  /** Whether writes still waited at the end of most runs, so that the median is a lower bound. */
  readonly isStillWithoutWrites: boolean;
  /** In how many runs writes still waited at the end. */
  readonly stillWithoutWrites: number;
  /** The part of `withoutWritesSec` in which the cluster itself could not take writes. */
  readonly clusterOutageSec: MetricSummary | undefined;
  /** Set if, in the median run, a client waited much longer than the cluster's outage lasted. */
  readonly stuck: StuckClient | undefined;
  readonly failedRequests: MetricSummary | undefined;
  /** Only for workloads with leases or watches. */
  readonly lostLeases?: MetricSummary | undefined;
  readonly overdueLeases?: MetricSummary | undefined;
  readonly lateEvents?: MetricSummary | undefined;
  readonly p99BeforeMs: MetricSummary | undefined;
  readonly p99DuringMs: MetricSummary | undefined;
  readonly leaderChanges: MetricSummary | undefined;
  /** The mean latencies of the runs in which the latency has settled at a new level. */
  readonly latencyBeforeMs: MetricSummary | undefined;
  readonly latencyAfterMs: MetricSummary | undefined;
  /** Only for Kubernetes workloads. */
  readonly withoutControllersSec: MetricSummary | undefined;
  /** The most Kubernetes nodes that were marked NotReady in one run; undefined if none was. */
  readonly mostNodesNotReady?: number | undefined;
  /** Whether the workload creates pods, whose starts a drill does not judge. */
  readonly startsPods?: boolean;
  /** Whether the failure also takes down an API server. */
  readonly takesApiserver: boolean;
  /** In how many replications a controller manager or scheduler was missing. */
  readonly lostControllers: number;
  /** Whether a controller manager or scheduler was still missing at the end of some run. */
  readonly isStillAbsent: boolean;
  /** The time until full recovery. A run that did not recover counts until its last sign of trouble, as a lower bound. */
  readonly recoverySec: MetricSummary | undefined;
  /** The median recovery time; undefined if half of the replications or more did not recover. */
  readonly usualRecoverySec: number | undefined;
  /** Whether, in half of the runs or more, the trouble ended, but a stream that is always overloaded could not catch up. */
  readonly hasOverloadedStream?: boolean;
  /** The number of replications that recovered. */
  readonly recovered: number;
  readonly replications: number;
  /** Whether the failure is permanent, so that no recovery is expected. */
  readonly stays: boolean;
  /** The medians of the levels before and after, and the number of runs in which the latency has settled at a new level. */
  readonly lastingChange: SharedChange | undefined;
  /** What could not be injected, from the first run in which the failure did not fully take place. */
  readonly notInjected?: DrillImpact['notInjected'];
  /** How long the runs went on after the failure: the shortest of those that did not recover, or else the longest. */
  readonly watchedSec: number;
}

type Reader<Value> = (impact: DrillImpact) => Value | undefined;

/** Summarizes the replications (`seen`) of one failure. */
export function summaryOf({ plan, seen }: DrillRow): DrillSummary {
  const metric = (read: Reader<number>, isCensored?: Reader<boolean>): MetricSummary | undefined =>
    metricSummaryOf(seen, read, isCensored);
  const recoveries = seen.map(({ impact }) => impact.recoverySec ?? Number.MAX_SAFE_INTEGER);
  const usualRecoverySec = median(recoveries);
  const watched = (runs: readonly DrillResult[]): number[] => runs.map(({ impact }) => impact.watchedSec);
  const unrecovered = seen.filter(({ impact }) => impact.recoverySec === undefined);
  const byOutage = seen
    .map(({ impact }) => impact)
    .sort((a, b) => (a.withoutWritesSec ?? 0) - (b.withoutWritesSec ?? 0));
  const recovered = seen.filter(({ impact }) => impact.recoverySec !== undefined).length;
  const stillWithoutWrites = seen.filter(({ impact }) => impact.isStillWithoutWrites).length;
  return {
    failure: plan.drill,
    title: plan.title,
    noun: plan.noun,
    strikes: plan.whom,
    withoutWritesSec: metric(
      ({ withoutWritesSec }) => withoutWritesSec,
      ({ isStillWithoutWrites, isThin }) => isStillWithoutWrites || isThin,
    ),
    isStillWithoutWrites: 2 * stillWithoutWrites > seen.length,
    stillWithoutWrites,
    clusterOutageSec: metric(
      ({ clusterOutageSec }) => clusterOutageSec,
      ({ isStillWithoutWrites, isThin, stuck }) => (isStillWithoutWrites && !stuck) || isThin,
    ),
    stuck: byOutage[seen.length >> 1]?.stuck,
    failedRequests: metric(({ failedRequests }) => failedRequests),
    lostLeases: metric(({ streams }) => streams?.lost_leases),
    overdueLeases: metric(({ streams }) => streams?.overdue_leases),
    lateEvents: metric(({ streams }) => streams?.late_events),
    p99BeforeMs: metric(({ before }) => before?.p99Ms),
    p99DuringMs: metric(({ during }) => during?.p99Ms),
    latencyBeforeMs: metric(({ lastingChange }) => lastingChange?.beforeMs),
    latencyAfterMs: metric(({ lastingChange }) => lastingChange?.afterMs),
    leaderChanges: metric(({ leaderChanges }) => leaderChanges),
    withoutControllersSec: metric(
      ({ withoutControllersSec }) => withoutControllersSec,
      ({ isStillAbsent }) => isStillAbsent,
    ),
    mostNodesNotReady: metric(({ nodesNotReady }) => nodesNotReady)?.most,
    startsPods: seen.some(({ impact }) => impact.startsPods),
    takesApiserver: plan.takesApiserver,
    lostControllers: seen.filter(({ impact }) => (impact.withoutControllersSec ?? 0) > 0).length,
    isStillAbsent: seen.some(({ impact }) => impact.isStillAbsent === true),
    recoverySec: metric(
      ({ recoverySec, troubleSec }) => recoverySec ?? troubleSec,
      ({ recoverySec }) => recoverySec === undefined,
    ),
    usualRecoverySec: 2 * recovered > seen.length ? usualRecoverySec : undefined,
    hasOverloadedStream: 2 * seen.filter(({ impact }) => impact.hasOverloadedStream).length >= seen.length,
    recovered,
    replications: seen.length,
    stays: plan.stays,
    notInjected: seen.find(({ impact }) => impact.notInjected)?.impact.notInjected,
    lastingChange: sharedLastingChange(seen.map(({ impact }) => impact.lastingChange)),
    watchedSec: unrecovered.length > 0 ? Math.min(...watched(unrecovered)) : Math.max(0, ...watched(seen)),
  };
}

/** Whether, in some runs, the cluster works again, but stays slower for good. */
export function isPermanentlySlower({ lastingChange, isStillAbsent }: DrillSummary): boolean {
  return lastingChange !== undefined && lastingChange.afterMs > lastingChange.beforeMs && !isStillAbsent;
}

/** @param isCensored whether a run's value is only a lower bound */
function metricSummaryOf(
  seen: readonly DrillResult[],
  read: Reader<number>,
  isCensored: Reader<boolean> | undefined,
): MetricSummary | undefined {
  const impacts = seen.map(({ impact }) => impact).filter((impact) => read(impact) !== undefined);
  const values = impacts.map((impact) => read(impact)!);
  if (values.length === 0) return undefined;
  const censored = impacts.filter((impact) => isCensored?.(impact));
  const bound = { ciLow: Number.NaN, ciHigh: Number.NaN, isLowerBound: true, unfinished: censored.length } as const;
  return {
    ...confidenceInterval(values),
    ...(censored.length > 0 && { ...bound, ...(censored.every(({ isThin }) => isThin) && { isThin: true }) }),
    median: median(values),
    least: Math.min(...values),
    most: Math.max(...values),
    affected: values.filter((value) => value > 0).length,
  };
}

/** Rounds seconds to one decimal below 10, and to whole seconds above: `1.2`, `17`. */
export function secondsDigits(seconds: number): string {
  return seconds < 0.05 ? '0' : seconds.toFixed(seconds < 9.95 ? 1 : 0);
}

export function countDigits(count: number): string {
  return count.toFixed(0);
}

/** `1.2 s (1.8)`: the median, and the worst run if that reads differently. */
export function secondsText(metric: MetricSummary | undefined): string {
  return withWorst(metric, secondsDigits, ' s');
}

export function countsText(metric: MetricSummary | undefined): string {
  return withWorst(metric, countDigits, '');
}

/** Formats only the median over the runs, since a p99 is already a worst case. */
export function latencyText(metric: MetricSummary | undefined): string {
  return metric === undefined ? '-' : durationText(metric.median * 1000);
}

/**
 * Whether the median time without writes is only a lower bound. Unfinished outages rank last, so it takes half of the runs to
 * affect the median. A single thin run may rank anywhere.
 */
export function isMedianLowerBound({ withoutWritesSec: metric }: DrillSummary): boolean {
  return metric !== undefined && (metric.isThin === true || 2 * (metric.unfinished ?? 0) >= metric.n);
}

/** The time without writes: `over 30 s` if the median is a lower bound, and `1.2 s (>30)` if only the worst run is. */
export function outageText(row: DrillSummary): string {
  const metric = row.withoutWritesSec;
  if (!metric?.isLowerBound) return secondsText(metric);
  if (metric.most === 0) return 'unknown';
  return isMedianLowerBound(row)
    ? `over ${secondsText(metric)}`
    : `${secondsDigits(metric.median)} s (>${secondsDigits(metric.most)})`;
}

export function clusterOutageText(row: DrillSummary): string {
  return row.stuck === undefined && row.isStillWithoutWrites ? outageText(row) : secondsText(row.clusterOutageSec);
}

/** The time without a controller manager or scheduler. */
export function absenceText({ withoutControllersSec: metric, isStillAbsent }: DrillSummary): string {
  if (metric === undefined || !isStillAbsent) return secondsText(metric);
  const [usual, worst] = [metric.median, metric.most].map(secondsDigits);
  return usual === worst ? `over ${worst} s` : `${usual} s (>${worst})`;
}

/** The metric `recovery`. It is `permanent` only if it is a lower bound in most runs, and the cluster works at a new level. */
export function recoveryText(row: DrillSummary): string {
  const { recoverySec, usualRecoverySec, recovered, replications, stays } = row;
  const { median, most } = recoverySec!;
  if (recovered === replications) return most < 0.05 ? '0 s' : secondsText(recoverySec);
  if (usualRecoverySec !== undefined) return `${secondsDigits(usualRecoverySec)} s (>${secondsDigits(most)})`;
  const isAtNewLevel =
    (isPermanentlySlower(row) && 2 * row.lastingChange!.runs > replications) ||
    (stays && (isSlower(row) || !row.hasOverloadedStream));
  return isAtNewLevel ? 'permanent' : `over ${secondsDigits(median)} s`;
}

/** Whether requests take noticeably longer in most runs. */
export function isSlower({ p99BeforeMs, p99DuringMs }: DrillSummary): boolean {
  if (p99BeforeMs === undefined || p99DuringMs === undefined) return false;
  return isNoticeablyHigher(p99DuringMs.median, p99BeforeMs.median);
}

function withWorst(metric: MetricSummary | undefined, text: (value: number) => string, unit: string): string {
  if (metric === undefined || metric.most === 0) return '-';
  const [usual, worst] = [text(metric.median), text(metric.most)];
  return `${usual}${unit}${usual === worst ? '' : ` (${worst})`}`;
}

export function drillCsv(rows: readonly DrillSummary[]): string {
  const metrics = [
    ['without_writes', 's', 'withoutWritesSec'],
    ['failed_requests', 'count', 'failedRequests'],
    ['p99_before', 'ms', 'p99BeforeMs'],
    ['p99_during', 'ms', 'p99DuringMs'],
    ['leader_changes', 'count', 'leaderChanges'],
    ['full_recovery', 's', 'recoverySec'],
    ['without_controllers', 's', 'withoutControllersSec'],
    ['cluster_outage', 's', 'clusterOutageSec'],
    ['lost_leases', 'count', 'lostLeases'],
    ['overdue_leases', 'count', 'overdueLeases'],
    ['late_events', 'count', 'lateEvents'],
    ['latency_before', 'ms', 'latencyBeforeMs'],
    ['latency_after', 'ms', 'latencyAfterMs'],
  ] as const;
  const all = rows.flatMap((row) =>
    metrics.flatMap(([metric, unit, key]) => {
      const found: MetricSummary | undefined = row[key];
      return found === undefined ? [] : [{ row, metric, unit, found }];
    }),
  );
  return csvOf(all, {
    failure: ({ row }) => row.failure,
    strikes: ({ row }) => row.strikes ?? '',
    metric: ({ metric }) => metric,
    unit: ({ unit }) => unit,
    mean: ({ found }) => found.mean,
    ci_low: ({ found }) => found.ciLow,
    ci_high: ({ found }) => found.ciHigh,
    least: ({ found }) => found.least,
    most: ({ found }) => found.most,
    n: ({ found }) => found.n,
    median: ({ found }) => found.median,
    lower_bound: ({ found }) => found.isLowerBound ?? false,
    unfinished: ({ found }) => found.unfinished ?? 0,
  });
}
