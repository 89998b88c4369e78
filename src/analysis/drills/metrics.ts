import type { DrillImpact } from '../../run/impact/impact.ts';
import { drillMetricName } from '../../run/measuring/metric-key.ts';
import type { MetricValue } from '../../run/result.ts';
import { DRILL_METRICS } from '../judging/assertions.ts';
import { isMaterial, rankOf } from '../judging/harm.ts';
import type { DrillPlan } from './plan.ts';

type Name = (typeof DRILL_METRICS)[number]['name'];

/**
 * Converts the result of a *drill*, a run with a standard failure, into metrics such as `drill.leader-dies.no_writes`. A duration
 * that had not ended when the run did is marked as a lower bound.
 */
export function drillMetrics(
  { drill: failure, lacksZone }: Pick<DrillPlan, 'drill' | 'lacksZone'>,
  impact: DrillImpact,
): Readonly<Record<string, MetricValue>> {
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
  const { withoutWritesAtMostSec: atMost, p99WithOpenMs: withOpen } = impact;
  const measured = DRILL_METRICS.flatMap(({ name, unit }) => {
    const value = values[name];
    if (value === undefined) return [];
    return [
      [
        drillMetricName(failure, name),
        {
          value,
          unit,
          ...(lacksZone && { lacksZone }),
          ...(isLowerBoundByName[name] && { isLowerBound: true }),
          ...(name === 'p99' && impact.loss),
          ...(name === 'p99' && withOpen !== undefined && { withOpen }),
          ...(name === 'no_writes' && impact.isThin && { isThin: true }),
          ...(name === 'no_writes' && atMost !== undefined && { atMost }),
          ...(name === 'recovery' && impact.hasOverloadedStream && { hasOverloadedStream: true }),
        },
      ],
    ];
  });
  return Object.fromEntries(measured);
}

/** The worst harm first, as in judging/harm.ts. Only `recovery` comes last, since a cluster that stays a little slower never recovers. */
const HARM_METRICS = (
  ['no_writes', 'no_controllers', 'lost_leases', 'overdue_leases', 'failed_requests', 'late_events'] as const
).toSorted((a, b) => rankOf(a) - rankOf(b));

export type HarmReader = (metric: (typeof HARM_METRICS)[number] | 'recovery') => number;

/**
 * Compares what clients suffer in two drills, by the worst harm that differs enough to matter.
 *
 * @returns a positive number if the first is worse, a negative one if the second is, and otherwise 0
 */
export function compareHarm(one: HarmReader, other: HarmReader): number {
  const decisive = [...HARM_METRICS, 'recovery' as const].find((metric) =>
    isMaterial(metric, one(metric), other(metric)),
  );
  return decisive === undefined ? 0 : one(decisive) - other(decisive);
}
