/*
 * Trains the simplest classifier of the leader's state: three thresholds on the rates of its counters.
 *
 * A leader is overloaded if it sends clients more than `loadBytes` per second. An overloaded leader is also delayed if it sends
 * less than `delayedBytes`. Any other leader is delayed if its rate of slow applies exceeds `slowApplies`.
 */

import { isDelayed, type LeaderCondition } from '../../../model/forecast/features.ts';
import { CLIENT_BYTES, SLOW_APPLIES, type Thresholds } from '../../../model/forecast/threshold-rule.ts';
import type { LabelledWindow } from '../samples.ts';

/** Finds the thresholds with the fewest errors on the samples, each halfway between two neighbouring values. */
export function fitThresholds(samples: readonly LabelledWindow[]): Thresholds {
  // The states are 0 idle, 1 delay, 2 overload and 3 both.
  const isLoaded = (state: LeaderCondition): boolean => state >= 2;
  const quiet = samples.filter(({ state }) => !isLoaded(state));
  const busy = samples.filter(({ state }) => isLoaded(state));
  return {
    loadBytes: bestThreshold(samples, CLIENT_BYTES, isLoaded),
    slowApplies: bestThreshold(quiet, SLOW_APPLIES, isDelayed),
    delayedBytes: bestThreshold(busy, CLIENT_BYTES, (state) => !isDelayed(state)),
  };
}

/** @param isAbove whether a sample in this state belongs above the threshold */
function bestThreshold(
  samples: readonly LabelledWindow[],
  feature: number,
  isAbove: (state: LeaderCondition) => boolean,
): number {
  const sorted = samples
    .map(({ features, state }) => ({ value: features[feature]!, above: isAbove(state) }))
    .sort((a, b) => a.value - b.value);
  // Start below all values: everything that belongs below the threshold is an error.
  let errors = sorted.filter(({ above }) => !above).length;
  let minErrors = errors;
  let best = (sorted[0]?.value ?? 1) / 2;
  sorted.forEach(({ value, above }, i) => {
    errors += above ? 1 : -1;
    const next = sorted[i + 1]?.value;
    if (next === undefined || next === value || errors >= minErrors) return;
    minErrors = errors;
    best = (value + next) / 2;
  });
  return best > 0 ? best : Number.MIN_VALUE;
}
