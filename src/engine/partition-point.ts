/** How many items of a sorted list come first, namely those for which `isBefore` holds: a binary search. */
export function partitionPoint<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  return partitionPointOf(items.length, (place) => isBefore(items[place]!));
}

/** The same for the numbers from 0 to `length` - 1. */
export function partitionPointOf(length: number, isBefore: (place: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
