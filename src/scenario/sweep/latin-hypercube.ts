import type { Stream } from '../../engine/index.js';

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

/** Exchanges the places of two points in one dimension wherever all points then keep more distance. */
function spread(strata: readonly number[][], draws: Stream): void {
  const points = strata[0]!.length;
  const swaps = Math.min(SWAPS_PER_POINT * points, Math.floor(MAX_COMPARISONS / points));
  /** Grows steeply as other points come closer to these two. */
  const crowding = (a: number, b: number): number => {
    let sum = 0;
    for (let other = 0; other < points; other++) {
      if (other === a || other === b) continue;
      let squaredToA = 0;
      let squaredToB = 0;
      for (const dimension of strata) {
        const place = dimension[other]!;
        squaredToA += (place - dimension[a]!) * (place - dimension[a]!);
        squaredToB += (place - dimension[b]!) * (place - dimension[b]!);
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
    const [placeOfA, placeOfB] = [dimension[a]!, dimension[b]!];
    dimension[a] = placeOfB;
    dimension[b] = placeOfA;
    if (crowding(a, b) < before) continue;
    dimension[a] = placeOfA;
    dimension[b] = placeOfB;
  }
}
