import { violated } from '../../engine/index.ts';
import { encodedBytes } from './entry-size.ts';
import type { Entry } from './types.ts';

/**
 * Consecutive entries [offset, end). The window grows at the end and can be cut at both ends.
 *
 * Dropping from the front moves the offset and copies only when half the array is dead, so compaction has a constant cost per
 * entry. Slices are copies (of references), so that a Ready or a message stays as it was handed out.
 */
export class EntryWindow {
  /** Index of the first entry, or of the next one if there is none. */
  offset: number;
  /** Index of the next entry. */
  end: number;
  private items: Entry[] = [];
  /** Index of the entry in `items[0]`, which may have been dropped. */
  private base: number;

  constructor(offset: number) {
    this.offset = offset;
    this.end = offset;
    this.base = offset;
  }

  get length(): number {
    return this.end - this.offset;
  }

  /** The entry at `index`, which must lie in [offset, end). */
  at(index: number): Entry {
    return this.items[index - this.base]!;
  }

  /** Appends an entry, which must directly follow the last one. */
  push(entry: Entry): void {
    if (entry.index !== this.end) this.refuse('an entry leaves a gap in the log', entry.index);
    this.items.push(entry);
    this.end++;
  }

  truncateFrom(index: number): void {
    if (index >= this.end) return;
    this.end = Math.max(index, this.offset);
    this.items.length = this.end - this.base;
  }

  /** Drops the entries up to and including `index`. */
  dropThrough(index: number): void {
    if (index < this.offset) return;
    this.offset = Math.min(index + 1, this.end);
    const dead = this.offset - this.base;
    if (dead >= 64 && dead >= this.length) {
      this.items = this.items.slice(dead);
      this.base = this.offset;
    }
  }

  /** Empties the window; the next entry is `offset`. */
  restart(offset: number): void {
    this.items = [];
    this.offset = offset;
    this.end = offset;
    this.base = offset;
  }

  /**
   * The entries in [lo, hi) as a new array: always the first, and more while their encoded sizes stay within `maxBytes`.
   * [lo, hi) must lie within [offset, end).
   */
  slice(lo: number, hi: number, maxBytes: number): Entry[] {
    if (lo < this.offset || hi > this.end || lo > hi) this.refuse('a slice reaches out of the log', lo, hi);
    return hi - lo === 1 ? [this.at(lo)] : this.take(lo - this.base, hi - lo, maxBytes);
  }

  private take(from: number, count: number, maxBytes: number): Entry[] {
    if (count === 0) return [];
    if (maxBytes === Number.POSITIVE_INFINITY) return this.items.slice(from, from + count);
    let bytes = encodedBytes(this.items[from]!);
    let taken = 1;
    while (taken < count) {
      bytes += encodedBytes(this.items[from + taken]!);
      if (bytes > maxBytes) break;
      taken++;
    }
    return this.items.slice(from, from + taken);
  }

  private refuse(reason: string, index: number, hi?: number): never {
    violated(reason, hi === undefined ? { index, end: this.end } : { index, hi, offset: this.offset, end: this.end });
  }
}
