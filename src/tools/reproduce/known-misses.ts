/*
 * Reads measurements/known-misses.yaml. A *row* of `etcdsim reproduce` compares a measured value with the simulated one, under
 * the settings in its *cell*. A *known miss* is a row that is outside its tolerance for a documented reason.
 */

import type { ReproduceRow } from '../../run/result.ts';
import { yamlData } from './measurements.ts';

/** Rows of one suite that are outside their tolerance for the same reason. */
export interface KnownMisses {
  readonly suite: string;
  /** What is off, and why as far as that is known. Users read this text. */
  readonly cause: string;
  /** The documented simulated value of each row, by a key such as `latency, put, 256`. A row that gets clearly worse fails. */
  readonly expected: Readonly<Record<string, number>>;
}

/** Returns all groups of known misses, the most important first. */
export const knownMisses = yamlData<readonly KnownMisses[]>('known-misses');

type Row = Pick<ReproduceRow, 'suite' | 'name' | 'cell'>;

const keyOf = ({ name, cell }: Row): string => [name, ...Object.values(cell)].join(', ');

/** The group that lists a row; undefined if the row is not a known miss. */
export function findKnownMisses(row: Row): KnownMisses | undefined {
  return knownMisses().find(({ suite, expected }) => suite === row.suite && Object.hasOwn(expected, keyOf(row)));
}

/** The documented simulated value of a row; undefined if the row is not a known miss. */
export function expectedValueOf(row: Row): number | undefined {
  return findKnownMisses(row)?.expected[keyOf(row)];
}
