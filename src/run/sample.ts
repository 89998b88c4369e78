/** New values are counted in a map. When it has this many, they move into the sorted arrays, which take less memory. */
const MAX_FRESH = 16_384;

/**
 * A sample with its exact quantiles, in memory that grows with the number of different values, not of observations.
 *
 * Latencies are whole microseconds: an hour of a busy cluster has millions of them, but only some thousand different ones.
 */
export class Sample {
  count = 0;
  sum = 0;
  /** How often each value was observed since the last `merge`. */
  private readonly fresh = new Map<number, { count: number }>();
  /** Ascending, each once. */
  private values = new Float64Array(0);
  /** How many observations are up to `values[i]`. */
  private upTo = new Float64Array(0);

  add(value: number): void {
    const { fresh } = this;
    const seen = fresh.get(value);
    if (seen !== undefined) seen.count++;
    else if (fresh.set(value, { count: 1 }).size === MAX_FRESH) this.merge();
    this.count++;
    this.sum += value;
  }

  /** Another sample, which has these values too. */
  plus(values: readonly number[]): Sample {
    this.merge();
    const both = new Sample();
    // The sorted arrays are replaced, never changed, so they can be shared.
    both.values = this.values;
    both.upTo = this.upTo;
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
    const value = this.ordered(below);
    const above = this.ordered(Math.min(below + 1, this.count - 1));
    return value + (above - value) * (at - below);
  }

  /** The value at this place of all observations in ascending order, from 0. */
  private ordered(place: number): number {
    if (place < 0) return 0;
    let low = 0;
    let high = this.upTo.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.upTo[middle]! > place) high = middle;
      else low = middle + 1;
    }
    return this.values[low]!;
  }

  private merge(): void {
    const { fresh, values, upTo } = this;
    if (fresh.size === 0) return;
    const sorted = Float64Array.from(fresh.keys()).sort();
    const merged = new Float64Array(values.length + sorted.length);
    const mergedUpTo = new Float64Array(merged.length);
    let length = 0;
    let old = 0;
    let next = 0;
    let freshUpTo = 0;
    while (old < values.length || next < sorted.length) {
      const value = next === sorted.length || values[old]! <= sorted[next]! ? values[old]! : sorted[next]!;
      if (values[old] === value) old++;
      if (sorted[next] === value) freshUpTo += fresh.get(sorted[next++]!)!.count;
      merged[length] = value;
      mergedUpTo[length++] = (old === 0 ? 0 : upTo[old - 1]!) + freshUpTo;
    }
    this.values = merged.slice(0, length);
    this.upTo = mergedUpTo.slice(0, length);
    fresh.clear();
  }
}
