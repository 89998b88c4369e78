/*
 * Turns projections into warnings for the user. A *projection* is a metric that extends a trend beyond the end of a run, such as
 * `time_to_quota`, the time until the database is full. `time_to_compaction` accompanies that metric if anything compacts
 * regularly. The growth of a backlog is in seconds of latency per second.
 */

import { builtInMetric } from '../../run/measuring/metric-key.ts';
import type { RunResult } from '../../run/result.ts';
import { durationText } from '../../words/duration.ts';
import { trimmed } from '../../words/number.ts';

/** The metrics of a run that are projections. Each is reported only if it warrants a warning; see meters/projections.ts. */
export const PROJECTION_METRICS = [
  'time_to_quota',
  'time_to_no_credits',
  'backlog_growth',
  'pod_backlog_growth',
] as const;

type Metrics = RunResult['metrics'];

/** The metrics of a run that `projectionWarnings` needs. */
export function projectionsOf(metrics: Metrics): Metrics {
  const names = [...PROJECTION_METRICS, 'time_to_compaction'].filter((name) => isProjected(metrics, name));
  return Object.fromEntries(names.map((name) => [name, metrics[name]!]));
}

/** Whether a run has this projection. If the run reached its quota, `time_to_quota` was observed, and needs no warning. */
function isProjected(metrics: Readonly<Record<string, { readonly value: number }>>, name: string): boolean {
  return name in metrics && !(name === 'time_to_quota' && builtInMetric(metrics, 'quota_reached')?.value);
}

/** Why the cluster cannot go on as in this run, in sentences; empty if it can, as far as the run shows. */
export function projectionWarnings(metrics: Readonly<Record<string, { readonly value: number }>>): readonly string[] {
  const [quotaSec, creditsSec, growth, podGrowth] = PROJECTION_METRICS.map((name) =>
    isProjected(metrics, name) ? metrics[name]!.value : undefined,
  );
  const reason = 'time_to_compaction' in metrics ? '' : ', since nothing compacts it';
  return [
    growth !== undefined && `A backlog builds up: latency grows by about ${perMinute(growth)}.`,
    podGrowth !== undefined && `A backlog of pods builds up: start-up latency grows by about ${perMinute(podGrowth)}.`,
    quotaSec !== undefined && `The database reaches its quota after about ${roughTime(quotaSec)}${reason}.`,
    creditsSec !== undefined && `A volume runs out of burst credits after about ${roughTime(creditsSec)}.`,
  ].filter((warning) => warning !== false);
}

/** Whether a metric shows how the database grows. */
export const isGrowthMetric = (name: string): boolean => /^(time_to_quota|database_)/.test(name);

/** A quota is distant if it lasts longer than an hour, and over this many times as long as the run. */
const DISTANT = { seconds: 3600, runs: 100 } as const;

/**
 * Leaves out `time_to_quota` if the quota is distant and nothing compacts. That holds for any short experiment with writes, so a
 * warning only helps if the experiment is about growth.
 */
export function withoutDistantQuota<Value extends { readonly value: number }>(
  metrics: Readonly<Record<string, Value>>,
): Readonly<Record<string, Value>> {
  const { time_to_quota: quota, ...others } = metrics;
  const horizonSec = Math.max(DISTANT.seconds, DISTANT.runs * (metrics['virtual_time']?.value ?? 0));
  return quota !== undefined && quota.value > horizonSec && !('time_to_compaction' in metrics) ? others : metrics;
}

/** The warnings of several runs, such as the replications of one design: each with the worst value that any run has. */
export function worstProjectionWarnings(runs: readonly Metrics[]): readonly string[] {
  const worst: Record<string, Metrics[string]> = {};
  for (const name of [...PROJECTION_METRICS, 'time_to_compaction']) {
    const values = runs.flatMap((metrics) => projectionsOf(metrics)[name] ?? []).sort((a, b) => a.value - b.value);
    // The worst is the shortest time, or the fastest growth.
    const value = values[0]?.unit === 's' ? values[0] : values.at(-1);
    if (value !== undefined) worst[name] = value;
  }
  return projectionWarnings(worst);
}

/** One warning per projection. It quotes and names the worst run, and says how many runs are affected. */
export function warningsOfRuns(
  runs: readonly { readonly name: string; readonly metrics: Metrics }[],
): readonly string[] {
  if (runs.length === 1) return projectionWarnings(runs[0]!.metrics);
  return PROJECTION_METRICS.flatMap((name) => {
    const affected = runs
      .filter(({ metrics }) => isProjected(metrics, name))
      .sort((a, b) => a.metrics[name]!.value - b.metrics[name]!.value);
    const worst = name.startsWith('time_to_') ? affected[0] : affected.at(-1);
    if (worst === undefined) return [];
    const own = Object.entries(worst.metrics).filter(([key]) => key === name || key === 'time_to_compaction');
    const [warning] = projectionWarnings(Object.fromEntries(own));
    const which = affected.length === 1 ? `: ${worst.name}` : `; the worst is ${worst.name}`;
    return `${warning} This was detected in ${affected.length} of ${runs.length} runs${which}.`;
  });
}

function perMinute(growth: number): string {
  return `${durationText(Number((growth * 60e6).toPrecision(2)))} per minute`;
}

/** `40 s`, `5 min`, `2.5 h`, `14 h`: no more precise than a projection is. */
function roughTime(seconds: number): string {
  if (seconds < 115) return `${seconds < 20 ? Math.max(seconds, 1) : 5 * Math.round(seconds / 5)} s`;
  const minutes = seconds / 60;
  if (minutes < 115) return `${minutes < 20 ? Math.round(minutes) : 5 * Math.round(minutes / 5)} min`;
  const hours = minutes / 60;
  return `${hours < 5 ? trimmed(Math.round(2 * hours) / 2) : Math.round(hours)} h`;
}
