/** New observations are buffered. From this many on, they are merged into the sorted arrays, which hold each value once. */
const MIN_BATCH = 1024;

/**
 * A sample with its exact quantiles, in memory that grows with the number of different values, not of observations.
 *
 * Latencies are whole microseconds: an hour of a busy cluster has millions of them, but only some thousand different ones.
 */
export class Sample {
  count = 0;
  sum = 0;
  /** The observations since the last `merge`. */
  private buffered: number[] = [];
  /** The distinct values, in ascending order. */
  private values = new Float64Array(0);
  /** How many observations are less than or equal to `values[i]`. */
  private cumulativeCounts = new Float64Array(0);

  add(value: number): void {
    // Adding 0 turns -0 into 0.
    if (this.buffered.push(value + 0) >= Math.max(MIN_BATCH, this.values.length)) this.merge();
    this.count++;
    this.sum += value;
  }

  /** A copy of this sample with further observations. */
  plus(values: readonly number[]): Sample {
    this.merge();
    const both = new Sample();
    // The sorted arrays are replaced, never changed, so they can be shared.
    both.values = this.values;
    both.cumulativeCounts = this.cumulativeCounts;
    both.count = this.count;
    both.sum = this.sum;
    for (const value of values) both.add(value);
    return both;
  }

  get mean(): number {
    return this.sum / this.count;
  }

  /**
   * With linear interpolation between order statistics (R's type 7).
   *
   * @param q 0..1
   * @param zeros further observations of 0, for a sample without negative values
   */
  quantile(q: number, zeros = 0): number {
    this.merge();
    const at = (this.count + zeros - 1) * q - zeros;
    const below = Math.floor(at);
    const value = this.valueAtRank(below);
    const above = this.valueAtRank(Math.min(below + 1, this.count - 1));
    return value + (above - value) * (at - below);
  }

  /** The value at this rank among all observations in ascending order, from 0. */
  private valueAtRank(rank: number): number {
    if (rank < 0) return 0;
    let low = 0;
    let high = this.cumulativeCounts.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.cumulativeCounts[middle]! > rank) high = middle;
      else low = middle + 1;
    }
    return this.values[low]!;
  }

  private merge(): void {
    const { buffered, values, cumulativeCounts } = this;
    if (buffered.length === 0) return;
    const sorted = new Float64Array(buffered).sort();
    const merged = new Float64Array(values.length + sorted.length);
    const mergedCounts = new Float64Array(merged.length);
    let length = 0;
    let old = 0;
    let next = 0;
    while (old < values.length || next < sorted.length) {
      const value = next === sorted.length || values[old]! <= sorted[next]! ? values[old]! : sorted[next]!;
      if (values[old] === value) old++;
      while (sorted[next] === value) next++;
      merged[length] = value;
      mergedCounts[length++] = (old === 0 ? 0 : cumulativeCounts[old - 1]!) + next;
    }
    this.values = merged.slice(0, length);
    this.cumulativeCounts = mergedCounts.slice(0, length);
    this.buffered = [];
  }
}
