import type { DrillImpact } from '../../run/impact/impact.js';
import { drillMetricName } from '../../run/measuring/metric-key.js';
import type { MetricValue } from '../../run/result.js';
import { DRILL_METRICS } from '../judging/assertions.js';

type Name = (typeof DRILL_METRICS)[number]['name'];

/**
 * Converts the result of a *drill*, a run with a standard failure, into metrics such as `drill.leader-dies.no_writes`. A duration
 * that had not ended when the run did is marked as a lower bound.
 *
 * @param failure the drill's name
 */
export function drillMetrics(failure: string, impact: DrillImpact): Readonly<Record<string, MetricValue>> {
  // Without values, a drill that did not take place passes no assertion and wins no comparison.
  if (impact.notInjected !== undefined) return {};

  // `during`, the latency during the failure, is undefined if there were no requests. Without a recovery, `troubleSec` is the
  // time until the last sign of trouble.
  const requestValues = impact.during && {
    no_writes: impact.withoutWritesSec,
    failed_requests: impact.failedRequests,
    p99: impact.during.p99Ms,
    recovery: impact.recoverySec ?? impact.troubleSec,
  };
  const values: Readonly<Partial<Record<Name, number | undefined>>> = {
    ...requestValues,
    ...impact.streams,
    leader_changes: impact.leaderChanges,
    no_controllers: impact.withoutControllersSec,
  };
  const isLowerBoundByName: Readonly<Partial<Record<Name, boolean | undefined>>> = {
    // `isThin`: too few writes were sent to see the whole outage.
    no_writes: impact.isStillWithoutWrites || impact.isThin,
    no_controllers: impact.isStillAbsent,
    recovery: impact.recoverySec === undefined,
  };
  const measured = DRILL_METRICS.flatMap(({ name, unit }) => {
    const value = values[name];
    if (value === undefined) return [];
    return [
      [
        drillMetricName(failure, name),
        {
          value,
          unit,
          ...(isLowerBoundByName[name] && { isLowerBound: true }),
          ...(name === 'p99' && impact.loss),
          ...(name === 'no_writes' && impact.isThin && { isThin: true }),
          ...(name === 'recovery' && impact.hasOverloadedStream && { hasOverloadedStream: true }),
        },
      ],
    ];
  });
  return Object.fromEntries(measured);
}
