/**
 * Student's t distribution for whole degrees of freedom, from + - * / and sqrt alone, so that intervals are the same bytes in every
 * engine. Libraries were tried: jstat uses Math.log, which differs between engines, and @stdlib's quantile needs 236 packages,
 * which take longer to load than a short sweep takes.
 */

/** Probability that |T| exceeds t by chance. Source: Abramowitz and Stegun, 26.7.3 and 26.7.4. @param degrees whole, >= 1 */
export function studentTTail(t: number, degrees: number): number {
  const ratio = Math.abs(t) / Math.sqrt(degrees);
  if (!Number.isFinite(ratio)) return 0;
  // cos² and sin of atan(ratio).
  const cosSquare = 1 / (1 + ratio * ratio);
  const sin = ratio * Math.sqrt(cosSquare);
  const isOdd = degrees % 2 === 1;
  let term = isOdd ? Math.sqrt(cosSquare) : 1;
  let sum = degrees === 1 ? 0 : term;
  for (let i = isOdd ? 3 : 2; i < degrees; i += 2) {
    term *= (cosSquare * (i - 1)) / i;
    sum += term;
  }
  const within = isOdd ? (arctan(ratio) + sin * sum) / (Math.PI / 2) : sin * sum;
  return Math.min(1, Math.max(0, 1 - within));
}

/** The t that |T| exceeds with this probability. @param error 1e-9..1 @param degrees whole, >= 1 */
export function studentTQuantile(error: number, degrees: number): number {
  let low = 0;
  let high = 1;
  while (studentTTail(high, degrees) > error) high *= 2;
  for (let i = 0; i < 60; i++) {
    const middle = (low + high) / 2;
    if (studentTTail(middle, degrees) > error) low = middle;
    else high = middle;
  }
  return high;
}

function arctan(x: number): number {
  // Halving the angle four times makes it so small that a short series will do.
  let reduced = x;
  for (let i = 0; i < 4; i++) reduced /= 1 + Math.sqrt(1 + reduced * reduced);
  const square = reduced * reduced;
  let sum = 0;
  for (let n = 15; n >= 1; n -= 2) sum = 1 / n - square * sum;
  return 16 * reduced * sum;
}
