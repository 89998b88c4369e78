import type { ReproduceRow } from '../../run/result.js';
import type { Interval } from '../../run/sweep/statistics.js';
import { expectedOf } from './known-misses.js';
import { exactly } from './results.js';
import type { Measurement } from './suite.js';

/** The effect is a measured value's distance from `noEffect`, which is 1 for a ratio. Up to this size, it is noise. */
const MIN_EFFECT = 0.05;
/**
 * A known miss is a documented disagreement, with an expected simulated value. Since that varies with the replications,
 * it may get worse by this share of the effect.
 */
const DRIFT = 0.05;

/** Compares a measurement with its simulated value. */
export function judge(suite: string, measurement: Measurement, simulated: Interval | number): ReproduceRow {
  const { name, cell = {}, unit, measured, absolute = false, role = 'calibration' } = measurement;
  const interval = typeof simulated === 'number' ? exactly(simulated) : simulated;
  const { mean, ciLow, ciHigh } = interval;
  const error = (mean - measured) / (absolute ? 1 : measured);
  const tolerance = Math.min(declaredTolerance(measurement, interval), halfTheEffect(measurement));
  const expected = expectedOf({ suite, name, cell });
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

/** No suite may accept more than this error, so no row is ok that gets the direction of an effect wrong. */
function halfTheEffect({ measured, noEffect = 0, absolute, isOneTrial }: Measurement): number {
  const effect = Math.abs(measured - noEffect);
  if (isOneTrial || effect <= MIN_EFFECT * noEffect) return Number.POSITIVE_INFINITY;
  return effect / 2 / (absolute ? 1 : Math.abs(measured));
}

/** Whether a value lies between the measurement and the expected value of its known miss, or only just beyond. */
function isNoWorse(
  { measured, noEffect = 0 }: Measurement,
  { expected, mean }: { expected: number; mean: number },
): boolean {
  // Expected values have three digits. That matters where the measured value is 0, and nothing may drift.
  const deviation = (Number(mean.toPrecision(3)) - measured) * Math.sign(expected - measured);
  return deviation >= 0 && deviation <= Math.abs(expected - measured) + DRIFT * Math.abs(measured - noEffect);
}
