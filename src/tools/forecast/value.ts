/*
 * The comparisons of `forecast value`: each policy against the baseline, in each case. analysis/judging/comparison.ts decides their
 * outcomes, as it does for `compare`. value-report.ts puts them into words.
 *
 * Terms:
 * - A *policy* is a value of the axis `client.balancer`. A *forecaster* is a policy that uses `pick-leader-forecast`.
 * - A *case* is one combination of the other axes, such as a workload with a fault.
 * - The *latency* of a case is the metric that suits its workload, such as the start-up time of a control plane.
 * - A *harm* is a metric that matters more than latency, such as failed requests (analysis/judging/harm.ts).
 */

import { parse } from 'yaml';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { type AxisComparison, compareAlong } from '../../analysis/judging/comparison.ts';
import { harmMetricsOf, LATENCIES } from '../../analysis/judging/harm.ts';
import { adjustedSignificanceLevel, atSignificanceLevel } from '../../analysis/statistics/many-comparisons.ts';
import { BALANCER_AXIS } from '../../analysis/sweep/baseline.ts';
import { pairedDifferences } from '../../analysis/sweep/paired-differences.ts';
import { type WordedAxis, wordsOf } from '../../explain/sweep/axis-words.ts';
import { unitOf } from '../../explain/sweep/grid.ts';
import type { SweptScenario } from '../../explain/sweep/swept-scenario.ts';
import { pickLeaderForecast } from '../../model/client/balancers/pick-leader-forecast.ts';
import type { DifferenceRow } from '../../run/result.ts';

/** The metrics that differences.csv has besides the latencies and harms of the cases. */
const CSV_METRICS = [
  'total',
  'put_latency_mean',
  'put_latency_p99',
  'lget_latency_mean',
  'lget_latency_p99',
  'errors',
  'leader_changes',
  'forecast_moves',
  'forecast_moves_failed',
];

export type MetricComparison = AxisComparison & Pick<DifferenceRow, 'metric' | 'unit'>;

/** How one policy did in one case. */
export interface CaseResult {
  readonly latency: MetricComparison;
  readonly harms: readonly MetricComparison[];
}

export interface PolicyResult {
  /** The policy as the scenario writes it. */
  readonly value: string;
  readonly label: string;
  readonly isForecaster: boolean;
  readonly cases: readonly CaseResult[];
}

export interface PolicyComparison {
  readonly baselineLabel: string;
  /** All policies but the baseline. */
  readonly policies: readonly PolicyResult[];
  readonly caseAxes: readonly WordedAxis[];
  /** The rows of differences.csv. */
  readonly differences: readonly DifferenceRow[];
}

export function comparePolicies(swept: SweptScenario, baseline: string): PolicyComparison {
  const runsByCase = [
    ...Map.groupBy(swept.cells, ({ cell }) => JSON.stringify({ ...cell, [BALANCER_AXIS]: '' })).values(),
  ];

  // All tests share one significance level, which is adjusted for their number.
  const metrics = [...new Set([...CSV_METRICS, ...runsByCase.flatMap(judgedMetrics)])];
  const differences = pairedDifferences(swept.name, swept.cells, { axis: BALANCER_AXIS, baseline, metrics });
  const error = adjustedSignificanceLevel(differences);

  // For each case and metric, `compareAlong` gives one row per policy. Regroup these into one result per case and policy.
  const results = runsByCase.flatMap((runs): readonly CaseResult[] => {
    const [latencies = [], ...harms] = judgedMetrics(runs).map((metric) => {
      const unit = unitOf({ cells: runs, metric });
      const rows = compareAlong(runs, { metric, unit, axis: BALANCER_AXIS, reference: baseline, error });
      return rows.map((row) => ({ ...row, metric, unit }));
    });
    return latencies.map((latency, i) => ({ latency, harms: harms.map((rows) => rows[i]!) }));
  });

  const { axes } = wordsOf(swept);
  const policyAxis = axes.find(({ path }) => path === BALANCER_AXIS)!;
  const policies = policyAxis.values.map(({ value, label }) => ({
    value,
    label: label.replace(pickLeaderForecast.name, 'forecast').replace('(model ', '('),
    isForecaster: (parse(value)?.name ?? value) === pickLeaderForecast.name,
    cases: results.filter(({ latency }) => latency.value === value),
  }));
  return {
    baselineLabel: policies.find(({ value }) => value === baseline)!.label,
    policies: policies.filter(({ cases }) => cases.length > 0),
    caseAxes: axes.filter((axis) => axis !== policyAxis),
    differences: atSignificanceLevel(differences, error),
  };
}

/** The latency of a case, and then its harms. An idle cluster has no value for its latency, so it is not comparable. */
function judgedMetrics(runs: readonly CellResult[]): readonly string[] {
  const latency = LATENCIES.find((metric) => runs.some(({ metrics }) => metric in metrics)) ?? 'wait_mean';
  return [latency, ...harmMetricsOf(runs)];
}
