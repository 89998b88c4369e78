/* Chooses and formats the few metrics that the playground shows below a run's verdict. */

import { boundText } from '../../report/numbers.ts';
import { leaderChangesSinceStart } from '../../run/measuring/meters/leader-changes.ts';
import type { RunResult } from '../../run/result.ts';
import { durationText } from '../../words/duration.ts';
import { countText } from '../../words/number.ts';

/** A metric that is shown below the verdict. */
export interface KeyMetric {
  readonly metric: string;
  /** A few plain words: `failed requests`. */
  readonly label: string;
  readonly text: string;
  /** The tooltip. */
  readonly help: string;
}

interface MetricKind {
  readonly metric: string;
  readonly label: string;
  readonly help: string;
  /** Whether the value is worth showing; default: always. */
  readonly matters?: (value: number, metrics: RunResult['metrics'], hasFaults: boolean) => boolean;
}

const isAboveZero = (value: number): boolean => value > 0;
/** A pod's start-up latency begins with its creation. Without a controller manager, pods are not even created, so it would look fine. */
const arePodsCreated = (_: number, metrics: RunResult['metrics']): boolean =>
  (metrics['without_controller_manager']?.value ?? 0) === 0;

/** The candidates by priority. A run shows the first `MAX_METRICS` that apply to it. */
const KINDS: readonly MetricKind[] = [
  {
    metric: 'no_writes',
    label: 'time without writes',
    help: 'The total time in which writes were stalled or failing, and none succeeded.',
    // A lower bound of 0 says nothing.
    matters: (value, metrics, hasFaults) => value > 0 || (hasFaults && !metrics['no_writes']!.isLowerBound),
  },
  {
    metric: 'readyz',
    label: 'API server ready after',
    help: 'When the API server reported itself ready. The controllers start then.',
  },
  {
    metric: 'controllers_started',
    label: 'controllers running after',
    help: 'When the last of the controllers had started.',
  },
  {
    metric: 'leases_lost',
    label: 'leases lost',
    help: 'How often a controller manager or scheduler could not renew its lease in time, and had to restart.',
    matters: isAboveZero,
  },
  {
    metric: 'nodes_not_ready',
    label: 'nodes marked NotReady',
    help: 'Nodes whose lease was not renewed for 40 s. Their pods no longer receive traffic.',
    matters: isAboveZero,
  },
  {
    metric: 'api_calls_failed',
    label: 'API calls failed',
    help: 'Kubernetes API calls that ended with an error or timed out.',
    matters: isAboveZero,
  },
  {
    metric: 'api_calls_unanswered',
    label: 'API calls unanswered',
    help: 'Kubernetes API calls that were still in flight when the run ended. The latencies do not include them.',
    matters: isAboveZero,
  },
  {
    metric: 'api_calls_over_1s',
    label: 'API calls over 1 s',
    help: 'Kubernetes API calls that took longer than a second, whoever made them.',
  },
  {
    metric: 'pod_start_median',
    label: 'median pod start-up',
    help: 'From the creation of a pod until its status is Running.',
    matters: arePodsCreated,
  },
  {
    metric: 'pod_start_p99',
    label: 'p99 pod start-up',
    help: 'The 99th percentile of the time from the creation of a pod until its status is Running.',
    matters: arePodsCreated,
  },
  {
    metric: 'after_fault_new_leader',
    label: 'new leader after',
    help: 'From the fault until a leader had been elected.',
    // After several leader changes, this election may not be the one that ended the outage in the verdict.
    matters: (_, metrics) => metrics['leader_changes']?.value === 1,
  },
  {
    metric: 'unanswered',
    label: 'unanswered requests',
    help: 'Requests that were still in flight when the run ended. They count neither as failures nor towards latency.',
    matters: (value, metrics) => value > 0 && !('api_calls' in metrics) && !metrics['errors']?.areUnansweredQueued,
  },
  {
    metric: 'unanswered',
    label: 'operations never sent',
    help: 'Operations that were still waiting for a free caller when the run ended. They count neither as failures nor towards latency.',
    matters: (_, metrics) => metrics['errors']?.areUnansweredQueued === true,
  },
  {
    metric: 'errors',
    label: 'failed requests',
    help: 'Requests that ended with an error, or timed out.',
  },
  {
    metric: 'wait_median',
    label: 'median latency',
    help: 'The median time until a request got a response or an error.',
  },
  {
    metric: 'wait_p99',
    label: 'p99 latency',
    help: 'The 99th percentile of the time until a request got a response or an error.',
  },
  {
    metric: 'throughput',
    label: 'requests per second',
    help: 'Successful requests per second, from when the clients had connected until the end.',
  },
  {
    metric: 'forecast_right',
    label: 'forecast accuracy',
    help: "How often the forecast named the leader's true state.",
  },
  {
    metric: 'acknowledged_writes',
    label: 'acknowledged writes',
    help: 'Writes that a client was told had succeeded. None of them may ever be lost.',
    matters: isAboveZero,
  },
  {
    metric: 'leader_changes',
    label: 'leader changes',
    help: 'How often a member became the leader after the clients had started.',
  },
];

const MAX_METRICS = 4;

/** The few metrics that matter beside the answer. `isElectionTimed` says that the last fault cost the cluster its leader. */
export function keyMetricsOf(
  result: RunResult,
  headlineMetric: string | undefined,
  { hasFaults = false, isElectionTimed = true } = {},
): readonly KeyMetric[] {
  // The key metrics stand beside the verdict and the timeline, which begin at 0 s.
  const metrics = { ...result.metrics };
  const elections = leaderChangesSinceStart(metrics);
  if (elections !== undefined) metrics['leader_changes'] = { value: elections, unit: 'count' };
  if (!isElectionTimed) delete metrics['after_fault_new_leader'];
  return KINDS.filter(({ metric, matters }) => {
    const { value, isSecondary } = metrics[metric] ?? {};
    return (
      value !== undefined && !isSecondary && metric !== headlineMetric && (matters?.(value, metrics, hasFaults) ?? true)
    );
  })
    .slice(0, MAX_METRICS)
    .map(({ metric, label, help }) => ({ metric, label, help, text: metricText({ metrics }, metric)! }));
}

/** A metric as people read it; undefined if the run does not have it. */
export function metricText({ metrics }: Pick<RunResult, 'metrics'>, metric: string): string | undefined {
  const measured = metrics[metric];
  if (measured === undefined) return undefined;
  const { value, unit } = measured;
  switch (unit) {
    case 's':
      return boundText(measured) + durationText(value * 1e6);
    case 'ms':
      return boundText(measured) + durationText(value * 1000);
    case 'ratio':
      return `${Math.round(value * 100)} %`;
    default:
      // Counts are not rounded, so that they agree with the counts in the verdict.
      return countText(value < 100 || unit === 'count' ? value : Number(value.toPrecision(3)));
  }
}
