/*
 * How summaries, tables and figures name a metric and format its values, and which limit puts a difference into perspective.
 *
 * A metric's *family* is its name without the statistic, and with `*` for a subject such as a member: `put_latency_p99` belongs
 * to `put_latency`, and `cpu_m1` to `cpu_*`.
 */

import { significantDigitsText } from '../../report/numbers.js';
import type { Assertion } from '../../run/judging/assertions.js';
import { parseMetric } from '../../run/measuring/metric-key.js';
import { declarationOf } from '../../run/measuring/metrics.js';
import { countText, readableUnit } from '../../words/number.js';
import { BREAKDOWN_TITLES } from '../why/breakdown.js';

/** Titles by metric family. A metric that is not listed goes by its help text. */
const TITLES: Readonly<Record<string, string>> = {
  total: 'Start-up time',
  ...BREAKDOWN_TITLES,
  sequential_requests: 'Sequential requests',
  wait: 'Request latency',
  put_latency: 'Write latency',
  lget_latency: 'Linearizable read latency',
  sget_latency: 'Serializable read latency',
  txn_latency: 'Transaction latency',
  delete_latency: 'Delete latency',
  errors: 'Failed requests',
  failed_requests: 'Failed or unanswered requests',
  failed_request_share: 'Share of failed or unanswered requests',
  failed_api_call_share: 'Share of failed or unanswered API calls',
  unanswered: 'Unanswered requests',
  lost_leases: 'Lost leases',
  overdue_leases: 'Leases that outlive their TTL',
  late_events: 'Late or missing watch events',
  user_watch_gap: 'Longest time without a watch event',
  no_writes: 'Time without writes',
  no_controllers: 'Time without controllers',
  recovery: 'Time to full recovery',
  throughput: 'Throughput',
  api_latency: 'API call latency',
  user_latency: "Latency of users' calls",
  api_calls_failed: 'Failed API calls',
  api_calls_over_1s: 'API calls over 1 s',
  pod_start: 'Pod start-up latency',
  pods_never_started: 'Pods that never started',
  rollout: 'Rollout duration',
  leases_lost: 'Leader election leases lost',
  without_controller_manager: 'Time without a controller manager',
  without_scheduler: 'Time without a scheduler',
  nodes_not_ready: 'Nodes marked NotReady',
  longest_gap: 'Longest time without a successful request',
  after_fault_new_leader: 'Time to elect a new leader',
  after_fault_terms_to_leader: 'Terms until a new leader',
  after_fault_first_success: 'Time to first success after the fault',
  after_fault_errors: 'Failed requests after the last fault',
  leader_changes: 'Leader changes',
  acknowledged_writes: 'Acknowledged writes',
  time_to_quota: 'Time until the quota is full',
  time_to_no_credits: 'Projected time until the burst credits run out',
  after_fault_successes: 'Successful requests after the fault',
  acknowledged_writes_lost: 'Lost writes',
  etcd_requests: 'Requests to etcd',
  peer_sent: 'Peer traffic',
  cross_zone_bytes: 'Traffic between zones',
  cross_zone_client_bytes: 'Client traffic between zones',
  cross_zone_peer_bytes: 'Peer traffic between zones',
  hedges_sent: 'Extra reads',
  'request_share_*': 'Share of requests',
  'watch_event_latency_*': 'Watch event latency',
  'latency_*': 'Latency',
  '*_latency': 'Latency',
  'throughput_*': 'Throughput',
  'errors_*': 'Failed operations',
  'operation_time_*': 'Duration of the admin operation',
  'fsync_p99_*': 'WAL fsync p99',
  'commit_p99_*': 'Backend commit p99',
  'cpu_*': 'CPU time',
  'database_in_use_*': 'Database in use',
  'database_*': 'Database file',
  'peak_memory_*': 'Peak memory',
  'memory_*': 'Memory',
  benchmark_requests_per_second: 'Benchmark throughput',
  benchmark_average: 'Benchmark latency',
  benchmark_total: 'Benchmark duration',
};

const STATISTICS: Readonly<Record<string, string>> = {
  mean: '',
  median: ', median',
  p95: ', p95',
  p99: ', p99',
  min: ', minimum',
  max: ', maximum',
};

/** A metric inside a sentence: `write latency (p99)`. @param more further details for the brackets */
export function metricPhrase(metric: string, more: readonly string[] = []): string {
  const [name = '', ...details] = [...metricTitle(metric).split(', '), ...more];
  const lower = name.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
  return details.length === 0 ? lower : `${lower} (${details.join(', ')})`;
}

/** A value of a metric with its unit: `6.13 s`, `12.4 ms`, `3,120/s`, `17`. */
export function amountText(value: number, unit: string): string {
  if (unit === 'ms' && Math.abs(value) >= 1000) return amountText(value / 1000, 's');
  if (unit === 's' && value > 0 && value < 0.1) return amountText(value * 1000, 'ms');
  const readable = readableUnit(unit, Math.abs(value));
  if (readable.size > 1) return amountText(value / readable.size, readable.unit);
  const digits = Math.abs(value) < 1000 ? significantDigitsText(value, 3) : countText(value);
  if (unit === '1/s') return `${digits}/s`;
  return ['', 'count', 'ratio'].includes(unit) ? digits : `${digits} ${unit}`;
}

/** A reference limit, for judging whether a difference matters. */
export interface Yardstick {
  /** In the metric's unit. */
  readonly value: number;
  /** `the asserted limit of 1 s` */
  readonly name: string;
}

const ETCD_LATENCIES = ['wait', 'put_latency', 'lget_latency', 'sget_latency', 'txn_latency', 'delete_latency'];

// Sources: Kubernetes' scalability SLOs (API call and pod start-up latency); etcd, --warning-apply-duration.
const YARDSTICKS: readonly (readonly [families: readonly string[], Yardstick])[] = [
  [['api_latency', 'user_latency'], { value: 1000, name: "Kubernetes' SLO of 1 s" }],
  [['pod_start'], { value: 5, name: "Kubernetes' SLO of 5 s" }],
  [ETCD_LATENCIES, { value: 100, name: 'the 100 ms at which etcd logs a slow request' }],
];

/** The limit for a duration metric: an asserted upper bound on any statistic of its family, or else a published limit. */
export function yardstickOf(metric: string, assertions: readonly Assertion[] = []): Yardstick | undefined {
  const declared = declarationOf(metric);
  if (declared === undefined || !['s', 'ms'].includes(declared.unit) || parseMetric(metric).statistic === 'count')
    return undefined;
  const { limit } =
    assertions.find(
      (each) => !each.onlyIn && declarationOf(each.metric) === declared && each.comparison.startsWith('<'),
    ) ?? {};
  if (typeof limit === 'number')
    return { value: limit, name: `the asserted limit of ${amountText(limit, declared.unit)}` };
  return YARDSTICKS.find(([families]) => families.includes(declared.name))?.[1];
}

/** `Write latency, p99`. A metric that has neither a title nor a help text goes by its name. */
export function metricTitle(metric: string): string {
  const declared = declarationOf(metric);
  if (declared === undefined) return Object.hasOwn(TITLES, metric) ? TITLES[metric]! : metric;
  const { family, labels, statistic = 'mean' } = parseMetric(metric);
  if (statistic === 'count') return metric;
  if (Object.keys(labels).length === 0) return `${TITLES[family] ?? declared.help}${STATISTICS[statistic]}`;
  if (family in TITLES) return `${TITLES[family]}, ${labels.subject}${STATISTICS[statistic]}`;
  // Without a title, only its name says which member or stream it is about.
  return TITLES[metric] ?? metric;
}

/** A metric's title for a figure, which may be shown without its scenario: `etcd request latency`. */
export function figureTitle(metric: string, title: string): string {
  if (!ETCD_LATENCIES.includes(parseMetric(metric).quantity)) return title;
  return `etcd ${title[0]!.toLowerCase()}${title.slice(1)}`;
}
