const NOT_FOUND = -1;

/**
 * A map from whole numbers to short-lived items, such as the calls or proposals in flight by their ids.
 *
 * A Map would do the same, but it replaces its table after every few deletions, and V8 links the old table to the new one. Once
 * an old table has reached the old generation, every later table survives minor garbage collections with all its entries.
 * This hash table is updated in place, with linear probing: an item is in its *home slot* (its number modulo the table's
 * length), or in the next free slot.
 */
export class ByNumber<T> {
  size = 0;
  /** `numbers` and `items` have the same length, a power of two. A slot without an item is free, whatever its number. */
  private numbers: number[] = new Array<number>(8).fill(0);
  private items: (T | undefined)[] = new Array<T | undefined>(8).fill(undefined);
  /**
   * No item is further than this from its home slot. Consecutive numbers fill adjacent slots, so without this bound a search
   * would scan all of them.
   */
  private maxDistance = 0;

  /** @param number a whole number that is not in use */
  add(number: number, item: T): void {
    if (2 * this.size === this.items.length) this.grow();
    this.put(number, item);
    this.size++;
  }

  get(number: number): T | undefined {
    const slot = this.slotOf(number);
    return slot === NOT_FOUND ? undefined : this.items[slot];
  }

  /** Removes an item and returns it; undefined if there is none. */
  take(number: number): T | undefined {
    const { numbers, items, maxDistance } = this;
    const mask = items.length - 1;
    let free = this.slotOf(number);
    if (free === NOT_FOUND) return undefined;
    const item = items[free];
    // Shift later items back into the gap, since a search ends at the first free slot.
    for (let slot = (free + 1) & mask; items[slot] !== undefined; slot = (slot + 1) & mask) {
      const distance = (slot - free) & mask;
      if (distance > maxDistance) break;
      // An item must not move to a slot before its home slot.
      const homeSlot = numbers[slot]! & mask;
      if (((slot - homeSlot) & mask) < distance) continue;
      numbers[free] = numbers[slot]!;
      items[free] = items[slot];
      free = slot;
    }
    items[free] = undefined;
    if (--this.size === 0) this.maxDistance = 0;
    return item;
  }

  /** Removes all items and returns them in the order of their numbers. */
  drain(): T[] {
    const numbers = this.numbers.filter((_, slot) => this.items[slot] !== undefined);
    return numbers.sort((a, b) => a - b).map((number) => this.take(number)!);
  }

  private slotOf(number: number): number {
    const { numbers, items } = this;
    const mask = items.length - 1;
    for (let distance = 0; distance <= this.maxDistance; distance++) {
      const slot = (number + distance) & mask;
      if (items[slot] === undefined) break;
      if (numbers[slot] === number) return slot;
    }
    return NOT_FOUND;
  }

  private put(number: number, item: T): void {
    const mask = this.items.length - 1;
    let distance = 0;
    while (this.items[(number + distance) & mask] !== undefined) distance++;
    this.maxDistance = Math.max(this.maxDistance, distance);
    const slot = (number + distance) & mask;
    this.numbers[slot] = number;
    this.items[slot] = item;
  }

  private grow(): void {
    const { numbers, items } = this;
    this.numbers = new Array<number>(2 * items.length).fill(0);
    this.items = new Array<T | undefined>(2 * items.length).fill(undefined);
    this.maxDistance = 0;
    items.forEach((item, slot) => {
      if (item !== undefined) this.put(numbers[slot]!, item);
    });
  }
}
