/*
 * Turns the findings of a sweep's comparison (sweep-comparison.ts) into sentences, one per finding. This file says which cells a
 * sentence is about; report/comparison-words.ts says what was found there. Every value that it quotes is in the comparison's table.
 *
 * Example: "Start-up time: at 15 ms or 30 ms one-way delay, pick leader is 1.17 to 1.22 times as fast as round robin, depending on
 * one-way delay. The largest difference is 63.1 s versus 76.9 s, at 30 ms one-way delay. With no added delay, pick leader shows no
 * significant difference from round robin (25.6 s versus 25.8 s)."
 */

import {
  claimText,
  factorOf,
  hidesDifference,
  isNotable,
  MORE_RUNS_HINT,
  UNTESTED_NOTE,
} from '../../report/comparison-words.js';
import { meanText, numberText } from '../../report/numbers.js';
import type { AxisComparison } from '../../run/judging/comparison.js';
import type { PairedComparison } from '../../run/result.js';
import { capital, listed, sentences } from '../../words/list.js';
import { countWord } from '../../words/number.js';
import { labelOf, placeOf, placesOf, settingOf } from './axis-words.js';
import { gridTitle, unitText } from './grid.js';
import type { Yardstick } from './metric-words.js';
import type { Headline } from './section.js';
import { type Finding, meansOf, type SweepComparison } from './sweep-comparison.js';

/** The first finding is the answer, and the others are the reason. */
export function comparisonAnswer(comparison: SweepComparison, yardstick?: Yardstick): Headline {
  const [first, ...others] = comparison.findings as readonly [Finding, ...Finding[]];
  const title = gridTitle(comparison.grid);
  const isUntested = first.outcome.kind === 'different' && !first.outcome.isTested;
  const pairs = comparison.rows.flatMap(({ outcome, paired }) => (isNotable(outcome) ? paired! : []));
  return {
    answer: `${title}${isUntested ? ', in one run each' : ''}: ${findingText(first, comparison)}.`,
    reason: sentences(
      largestText(first, comparison),
      smallText(pairs, yardstick, unitText(comparison.grid, comparison.grid.metric)),
      findingsText(others, comparison),
    ),
  };
}

export function findingsText(findings: readonly Finding[], comparison: SweepComparison): string {
  return sentences(...findings.map((finding) => `${capital(findingText(finding, comparison))}.`));
}

/** More values than these are counted, not named. */
const MAX_NAMED = 4;

function findingText(finding: Finding, comparison: SweepComparison): string {
  const { outcome, rows, largest } = finding;
  const { axis, otherAxes, factorKind, isSpeed } = comparison;
  const values = [...new Set(rows.map(({ value }) => value))];
  const varying = [axis, ...otherAxes].filter(({ path }) => rows.some(({ cell }) => cell[path] !== largest.cell[path]));
  const named =
    values.length === 1
      ? settingOf(axis, values[0])
      : settingOf(axis, listed(values.map((value) => labelOf(axis, value))));
  const claim = claimText({
    outcome,
    subject: values.length > MAX_NAMED ? `${countWord(values.length)} values of ${axis.name}` : named,
    isPlural: values.length > 1,
    reference: settingOf(axis, comparison.reference),
    isSpeed,
    factorKind,
    factors: rows.map(({ paired }) => factorOf(paired, factorKind)),
    varying: listed(varying.map(({ name }) => name)),
  });

  const ofValues = comparison.rows.filter(({ value }) => values.includes(value));
  const where = placesOf(otherAxes, rows, ofValues);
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

/** A sentence about several cells has no means, so this adds those of one. */
function largestText(finding: Finding, comparison: SweepComparison): string {
  const { outcome, rows, largest } = finding;
  if (hasOnePairOfMeans(finding, comparison) || !isNotable(outcome)) return '';
  const { axis, otherAxes } = comparison;
  const axes = rows.every(({ value }) => value === largest.value) ? otherAxes : [axis, ...otherAxes];
  return `The largest difference is ${versusText(largest, comparison)}, ${placeOf(axes, largest.cell)}.`;
}

/** Means that are further apart than this share of the higher one are worth more replications. */
const SUGGESTIVE_SHARE = 0.1;

/** Says so if more replications are needed for a test, or might change its result. */
export function replicationsText(comparisons: readonly SweepComparison[]): string {
  const rows = comparisons.flatMap((comparison) => comparison.rows);
  if (rows.some(({ outcome, paired }) => paired?.n === 1 && !hidesDifference(outcome))) return UNTESTED_NOTE;
  const isOpenQuestion = ({ outcome, paired }: AxisComparison): boolean =>
    outcome.kind === 'no-significant-difference' && shareOf(paired!) > SUGGESTIVE_SHARE;
  return rows.some(isOpenQuestion) ? MORE_RUNS_HINT : '';
}

function shareOf({ difference, mean, baselineMean }: PairedComparison): number {
  return Math.abs(difference) / Math.max(Math.abs(mean), Math.abs(baselineMean));
}

/** A difference is small up to this share of the yardstick. */
const SMALL_SHARE = 0.02;

/**
 * A caveat for differences that are large in percent, but small beside a yardstick, such as an SLO or an asserted limit.
 *
 * @param unit what follows a value: ` ms`
 */
export function smallText(pairs: readonly PairedComparison[], yardstick: Yardstick | undefined, unit: string): string {
  if (yardstick === undefined || pairs.every((pair) => !(shareOf(pair) >= SUGGESTIVE_SHARE))) return '';
  const most = pairs.reduce((size, { difference }) => Math.max(size, Math.abs(difference)), 0);
  const isBelow = pairs.every(({ mean, baselineMean }) => Math.max(mean, baselineMean) < yardstick.value);
  if (most > SMALL_SHARE * yardstick.value || !isBelow) return '';
  return `The difference is small: ${pairs.length > 1 ? 'at most ' : ''}${numberText(most)}${unit}, against ${yardstick.name}.`;
}
