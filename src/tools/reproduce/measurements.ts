import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';

/** The path is the same from src/ and from dist/. */
const FOLDER = new URL('../../../scenarios/reproduce/measured/', import.meta.url);

/** Reads a table of measurements that ships: one object per row, with the heading's names. Empty cells are undefined. */
export function measurements<Row>(name: string): readonly Row[] {
  // The parser's own `cast` is slow, and every program that imports the library would wait for it.
  const [names, ...rows] = parse(readFileSync(new URL(`${name}.csv`, FOLDER)));
  return rows.map((row) => Object.fromEntries(row.map((text, i) => [names![i], valueIn(text)])));
}

function valueIn(text: string): string | number | undefined {
  if (text === '') return undefined;
  return Number.isNaN(Number(text)) ? text : Number(text);
}
