import type { Stream } from '../../engine/index.js';

/** Exchanges that are tried to spread the points, by point; fewer where there are many, as each looks at all points. */
const EXCHANGES = 50;
const MAX_COMPARISONS = 2e7;

/**
 * Points that fill a space evenly: with n points, each n-th part of each dimension has exactly one of them, and points keep
 * their distance from each other.
 *
 * Source: McKay, Beckman and Conover, Technometrics 21(2), 1979, for the sample. Morris and Mitchell, Journal of Statistical
 * Planning and Inference 43(3), 1995, for the measure of how well it fills the space; here it is improved by random exchanges.
 *
 * @param points at least one
 * @returns for each point its place in each dimension, 0 <= place < 1
 */
export function latinHypercube(
  { points, dimensions }: { readonly points: number; readonly dimensions: number },
  draws: Stream,
): readonly (readonly number[])[] {
  const numbers = Array.from({ length: points }, (_, i) => i);
  // By dimension: which part each point is in.
  const parts = Array.from({ length: dimensions }, () => draws.shuffled(numbers));
  if (dimensions > 1 && points > 2) spread(parts, draws);
  return numbers.map((point) => parts.map((dimension) => (dimension[point]! + draws.uniform()) / points));
}

/** Exchanges the places of two points in one dimension wherever all points then keep more distance. */
function spread(parts: readonly number[][], draws: Stream): void {
  const points = parts[0]!.length;
  const exchanges = Math.min(EXCHANGES * points, Math.floor(MAX_COMPARISONS / points));
  /** Grows steeply as other points come closer to these two. */
  const crowding = (a: number, b: number): number => {
    let sum = 0;
    for (let other = 0; other < points; other++) {
      if (other === a || other === b) continue;
      let toA = 0;
      let toB = 0;
      for (const dimension of parts) {
        const place = dimension[other]!;
        toA += (place - dimension[a]!) * (place - dimension[a]!);
        toB += (place - dimension[b]!) * (place - dimension[b]!);
      }
      sum += 1 / (toA * toA * toA) + 1 / (toB * toB * toB);
    }
    return sum;
  };
  for (let i = 0; i < exchanges; i++) {
    const dimension = draws.pickFrom(parts);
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
