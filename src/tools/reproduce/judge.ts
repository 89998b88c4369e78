/*
 * Decides whether a simulated value agrees with a measured one. The error is (simulated - measured) / measured, or the plain
 * difference for an `absolute` measurement. The status is `ok` within the tolerance, and otherwise `miss` or `known`.
 *
 * A *known miss* is a disagreement that measurements/known-misses.yaml documents, with the simulated value that is `expected`.
 * The *effect* is the measured value's distance from `noEffect`: a speedup of 1.3, where 1 means no speedup, has an effect of
 * 0.3.
 */

import type { ReproduceRow } from '../../run/result.ts';
import type { Interval } from '../../run/statistics/statistics.ts';
import { expectedValueOf } from './known-misses.ts';
import { exactly } from './results.ts';
import type { Measurement } from './suite.ts';

/** An effect of up to this share of `noEffect` is noise, and does not cap the tolerance. */
const MIN_EFFECT = 0.05;
/** A known miss may be worse than documented by this share of the effect, since simulated values vary with the replications. */
const MAX_DRIFT_RATIO = 0.05;

/** Compares a measurement with its simulated value. */
export function judge(suite: string, measurement: Measurement, simulated: Interval | number): ReproduceRow {
  const { name, cell = {}, unit, measured, absolute = false, role = 'calibration' } = measurement;
  const interval = typeof simulated === 'number' ? exactly(simulated) : simulated;
  const { mean, ciLow, ciHigh } = interval;
  const error = (mean - measured) / (absolute ? 1 : measured);
  const tolerance = Math.min(declaredTolerance(measurement, interval), toleranceCap(measurement));
  const expected = expectedValueOf({ suite, name, cell });
  // A user's own suite has no entry in known-misses.yaml, and sets `known` on the measurement instead.
  const isKnown = expected === undefined ? measurement.known === true : isNoWorse(measurement, { expected, mean });
  const status = Math.abs(error) <= tolerance ? 'ok' : isKnown ? 'known' : 'miss';
  const values = { measured, simulated: mean, ciLow, ciHigh, error, tolerance };
  return { suite, name, cell, unit, ...values, status, role, absolute, ...(expected !== undefined && { expected }) };
}

/** The largest |error| that a suite accepts, on the side of the measured value on which the simulated one lies. */
function declaredTolerance({ tolerance, measured, absolute }: Measurement, simulated: Interval): number {
  if (typeof tolerance === 'number') return tolerance;
  if (typeof tolerance === 'function') return tolerance(simulated);
  const { mean } = simulated;
  if ('factor' in tolerance) return mean > measured ? tolerance.factor - 1 : 1 - 1 / tolerance.factor;
  const difference = mean < measured ? measured - tolerance.from : tolerance.to - measured;
  return absolute ? difference : difference / measured;
}

/**
 * Caps every tolerance at half the effect, so that a simulation with no effect or the opposite effect cannot pass. A single
 * trial is too noisy for this cap.
 */
function toleranceCap({ measured, noEffect = 0, absolute, isOneTrial }: Measurement): number {
  const effect = Math.abs(measured - noEffect);
  if (isOneTrial || effect <= MIN_EFFECT * noEffect) return Number.POSITIVE_INFINITY;
  return effect / 2 / (absolute ? 1 : Math.abs(measured));
}

/** Whether a value lies between the measurement and the expected value of its known miss, or only just beyond. */
function isNoWorse(
  { measured, noEffect = 0 }: Measurement,
  { expected, mean }: { expected: number; mean: number },
): boolean {
  // Round to three digits, as the documented values are. Otherwise, rounding alone could fail a row that allows no drift.
  const deviation = (Number(mean.toPrecision(3)) - measured) * Math.sign(expected - measured);
  return deviation >= 0 && deviation <= Math.abs(expected - measured) + MAX_DRIFT_RATIO * Math.abs(measured - noEffect);
}
