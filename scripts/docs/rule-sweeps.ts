// The sweeps that test published rules about etcd (published-rules.ts): which metrics they keep, and how the tables print those.

const KUBERNETES = [
  'api_latency_p99',
  'api_latency_median',
  'pod_start_median',
  'api_calls_failed',
  'leases_lost',
  'leader_changes',
] as const;
const REQUESTS = ['put_latency_p99', 'put_latency_median', 'errors', 'leader_changes', 'longest_gap'] as const;

/** The scenarios in scenarios/rules/, each with the metrics that are kept in results/rules/. The first metric is plotted. */
export const RULE_SWEEPS = {
  'round-trip-time': KUBERNETES,
  jitter: [...REQUESTS, 'lget_latency_p99'],
  'heartbeat-interval': [...REQUESTS, 'cpu_m1'],
  'election-timeout': ['leader_changes', ...REQUESTS.filter((name) => name !== 'leader_changes')],
  'leader-dies': ['longest_gap', 'leader_changes'],
  'slow-disk': [...KUBERNETES, 'fsync_p99_m1', 'commit_p99_m1'],
  'check-perf': ['check_passed', 'benchmark_average', 'benchmark_slowest', 'fsync_p99_m1'],
  members: [...REQUESTS.filter((name) => name !== 'longest_gap'), 'longest_gap'],
  'database-size': ['leases_lost', 'api_calls_failed', 'without_controller_manager', 'operation_time_defragment_m1'],
} as const;

export type RuleScenario = keyof typeof RULE_SWEEPS;

export const seconds = (ms: number): string =>
  ms < 1000 ? `${Number(ms.toPrecision(2))} ms` : `${(ms / 1000).toFixed(1)} s`;
const count =
  (singular: string, plural: string) =>
  (value: number): string =>
    value === 0
      ? `no ${plural}`
      : `${value < 10 ? Number(value.toFixed(1)) : Math.round(value)} ${value === 1 ? singular : plural}`;

/** How the tables name a metric, and how they print it. */
export const SHOWN = {
  api_latency_p99: ['API call p99', seconds],
  put_latency_p99: ['write p99', seconds],
  longest_gap: ['longest time without writes', seconds],
  leader_changes: ['spurious elections', count('election', 'elections')],
  leases_lost: ['leases lost by controllers', count('lease', 'leases')],
} as const;

export type ShownMetric = keyof typeof SHOWN;
