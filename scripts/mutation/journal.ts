// The *journal* has one row for each mechanical change of the last full measurement, with the outcome of its search.

import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Mutation } from './sample.ts';

/** Relative to the repository's root. */
export const JOURNAL = 'results/check-power/mutations.jsonl';

/** How the search for one change has ended. `level` and `run` say where it met a violation. */
export interface SearchOutcome {
  readonly result: 'found' | 'survived' | 'crashed';
  readonly level?: string;
  readonly run?: number;
  readonly property?: string;
}

export type JournalRow = Omit<Mutation, 'code'> & SearchOutcome;

export function journalRows(): JournalRow[] {
  const path = fileURLToPath(new URL(`../../${JOURNAL}`, import.meta.url));
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return lines.filter((line) => line.trim() !== '').map((line) => JSON.parse(line));
}
