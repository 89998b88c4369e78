/*
 * Reads the numbers in a printed sentence, and grades them against what the auditor has counted.
 *
 * A claim is `true` if it holds to the printed precision. It is `false` if a count is wrong, if a time is off by over a quarter, or if
 * the requests show the opposite. Anything between is `imprecise`. All times are in seconds.
 */

export interface Grade {
  readonly result: 'true' | 'imprecise' | 'false';
  /** What the auditor found instead. */
  readonly note?: string;
}

/** The lowest and the highest value that the evidence allows. */
export type Bounds = readonly [low: number, high: number];

const NUMBER_WORDS = 'no one two three four five six seven eight nine ten eleven twelve'.split(' ');

/** Parts of patterns: a count, a duration, and a time in the run. None has a capturing group. */
export const COUNT = `(?:\\d[\\d,]*|twenty|${NUMBER_WORDS.join('|')})`;
export const DURATION = '[\\d.]+ (?:ms|s|min)';
export const SPAN = '(?:from [\\d.]+ to [\\d.]+ s|at [\\d.]+ s)';
export const REQUESTS = '(?:successful (?:or open )?)?(?:request|API call)s?';

export function countIn(text: string): number {
  if (/\d/.test(text)) return Number(text.replaceAll(',', ''));
  return /twenty/i.test(text) ? 20 : NUMBER_WORDS.indexOf(text.toLowerCase());
}

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { ms: 1e-3, s: 1, min: 60 };

export function secondsIn(text: string): number {
  return Number.parseFloat(text) * SECONDS_PER_UNIT[text.split(' ')[1]!]!;
}

export const TRUE: Grade = { result: 'true' };

export function holds(condition: boolean, note: string): Grade {
  return condition ? TRUE : { result: 'false', note };
}

export function worst(...grades: readonly Grade[]): Grade {
  return grades.find(({ result }) => result === 'false') ?? grades.find(({ result }) => result === 'imprecise') ?? TRUE;
}

export function best(...grades: readonly Grade[]): Grade {
  const better = grades.find(({ result }) => result === 'true') ?? grades.find(({ result }) => result === 'imprecise');
  return better ?? grades[0] ?? { result: 'false', note: 'there is nothing that it could refer to' };
}

export function rounded(value: number): number {
  return Number(value.toPrecision(3));
}

function boundsOf(found: number | Bounds): Bounds {
  return typeof found === 'number' ? [found, found] : found;
}

function foundText([low, high]: Bounds): string {
  return low === high ? `found ${rounded(low)}` : `found ${rounded(low)} to ${rounded(high)}`;
}

export function isCount(printed: string, found: number | Bounds): Grade {
  const [low, high] = boundsOf(found);
  return holds(countIn(printed) >= low && countIn(printed) <= high, `printed ${printed}, ${foundText([low, high])}`);
}

/** Percentiles from histograms, and spans that end within a slice of the run, are this much off. */
const ESTIMATE_SHARE = 0.02;
const IMPRECISE_SHARE = 0.25;

/** Grades a number that was rounded to `step`, such as 0.1. */
export function isNear({ value, step }: { value: number; step: number }, found: number | Bounds): Grade {
  const [low, high] = boundsOf(found);
  const nearest = Math.min(Math.max(value, low), high);
  const error = (Math.abs(value - nearest) - step / 2) / Math.max(Math.abs(value), Math.abs(nearest), step);
  if (error <= ESTIMATE_SHARE) return TRUE;
  const note = `printed ${rounded(value)}, ${foundText([low, high])}`;
  return { result: error <= IMPRECISE_SHARE ? 'imprecise' : 'false', note };
}

/** Grades a duration such as `1.4 s`. Below 10 of its unit, it has one decimal, which is dropped if it is 0. */
export function isDuration(printed: string, found: number | Bounds): Grade {
  const unit = SECONDS_PER_UNIT[printed.split(' ')[1]!]!;
  const value = secondsIn(printed);
  return isNear({ value, step: value < 10 * unit ? unit / 10 : unit }, found);
}
