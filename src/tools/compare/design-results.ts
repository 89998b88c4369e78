import { groupBy } from '../../engine/index.js';
import { type Assertion, failureOf } from '../../run/assertions.js';
import { drills } from '../../run/drills/index.js';
import { harmMetricsOf, harmOf, isDecisive, withFailedRequests } from '../../run/harm.js';
import { confidenceInterval, type Interval, pairedDifferences, published, readTogether } from '../../run/index.js';
import { hasLowerBound } from '../../run/metrics.js';
import type { VariantRuns } from '../../run/study/study.js';
import { valuesOf } from '../../run/sweep/replicate-until.js';
import { type Conclusion, conclusionOf, type Pair } from './conclusion.js';
import type { Design } from './designs.js';

/** The axis of the results, whose values are the names of the designs. */
export const DESIGN = 'design';

/** The runs of one design. */
export interface DesignRuns extends VariantRuns {
  readonly design: Design;
}

/** One metric of all designs. */
export interface Line {
  readonly metric: string;
  readonly unit: string;
  /** The drill that it belongs to; undefined in normal operation. */
  readonly failure: string | undefined;
  /** By design; undefined where it was not measured. */
  readonly values: readonly (Value | undefined)[];
}

export interface Value extends Interval {
  readonly isLowerBound: boolean;
  /** From the first design; undefined for that one. */
  readonly difference: Pair | undefined;
}

export interface SideBySide {
  /** The baseline first. */
  readonly outcomes: readonly DesignRuns[];
  /** Normal operation first, beginning with its main latency. */
  readonly lines: readonly Line[];
  /** Between any two designs. */
  readonly pairs: readonly Pair[];
  readonly conclusion: Conclusion;
  readonly assertions: readonly Assertion[];
}

/** The most general first. They decide between designs that do not differ in a worse harm. */
const LATENCIES = [
  ...['total', 'rollout', 'api_latency_mean', 'wait_mean', 'benchmark_average', 'api_latency_p99', 'wait_p99'],
  'pod_start_mean',
];
const OTHERS = [
  ...['api_calls_failed', 'api_calls_unanswered', 'leases_lost', 'etcd_requests', 'put_latency_mean'],
  ...['lget_latency_mean', 'errors', 'unanswered', 'leader_changes', 'peer_sent'],
];
const OF_DRILLS = ['no_writes', 'failed_requests', 'no_controllers', 'recovery'];

interface Chosen {
  /** Of normal operation; default: the usual ones. */
  readonly metrics: readonly string[] | undefined;
  readonly assertions: readonly Assertion[];
}

export function sideBySide(outcomes: readonly DesignRuns[], { metrics: chosen = [], assertions }: Chosen): SideBySide {
  const names = outcomes.map(({ design }) => design.name);
  const { scenario } = outcomes[0]!.design;
  const runs = withFailedRequests(
    outcomes.flatMap(({ design, runs }) =>
      runs.map((run, index) => ({ ...run, index, cell: { [DESIGN]: design.name } })),
    ),
  );
  const shared = LATENCIES.filter((metric) => runs.every(({ metrics }) => metric in metrics));
  const latencies = chosen.length > 0 ? chosen : shared;
  const ofDrills = drills.flatMap(({ name }) => OF_DRILLS.map((metric) => `drill.${name}.${metric}`));
  const asserted = assertions.filter((each) => failureOf(each) === undefined).map(({ metric }) => metric);
  const [member] = outcomes.map(({ design }) => design.scenario.cluster.members[0]!.name).sort();
  const others = chosen.length > 0 ? [] : [...asserted, ...LATENCIES, ...OTHERS, `database_in_use_${member}`];
  const harms = harmMetricsOf(runs);
  const metrics = [...new Set([...latencies, ...harms, ...others, ...ofDrills])];
  const all = names.flatMap((baseline, i) =>
    pairedDifferences(scenario.name, runs, { axis: DESIGN, baseline, metrics })
      .filter(({ value }) => names.indexOf(value) > i)
      .map((row) => ({ ...row, baseline })),
  );
  const pairs = withAdjustedIntervals(all);
  const counts = new Set([...latencies, ...harms, ...ofDrills]);
  const conclusion = conclusionOf(
    names,
    [...counts].flatMap((metric) => pairs.filter((pair) => pair.metric === metric)),
  );
  const lines = metrics.flatMap((metric): readonly Line[] => {
    const unit = runs.find((run) => metric in run.metrics)?.metrics[metric]?.unit;
    if (unit === undefined) return [];
    const values = names.map((name): Value | undefined => {
      const own = runs.filter(({ cell }) => cell[DESIGN] === name);
      if (!own.some((run) => metric in run.metrics)) return undefined;
      const difference = pairs.find((row) => row.metric === metric && row.value === name && row.baseline === names[0]);
      return {
        ...confidenceInterval(valuesOf(own, { metric, unit })),
        isLowerBound: hasLowerBound(own, metric),
        difference,
      };
    });
    const isWanted = metric === metrics[0] || chosen.includes(metric) || metric.endsWith('.no_writes');
    if (!isWanted && values.every((value) => !value?.mean)) return [];
    return [{ metric, unit, failure: /^drill\.([^.]+)\./.exec(metric)?.[1], values }];
  });
  return { outcomes, lines, pairs, conclusion, assertions };
}

/** The differences in each harm are read together. Those that are exactly 0 are no comparisons, and would only widen the others' intervals. */
function withAdjustedIntervals(pairs: readonly Pair[]): readonly Pair[] {
  const familyOf = ({ metric, difference, ciHigh }: Pair) => (difference === 0 && !ciHigh ? 'none' : harmOf(metric));
  const adjusted = new Map<Pair, Pair>();
  for (const family of groupBy(pairs, familyOf).values()) {
    for (const [i, row] of readTogether(family).entries()) adjusted.set(family[i]!, { ...family[i]!, ...row });
  }
  return pairs.map((pair) => adjusted.get(pair)!);
}

/** What `--format json` prints: the differences from the first design, each with its part in the conclusion. */
export function differenceData({ outcomes, pairs, conclusion }: SideBySide) {
  return pairs
    .filter(({ baseline }) => baseline === outcomes[0]!.design.name)
    .map((pair) => ({
      ...published(pair),
      harm: harmOf(pair.metric),
      decisive: isDecisive(pair),
      headline: pair.metric === conclusion.deciding[0],
      best: conclusion.best ?? null,
    }));
}
