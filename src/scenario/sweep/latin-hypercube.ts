import type { Stream } from '../../engine/index.ts';

/** Random swaps that are tried to spread the points. Each looks at all points, so `MAX_COMPARISONS` caps the total. */
const SWAPS_PER_POINT = 50;
const MAX_COMPARISONS = 2e7;

/**
 * Points that fill a space evenly: with n points, each n-th part of each dimension has exactly one of them, and points keep
 * their distance from each other.
 *
 * Source: McKay, Beckman and Conover, Technometrics 21(2), 1979, for the sample. Morris and Mitchell, Journal of Statistical
 * Planning and Inference 43(3), 1995, for the measure of how well it fills the space; here it is improved by random exchanges.
 *
 * @param points at least one
 * @returns for each point its coordinate in each dimension, in [0, 1)
 */
export function latinHypercube(
  { points, dimensions }: { readonly points: number; readonly dimensions: number },
  draws: Stream,
): readonly (readonly number[])[] {
  const numbers = Array.from({ length: points }, (_, i) => i);
  // By dimension: which of the n equal intervals each point is in.
  const strata = Array.from({ length: dimensions }, () => draws.shuffled(numbers));
  if (dimensions > 1 && points > 2) spread(strata, draws);
  return numbers.map((point) => strata.map((dimension) => (dimension[point]! + draws.uniform()) / points));
}

/** Swaps the strata of two random points in one dimension, and keeps each swap that reduces their crowding. */
function spread(strata: readonly number[][], draws: Stream): void {
  const points = strata[0]!.length;
  const swaps = Math.min(SWAPS_PER_POINT * points, Math.floor(MAX_COMPARISONS / points));
  /** The sum of 1 / distance^6 from the points `a` and `b` to all other points. */
  const crowding = (a: number, b: number): number => {
    let sum = 0;
    for (let other = 0; other < points; other++) {
      if (other === a || other === b) continue;
      let squaredToA = 0;
      let squaredToB = 0;
      for (const dimension of strata) {
        const stratum = dimension[other]!;
        squaredToA += (stratum - dimension[a]!) * (stratum - dimension[a]!);
        squaredToB += (stratum - dimension[b]!) * (stratum - dimension[b]!);
      }
      sum += 1 / (squaredToA * squaredToA * squaredToA) + 1 / (squaredToB * squaredToB * squaredToB);
    }
    return sum;
  };
  for (let i = 0; i < swaps; i++) {
    const dimension = draws.pickFrom(strata);
    const a = draws.below(points);
    const b = draws.below(points);
    if (a === b) continue;
    const before = crowding(a, b);
    const [stratumOfA, stratumOfB] = [dimension[a]!, dimension[b]!];
    dimension[a] = stratumOfB;
    dimension[b] = stratumOfA;
    if (crowding(a, b) < before) continue;
    dimension[a] = stratumOfA;
    dimension[b] = stratumOfB;
  }
}
