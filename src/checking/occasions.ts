/** By property: how often it had something to judge, and so could have failed. */
export type Occasions = Record<string, number>;

export function countOccasions(occasions: Occasions, property: string, count = 1): void {
  occasions[property] = (occasions[property] ?? 0) + count;
}
