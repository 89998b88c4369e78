import { isMoreBetter } from '../../report/sweep-focus.js';
import { declarationOf } from '../../run/metrics.js';

/** How reports talk about a figure of a run. */
export interface MetricWords {
  /** The title of its chart. */
  readonly title: string;
  /** For a lower and for a higher value, after an amount: `14 % faster`. */
  readonly lower: string;
  readonly higher: string;
  /** Whether the better of two is the faster one. */
  readonly isSpeed: boolean;
}

/** By the names of the declarations. The others are called as their help calls them. */
const TITLES: Readonly<Record<string, string>> = {
  total: 'Time until everything is up',
  wait: 'Time until an answer',
  put_latency: 'Time until a write is confirmed',
  lget_latency: 'Time until a read is answered',
  sget_latency: 'Time until a stale read is answered',
  txn_latency: 'Time of a transaction',
  delete_latency: 'Time of a delete',
  errors: 'Failed requests',
  throughput: 'Throughput',
  api_latency: 'Time of an API call',
  api_calls_failed: 'Failed API calls',
  api_calls_over_1s: 'API calls over a second',
  pod_start: 'Time until a pod runs',
  rollout: 'Time of the rollout',
  leases_lost: 'Leases that controllers lost',
  without_controller_manager: 'Time without a controller manager',
  without_scheduler: 'Time without a scheduler',
  nodes_not_ready: 'Nodes marked NotReady',
  longest_gap: 'Longest time without a success',
  after_fault_new_leader: 'Time until a new leader is elected',
  after_fault_first_success: 'Time until the first success after the fault',
  after_fault_errors: 'Failed requests after the fault',
  leader_changes: 'Changes of leader',
  acknowledged_writes_lost: 'Lost writes',
  benchmark_requests_per_second: 'Throughput of the benchmark',
  benchmark_average: 'Time of a request',
  benchmark_total: 'Time of the benchmark',
};

const STATISTICS: Readonly<Record<string, string>> = {
  mean: '',
  median: ', median',
  p95: ', 95th percentile',
  p99: ', 99th percentile',
  min: ', shortest',
  max: ', longest',
};

export function metricWords(metric: string, unit: string): MetricWords {
  const title = titleOf(metric);
  if (unit === '1/s' && isMoreBetter(metric)) return { title, lower: 'slower', higher: 'faster', isSpeed: true };
  if (unit !== 's' && unit !== 'ms') {
    return { title, lower: unit === 'count' ? 'fewer' : 'less', higher: 'more', isSpeed: false };
  }
  const isSpeed = !/^(without_|longest_gap)/.test(metric);
  return {
    title,
    isSpeed,
    ...(isSpeed ? { lower: 'faster', higher: 'slower' } : { lower: 'shorter', higher: 'longer' }),
  };
}

function titleOf(metric: string): string {
  const declared = declarationOf(metric);
  // Only its name says which member or stream it is about.
  if (declared === undefined || declared.name.includes('*')) return metric;
  const statistic = declared.sampled ? STATISTICS[metric.slice(declared.name.length + 1)] : '';
  return statistic === undefined ? metric : `${TITLES[declared.name] ?? declared.help}${statistic}`;
}
