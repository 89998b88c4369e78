/*
 * Compares the cells of a sweep with one reference, in one metric, and sorts the outcomes into findings. The summary
 * (comparison-answer.ts) and the table (comparison-table.ts) are both printed from this value, so they cannot disagree.
 *
 * Terms:
 * - A *harm* is a metric of what users suffer.
 * - A *part* is one stream of the workload, or one kind of request.
 * - The *reference* is the value of the compared axis that all others are compared with: the baseline, or else the first value.
 * - A *row* compares one cell with the cell that has the reference's value instead.
 * - A *finding* is a set of rows with the same result, such as `faster`. The most important ones become a sentence each.
 *
 * Example: two balancers at 0, 15 and 30 ms of delay give three rows. If pick leader is faster in the last two, there are two findings.
 */

import { greatest, least, max } from 'd3-array';
import {
  type AxisComparison,
  compareAlong,
  type Different,
  isUndecided,
  type Obstacle,
  type Outcome,
  relativeDifference,
} from '../../analysis/judging/comparison.ts';
import { harmMetricsOf, isLarge, LATENCIES, rankOf } from '../../analysis/judging/harm.ts';
import { meaningIn } from '../../analysis/judging/metric-meaning.ts';
import { parseMetric } from '../../run/measuring/metric-key.ts';
import type { Censoring } from '../../run/result.ts';
import type { WordedAxis } from './axis-words.ts';
import {
  type FactorKind,
  factorOf,
  hasMissedFault,
  hidesDifference,
  isNotable,
  resultText,
} from './comparison-words.ts';
import { type Grid, unitOf } from './grid.ts';
import { analysisOf, baselineIn, inReadableUnit, type SweptScenario } from './swept-scenario.ts';

export interface SweepComparison {
  readonly grid: Grid;
  readonly axis: WordedAxis;
  readonly reference: string;
  /** The other axes that have several values. */
  readonly otherAxes: readonly WordedAxis[];
  readonly rows: readonly AxisComparison[];
  /** Set only for a secondary metric: the rows with a difference that the main metric hides. `findings` covers only these. */
  readonly hiddenRows?: readonly AxisComparison[];
  /** Whether the metric is the latency of one stream or kind of request. */
  readonly isOfPart?: true;
  /** The most important first. */
  readonly findings: readonly Finding[];
  /** Whether results are worded as faster and slower. */
  readonly isSpeed: boolean;
  /** How the *factor*, the ratio of a row's two means, is expressed: `times as fast`. */
  readonly factorKind: FactorKind;
}

export interface Finding {
  readonly outcome: Outcome;
  readonly rows: readonly AxisComparison[];
  /** The row with the largest difference. */
  readonly largest: AxisComparison;
  /** Of the rows whose difference is large but not significant, the largest. */
  readonly undecided: AxisComparison | undefined;
  /** The rows whose numbers a summary may quote: `largest`, `undecided`, and those with the lowest and the highest factor. */
  readonly quoted: readonly AxisComparison[];
}

/** A cache, since the summary, the tables and the report of a sweep all need the same comparisons. */
const comparisons = new WeakMap<SweptScenario, readonly SweepComparison[]>();

/**
 * The comparison in the main metric, then those in other metrics that show a harm which the main one hides: first a more
 * serious harm, then a metric in which the best value loses, then any other, then the latency. The last may be the latency of a part that loses.
 *
 * @returns nothing if no two cells differ in one axis alone, as in a sweep of samples
 */
export function comparisonsOf(swept: SweptScenario): readonly SweepComparison[] {
  return comparisons.getOrInsertComputed(swept, () => compareMetrics(swept));
}

function compareMetrics(swept: SweptScenario): readonly SweepComparison[] {
  const { grid, focus } = analysisOf(swept);
  const axis = grid.axes.find(({ path }) => path === focus.axis);
  if (axis === undefined) return [];
  const baseline = baselineIn(swept);
  const reference = baseline?.axis === axis.path ? baseline.value : axis.values[0]!.value;
  const compare = (metric: string) =>
    compareMetric({ ...grid, metric, cells: inReadableUnit(swept.cells, metric) }, { axis, reference, swept });

  const main = compare(focus.metric);
  if (main.rows.length === 0) return [];
  const shown = [main];

  // Add the secondary metrics that show something new. `focus.worse` is a more serious harm than the main metric.
  const latency = LATENCIES.find((name) => rankOf(name) > rankOf(focus.metric) && name in swept.cells[0]!.metrics);
  const others = new Set([focus.worse ?? [], focus.costs, harmMetricsOf(swept.cells), latency ?? []].flat());
  for (const metric of others) {
    if (metric === focus.metric || shown.length > MAX_FURTHER_METRICS) continue;
    const other = compare(metric);
    const hiddenRows = other.rows.filter((row, i) => {
      if (metric === focus.worse) return mayDiffer(row);
      const earlier = shown.map(({ rows }) => winnerOf(rows[i]!));
      // Requests that fail early look fast. `focus.costs` allows for that, so only a cost may contradict an earlier winner.
      if (metric === latency && !focus.costs.includes(metric) && earlier.some(Boolean)) return false;
      return showsNewWinner(row, earlier);
    });
    if (hiddenRows.length > 0) shown.push({ ...other, hiddenRows, findings: findingsOf(hiddenRows, other.factorKind) });
  }

  // An overall speed-up can hide that one part got slower.
  if (shown.length > MAX_FURTHER_METRICS || !shown.some(({ isSpeed }) => isSpeed)) return shown;
  const loser = losingPart(partLatencies(swept).map(compare), shown);
  return loser === undefined ? shown : [...shown, loser];
}

/** The first harm that is more serious than the main metric and has the opposite winner, with findings only for the rows where it has. */
export function reversingHarm([main, ...others]: readonly SweepComparison[]): SweepComparison | undefined {
  for (const harm of others.filter(({ grid }) => rankOf(grid.metric) < rankOf(main!.grid.metric))) {
    const reversed = harm.rows.filter((row, i) => {
      const [own, other] = [winnerOf(row), winnerOf(main!.rows[i]!)];
      return own !== undefined && other !== undefined && own !== other;
    });
    if (reversed.length > 0) return { ...harm, hiddenRows: reversed, findings: findingsOf(reversed, harm.factorKind) };
  }
  return undefined;
}

/** The mean latencies of the workload's streams, then of its kinds of request. Users of Kubernetes see neither. */
function partLatencies({ cells }: SweptScenario): readonly string[] {
  const names = [...new Set(cells.flatMap(({ metrics }) => Object.keys(metrics)))];
  if (names.includes('api_calls') || names.includes('total')) return [];
  const means = names.filter((name) => parseMetric(name).statistic === 'mean');
  const streams = means.filter((name) => parseMetric(name).family.endsWith('latency_*'));
  const kinds = means.filter((name) => parseMetric(name).family.endsWith('_latency'));
  return streams.length + kinds.length > 1 ? [...streams, ...kinds] : [];
}

/** Of the streams and kinds of request, the one that loses most where no table so far shows a loss. */
function losingPart(parts: readonly SweepComparison[], shown: readonly SweepComparison[]): SweepComparison | undefined {
  const lossOf = ({ paired }: AxisComparison): number =>
    Math.abs(paired!.difference) / Math.min(paired!.mean, paired!.baselineMean);
  const isHiddenLoss = (row: AxisComparison, i: number): boolean => {
    const winner = winnerOf(row);
    const earlier = shown.map(({ rows }) => winnerOf(rows[i]!)).filter(Boolean);
    if (winner === undefined || earlier.includes(winner)) return false;
    // A part may have few requests, so without a test, or without a result to contradict, its loss has to be large.
    if (earlier.length === 0) return winner === 'reference' && isLarge(row.paired!);
    return row.paired!.n > 1 ? lossOf(row) >= MIN_DIFFERENCE_RATIO : isLarge(row.paired!);
  };
  const candidates = parts.map((part) => ({ ...part, hiddenRows: part.rows.filter(isHiddenLoss) }));
  const worst = greatest(candidates, ({ hiddenRows }) => max(hiddenRows, lossOf));
  return worst && { ...worst, isOfPart: true, findings: findingsOf(worst.hiddenRows, worst.factorKind) };
}

/** If the compared axis makes no clear difference: the largest difference along another axis, among the cells of the reference. */
export function otherAxisEffect(
  main: SweepComparison,
  swept: SweptScenario,
): { readonly along: SweepComparison; readonly row: AxisComparison } | undefined {
  if (main.rows.some(({ outcome }) => isNotable(outcome))) return undefined;
  const effects = main.otherAxes.flatMap((axis) => {
    const along = compareMetric(main.grid, { axis, reference: axis.values[0]!.value, swept });
    const rows = along.rows.filter((row) => row.cell[main.axis.path] === main.reference && isNotable(row.outcome));
    return rows
      .filter((row) => absoluteDifference(row) >= MIN_DIFFERENCE_RATIO * row.paired!.baselineMean)
      .map((row) => ({ along, row }));
  });
  return greatest(effects, ({ row }) => absoluteDifference(row));
}

/** A more serious harm than the main metric's is shown even if its difference is only large, and not significant. */
function mayDiffer({ outcome, paired }: AxisComparison): boolean {
  return isNotable(outcome) || (paired !== undefined && paired.n > 1 && isLarge(paired));
}

/** A difference below this fraction of the reference's mean gets another table only if it contradicts an earlier table. */
const MIN_DIFFERENCE_RATIO = 0.1;

/** Whether a row adds something to the earlier tables. @param earlier the winners of the same row in those tables */
function showsNewWinner(row: AxisComparison, earlier: readonly Different['winner'][]): boolean {
  const winner = winnerOf(row);
  if (winner === undefined || earlier.includes(winner)) return false;
  return earlier.some(Boolean) || absoluteDifference(row) >= MIN_DIFFERENCE_RATIO * row.paired!.baselineMean;
}

/** The maximum number of secondary metrics with a table. For other harms, sweep-answer.ts gives only the range. */
const MAX_FURTHER_METRICS = 2;

/** The row that makes a whole comparison undecided; undefined if some row has a clear difference, or if none has a large one. */
export function undecidedRow({ findings }: SweepComparison): AxisComparison | undefined {
  if (findings.some(({ outcome }) => isNotable(outcome))) return undefined;
  // More replications do not help if most rows cannot be compared at all.
  if (findings[0] !== undefined && hidesDifference(findings[0].outcome)) return undefined;
  return findings.find(({ undecided }) => undecided !== undefined)?.undecided;
}

/**
 * The other end of the range whose best case a headline quotes: of the rows with the same axis value, the one in which the headline's
 * winner does worst.
 */
export function weakestRow({ rows, findings: [first] }: SweepComparison): AxisComparison | undefined {
  if (first === undefined || !isNotable(first.outcome)) return undefined;
  const { largest } = first;
  const lead = ({ paired }: AxisComparison): number =>
    Math.sign(paired!.difference * largest.paired!.difference) * (relativeDifference(paired!) || 0);
  const weakest = least(
    rows.filter(({ value, outcome }) => value === largest.value && !hidesDifference(outcome)),
    lead,
  );
  return weakest === largest ? undefined : weakest;
}

/**
 * The row with the largest difference among the axis values of the headline, if that difference is not significant or not
 * material. The headline leaves out such a row, so its own differences must not be called the largest.
 */
export function largerUnclearRow({ rows, findings: [first] }: SweepComparison): AxisComparison | undefined {
  if (first === undefined || !isNotable(first.outcome)) return undefined;
  const values = new Set(first.rows.map(({ value }) => value));
  const comparable = rows.filter(({ value, outcome }) => values.has(value) && !hidesDifference(outcome));
  // The headline's own row comes first, so that it wins a tie.
  const largest = greatest([first.largest, ...comparable], absoluteDifference)!;
  return isNotable(largest.outcome) ? undefined : largest;
}

/** The rows whose numbers the summary may quote, which even a shortened table has to show. */
export function quotedRows(comparison: SweepComparison): readonly AxisComparison[] {
  // A secondary metric gets only one sentence.
  const details = comparison.hiddenRows ? [] : [weakestRow(comparison), largerUnclearRow(comparison)];
  return [...comparison.findings.flatMap(({ quoted }) => quoted), ...details.filter((row) => row !== undefined)];
}

/** Who wins by a material difference; undefined if neither does. */
export function winnerOf({ outcome }: Pick<AxisComparison, 'outcome'>): Different['winner'] {
  return outcome.kind === 'different' && outcome.isMaterial ? outcome.winner : undefined;
}

interface ComparedAlong extends Pick<SweepComparison, 'axis' | 'reference'> {
  readonly swept: SweptScenario;
}

export function compareMetric(grid: Grid, { axis, reference, swept }: ComparedAlong): SweepComparison {
  const { metric, cells } = grid;
  const { error, planned } = swept;
  const { maxError } = analysisOf(swept).focus;
  const rows = compareAlong(cells, {
    metric,
    unit: unitOf(grid),
    axis: axis.path,
    reference,
    error,
    maxError,
    planned,
  });
  const { isSpeed, better } = meaningIn(cells, metric);

  // A factor reads best if it is above 1.
  const winners = new Set(rows.map(winnerOf));
  let factorKind: FactorKind = isSpeed ? 'times as fast' : 'ratio';
  if (isSpeed && better === 'lower' && winners.has('reference') && !winners.has('cell')) factorKind = 'times as long';

  const otherAxes = grid.axes.filter((each) => each !== axis && each.values.length > 1);
  return { grid, axis, reference, otherAxes, rows, findings: findingsOf(rows, factorKind), isSpeed, factorKind };
}

/** A comparison reduced to one value of its axis. */
export function onlyValue(comparison: SweepComparison, value: string): SweepComparison {
  const rows = comparison.rows.filter((row) => row.value === value);
  return { ...comparison, rows, findings: findingsOf(rows, comparison.factorKind) };
}

/** Up to this many values that differ in the same way get a finding each. More share one. */
const MAX_SEPARATE_VALUES = 2;

function findingsOf(all: readonly AxisComparison[], factorKind: FactorKind): readonly Finding[] {
  // If both sides missed a planned fault, the runs do not answer the question. Such rows count only if there are no others.
  const exercised = all.filter(({ paired }) => !paired || paired.hasUnequalFaults || !hasMissedFault(paired));
  const rows = exercised.length > 0 ? exercised : all;

  const findings: Finding[] = [];
  const byResult = [...Map.groupBy(rows, ({ outcome }) => resultText(outcome)).values()];
  // That nothing changed in most cells must not hide the one in which something did.
  const hasDifference = rows.some(({ outcome }) => showsDifference(outcome));
  const importance = (own: readonly AxisComparison[]): number =>
    hasDifference && own[0]!.outcome.kind === 'identical' ? -Number.MAX_VALUE : importanceOf(own);
  for (const sameResult of byResult.sort((a, b) => importance(b) - importance(a))) {
    const byValue = [...Map.groupBy(sameResult, ({ value }) => value).values()];
    const isSeparate = isNotable(sameResult[0]!.outcome) && byValue.length <= MAX_SEPARATE_VALUES;
    const found = (isSeparate ? byValue : [sameResult]).map((own) => findingOf(own, factorKind));
    findings.push(...found.sort((a, b) => absoluteDifference(b.largest) - absoluteDifference(a.largest)));
  }
  return findings;
}

/** These obstacles to a comparison say nothing about whether two cells differ. */
const NOTHING_TO_COMPARE: readonly Obstacle[] = ['missing-runs', 'no-reference', 'no-value', 'not-injected'];

/** Whether the runs of a cell differ from the reference's, even if the difference is not significant or cannot be measured. */
function showsDifference(outcome: Outcome): boolean {
  if (outcome.kind === 'not-comparable') return !NOTHING_TO_COMPARE.includes(outcome.reason);
  return outcome.kind !== 'identical';
}

/**
 * The sort key of rows with the same result; higher is more important. Clear differences are positive, and other results
 * negative. Within each sign, the key grows with the number of cells in which one value has the result. A win breaks ties.
 */
function importanceOf(rows: readonly AxisComparison[]): number {
  const { outcome } = rows[0]!;
  const cells = max(Map.groupBy(rows, ({ value }) => value).values(), (own) => own.length)!;
  const isWin = outcome.kind === 'different' && outcome.winner === 'cell';
  const rank = cells + (isWin ? 0.5 : 0);
  return isNotable(outcome) ? rank : -1 / rank;
}

function findingOf(rows: readonly AxisComparison[], factorKind: FactorKind): Finding {
  const largest = greatest(rows, absoluteDifference)!;
  const factor = ({ paired }: AxisComparison) => factorOf(paired, factorKind)?.value ?? 1;
  const undecided = greatest(rows.filter(isUndecided), absoluteDifference);
  const quoted = [largest, undecided ?? largest, least(rows, factor)!, greatest(rows, factor)!];
  return { outcome: largest.outcome, rows, largest, undecided, quoted };
}

const absoluteDifference = ({ paired }: AxisComparison): number => Math.abs(paired?.difference ?? 0);

export interface ShownMean extends Censoring {
  readonly mean: number;
}

/** The means of a row's cell and of its reference: over the paired runs, or over all runs if the pairs cannot be compared. */
export function meansOf({ outcome, paired, own, reference }: AxisComparison): readonly (ShownMean | undefined)[] {
  if (paired === undefined || hidesDifference(outcome)) return [own, reference];
  return [
    { ...own, mean: paired.mean },
    { ...reference, mean: paired.baselineMean },
  ];
}
