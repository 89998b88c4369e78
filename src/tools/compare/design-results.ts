/*
 * Computes the comparison of *designs* (whole scenarios, or cells of their sweeps): means, paired differences and the best
 * design.
 *
 * A *drill* is a standard failure under which each design also runs. Metrics are ranked in *harm classes*, from lost writes
 * down to latency, and the worst class that differs decides. A `Pair` is the difference between two designs in one metric.
 */

import { drills } from '../../analysis/drills/index.ts';
import { type Assertion, drillNameOf } from '../../analysis/judging/assertions.ts';
import { outcomeOf } from '../../analysis/judging/comparison.ts';
import { type Conclusion, conclusionOf, costsOf, type Pair } from '../../analysis/judging/conclusion.ts';
import { harmClassOf, harmMetricsOf, isDecisive, LATENCIES, withHarmTotals } from '../../analysis/judging/harm.ts';
import { meaningOf } from '../../analysis/judging/metric-meaning.ts';
import { type Estimate, estimateOf } from '../../analysis/statistics/estimate.ts';
import { withAdjustedIntervals } from '../../analysis/statistics/many-comparisons.ts';
import { pairedDifferences } from '../../analysis/sweep/paired-differences.ts';
import { isChangedByFailures, successfulMean } from '../../explain/report/successful-latency.ts';
import type { CaseRuns } from '../../host/jobs/study.ts';
import { drillMetricName, parseMetric } from '../../run/measuring/metric-key.ts';
import { GOALS, hasLowerBound, isSecondaryIn } from '../../run/measuring/metrics.ts';
import type { Design } from './designs.ts';

/** The axis of the results, whose values are the names of the designs. */
export const DESIGN = 'design';

/** The runs of one design: a scenario, or one cell of its sweep. */
export interface DesignRuns extends CaseRuns {
  readonly design: Design;
}

/** One metric of all designs. */
export interface Line {
  readonly metric: string;
  readonly unit: string;
  /** The drill that it belongs to; undefined in normal operation. */
  readonly failure: string | undefined;
  /** For `wait_*`, if failed requests change it by more than a tenth: by design, the mean of the successful requests alone. */
  readonly successful?: readonly (number | undefined)[];
  /** By design; undefined where it was not measured. */
  readonly values: readonly (DesignEstimate | undefined)[];
}

export interface DesignEstimate extends Estimate {
  /** The difference from the baseline design; undefined for the baseline itself. */
  readonly difference: Pair | undefined;
}

export interface SideBySide {
  /** The baseline first. */
  readonly outcomes: readonly DesignRuns[];
  /** Normal operation first, beginning with its main latency. */
  readonly lines: readonly Line[];
  /** The differences between every two designs, in every metric. */
  readonly pairs: readonly Pair[];
  readonly conclusion: Conclusion;
  /** The metrics in which the best design is worse than another. */
  readonly costs: readonly string[];
  readonly assertions: readonly Assertion[];
}

const SECONDARY_METRICS = [
  ...['api_calls_failed', 'api_calls_unanswered', 'leases_lost', 'etcd_requests', 'put_latency_mean'],
  ...['lget_latency_mean', 'errors', 'unanswered', 'leader_changes', 'peer_sent'],
];
const DRILL_METRICS = [
  'no_writes',
  'failed_requests',
  'no_controllers',
  'recovery',
  'lost_leases',
  'overdue_leases',
  'late_events',
];

interface Chosen {
  /** The metrics of normal operation that the user asked for; undefined for the defaults. */
  readonly metrics: readonly string[] | undefined;
  readonly assertions: readonly Assertion[];
}

/** Compares all pairs of designs, and picks the best by harm: the class of a metric, such as failed requests or latency. */
export function sideBySide(outcomes: readonly DesignRuns[], { metrics: chosen = [], assertions }: Chosen): SideBySide {
  const names = outcomes.map(({ design }) => design.name);
  const { scenario } = outcomes[0]!.design;
  const runs = withHarmTotals(
    outcomes.flatMap(({ design, runs }) =>
      runs.map((run, index) => ({ ...run, index, cell: { [DESIGN]: design.name } })),
    ),
  );

  // Choose the metrics, in the order of the table.
  const mainLatencies = LATENCIES.filter((metric) => !isSecondaryIn(runs, metric));
  const sharedLatencies = mainLatencies.filter((metric) => runs.every(({ metrics }) => metric in metrics));
  // If a workload did not finish, its duration (`GOALS`) comes first: its other latencies cover only its beginning.
  const latencies = [
    ...GOALS.filter((goal) => hasLowerBound(runs, goal)),
    ...(chosen.length > 0 ? chosen : sharedLatencies),
  ];
  const drillMetrics = drills.flatMap(({ name }) => DRILL_METRICS.map((metric) => drillMetricName(name, metric)));
  const asserted = assertions.filter((each) => drillNameOf(each) === undefined).map(({ metric }) => metric);
  const [member] = outcomes.map(({ design }) => design.scenario.cluster.members[0]!.name).sort();
  const others =
    chosen.length > 0 ? [] : [...asserted, ...mainLatencies, ...SECONDARY_METRICS, `database_in_use_${member}`];
  const harms = harmMetricsOf(runs);
  const metrics = [...new Set([...latencies, ...harms, ...others, ...drillMetrics])];

  // Compare every two designs. Only latencies, harms and drill metrics count towards the conclusion.
  const unadjusted = names.flatMap((baseline, i) =>
    pairedDifferences(scenario.name, runs, { axis: DESIGN, baseline, metrics })
      .filter(({ value }) => names.indexOf(value) > i)
      .map((row) => ({ ...row, baseline })),
  );
  const pairs = withAdjustedFamilies(unadjusted);
  const judgedMetrics = new Set([...latencies, ...harms, ...drillMetrics]);
  const judgedPairs = [...judgedMetrics].flatMap((metric) => pairs.filter((pair) => pair.metric === metric));
  const conclusion = conclusionOf(names, judgedPairs);
  const costs = conclusion.best === undefined ? [] : costsOf(conclusion.best, judgedPairs).map(({ metric }) => metric);

  // Build one line per metric. A metric that is 0 in every design is dropped, unless it is wanted anyway.
  const lines = metrics.flatMap((metric): readonly Line[] => {
    const unit = runs.find((run) => metric in run.metrics)?.metrics[metric]?.unit;
    if (unit === undefined) return [];
    const values = names.map((name): DesignEstimate | undefined => {
      const own = runs.filter(({ cell }) => cell[DESIGN] === name);
      if (!own.some((run) => metric in run.metrics)) return undefined;
      const difference = pairs.find((row) => row.metric === metric && row.value === name && row.baseline === names[0]);
      return { ...estimateOf(own, { metric, unit }), difference };
    });
    const { drill: failure, family } = parseMetric(metric);
    const isWanted =
      metric === metrics[0] || chosen.includes(metric) || (failure !== undefined && family === 'no_writes');
    if (!isWanted && values.every((value) => !value?.mean && !value?.isLowerBound)) return [];
    const line = { metric, unit, failure, values };
    if (!isChangedByFailures(runs, metric)) return [line];
    const runsOf = (name: string) => runs.filter(({ cell }) => cell[DESIGN] === name);
    return [{ ...line, successful: names.map((name) => successfulMean(runsOf(name), metric)) }];
  });
  return { outcomes, lines, pairs, conclusion, costs, assertions };
}

/**
 * Adjusts the intervals for multiple comparisons within each harm. Differences of exactly 0 are set apart, since they
 * would only widen the others' intervals.
 */
function withAdjustedFamilies(pairs: readonly Pair[]): readonly Pair[] {
  const familyOf = ({ metric, difference, ciHigh }: Pair) =>
    difference === 0 && !ciHigh ? 'none' : harmClassOf(metric);
  const adjusted = new Map<Pair, Pair>();
  for (const family of Map.groupBy(pairs, familyOf).values()) {
    for (const [i, row] of withAdjustedIntervals(family).entries()) adjusted.set(family[i]!, { ...family[i]!, ...row });
  }
  return pairs.map((pair) => adjusted.get(pair)!);
}

/** What `--format json` prints: the differences from the first design, each with its part in the conclusion. */
export function differenceData({ outcomes, pairs, conclusion }: SideBySide) {
  return pairs
    .filter(({ baseline }) => baseline === outcomes[0]!.design.name)
    .map((pair) => ({
      ...pair,
      harm: harmClassOf(pair.metric),
      outcome: outcomeOf(pair).kind,
      decisive: isDecisive(pair) && meaningOf(pair).better !== 'neither',
      headline: pair.metric === conclusion.deciding[0],
      best: conclusion.best ?? null,
    }));
}
