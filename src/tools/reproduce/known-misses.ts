import type { ReproduceRow } from '../../run/result.js';
import { yamlData } from './measurements.js';

/** Rows of one suite that are outside their tolerance for the same reason. */
export interface KnownMisses {
  readonly suite: string;
  /** What is off, and why as far as that is known. The terminal, docs/reference/accuracy.md and the playground show it. */
  readonly cause: string;
  /** The simulated value of each row, by its name and the values of its cell. A row that gets worse than this fails. */
  readonly expected: Readonly<Record<string, number>>;
}

/** Those that matter most for decisions come first. */
export const knownMisses = yamlData<readonly KnownMisses[]>('known-misses');

type Row = Pick<ReproduceRow, 'suite' | 'name' | 'cell'>;

const keyOf = ({ name, cell }: Row): string => [name, ...Object.values(cell)].join(', ');

/** The known misses that a row is one of; undefined if it is none. */
export function missesWith(row: Row): KnownMisses | undefined {
  return knownMisses().find(({ suite, expected }) => suite === row.suite && Object.hasOwn(expected, keyOf(row)));
}

export function expectedOf(row: Row): number | undefined {
  return missesWith(row)?.expected[keyOf(row)];
}
