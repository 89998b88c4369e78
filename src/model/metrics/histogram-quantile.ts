export interface CumulativeBucket {
  /** Infinity for the last bucket. */
  readonly upperBound: number;
  /** How many observations are at most the upper bound. */
  readonly cumulativeCount: number;
}

/**
 * As Prometheus's histogram_quantile: linear within a bucket, and the highest finite bound for all that lies above it.
 *
 * @returns the quantile in the unit of the bounds; undefined without observations
 */
export function histogramQuantile(quantile: number, buckets: readonly CumulativeBucket[]): number | undefined {
  const rank = quantile * (buckets.at(-1)?.cumulativeCount ?? 0);
  if (rank === 0) return undefined;
  const index = buckets.findIndex(({ cumulativeCount }) => cumulativeCount >= rank);
  const { upperBound: lowerBound = 0, cumulativeCount: below = 0 } = buckets[index - 1] ?? {};
  const { upperBound, cumulativeCount } = buckets[index]!;
  if (upperBound === Number.POSITIVE_INFINITY) return lowerBound;
  return lowerBound + ((upperBound - lowerBound) * (rank - below)) / (cumulativeCount - below);
}
