/* Lets a test of a few drawn cases be run on more of them, with `DRAWN_CASES=1..20`, and keep its numbers in the file `DRAWN_TABLE`. */

import { appendFileSync } from 'node:fs';

/** The seeds of the cases. @param usual a range such as `1..3` */
export function drawnCases(usual: string): readonly number[] {
  const [first, last] = (process.env['DRAWN_CASES'] ?? usual).split('..').map(Number) as [number, number];
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

export function recordCase(line: string): void {
  const table = process.env['DRAWN_TABLE'];
  if (table !== undefined) appendFileSync(table, `${line}\n`);
}
