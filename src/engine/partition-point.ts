/** How many items of a sorted list come first, namely those for which `isBefore` holds: a binary search. */
export function partitionPoint<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  return partitionPointOf(items.length, (index) => isBefore(items[index]!));
}

/** The first index in 0 .. `length` - 1 for which `isBefore` is false, or `length` if there is none. */
export function partitionPointOf(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
