const NOWHERE = -1;

/**
 * What is in flight, by number: calls without an answer, proposals that are not applied yet.
 *
 * A Map would do the same, but it replaces its table after every few deletions, and V8 links the old table to the new one. Once
 * an old table has reached the part of the heap that is rarely cleaned, every later table survives with everything that was in
 * it. This is a hash table that stays where it is: an item is at the place that its number stands for, or at the next free one.
 */
export class ByNumber<T> {
  size = 0;
  /** Both have the same length, a power of two. A place without an item is free, whatever its number. */
  private numbers: number[] = new Array<number>(8).fill(0);
  private items: (T | undefined)[] = new Array<T | undefined>(8).fill(undefined);
  /**
   * No item is further than this from its own place. Consecutive numbers lie side by side, each at its own place, so without it
   * every search would go through all of them.
   */
  private reach = 0;

  /** @param number a whole number that is not in use */
  add(number: number, item: T): void {
    if (2 * this.size === this.items.length) this.grow();
    this.put(number, item);
    this.size++;
  }

  get(number: number): T | undefined {
    const place = this.placeOf(number);
    return place === NOWHERE ? undefined : this.items[place];
  }

  /** Removes an item and returns it; undefined if there is none. */
  take(number: number): T | undefined {
    const { numbers, items, reach } = this;
    const last = items.length - 1;
    let free = this.placeOf(number);
    if (free === NOWHERE) return undefined;
    const item = items[free];
    for (let place = (free + 1) & last; items[place] !== undefined; place = (place + 1) & last) {
      const way = (place - free) & last;
      if (way > reach) break;
      // An item must not move to a place before its own.
      const ownPlace = numbers[place]! & last;
      if (((place - ownPlace) & last) < way) continue;
      numbers[free] = numbers[place]!;
      items[free] = items[place];
      free = place;
    }
    items[free] = undefined;
    if (--this.size === 0) this.reach = 0;
    return item;
  }

  /** Removes all items and returns them in the order of their numbers. */
  drain(): T[] {
    const numbers = this.numbers.filter((_, place) => this.items[place] !== undefined);
    return numbers.sort((a, b) => a - b).map((number) => this.take(number)!);
  }

  private placeOf(number: number): number {
    const { numbers, items } = this;
    const last = items.length - 1;
    for (let way = 0; way <= this.reach; way++) {
      const place = (number + way) & last;
      if (items[place] === undefined) break;
      if (numbers[place] === number) return place;
    }
    return NOWHERE;
  }

  private put(number: number, item: T): void {
    const last = this.items.length - 1;
    let way = 0;
    while (this.items[(number + way) & last] !== undefined) way++;
    this.reach = Math.max(this.reach, way);
    const place = (number + way) & last;
    this.numbers[place] = number;
    this.items[place] = item;
  }

  private grow(): void {
    const { numbers, items } = this;
    this.numbers = new Array<number>(2 * items.length).fill(0);
    this.items = new Array<T | undefined>(2 * items.length).fill(undefined);
    this.reach = 0;
    items.forEach((item, place) => {
      if (item !== undefined) this.put(numbers[place]!, item);
    });
  }
}
