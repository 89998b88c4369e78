/* Compares two settings that `advise` has tried with the same random numbers, by the rules of analysis/judging/comparison.ts. */

import { compareValues, type Outcome } from '../../analysis/judging/comparison.ts';
import type { Interval } from '../../run/index.ts';

/** One value per replication; undefined where a run had nothing to measure. */
export type ReplicationValues = readonly (number | undefined)[];

/** The means of two settings, their difference, and what its test has shown. */
export interface Paired {
  readonly before: number;
  readonly after: number;
  readonly difference: Interval;
  readonly outcome: Outcome;
}

/**
 * Compares the replications in which both settings were measured. The values are times, so lower is better.
 *
 * @returns undefined if there are too few pairs for a confidence interval
 */
export function paired(before: ReplicationValues, after: ReplicationValues): Paired | undefined {
  const { outcome, paired: pairs } = compareValues('wait_mean', after, before);
  if (pairs === undefined || pairs.n < 2) return undefined;
  const { baselineMean, mean, difference, ciLow, ciHigh, n } = pairs;
  return { before: baselineMean, after: mean, difference: { mean: difference, ciLow, ciHigh, n }, outcome };
}
