/*
 * Ranking and selection: finds the best of several *alternatives*, such as election timeouts, with as few simulation runs as
 * possible. Alternatives are numbered from 0. An *observation* is the result of one run (*replication*) of one alternative; lower
 * is better.
 */

import { sum } from 'd3-array';
import { invariant, pow } from '../../engine/index.ts';
import { mean } from '../../run/statistics/statistics.ts';

/** One observation that is needed: this alternative, in this replication. */
export interface WantedObservation {
  readonly alternative: number;
  /** From 0. The same replication has the same random numbers for every alternative. */
  readonly replication: number;
}

export interface SelectionOptions {
  /** Number of alternatives, at least one. */
  readonly alternatives: number;
  /** Makes the wanted runs, in any order and with any number of workers. @returns their values in the order of `wanted` */
  readonly observe: (wanted: readonly WantedObservation[]) => Promise<readonly number[]>;
  /** Differences below this do not matter; above 0, in the unit of the observations. */
  readonly indifference: number;
  /** Probability that the selected alternative is the best one if it is better than all others by `indifference`. */
  readonly confidence?: number;
  /** Replications of every alternative before the first comparison, at least 3. */
  readonly first?: number;
  /** Replications between two later comparisons. */
  readonly step?: number;
  /** The maximum number of replications of one alternative. */
  readonly maxReplications?: number;
}

export interface Selection {
  /** The alternative with the lowest mean among those that are left. */
  readonly best: number;
  /** The alternatives that have not been eliminated, including `best`. */
  readonly left: readonly number[];
  /** Whether the confidence was reached. If not, the maximum number of replications was too low. */
  readonly isDecided: boolean;
  /** All observations by alternative, in the order of the replications. Eliminated alternatives have fewer. */
  readonly values: readonly (readonly number[])[];
}

/**
 * Finds the alternative with the lowest mean, with few replications of those that are clearly worse and more where it is close.
 *
 * After each step, it drops every alternative whose sum is above that of another by more than chance explains. That limit
 * comes from the variance of their paired differences, which is small with common random numbers, and shrinks with every
 * replication. What is observed depends on earlier observations alone, so the answer is the same with any number of workers.
 *
 * Source: Kim and Nelson, A fully sequential procedure for indifference-zone selection in simulation, ACM TOMACS 11(3), 2001,
 * §3, with c = 1. It assumes normally distributed differences; means of many requests are nearly that.
 */
export async function selectLowest(options: SelectionOptions): Promise<Selection> {
  const { alternatives, observe, indifference, confidence = 0.95, first = 5, step = 2, maxReplications = 40 } = options;
  invariant(
    alternatives > 0 && indifference > 0 && first > 2,
    'a selection needs alternatives, and a difference that matters',
  );
  const values: number[][] = Array.from({ length: alternatives }, () => []);
  let left = values.map((_, i) => i);
  const observeMore = async (count: number): Promise<void> => {
    const done = values[left[0]!]!.length;
    const wanted = left.flatMap((alternative) =>
      Array.from({ length: count }, (_, i) => ({ alternative, replication: done + i })),
    );
    const observed = await observe(wanted);
    // Every comparison with NaN is false, which would select by accident.
    invariant(observed.every(Number.isFinite), 'a selection needs a number for each observation');
    for (const [i, { alternative }] of wanted.entries()) values[alternative]!.push(observed[i]!);
  };
  const result = (isDecided: boolean): Selection => {
    const best = left.reduce((lowest, each) => (mean(values[each]!) < mean(values[lowest]!) ? each : lowest));
    return { best, left, isDecided, values };
  };
  await observeMore(alternatives === 1 ? 1 : first);
  if (alternatives === 1) return result(true);

  const scale = varianceScale(alternatives, 1 - confidence, first);
  // h² S² for each pair of alternatives, where S² is the variance of their differences in the first replications.
  const scaledVariances = values.map((own) => values.map((other) => scale * differenceVariance(own, other, first)));
  for (;;) {
    // After r replications, an alternative stays if its sum exceeds no other's by more than max(0, h² S² / 2d - d r / 2), where d
    // is `indifference`.
    const replications = values[left[0]!]!.length;
    const compared = left;
    left = compared.filter((own) =>
      compared.every((other) => {
        const tolerated = scaledVariances[own]![other]! / (2 * indifference) - (indifference * replications) / 2;
        return own === other || sum(values[own]!) - sum(values[other]!) <= Math.max(0, tolerated);
      }),
    );
    // Exact ties are never dropped, so the search also ends once the tolerance of every remaining pair has shrunk to 0.
    const largestVariance = Math.max(...left.flatMap((own) => left.map((other) => scaledVariances[own]![other]!)));
    if (left.length === 1 || replications > largestVariance / (indifference * indifference)) return result(true);
    if (replications >= maxReplications) return result(false);
    await observeMore(Math.min(step, maxReplications - replications));
  }
}

/** Kim and Nelson's h²: with it, all comparisons together err with probability `error` at most. */
function varianceScale(alternatives: number, error: number, first: number): number {
  const eta = (pow((2 * error) / (alternatives - 1), -2 / (first - 1)) - 1) / 2;
  return 2 * eta * (first - 1);
}

function differenceVariance(own: readonly number[], other: readonly number[], count: number): number {
  const differences = own.slice(0, count).map((value, i) => value - other[i]!);
  const centre = mean(differences);
  return sum(differences.map((value) => (value - centre) * (value - centre))) / (count - 1);
}
