/*
 * Scales a classifier's features, which are rates of Prometheus counters: (log(1 + rate) - mean) / deviation.
 */

import { log } from '../../engine/index.ts';
import { COUNTERS, type Features } from './features.ts';

/** Mean and standard deviation of log(1 + rate) over a training set, one per feature. */
export interface Standardisation {
  readonly mean: readonly number[];
  /** 1 for a feature that never varies. */
  readonly deviation: readonly number[];
}

export function standardisation(samples: readonly { readonly features: Features }[]): Standardisation {
  const columns = COUNTERS.map((_, i) => samples.map(({ features }) => logarithm(features[i]!)));
  const mean = columns.map((column) => column.reduce((sum, value) => sum + value, 0) / column.length);
  const deviation = columns.map((column, i) => {
    const squares = column.reduce((sum, value) => sum + (value - mean[i]!) * (value - mean[i]!), 0);
    return Math.sqrt(squares / column.length) || 1;
  });
  return { mean, deviation };
}

/** Features on one scale, in single precision. */
export function standardise(features: Features, { mean, deviation }: Standardisation): number[] {
  return features.map((rate, i) => Math.fround((logarithm(rate) - mean[i]!) / deviation[i]!));
}

/** Rates span seven powers of ten. A counter never falls, so a rate below 0 counts as 0. */
function logarithm(rate: number): number {
  return log(1 + Math.max(0, rate));
}
