/*
 * Turns the main findings of a sweep's comparison (sweep-comparison.ts) into sentences. This file says which cells a sentence is about;
 * explain/sweep/comparison-words.ts says what was found there. Every value that it quotes is in the comparison's table.
 *
 * A sentence covers several cells only along a numeric axis, such as the delay. For any other set of cells, it gives the
 * largest and the smallest difference, and the table has the rest.
 *
 * Example: "Start-up time: at 15 ms or 30 ms one-way delay, pick leader is 1.17 to 1.22 times as fast as round robin, depending on
 * one-way delay. The largest difference is 63.1 s versus 76.9 s, at 30 ms one-way delay."
 *
 * A *row* compares a cell with the cell that has the *reference* value of the compared axis. A *finding* is a set of rows with the same
 * result, such as `faster`.
 */

import {
  type AxisComparison,
  isResultOpen,
  isUndecided,
  relativeDifference,
} from '../../analysis/judging/comparison.ts';
import { DELAY_AXIS } from '../../analysis/sweep/baseline.ts';
import { meanText, numberText } from '../../report/numbers.ts';
import type { PairedComparison } from '../../run/result.ts';
import { listed } from '../../words/list.ts';
import type { Yardstick } from '../report/metric-words.ts';
import { phraseIn } from '../report/successful-latency.ts';
import { describeCell, describeCells, nameInSentence, settingOf, tryNameCells } from './axis-words.ts';
import { resultField } from './comparison-table.ts';
import {
  claimText,
  factorOf,
  hasMissedFault,
  hidesDifference,
  isNotable,
  MORE_RUNS_HINT,
  type ResultSentences,
  UNTESTED_NOTE,
} from './comparison-words.ts';
import { crossoverClause } from './crossover.ts';
import { isNumeric } from './figure-layout.ts';
import { gridTitle, unitText } from './grid.ts';
import {
  type Finding,
  largerUnclearRow,
  meansOf,
  type SweepComparison,
  undecidedRow,
  weakestRow,
  winnerOf,
} from './sweep-comparison.ts';

export function comparisonAnswer(comparison: SweepComparison, yardstick?: Yardstick): ResultSentences {
  const metric = gridTitle(comparison.grid);
  const undecided = undecidedRow(comparison);
  if (undecided !== undefined) return { answer: `${metric}: ${undecidedClause(undecided, comparison)}.` };

  const [whole, ...others] = comparison.findings as readonly [Finding, ...Finding[]];
  const first = fitToOneSentence(whole, comparison);
  const isUntested = first.outcome.kind === 'different' && !first.outcome.isTested && !comparison.hiddenRows;
  const answer = `${metric}${isUntested ? ', in one run each' : ''}: ${noDifferenceText(comparison) ?? findingText(first, comparison)}.`;
  const contrary = others.find((each) => winnerOf(each) !== undefined && winnerOf(each) !== winnerOf(first));
  if (contrary === undefined) return { answer, detail: detailText(first, comparison, yardstick) };
  const crossover = crossoverClause(comparison, contrary.largest);
  const difference = findingText(fitToOneSentence(contrary, comparison), comparison);
  return { answer, contrary: `${difference}${crossover && `; ${crossover}`}` };
}

/** A comparison's first finding, for a sentence about another metric: `in failed requests, pick leader is worse than round robin`. */
export function otherMetricClause(comparison: SweepComparison): string {
  const { grid, findings } = comparison;
  return `in ${phraseIn(grid.cells, grid.metric)}, ${findingText(fitToOneSentence(findings[0]!, comparison), comparison)}`;
}

/**
 * Calls the difference small, or gives the other end of its range, or its largest value. A reader checks that against the whole
 * table, so it allows for a larger difference that the headline has left out.
 */
function detailText(headline: Finding, comparison: SweepComparison, yardstick: Yardstick | undefined): string {
  const { rows, grid, findings } = comparison;
  const larger = largerUnclearRow(comparison);
  const pairs = rows.filter((row) => isNotable(row.outcome) || row === larger).map(({ paired }) => paired!);
  const small = smallDifferenceText(pairs, yardstick, unitText(grid, grid.metric));
  if (small !== '') return small;
  if (headline !== findings[0] && isNotable(headline.outcome)) return otherEndText(headline, comparison);
  if (larger === undefined) return largestText(headline, comparison);
  return `A larger difference is ${resultField(larger, comparison)} (${bothMeansText(larger, comparison)}).`;
}

/** `at 15 ms one-way delay, 26 s with pick leader and 49 s with round robin` */
function bothMeansText(row: AxisComparison, { grid, axis, otherAxes, reference }: SweepComparison): string {
  const [own, other] = meansOf(row).map((mean) => meanText(mean!, unitText(grid, grid.metric)));
  const where = describeCell(otherAxes, row.cell);
  return `${where && `${where}, `}${own} with ${settingOf(axis, row.value)} and ${other} with ${settingOf(axis, reference)}`;
}

function undecidedClause(row: AxisComparison, comparison: SweepComparison): string {
  return `undecided (${bothMeansText(row, comparison)})`;
}

/** More values than these are not named in one sentence. */
const MAX_NAMED = 4;

/** Returns the finding unchanged if one sentence can cover its rows, or else reduced to the row with the largest difference. */
function fitToOneSentence(finding: Finding, { rows: all, otherAxes }: SweepComparison): Finding {
  const { outcome, rows, largest } = finding;
  const values = new Set(rows.map(({ value }) => value));
  const where = tryNameCells(
    otherAxes,
    rows,
    all.filter(({ value }) => values.has(value)),
  );
  const isAlongDelay = otherAxes.length === 1 && otherAxes[0]!.path === DELAY_AXIS;
  const isAlongNumericAxes = values.size === 1 && where !== undefined && otherAxes.every(isNumeric);
  const isEverywhere = where === '' && !isNotable(outcome);
  const fitsOneSentence =
    rows.length === 1 || (values.size <= MAX_NAMED && (isAlongDelay || isAlongNumericAxes || isEverywhere));
  return fitsOneSentence ? finding : { ...finding, rows: [largest] };
}

/** The text for several cells that are all comparable and show no clear difference; otherwise undefined. */
function noDifferenceText(comparison: SweepComparison): string | undefined {
  const { findings, rows, axis, reference, hiddenRows } = comparison;
  const isOneFinding = findings.length === 1 && fitToOneSentence(findings[0]!, comparison) === findings[0];
  if (
    isOneFinding ||
    hiddenRows ||
    rows.some(({ outcome, paired }) => isNotable(outcome) || hidesDifference(outcome) || hasMissedFault(paired!))
  )
    return undefined;
  return `no clear difference from ${settingOf(axis, reference)} was found`;
}

function findingText(finding: Finding, comparison: SweepComparison): string {
  const { outcome, rows, largest } = finding;
  const { axis, otherAxes, factorKind, isSpeed } = comparison;
  const values = [...new Set(rows.map(({ value }) => value))];
  const varying = [axis, ...otherAxes].filter(({ path }) => rows.some(({ cell }) => cell[path] !== largest.cell[path]));
  const named =
    values.length === 1
      ? settingOf(axis, values[0])
      : settingOf(axis, listed(values.map((value) => nameInSentence(axis, value))));
  const claim = claimText({
    outcome,
    subject: named,
    isPlural: values.length > 1,
    reference: settingOf(axis, comparison.reference),
    isSpeed,
    factorKind,
    factors: rows.map(({ paired }) => factorOf(paired, factorKind)),
    varying: listed(varying.map(({ name }) => name)),
  });

  const rowsOfValues = comparison.rows.filter(({ value }) => values.includes(value));
  const where = describeCells(otherAxes, rows, rowsOfValues);
  const means = hasOnePairOfMeans(finding, comparison) ? ` (${versusText(largest, comparison)})` : '';
  return `${where && `${where}, `}${claim}${means}`;
}

/** Whether all cells of a finding have the same two means, which its sentence can then give. */
function hasOnePairOfMeans({ outcome, rows }: Finding, comparison: SweepComparison): boolean {
  return !hidesDifference(outcome) && new Set(rows.map((row) => versusText(row, comparison))).size === 1;
}

/** `83.7 s versus 104 s` */
function versusText(row: AxisComparison, { grid }: SweepComparison): string {
  const texts = meansOf(row).map((mean) => meanText(mean!, unitText(grid, grid.metric)));
  return row.outcome.kind === 'identical' ? texts[0]! : texts.join(' versus ');
}

/** A headline about the largest of many differences shows the best case, so this sentence adds the worst. */
function otherEndText(headline: Finding, comparison: SweepComparison): string {
  const row = weakestRow(comparison);
  if (row === undefined || versusText(row, comparison) === versusText(headline.largest, comparison)) return '';
  if (isUndecided(row)) return `At the other end, the result is ${undecidedClause(row, comparison)}.`;
  return `At the other end, ${findingText({ ...headline, outcome: row.outcome, rows: [row], largest: row }, comparison)}.`;
}

/** A sentence about several cells quotes no means, so this sentence adds the means of the largest difference. */
function largestText(finding: Finding, comparison: SweepComparison): string {
  const { outcome, rows, largest } = finding;
  if (hasOnePairOfMeans(finding, comparison) || !isNotable(outcome)) return '';
  const { axis, otherAxes } = comparison;
  const axes = rows.every(({ value }) => value === largest.value) ? otherAxes : [axis, ...otherAxes];
  return `The largest difference is ${versusText(largest, comparison)}, ${describeCell(axes, largest.cell)}.`;
}

/** A hint if more replications are needed for a significance test, or might change its result; otherwise empty. */
export function replicationsText(comparisons: readonly SweepComparison[]): string {
  const rows = comparisons.flatMap((comparison) => comparison.rows);
  if (rows.some(({ outcome, paired }) => paired?.n === 1 && !hidesDifference(outcome))) return UNTESTED_NOTE;
  const [main] = comparisons;
  if (main === undefined) return '';
  if (undecidedRow(main)) return 'Add replications to find out whether the undecided difference is real.';
  return rows.some(isUndecided) || isResultOpen(main.rows) ? MORE_RUNS_HINT : '';
}

/** A difference is small up to this share of the yardstick. */
const SMALL_RATIO = 0.02;
/** From this fraction of the larger mean, a difference looks large. */
const STRIKING_RATIO = 0.1;

/**
 * A caveat for differences that are large in percent, but small beside a yardstick, such as an SLO or an asserted limit.
 *
 * @param unit what follows a value: ` ms`
 */
export function smallDifferenceText(
  pairs: readonly PairedComparison[],
  yardstick: Yardstick | undefined,
  unit: string,
): string {
  if (yardstick === undefined || pairs.every((pair) => !(relativeDifference(pair) >= STRIKING_RATIO))) return '';
  const maxDifference = pairs.reduce((size, { difference }) => Math.max(size, Math.abs(difference)), 0);
  const isBelow = pairs.every(({ mean, baselineMean }) => Math.max(mean, baselineMean) < yardstick.value);
  if (maxDifference > SMALL_RATIO * yardstick.value || !isBelow) return '';
  return `The difference is small: ${pairs.length > 1 ? 'at most ' : ''}${numberText(maxDifference)}${unit}, against ${yardstick.name}.`;
}
