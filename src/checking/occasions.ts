/** By property: how often a run exercised it, so that it could have failed. With a count of 0, it was not tested. */
export type Occasions = Record<string, number>;

export function countOccasions(occasions: Occasions, property: string, count = 1): void {
  occasions[property] = (occasions[property] ?? 0) + count;
}
