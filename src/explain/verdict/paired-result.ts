/*
 * What the playground says about two scenarios after it has run both several times. The mean difference, its confidence interval and
 * the outcome are those of `etcdsim sweep`.
 *
 * A difference that is not significant does not show that the scenarios are the same. So the pairs leave a comparison *undecided*, unless
 * the whole interval is close to 0.
 *
 * Example: with a mean of 100 s, differences of -20 ± 5 s and of -1 ± 1.5 s are decided, and one of -20 ± 25 s is not.
 */

import { compareValues, type Outcome } from '../../analysis/judging/comparison.ts';
import { significantDigitsText } from '../../report/numbers.ts';
import { declarationOf } from '../../run/measuring/metrics.ts';
import type { PairedComparison } from '../../run/result.ts';
import { countedInDigits } from '../../words/number.ts';
import { differenceField, resultText } from '../sweep/comparison-words.ts';
import type { VerdictMetric } from './answer.ts';

/** An interval within this share of the reference's mean needs no more runs. */
const NARROW_RATIO = 0.03;

/**
 * How many runs a conclusion about a scenario with faults needs. The outcome of a fault depends on chance, such as which member wins
 * the election, so the runs fall into groups. A few runs can all fall into one group, and then look far more certain than they are.
 */
export const RUNS_WITH_FAULTS = 20;

export interface PairedResult {
  readonly outcome: Outcome;
  /** `mean` is that of the changed scenario, and `baselineMean` that of the reference. */
  readonly paired: PairedComparison;
}

/** One value for each pair, and at least two pairs. */
export interface PairedValues {
  /** Of the changed scenario. */
  readonly values: readonly number[];
  readonly reference: readonly number[];
}

export function pairedResultOf({ values, reference }: PairedValues, { metric }: VerdictMetric): PairedResult {
  const { outcome, paired } = compareValues(metric, values, reference);
  return { outcome, paired: paired! };
}

/** Whether more runs are worth offering: the difference is not significant, but may be well above 0. */
export function needsMoreRuns({
  outcome,
  paired,
}: {
  outcome: Outcome;
  paired: PairedComparison | undefined;
}): boolean {
  if (outcome.kind !== 'no-significant-difference') return false;
  return Math.max(-paired!.ciLow, paired!.ciHigh) > NARROW_RATIO * Math.abs(paired!.baselineMean);
}

/** `-21.5 ± 7.3 s, 20 pairs`. It also says so if the difference is not significant. */
export function intervalText({ outcome, paired }: PairedResult): string {
  const pairs = countedInDigits(paired.n, 'pair');
  if (outcome.kind === 'identical') return `identical in ${pairs}`;
  const doubt = outcome.kind === 'different' ? '' : `, ${resultText(outcome)}`;
  return `${differenceField(paired)}${unitSuffix(paired)}, ${pairs}${doubt}`;
}

/** The two means, with enough digits to tell them apart: `['1.382 s', '1.379 s']`. */
export function meanTexts({ paired }: PairedResult): readonly [own: string, reference: string] {
  const { mean, baselineMean } = paired;
  const areApart = (digits: number): boolean => mean.toPrecision(digits) !== baselineMean.toPrecision(digits);
  const digits = [3, 4, 5, 6].find(areApart) ?? 3;
  const textOf = (value: number): string => significantDigitsText(value, digits) + unitSuffix(paired);
  return [textOf(mean), textOf(baselineMean)];
}

function unitSuffix({ metric }: PairedComparison): string {
  const { unit = 'count' } = declarationOf(metric) ?? {};
  if (unit === '1/s') return '/s';
  return ['count', 'ratio'].includes(unit) ? '' : ` ${unit}`;
}
