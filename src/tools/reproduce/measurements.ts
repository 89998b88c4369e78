/* Reads the measurements of real clusters that are included in the package. */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'csv-parse/sync';
import { parse as parseYaml } from 'yaml';

/** The folder with the CSV tables. Its relative path is the same from src/ and from dist/. */
const TABLES = fileURLToPath(new URL('../../../scenarios/reproduce/measured/', import.meta.url));

/** The folder with the project's raw measurements. */
export const RAW_MEASUREMENTS = fileURLToPath(new URL('../../../measurements/', import.meta.url));

/** Reads NAME.csv as one object per row, keyed by the column names. Numbers are parsed, and empty cells are undefined. */
export function measurements<Row>(name: string, folder = TABLES): readonly Row[] {
  // The parser's own `cast` is slow, and every program that imports the library would wait for it.
  const [names, ...rows] = parse(readFileSync(`${folder}${name}.csv`));
  return rows.map((row) => Object.fromEntries(row.map((text, i) => [names![i], valueIn(text)])));
}

/** Returns a function that reads `measurements/NAME.yaml` on its first call. */
export function yamlData<Data>(name: string): () => Data {
  let data: Data | undefined;
  return () => (data ??= parseYaml(readFileSync(`${RAW_MEASUREMENTS}${name}.yaml`, 'utf8')) as Data);
}

function valueIn(text: string): string | number | undefined {
  if (text === '') return undefined;
  return Number.isNaN(Number(text)) ? text : Number(text);
}
