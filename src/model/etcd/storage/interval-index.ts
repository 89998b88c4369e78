import { partitionPoint } from '../../../engine/index.ts';
import type { KeyRange } from './key-range.ts';

export interface KeyInterval {
  readonly range: KeyRange;
  /** Unique. Intervals are returned in this order. */
  readonly sequence: number;
}

const NO_INTERVALS: readonly never[] = [];

/**
 * Finds all intervals that contain a key, with one binary search.
 *
 * The starts and ends of all intervals divide the keys into segments, and all keys of a segment are in the same
 * intervals. The segments are computed at the first lookup after a change, since watchers change rarely and events are
 * frequent.
 */
export class IntervalIndex<T extends KeyInterval> {
  private readonly intervals = new Set<T>();
  /** Segment i begins at boundaries[i] and goes up to the next boundary. */
  private boundaries: string[] = [];
  private segments: T[][] = [];
  private stale = false;

  get size(): number {
    return this.intervals.size;
  }

  add(interval: T): void {
    this.intervals.add(interval);
    this.stale = true;
  }

  delete(interval: T): void {
    if (this.intervals.delete(interval)) this.stale = true;
  }

  /** The intervals that contain `key`, in order. The result is valid until the next change. */
  containing(key: string): readonly T[] {
    if (this.stale) this.rebuildSegments();
    return this.segments[partitionPoint(this.boundaries, (boundary) => boundary <= key) - 1] ?? NO_INTERVALS;
  }

  private rebuildSegments(): void {
    this.stale = false;
    const intervals = [...this.intervals].sort((a, b) => a.sequence - b.sequence);
    const boundaries = new Set<string>();
    for (const { range } of intervals) {
      boundaries.add(range.start);
      if (range.end !== undefined) boundaries.add(range.end);
    }
    this.boundaries = [...boundaries].sort();
    const segmentAt = new Map(this.boundaries.map((boundary, i) => [boundary, i]));
    this.segments = this.boundaries.map(() => []);
    for (const interval of intervals) {
      const { start, end } = interval.range;
      const stop = end === undefined ? this.segments.length : segmentAt.get(end)!;
      for (let i = segmentAt.get(start)!; i < stop; i++) this.segments[i]!.push(interval);
    }
  }
}
