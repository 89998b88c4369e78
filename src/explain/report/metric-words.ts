/*
 * How summaries, tables and figures name a metric and format its values, and which limit puts a difference into perspective.
 *
 * A metric's *family* is its name without the statistic, and with `*` for a subject such as a member: `put_latency_p99` belongs
 * to `put_latency`, and `cpu_m1` to `cpu_*`.
 */

import type { Assertion } from '../../analysis/judging/assertions.ts';
import { significantDigitsText } from '../../report/numbers.ts';
import { parseMetric } from '../../run/measuring/metric-key.ts';
import { declarationOf } from '../../run/measuring/metrics.ts';
import { countText, readableUnit } from '../../words/number.ts';

/** The titles of the quantities that only drills and the totals of a sweep have. A run's metrics have theirs in metrics.json. */
const TOTAL_TITLES: Readonly<Record<string, string>> = {
  failed_requests: 'Failed or unanswered requests',
  lost_leases: 'Lost leases',
  overdue_leases: 'Leases that outlive their TTL',
  late_events: 'Late or missing watch events',
  no_controllers: 'Time without controllers',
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
  if (declared === undefined) return Object.hasOwn(TOTAL_TITLES, metric) ? TOTAL_TITLES[metric]! : metric;
  const { title, help } = declared;
  const { labels, statistic = 'mean' } = parseMetric(metric);
  if (statistic === 'count') return metric;
  if (Object.keys(labels).length === 0) return `${title ?? help}${STATISTICS[statistic]}`;
  if (title !== undefined) return `${title}, ${labels.subject}${STATISTICS[statistic]}`;
  // Without a title, only its name says which member or stream it is about.
  return metric;
}

/** A metric's title for a figure, which may be shown without its scenario: `etcd request latency`. */
export function figureTitle(metric: string, title: string): string {
  if (!ETCD_LATENCIES.includes(parseMetric(metric).quantity)) return title;
  return `etcd ${title[0]!.toLowerCase()}${title.slice(1)}`;
}
