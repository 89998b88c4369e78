/*
 * Chooses what a sweep is about, unless the user has: the metric of its headline, and the axis whose values are compared. The summary,
 * the first table and the figures all follow this choice.
 *
 * `cells` has one result per run. A *harm* is a metric of damage to users; `rankOf` orders harms from lost writes (the lowest rank)
 * down to latency. A *sampled* axis has random values instead of a grid.
 *
 * Example: in a sweep of delays and balancers, the balancers are compared. If requests fail with one of them, the headline is about
 * those, and otherwise about the latency.
 */

import { greatest, sort } from 'd3-array';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { conclusionOf, costsOf, type Pair } from '../../analysis/judging/conclusion.ts';
import { CHANCE_COUNT, harmMetricsOf, isDecisive, LATENCIES, rankOf } from '../../analysis/judging/harm.ts';
import { meaningIn } from '../../analysis/judging/metric-meaning.ts';
import { type Estimate, estimateOf } from '../../analysis/statistics/estimate.ts';
import { levelAcrossMetrics, withAdjustedIntervals } from '../../analysis/statistics/many-comparisons.ts';
import { balancerAxisOf, DELAY_AXIS } from '../../analysis/sweep/baseline.ts';
import { pairedDifferences } from '../../analysis/sweep/paired-differences.ts';
import type { Cell } from '../../report/cells.ts';
import { valuesOf } from '../../report/cells.ts';
import { isOfFamily, parseMetric } from '../../run/measuring/metric-key.ts';
import { GOALS, hasLowerBound, headlinesOf, inReadingOrder } from '../../run/measuring/metrics.ts';
import { mean } from '../../run/statistics/statistics.ts';
import type { SweepAxis } from '../../scenario/config.ts';
import { pathsSetBy } from '../../scenario/sweep/cases.ts';

/** A finished sweep, and what its user has chosen. */
export interface FinishedSweep {
  readonly axes: readonly SweepAxis[];
  readonly cells: readonly CellResult[];
  /** All runs of the sweep, if `cells` lacks some of them, as in a shard. */
  readonly planned?: readonly Pick<CellResult, 'cell'>[] | undefined;
  /** The headline metric; default: the most important one that differs. */
  readonly metric?: string | undefined;
  /** The axis whose values are compared; default: the balancers, or the first that is not a number. */
  readonly axis?: string | undefined;
  /** The paths of the axes typed on the command line. For comparing, they are preferred to the file's, but not to the balancers. */
  readonly typed?: readonly string[] | undefined;
}

/** What the headline, the chart and the first table of a sweep are about. */
export interface Focus {
  readonly metric: string;
  /** A more severe harm than `metric` that also differs: significantly, or else by a large margin. */
  readonly worse: string | undefined;
  /** The trade-offs: other harms in which the axis value that does best in `metric` loses to another value. */
  readonly costs: readonly string[];
  /** The other important metrics that differ, in the order in which people read them. */
  readonly alsoDifferent: readonly string[];
  /** The axis whose values are compared with each other; undefined for a single axis of numbers, and for samples. */
  readonly compared: string | undefined;
  /** `compared`, or else the single numeric axis. */
  readonly axis: string | undefined;
  /** Set if `metric` was chosen by testing many metrics: the highest significance level at which a difference may be claimed. */
  readonly maxError: number | undefined;
}

/** The axis along which differences are tested, and how strictly. */
type TestedAxis = Pick<Focus, 'axis' | 'maxError'>;

const LEADER_AXIS = 'cluster.leader';

/** The smallest relative difference that matters, however significant a smaller one is. */
export const MIN_DIFFERENCE_RATIO = 0.01;
/** Relative difference from which a metric takes precedence over more important ones that differ less. */
const CLEAR_DIFFERENCE_RATIO = 0.1;
/** The primary metrics of workloads that have one. */
const PRIMARY_METRICS = ['total', 'rollout', 'benchmark_requests_per_second'];
/** Metrics that have no better direction, or duplicate another. */
const NEUTRAL = [
  'operations',
  'etcd_requests',
  'warm_up',
  'steady',
  'benchmark_stddev',
  'benchmark_fastest',
  'benchmark_p95',
];
/** Counts in which even a difference of one is not put down to chance. */
const LOSSES = [
  'acknowledged_writes_lost',
  'leases_lost',
  'leases_lost_*',
  'lost_leases',
  'nodes_not_ready',
  'pods_not_ready',
];

/** Chooses the headline metric and the compared axis. */
export function focusOf({ axes, cells, planned = cells, metric: chosen, axis: asked, typed }: FinishedSweep): Focus {
  // Choose the axis: the user's, the balancers, a leader in first place, one from the command line, or else one of the file's.
  const comparable = comparableAxes(axes, planned);
  // A leader that is added on a warning's advice comes after the user's own axis. In first place, the leader is the question.
  const isAboutLeader = comparable[0]?.path === LEADER_AXIS && balancerAxisOf(comparable) === undefined;
  const wanted = asked ?? (isAboutLeader ? LEADER_AXIS : undefined);
  const choosable = choosableAxes(comparable, wanted);
  const compared =
    comparedAxis(choosable, wanted ?? balancerAxisOf(comparable)?.path ?? commandLineAxis(choosable, typed))?.path ??
    (comparable.length > 1 ? choosable[0]?.path : undefined);
  const axis = compared ?? comparable[0]?.path;

  // Choose the metric: the user's, the workload's goal, the worst harm that differs, or else the clearest difference.
  const candidates = importantMetrics(cells);
  const given = chosen ?? goalMetricOf(cells, candidates);
  const maxError = given === undefined ? levelForChoosing(cells, candidates, axis) : undefined;
  const spreadsAlong = (path: string | undefined) =>
    candidates.map((name) => spreadOf(cells, name, { axis: path, maxError }));
  const spreads = spreadsAlong(axis);
  const {
    deciding: [harm],
    uncertain,
  } = harmsAlong(cells, { axis, maxError });
  const metric =
    given ??
    harm ??
    // A large but uncertain harm comes before any latency, which may cover only the requests that escaped that harm.
    (isReplicated(cells) ? uncertain : undefined) ??
    significantDifference(spreads) ??
    (comparable.length > 1 ? clearestDifference(spreadsAlong(undefined)) : undefined) ??
    candidates.find((name) => cells.some(({ metrics }) => metrics[name]?.value !== 0)) ??
    // Without any request, the members still send heartbeats.
    (cells.some(({ metrics }) => metrics['peer_sent']?.value) ? 'peer_sent' : 'virtual_time');

  // Find what a headline about that metric would hide.
  const worse = [harm, uncertain].find((each) => each !== undefined && rankOf(each) < rankOf(metric));
  const others = [...harmMetricsOf(cells), ...LATENCIES.filter((name) => candidates.includes(name)).slice(0, 1)].filter(
    (name) => name !== worse && rankOf(name) !== rankOf(metric),
  );
  return {
    metric,
    worse,
    costs: axis === undefined ? [] : costsAlong(cells, { axis, maxError, metric, others }),
    alsoDifferent: spreads
      .filter(({ name, share, isSure }) => name !== metric && isSure && share >= CLEAR_DIFFERENCE_RATIO)
      .map(({ name }) => name),
    compared,
    axis,
    maxError,
  };
}

/** The significance level that allows for the choice among all candidate metrics and harms. */
function levelForChoosing(
  cells: readonly CellResult[],
  candidates: readonly string[],
  axis: string | undefined,
): number | undefined {
  if (axis === undefined || !isReplicated(cells)) return undefined;
  const rows = [...new Set([...harmMetricsOf(cells), ...candidates])].flatMap((metric) =>
    pairedDifferences('', cells, { axis, baseline: bestValue(cells, metric, axis), metrics: [metric] }),
  );
  return levelAcrossMetrics(rows);
}

function isReplicated(cells: readonly CellResult[]): boolean {
  return cells.some(({ replication }) => replication !== cells[0]!.replication);
}

interface CostQuestion extends TestedAxis {
  readonly axis: string;
  readonly metric: string;
  readonly others: readonly string[];
}

/** Those of the other metrics in which the value that does best in `metric` is beaten. */
function costsAlong(cells: readonly CellResult[], { axis, maxError, metric, others }: CostQuestion): readonly string[] {
  if (meaningIn(cells, metric).better === 'neither') return [];
  const best = bestValue(cells, metric, axis);
  // `costsOf` needs the headline's pairs too: the latency of a value whose requests fail does not count.
  const pairs = [metric, ...others].flatMap((name) => pairsWith(cells, name, { axis, maxError, best }));
  return costsOf(best, pairs)
    .map((pair) => pair.metric)
    .filter((name) => name !== metric);
}

/** The paths of circumstances that users do not choose. The leader comes first, since a warning asks them to vary it. */
const CIRCUMSTANCES = [/^cluster\.leader$/, /^faults\b/];

/** The axes that may be compared. A circumstance counts only on request, or if nothing else but the delay varies. */
function choosableAxes(axes: readonly SweepAxis[], wanted: string | undefined): readonly SweepAxis[] {
  if (wanted !== undefined) return axes;
  let choosable = axes;
  for (const circumstance of CIRCUMSTANCES) {
    const others = choosable.filter((axis) => !pathsSetBy(axis).every((path) => circumstance.test(path)));
    if (others.some(({ path }) => path !== DELAY_AXIS)) choosable = others;
  }
  return choosable;
}

/** The axis from the command line whose values are compared. It is never the delay: nobody asks whether less is better. */
function commandLineAxis(axes: readonly SweepAxis[], typed: readonly string[] = []): string | undefined {
  const own = axes.filter(({ path }) => typed.includes(path) && path !== DELAY_AXIS);
  return axes.length > 1 ? (comparedAxis(own) ?? own[0])?.path : undefined;
}

/**
 * The first of `metrics` that varies between the cells. If a pattern such as `put_*` matched several, prefers the mean, or else
 * the one that varies most.
 *
 * @param written the names as the user has written them
 */
export function firstVarying(
  cells: readonly CellResult[],
  metrics: readonly string[],
  written: readonly string[] = [],
): string | undefined {
  const shares = new Map(metrics.map((name) => [name, hasLowerBound(cells, name) ? 1 : spreadOf(cells, name).share]));
  const varying = metrics.filter((name) => shares.get(name)! >= MIN_DIFFERENCE_RATIO);
  const candidates = varying.length > 0 ? varying : metrics;
  const firstWritten = candidates.findIndex((name) => written.includes(name));
  const matched = firstWritten < 0 ? candidates : candidates.slice(0, Math.max(1, firstWritten));
  return (
    matched.find((name) => parseMetric(name).statistic === 'mean') ?? greatest(matched, (name) => shares.get(name))
  );
}

/** The metric that a scenario is about, unless the sweep does not touch it. */
function goalMetricOf(cells: readonly CellResult[], candidates: readonly string[]): string | undefined {
  return (
    GOALS.find((name) => hasLowerBound(cells, name)) ??
    PRIMARY_METRICS.find((name) => candidates.includes(name) && spreadOf(cells, name).isSure)
  );
}

/** Compares every value of the axis with the best one, with intervals that are adjusted for multiple comparisons. */
function pairsWith(
  cells: readonly CellResult[],
  metric: string,
  { axis, maxError, best: baseline }: TestedAxis & { readonly axis: string; readonly best: string },
): readonly Pair[] {
  return withAdjustedIntervals(pairedDifferences('', cells, { axis, baseline, metrics: [metric] }), maxError).map(
    (row) => ({
      ...row,
      baseline,
    }),
  );
}

/** Ranks the values of an axis by the harms above latency, as `compare` ranks designs. */
function harmsAlong(cells: readonly CellResult[], { axis, maxError }: TestedAxis): ReturnType<typeof conclusionOf> {
  if (axis === undefined) return conclusionOf([], []);
  const pairs = harmMetricsOf(cells).flatMap((metric) =>
    pairsWith(cells, metric, { axis, maxError, best: bestValue(cells, metric, axis) }),
  );
  return conclusionOf(valuesOf(cells, axis), pairs);
}

/**
 * The metrics that every run has, the most important first. Last come p99s and counts of slow calls, which need more runs
 * and see only the tail, and what follows from latency.
 */
function importantMetrics(cells: readonly CellResult[]): readonly string[] {
  const statisticOf = (name: string): string => parseMetric(name).statistic ?? 'mean';
  // A run has no `user_latency` if the load balancer refused every call. That latency still matters in the other runs.
  const hasRefusals = ({ metrics }: CellResult): boolean => Boolean(metrics['api_calls_refused']?.value);
  const isInEveryRun = (name: string): boolean =>
    cells.every((run) => name in run.metrics || (name.startsWith('user_latency') && hasRefusals(run)));
  // `headlinesOf` takes the names from the first run.
  const names = headlinesOf(sort(cells, (run) => !('user_latency_mean' in run.metrics))).filter(
    (name) => !NEUTRAL.includes(name) && ['mean', 'p99'].includes(statisticOf(name)),
  );
  const shared = inReadingOrder(names.filter(isInEveryRun).sort());
  const rank = (name: string): number => {
    if (PRIMARY_METRICS.includes(name)) return 0;
    if (name.endsWith('_over_1s')) return 2;
    return statisticOf(name) === 'p99' || ['throughput', 'longest_gap', 'benchmark_p99'].includes(name) ? 2 : 1;
  };
  return [...shared].sort((a, b) => rank(a) - rank(b));
}

/** How much one metric differs between cells. */
interface Spread {
  readonly name: string;
  /** The largest difference between two means, as a share of the greater one. */
  readonly share: number;
  /** Whether the difference is significant and material. For single runs it always is, except for small counts. */
  readonly isSure: boolean;
}

/** Compares cells that differ only in the axis. Without an axis, compares all cells. */
function spreadOf(cells: readonly CellResult[], name: string, { axis, maxError }: Partial<TestedAxis> = {}): Spread {
  const extents = meansOf(cells, name, axis).map((means) => {
    const values = [...means.values()].map((each) => each.mean);
    return [values.reduce((a, b) => Math.min(a, b)), values.reduce((a, b) => Math.max(a, b))] as const;
  });
  const share = extents.reduce((max, [low, high]) => Math.max(max, high === 0 ? 0 : (high - low) / Math.abs(high)), 0);
  if (share < MIN_DIFFERENCE_RATIO) return { name, share, isSure: false };
  if (axis === undefined || !isReplicated(cells)) {
    const isCount = cells[0]!.metrics[name]?.unit === 'count' && !isOfFamily(name, ...LOSSES);
    return { name, share, isSure: !isCount || extents.some(([low, high]) => high - low > CHANCE_COUNT) };
  }
  const rows = pairedDifferences('', cells, { axis, baseline: bestValue(cells, name, axis), metrics: [name] });
  return { name, share, isSure: withAdjustedIntervals(rows, maxError).some(isDecisive) };
}

function isClear({ name, share }: Spread): boolean {
  return share >= (PRIMARY_METRICS.includes(name) ? MIN_DIFFERENCE_RATIO : CLEAR_DIFFERENCE_RATIO);
}

/** The first metric whose difference is both significant and large; failing that, only significant. */
function significantDifference(spreads: readonly Spread[]): string | undefined {
  const significant = spreads.filter(({ isSure }) => isSure);
  // The longest gap is a single observation, which differs a little in any two runs.
  return (significant.find(isClear) ?? significant.find(({ name }) => name !== 'longest_gap'))?.name;
}

/** Whether a difference is large. A count that is mostly 0 has large relative differences by chance, so it does not count. */
function isLargeSpread(spread: Spread): boolean {
  return isClear(spread) && spread.share < 1;
}

function clearestDifference(spreads: readonly Spread[]): string | undefined {
  return significantDifference(spreads) ?? spreads.find(isLargeSpread)?.name;
}

/** For each combination of the other axes, the mean at each value of this one. Without an axis, the mean of each cell. */
function meansOf(
  cells: readonly CellResult[],
  metric: string,
  axis: string | undefined,
): readonly ReadonlyMap<string, Estimate>[] {
  const measured = cells.filter(({ metrics }) => metric in metrics);
  const groups = Map.groupBy(measured, ({ cell }) =>
    axis === undefined ? '' : JSON.stringify({ ...cell, [axis]: '' }),
  );
  return [...groups.values()].map((group) => {
    const values = Map.groupBy(group, ({ cell }) => (axis === undefined ? JSON.stringify(cell) : cell[axis]!));
    return new Map([...values].map(([value, own]) => [value, estimateOf(own, { metric, unit: '' })]));
  });
}

/**
 * The value of an axis that is least behind the best one, on average over the other axes; of equals, the first.
 * If neither direction is better, it is the lowest.
 */
function bestValue(cells: readonly CellResult[], metric: string, axis: string): string {
  const isMoreBetter = meaningIn(cells, metric).better === 'higher';
  const shortfalls = new Map<string, number[]>();
  for (const all of meansOf(cells, metric, axis)) {
    // Skip values whose runs missed a planned fault, unless all did.
    const exercised = [...all].filter(([, { notInjected }]) => !notInjected);
    const means = exercised.length > 0 ? new Map(exercised) : all;
    const values = [...means.values()].map((each) => each.mean);
    const [low, high] = [values.reduce((a, b) => Math.min(a, b)), values.reduce((a, b) => Math.max(a, b))];
    for (const [value, { mean: own, isLowerBound }] of means) {
      if (!shortfalls.has(value)) shortfalls.set(value, []);
      const share = (isMoreBetter ? high - own : own - low) / (Math.abs(high) || 1);
      // A lower bound never wins.
      shortfalls.get(value)!.push(isLowerBound ? 1 : share);
    }
  }
  const ranked = [...shortfalls].map(([value, shares]) => ({ value, share: mean(shares) }));
  return ranked.sort((a, b) => a.share - b.share)[0]?.value ?? cells[0]!.cell[axis]!;
}

/** Whether the values of an axis are quantities. Versions only look like numbers. */
function isNumeric({ path, values, cases }: SweepAxis): boolean {
  return !cases && !path.endsWith('version') && values.every((value) => /^-?\.?\d/.test(value));
}

/**
 * The axis of a sweep whose values are compared with each other: the first that is not a number. Of several
 * axes of numbers, the longest is the one along which a figure is drawn, and another one is compared.
 *
 * @param wanted is taken if the sweep has it
 * @returns undefined if there is only one axis, and that is of numbers
 */
function comparedAxis(axes: readonly SweepAxis[], wanted?: string): SweepAxis | undefined {
  const varied = axes.filter(({ values }) => values.length > 1);
  const longest = varied.reduce((max, axis) => Math.max(max, axis.values.length), 0);
  const along = varied.find(({ values }) => values.length === longest);
  return (
    varied.find(({ path }) => path === wanted) ??
    varied.find((axis) => !isNumeric(axis)) ??
    varied.find((axis) => axis !== along)
  );
}

/** The axes for which two cells differ in that axis only. Sampled axes all change at once, so they cannot be compared. */
export function comparableAxes(
  axes: readonly SweepAxis[],
  cells: readonly { readonly cell: Cell }[],
): readonly SweepAxis[] {
  const distinct = [...new Map(cells.map(({ cell }) => [JSON.stringify(cell), cell])).values()];
  return axes.filter(({ path }) => {
    const others = Map.groupBy(distinct, (cell) => JSON.stringify({ ...cell, [path]: '' }));
    // If each value has one cell while other axes vary, two samples only happen to have drawn the same from a short list.
    const isSampled = others.size > 1 && valuesOf(cells, path).length === distinct.length;
    return others.size < distinct.length && !isSampled;
  });
}
