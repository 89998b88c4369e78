/*
 * Partial rank correlation: how closely a result follows one setting, once the other settings are accounted for. It is the usual measure
 * of sensitivity for Latin hypercube samples. explain/sweep/sample-ranking.ts calls it.
 *
 * Plain rank correlation would not do. If one setting dominates, it is noise for all others, and their order is chance.
 *
 * Source: Marino, Hogue, Ray and Kirschner, A methodology for performing global uncertainty and sensitivity analysis in systems biology,
 * Journal of Theoretical Biology 254(1), 2008.
 */

import { mean, sum } from 'd3-array';
import { partitionPoint } from '../../engine/index.ts';
import { studentTTail } from '../../run/statistics/student-t.ts';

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
  // Build an orthonormal basis of the other settings' ranks (Gram-Schmidt).
  const basis: Column[] = [];
  for (const other of others) {
    const direction = unitResidual(other, basis);
    if (direction !== undefined) basis.push(direction);
  }

  const [a, b] = [unitResidual(result, basis), unitResidual(setting, basis)];
  const degrees = result.length - 2 - basis.length;
  if (a === undefined || b === undefined || degrees < 1) return undefined;
  const value = Math.max(-1, Math.min(1, dot(a, b)));
  return { value, pValue: studentTTail(value * Math.sqrt(degrees / (1 - value * value)), degrees) };
}

/**
 * The residual of a linear regression of a column's ranks on `basis`, scaled to a length of 1.
 *
 * @param basis orthonormal vectors
 * @returns undefined if the residual is only rounding error
 */
function unitResidual(column: Column, basis: readonly Column[]): Column | undefined {
  const ranks = ranksOf(column);
  const centre = mean(ranks)!;
  let rest = ranks.map((rank) => rank - centre);
  for (const direction of basis) {
    const along = dot(rest, direction);
    rest = rest.map((value, i) => value - along * direction[i]!);
  }
  const length = Math.sqrt(dot(rest, rest));
  return length < 1e-6 ? undefined : rest.map((value) => value / length);
}

function dot(a: Column, b: Column): number {
  return sum(a, (value, i) => value * b[i]!);
}

/** The rank of each value. Ties get their average rank. */
function ranksOf(values: Column): Column {
  const sorted = values.toSorted((a, b) => a - b);
  return values.map(
    (value) => (partitionPoint(sorted, (each) => each < value) + partitionPoint(sorted, (each) => each <= value)) / 2,
  );
}
