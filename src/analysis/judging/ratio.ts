import { sum } from 'd3-array';
import type { Ratio } from '../../run/result.ts';
import { mean, studentT95 } from '../../run/statistics/statistics.ts';

/**
 * The ratio of two means, with its 95 % confidence interval from paired values.
 *
 * The interval has every r for which a t-test does not reject that the mean of `numerator - r * denominator` is 0. Unlike a mean of
 * logarithms, this allows values of 0; unlike a bootstrap, it holds for three pairs.
 * Source: Fieller, Some problems in interval estimation, JRSS B 16(2), 1954.
 *
 * @param pairs at least one
 * @returns undefined if the mean of the denominators may be 0, since the interval is then unbounded
 */
export function ratioOfMeans(pairs: readonly (readonly [numerator: number, denominator: number])[]): Ratio | undefined {
  const n = pairs.length;
  const base = mean(pairs.map(([, y]) => y));
  const value = mean(pairs.map(([x]) => x)) / base;
  if (!(base > 0 && Number.isFinite(value))) return undefined;
  if (n < 2) return { value, ciLow: Number.NaN, ciHigh: Number.NaN };
  // The ends are value + d, where a d² + 2 b d = c. Solving for d keeps narrow intervals exact.
  const t = studentT95(n - 1);
  const residuals = pairs.map(([x, y]) => x - value * y);
  const deviations = pairs.map(([, y]) => y - base);
  const spread = (u: readonly number[], v: readonly number[]): number =>
    (t * t * sum(u, (each, i) => each * v[i]!)) / (n * (n - 1));
  const a = base * base - spread(deviations, deviations);
  if (a <= 0) return undefined;
  const b = spread(residuals, deviations);
  const root = Math.sqrt(b * b + a * spread(residuals, residuals));
  const low = value - (b + root) / a;
  return { value, ciLow: pairs.every(([x]) => x >= 0) ? Math.max(0, low) : low, ciHigh: value + (root - b) / a };
}
