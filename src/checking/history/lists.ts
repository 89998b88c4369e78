/** Adds a value to the list that the map holds for its key. */
export function addTo<Key, Value>(groups: Map<Key, Value[]>, key: Key, value: Value): void {
  groups.getOrInsert(key, []).push(value);
}

/** Counts the leading elements that meet the condition, by binary search. No later element may meet it. */
export function countWhile<T>(sorted: readonly T[], condition: (element: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (condition(sorted[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
