import { groupBy } from '../../engine/index.js';
import { significant } from '../../report/numbers.js';
import { isMaterial, isMoreBetter } from '../../run/judging/harm.js';
import type { DifferenceRow } from '../../run/result.js';
import { isSignificant } from '../../run/sweep/many-comparisons.js';
import { mean } from '../../run/sweep/statistics.js';
import { capital, listed, sentences } from '../../words/list.js';
import { counted, countText, countWord, factorText, MIN_FACTOR } from '../../words/number.js';
import type { MetricWords, Yardstick } from './metric-words.js';

export interface DifferenceHeadline {
  readonly answer: string;
  readonly reason: string;
}

/** How to speak of the metric, of the values that are compared, and of the places where they were. */
export interface ComparisonWords extends MetricWords {
  /** What follows a value: ` ms`. */
  readonly unit: string;
  readonly yardstick: Yardstick | undefined;
  /** The value that the rows are differences to. */
  readonly baseline: string;
  /** A value as the subject of a sentence: `pick leader`. */
  readonly subject: (value: string) => string;
  /** Where a row was measured: `at 15 ms`; empty if there is only one place. */
  readonly place: (row: DifferenceRow) => string;
}

type Effect = 'better' | 'worse' | 'none';

/** Whether a difference is significant and large enough to matter. A single pair of runs has no interval, and always counts. */
function effectOf({ difference, mean, baselineMean, ciLow, ciHigh, metric }: DifferenceRow): Effect {
  if ((ciLow <= 0 && ciHigh >= 0) || !isMaterial(metric, mean, baselineMean)) return 'none';
  return difference > 0 === isMoreBetter(metric) ? 'better' : 'worse';
}

function rowsWith(rows: readonly DifferenceRow[], effect: Effect): readonly DifferenceRow[] {
  return rows.filter((row) => effectOf(row) === effect);
}

export function isAnyDifferent(rows: readonly DifferenceRow[]): boolean {
  return rows.some((row) => effectOf(row) !== 'none');
}

/** Relative difference above which means are never called equal, even if it is not significant. */
const FAR_SHARE = 0.15;

/** Whether the means are further apart than this share, on average. */
function mayDiffer(rows: readonly DifferenceRow[], share: number): boolean {
  const sizes = rows.map(
    (row) => Math.abs(row.difference) / (Math.max(Math.abs(row.mean), Math.abs(row.baselineMean)) || 1),
  );
  return mean(sizes) > share;
}

function tooFewText(rows: readonly DifferenceRow[]): string {
  return `${counted(runsOf(rows), 'run is', 'runs are')} too few to tell`;
}

/** If nothing differs: how far apart the means are, and whether more runs might tell. */
export function samenessAnswer(rows: readonly DifferenceRow[], words: ComparisonWords): DifferenceHeadline {
  if (rows.length === 0) return { answer: 'There is nothing to compare.', reason: '' };
  const range = rangeText(
    rows.flatMap((row) => [row.mean, row.baselineMean]),
    words.unit,
  );
  if (rows.every((row) => !isMaterial(row.metric, row.mean, row.baselineMean)) && rows.some(isSignificant)) {
    return { answer: `${words.title}: ${range}, which is no material difference.`, reason: '' };
  }
  if (mayDiffer(rows, FAR_SHARE)) {
    return {
      answer: `${words.title}: ${range}, but ${tooFewText(rows)}.`,
      reason: 'The difference is not significant: try more replications.',
    };
  }
  const caveat = mayDiffer(rows, 0.03) ? 'More replications may reveal one.' : '';
  return { answer: `${words.title}: ${range}, with no significant difference.`, reason: caveat };
}

/**
 * Says by how much one value beats another, and where.
 *
 * @param rows differences of the better value to the other one; some are significant
 */
export function pairAnswer(rows: readonly DifferenceRow[], words: ComparisonWords): DifferenceHeadline {
  const [better, worse, none] = [rowsWith(rows, 'better'), rowsWith(rows, 'worse'), rowsWith(rows, 'none')];
  const headlineRows = better.length > 0 ? better : worse;
  const against = `versus ${meansText(headlineRows.map(baselineOf), words.unit)} for ${words.subject(words.baseline)}`;
  const where = headlineRows.length === 1 && rows.length > 1 ? ` ${words.place(headlineRows[0]!)}` : '';
  const exception =
    better.length > 0 && worse.length > 0 ? `But ${placesText(worse, words)}, it ${effectText(worse, words)}.` : '';
  return {
    answer: sentences(
      `${words.title}${where}: ${words.subject(rows[0]!.value)} ${effectText(headlineRows, words)}, with ${meansText(headlineRows, words.unit)} ${against}.`,
      smallText(rows, words),
    ),
    reason: sentences(exception || elsewhereText(none, words), caveatText(rows)),
  };
}

/** A difference is large from this ratio on, and small up to this share of the yardstick. */
const LARGE_RATIO = 0.1;
const SMALL_SHARE = 0.02;

/** A caveat for a difference that is large in percent, but small beside the yardstick (an SLO or an asserted limit). */
export function smallText(
  rows: readonly Pick<DifferenceRow, 'mean' | 'baselineMean' | 'difference'>[],
  { yardstick, unit }: Pick<ComparisonWords, 'yardstick' | 'unit'>,
): string {
  if (yardstick === undefined || rows.every((row) => relativeDifference(row) < LARGE_RATIO)) return '';
  const [, most] = extentOf(rows.map(({ difference }) => Math.abs(difference)));
  const isBelow = rows.every((row) => Math.max(row.mean, row.baselineMean) < yardstick.value);
  if (most > SMALL_SHARE * yardstick.value || !isBelow) return '';
  const amount = `${rows.length > 1 ? 'at most ' : ''}${significant(most, 2)}${unit}`;
  return `The difference is small: ${amount}, against ${yardstick.name}.`;
}

/** Where there is no difference. */
function elsewhereText(none: readonly DifferenceRow[], words: ComparisonWords): string {
  return none.length === 0 ? '' : `${capital(placesText(none, words))}, there is ${noDifferenceText(none)}.`;
}

/** @param rows without an effect: their differences are uncertain, or too small to matter */
export function noDifferenceText(rows: readonly DifferenceRow[]): string {
  return `no ${rows.some(isSignificant) ? 'material' : 'significant'} difference`;
}

/** Maximum number of values to list, and maximum length of an answer. */
const MAX_NAMED = 2;
const MAX_ANSWER_LENGTH = 60;

/**
 * Says which of three or more values is the best, and how far the others are behind.
 *
 * @param rows differences of all others to the best; some are significant
 */
export function rankingAnswer(rows: readonly DifferenceRow[], words: ComparisonWords): DifferenceHeadline {
  const { baseline, subject, isSpeed } = words;
  const rowsByValue = [...groupBy(rows, ({ value }) => value).values()];
  const behind = rowsByValue
    .filter((valueRows) => rowsWith(valueRows, 'worse').length > 0)
    .sort((a, b) => meanShortfall(a) - meanShortfall(b));
  const rest = rowsByValue.filter((valueRows) => !behind.includes(valueRows));
  // With few runs, even a large difference may not be significant.
  const unsure = rest.filter((valueRows) => mayDiffer(valueRows, FAR_SHARE)).map((valueRows) => valueRows[0]!.value);
  const tied = [baseline, ...rest.map((valueRows) => valueRows[0]!.value).filter((value) => !unsure.includes(value))];
  const exceptions = rowsWith(rows, 'better');
  const sureVerbs = isSpeed ? ['is the fastest', 'are the fastest'] : ['does best', 'do best'];
  const hedgedVerbs = isSpeed
    ? ['seems to be the fastest', 'seem to be the fastest']
    : ['seems to do best', 'seem to do best'];
  const [singularVerb, pluralVerb] = unsure.length === 0 ? sureVerbs : hedgedVerbs;
  const overall = exceptions.length > 0 ? ' overall' : '';
  const names = listed(tied.map(subject));
  const named = `${names} ${tied.length === 1 ? singularVerb : pluralVerb}${overall}`;
  const isNamed = tied.length === 1 || named.length <= MAX_ANSWER_LENGTH;
  const counts = `${countWord(tied.length)} of the ${countWord(rowsByValue.length + 1)}`;
  const best = meansText(rows.map(baselineOf), words.unit);
  return {
    answer: sentences(
      `${words.title}: ${isNamed ? named : `${counts} values ${pluralVerb}`}, with ${best}.`,
      smallText(rows, words),
    ),
    reason: sentences(
      isNamed ? '' : `There is no significant difference between ${listed(tied.map(subject))}.`,
      behindText(behind, words),
      exceptionText(exceptions, words),
      unsure.length === 0 ? '' : `For ${listed(unsure.map(subject))}, ${tooFewText(rows)}.`,
      caveatText(rows),
    ),
  };
}

/** @param behind the rows of each value that is worse than the best, the worst last */
function behindText(behind: readonly (readonly DifferenceRow[])[], words: ComparisonWords): string {
  const worst = behind.at(-1);
  if (worst === undefined) return '';
  const usesPercentages = canUsePercentages(behind.flat(), words);
  const clause = (rows: readonly DifferenceRow[]): string => {
    const worse = rowsWith(rows, 'worse');
    if (!usesPercentages) return `has ${meansText(worse, words.unit)}`;
    return worse.length < rows.length && !largest(worse).isLowerBound
      ? speedText([largest(worse)], 'up to ')
      : speedText(worse);
  };
  if (behind.length > MAX_NAMED) {
    return `Each of ${countWord(behind.length)} others ${clause(behind.flat())}; the ${usesPercentages ? 'slowest' : 'worst'} is ${words.subject(worst[0]!.value)}.`;
  }
  return `By comparison, ${behind.map((rows) => `${words.subject(rows[0]!.value)} ${clause(rows)}`).join(', and ')}.`;
}

/** Names the cell in which another value beats the best one by the largest margin. */
function exceptionText(beaten: readonly DifferenceRow[], words: ComparisonWords): string {
  if (beaten.length === 0) return '';
  const row = largest(beaten);
  const others = new Set(beaten.map(words.place)).size - 1;
  const more = others === 0 ? '' : ` There ${others === 1 ? 'is' : 'are'} ${counted(others, 'more such case')}.`;
  return `But ${words.place(row)}, ${words.subject(row.value)} ${effectText([row], words)}.${more}`;
}

function caveatText(rows: readonly DifferenceRow[]): string {
  return runsOf(rows) > 1 ? '' : 'This is from one run each: run more replications to get confidence intervals.';
}

function runsOf(rows: readonly DifferenceRow[]): number {
  return rows.reduce((most, { n }) => Math.max(most, n), 0);
}

/** `takes 14 to 19 % less time`, `does worse`. @param rows with the same effect */
function effectText(rows: readonly DifferenceRow[], words: ComparisonWords): string {
  return canUsePercentages(rows, words) ? speedText(rows) : `does ${effectOf(rows[0]!)}`;
}

/** Whether to give percentages: not for a baseline of 0, and not for counts. */
function canUsePercentages(rows: readonly DifferenceRow[], { isSpeed }: MetricWords): boolean {
  return isSpeed && rows.every((row) => row.baselineMean > 0 && row.mean > 0);
}

/** `takes 14 to 19 % less time`; above a factor of 2, and for a throughput, `is 11 times as fast`. @param rows with the same effect */
function speedText(rows: readonly DifferenceRow[], qualifier = ''): string {
  const bound = rows.some((row) => row.isLowerBound || row.isBaselineLowerBound) ? 'at least ' : qualifier;
  const range = (values: readonly number[], text: (value: number) => string): string =>
    bound + [...new Set(extentOf(values).map(text))].join(' to ');
  const isFaster = effectOf(rows[0]!) === 'better';
  const factors = rows.map(({ mean, baselineMean }) => Math.max(mean / baselineMean, baselineMean / mean));
  if (isMoreBetter(rows[0]!.metric) || factors.some((factor) => factor >= MIN_FACTOR)) {
    const times = range(factors, (factor) => (factor < MIN_FACTOR ? factor.toFixed(2) : factorText(factor)));
    return isFaster ? `is ${times} times as fast` : `takes ${times} times as long`;
  }
  return `takes ${range(rows.map(relativeDifference), (share) => countText(Math.max(1, 100 * share)))} % ${isFaster ? 'less' : 'more'} time`;
}

/** The size of a difference as a share of what it is compared with. */
function relativeDifference({ difference, baselineMean }: Pick<DifferenceRow, 'difference' | 'baselineMean'>): number {
  return Math.abs(baselineMean === 0 ? difference : difference / baselineMean);
}

function meanShortfall(rows: readonly DifferenceRow[]): number {
  return mean(rows.map((row) => (effectOf(row) === 'worse' ? relativeDifference(row) : 0)));
}

function largest(rows: readonly DifferenceRow[]): DifferenceRow {
  return rows.reduce((a, b) => (relativeDifference(b) > relativeDifference(a) ? b : a));
}

function extentOf(values: readonly number[]): readonly [number, number] {
  return [values.reduce((a, b) => Math.min(a, b)), values.reduce((a, b) => Math.max(a, b))];
}

/** `9.30 to 16.5 ms`. @param unit what follows a value */
export function rangeText(values: readonly number[], unit: string): string {
  const [least, most] = extentOf(values).map((value) => (value < 1000 ? significant(value, 3) : countText(value)));
  return least === most ? `${most}${unit}` : `${least} to ${most}${unit}`;
}

interface Mean {
  readonly mean: number;
  readonly isLowerBound?: true | undefined;
}

export function baselineOf({ baselineMean, isBaselineLowerBound }: DifferenceRow): Mean {
  return { mean: baselineMean, isLowerBound: isBaselineLowerBound };
}

/** As `rangeText`, with lower bounds: `36 to over 60 s`. */
export function meansText(means: readonly Mean[], unit: string): string {
  const text = rangeText(
    means.map((each) => each.mean),
    unit,
  );
  const bounds = means.filter(({ isLowerBound }) => isLowerBound).length;
  if (bounds === 0) return text;
  return bounds < means.length && text.includes(' to ') ? text.replace(' to ', ' to over ') : `over ${text}`;
}

export function placesText(rows: readonly DifferenceRow[], { place }: ComparisonWords): string {
  return rows.length > MAX_NAMED ? `in ${countWord(rows.length)} other cases` : listed(rows.map(place));
}
