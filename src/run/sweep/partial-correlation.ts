/*
 * Partial rank correlation: how closely a result follows one setting, once the other settings are accounted for. It is the usual measure
 * of sensitivity for Latin hypercube samples. explain/report/sample-ranking.ts calls it.
 *
 * Plain rank correlation would not do. If one setting dominates, it is noise for all others, and their order is chance.
 *
 * Source: Marino, Hogue, Ray and Kirschner, A methodology for performing global uncertainty and sensitivity analysis in systems biology,
 * Journal of Theoretical Biology 254(1), 2008.
 */

import { mean, sum } from 'd3-array';
import { partitionPoint } from '../../engine/index.js';
import { studentTTail } from './student-t.js';

/** One number per sample. */
type Column = readonly number[];

export interface PartialCorrelation {
  /** -1..1. */
  readonly value: number;
  /** The probability of a value this far from 0 if the result does not depend on the setting. */
  readonly pValue: number;
}

/** @returns undefined if the samples are too few, or if the other settings determine this one or the result completely */
export function partialRankCorrelation(
  result: Column,
  setting: Column,
  others: readonly Column[],
): PartialCorrelation | undefined {
  // Gram-Schmidt: each direction is what the earlier ones leave unexplained of another setting.
  const directions: Column[] = [];
  for (const other of others) {
    const direction = unexplained(other, directions);
    if (direction !== undefined) directions.push(direction);
  }

  const [a, b] = [unexplained(result, directions), unexplained(setting, directions)];
  const degrees = result.length - 2 - directions.length;
  if (a === undefined || b === undefined || degrees < 1) return undefined;
  const value = Math.max(-1, Math.min(1, dot(a, b)));
  return { value, pValue: studentTTail(value * Math.sqrt(degrees / (1 - value * value)), degrees) };
}

/**
 * What a linear regression leaves of a column's ranks, scaled to a length of 1.
 *
 * @param directions of length 1, and at right angles to each other
 * @returns undefined if it leaves only rounding errors
 */
function unexplained(column: Column, directions: readonly Column[]): Column | undefined {
  const ranks = ranksOf(column);
  const centre = mean(ranks)!;
  let rest = ranks.map((rank) => rank - centre);
  for (const direction of directions) {
    const along = dot(rest, direction);
    rest = rest.map((value, i) => value - along * direction[i]!);
  }
  const length = Math.sqrt(dot(rest, rest));
  return length < 1e-6 ? undefined : rest.map((value) => value / length);
}

function dot(a: Column, b: Column): number {
  return sum(a, (value, i) => value * b[i]!);
}

/** The place of each value among all; equal values share theirs. */
function ranksOf(values: Column): Column {
  const sorted = values.toSorted((a, b) => a - b);
  return values.map(
    (value) => (partitionPoint(sorted, (each) => each < value) + partitionPoint(sorted, (each) => each <= value)) / 2,
  );
}
