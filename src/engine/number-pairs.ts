/** A first-in, first-out queue of pairs of numbers, such as a time and a size, that allocates only when it grows. */
export class NumberPairs {
  /** The pairs, one after another, in a ring whose length is a power of two. */
  private ring = new Float64Array(8);
  /** The last index of the ring, to wrap indexes with `&`. */
  private mask = 7;
  /** Index of the first pair. */
  private head = 0;
  private count = 0;

  get length(): number {
    return this.count;
  }

  push(first: number, second: number): void {
    if (this.count * 2 > this.mask) this.grow();
    const index = (this.head + 2 * this.count) & this.mask;
    this.ring[index] = first;
    this.ring[index + 1] = second;
    this.count++;
  }

  /** Removes the oldest pair; there must be one. */
  shift(): void {
    this.head = (this.head + 2) & this.mask;
    this.count--;
  }

  /** @param position 0 (the oldest) .. length - 1 */
  firstAt(position: number): number {
    return this.ring[(this.head + 2 * position) & this.mask]!;
  }

  secondAt(position: number): number {
    return this.ring[((this.head + 2 * position) & this.mask) + 1]!;
  }

  set(position: number, first: number, second: number): void {
    const index = (this.head + 2 * position) & this.mask;
    this.ring[index] = first;
    this.ring[index + 1] = second;
  }

  clear(): void {
    this.count = 0;
  }

  private grow(): void {
    const { ring, head } = this;
    const larger = new Float64Array(ring.length * 2);
    larger.set(ring.subarray(head));
    larger.set(ring.subarray(0, head), ring.length - head);
    this.ring = larger;
    this.mask = larger.length - 1;
    this.head = 0;
  }
}
