/*
 * What the playground may say about two scenarios after it has run both several times: that they differ, that they are about the same,
 * or that the runs do not decide. A *pair* is one run of each scenario with the same random numbers. The first pair is the one that
 * the page shows.
 *
 * A difference that is not significant does not show that the scenarios are the same. They are only called the same if the whole
 * confidence interval of the difference is close to 0.
 *
 * Example: with a mean of 100 s, a difference of -1 ± 1.5 s is `same`, -20 ± 5 s is `different`, and -20 ± 25 s is `undecided`.
 */

import { compareValues } from '../../analysis/judging/comparison.js';
import type { PairedComparison } from '../../run/result.js';
import { durationText } from '../../words/duration.js';
import { counted, countText } from '../../words/number.js';
import type { VerdictMetric } from './answer.js';

/** A difference up to this share of the reference's mean counts as none. */
export const SAME_RATIO = 0.03;

/**
 * How many runs a conclusion about a scenario with faults needs. The outcome of a fault depends on chance, such as which member wins
 * the election, so the runs fall into groups. A few runs can all fall into one group, and then look far more certain than they are.
 */
export const RUNS_WITH_FAULTS = 20;

export interface PairedResult {
  readonly conclusion: 'different' | 'same' | 'undecided';
  readonly pairs: number;
  /** The changed scenario's value in the first pair. */
  readonly value: number;
  readonly mean: number;
  readonly referenceMean: number;
  /** Whether the first pair can stand for all: it shows a difference, and every other pair differs in the same direction. */
  readonly isFirstTypical: boolean;
}

/** One value for each pair, and at least two pairs. */
export interface PairedValues {
  /** Of the changed scenario. */
  readonly values: readonly number[];
  readonly reference: readonly number[];
}

export function pairedResultOf({ values, reference }: PairedValues, { metric }: VerdictMetric): PairedResult {
  const { outcome, paired } = compareValues(metric, values, reference);
  let conclusion: PairedResult['conclusion'] = outcome.kind === 'different' ? 'different' : 'undecided';
  if (isAboutSame(paired!)) conclusion = 'same';

  const differences = values.map((value, i) => value - reference[i]!);
  const first = differences[0]!;
  const isFirstTypical =
    Math.abs(first) > SAME_RATIO * Math.abs(reference[0]!) && differences.every((each) => each * first > 0);
  return {
    conclusion,
    pairs: values.length,
    value: values[0]!,
    mean: paired!.mean,
    referenceMean: paired!.baselineMean,
    isFirstTypical,
  };
}

/** Whether the whole confidence interval of a difference is close to 0. */
export function isAboutSame({ ciLow, ciHigh, baselineMean }: PairedComparison): boolean {
  return Math.max(-ciLow, ciHigh) <= SAME_RATIO * Math.abs(baselineMean);
}

/** `twenty pairs of runs` */
export const pairsText = ({ pairs }: PairedResult): string => `${counted(pairs, 'pair')} of runs`;

/** The clause for the conclusion `same`. */
export function sameClause({ unit }: VerdictMetric): string {
  return { time: 'it takes about as long', count: 'about as many fail', rate: 'there are about as many' }[unit];
}

/** Both means, as a clause: `it takes 95 ms instead of 115 ms`. */
export function meansClause({ mean, referenceMean }: PairedResult, figure: VerdictMetric): string {
  return `${valueClause(mean, figure)} instead of ${amountText(referenceMean, figure)}`;
}

/** `it is up after 60 s`, `2.5 fail` */
export function valueClause(value: number, figure: VerdictMetric): string {
  const amount = amountText(value, figure);
  if (figure.unit === 'rate') return `there are ${amount} per second`;
  if (figure.unit === 'count') return `${amount} ${value === 1 ? 'fails' : 'fail'}`;
  return figure.metric === 'total' ? `it is up after ${amount}` : `it takes ${amount}`;
}

function amountText(value: number, { metric, unit }: VerdictMetric): string {
  if (unit !== 'time') return countText(Number(value.toPrecision(3)));
  // Start-ups are measured in seconds, everything else in milliseconds.
  return durationText(value * (metric === 'total' ? 1e6 : 1000));
}
