/**
 * exp, log and pow, computed with + - * / alone.
 *
 * JavaScript engines may differ in the last digit of Math.exp and Math.log; a simulation that must give the same bytes
 * everywhere cannot use them. IEEE 754 fixes the four operations and sqrt exactly.
 */

const LN2_HIGH = 0.6931471803691238; // ln 2 cut to 33 bits, so that k * LN2_HIGH is exact for |k| < 2^20
const LN2_LOW = 1.9082149292705877e-10;

/** e^x, within 2 units in the last place. 0 below -745, Infinity above 709.8. */
export function exp(x: number): number {
  if (Number.isNaN(x)) return x;
  if (x > 709.8) return Number.POSITIVE_INFINITY;
  if (x < -745.2) return 0;
  const k = Math.round(x / Math.LN2);
  const r = x - k * LN2_HIGH - k * LN2_LOW;
  // Taylor series: |r| <= 0.347, so the 15th term is below 2^-62.
  let sum = 1;
  for (let n = 14; n >= 1; n--) sum = 1 + (r / n) * sum;
  return scaleByPowerOfTwo(sum, k);
}

/** Natural logarithm, within 2 units in the last place. -Infinity at 0, NaN below. */
export function log(x: number): number {
  if (x < 0 || Number.isNaN(x)) return Number.NaN;
  if (x === 0) return Number.NEGATIVE_INFINITY;
  if (x === Number.POSITIVE_INFINITY) return x;
  const { m, k } = normalised(x);
  // ln m = 2 artanh s with s = f / (2 + f), |s| <= 0.1716. Its first term 2 s is written f - f^2/2 + s f^2/2: f is exact.
  const f = m - 1;
  const s = f / (2 + f);
  const z = s * s;
  const half = (f * f) / 2;
  // The rest of the series: 1/3 + z/5 + z^2/7 + ... to z^10/23.
  const tail = 1 / 15 + z * (1 / 17 + z * (1 / 19 + z * (1 / 21 + z * (1 / 23))));
  const rest = 1 / 3 + z * (1 / 5 + z * (1 / 7 + z * (1 / 9 + z * (1 / 11 + z * (1 / 13 + z * tail)))));
  return k * LN2_HIGH - (half - (s * (half + 2 * z * rest) + k * LN2_LOW) - f);
}

/** base^exponent for base > 0, with a relative error below 10^-12. */
export function pow(base: number, exponent: number): number {
  return base === 1 || exponent === 0 ? 1 : exp(exponent * log(base));
}

/** x = m * 2^k with m in [sqrt 1/2, sqrt 2]. */
function normalised(x: number): { m: number; k: number } {
  let m = x;
  let k = 0;
  while (m >= 4294967296) {
    m /= 4294967296;
    k += 32;
  }
  while (m < 1 / 4294967296) {
    m *= 4294967296;
    k -= 32;
  }
  while (m > Math.SQRT2) {
    m /= 2;
    k++;
  }
  while (m < Math.SQRT1_2) {
    m *= 2;
    k--;
  }
  return { m, k };
}

function scaleByPowerOfTwo(value: number, k: number): number {
  let scaled = value;
  let left = k;
  while (left > 0) {
    const step = Math.min(left, 30);
    scaled *= 2 ** step;
    left -= step;
  }
  while (left < 0) {
    const step = Math.min(-left, 30);
    scaled /= 2 ** step;
    left += step;
  }
  return scaled;
}

/** Beyond this many standard deviations, a double cannot tell the share from 0 or 1. */
const MAX_Z = 8;
const SQRT_2_PI = 2.5066282746310002;

/**
 * Share of a standard normal distribution that lies below `z`, within 10^-15.
 *
 * Source: G. Marsaglia, Evaluating the Normal Distribution, Journal of Statistical Software 11(4), 2004.
 */
export function normalCdf(z: number): number {
  if (z < -MAX_Z) return 0;
  if (z > MAX_Z) return 1;
  let term = z;
  let sum = z;
  for (let n = 3; Math.abs(term) > 1e-17; n += 2) {
    term *= (z * z) / n;
    sum += term;
  }
  return 0.5 + (sum * exp((-z * z) / 2)) / SQRT_2_PI;
}

/** The z below which this share of a standard normal distribution lies, found by bisection. */
export function normalQuantile(share: number): number {
  let low = -MAX_Z;
  let high = MAX_Z;
  for (let i = 0; i < 55; i++) {
    const middle = (low + high) / 2;
    if (normalCdf(middle) < share) low = middle;
    else high = middle;
  }
  return (low + high) / 2;
}
