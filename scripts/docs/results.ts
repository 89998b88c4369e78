// Reads results/ for the generated blocks, and writes their tables.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'csv-parse/sync';

const RESULTS = fileURLToPath(new URL('../../results/', import.meta.url));

export const readJson = <Content>(path: string): Content => JSON.parse(readFileSync(RESULTS + path, 'utf8'));

/** The version of etcdsim that made a folder of results/. */
export const versionOf = (folder: string): string => readJson<{ version: string }>(`${folder}/manifest.json`).version;

/** A row of a CSV file, with the heading's names as keys. */
export type CsvRow<Column extends string> = Readonly<Record<Column, string>>;

export function readCsv<Column extends string>(path: string): CsvRow<Column>[] {
  return parse<CsvRow<Column>>(readFileSync(RESULTS + path), { columns: true });
}

type TableRow = readonly (string | number)[];

/** A Markdown table. @param rows lists of cells, as many as the heading has */
export function markdownTable(heading: readonly string[], rows: readonly TableRow[]): string {
  const line = (cells: TableRow): string => `| ${cells.join(' | ')} |`;
  return [line(heading), `|${'---|'.repeat(heading.length)}`, ...rows.map(line)].join('\n');
}

/** `+3.1 %`, from a ratio. */
export function signedPercent(ratio: number, decimals = 1): string {
  return `${ratio < 0 ? '-' : '+'}${Math.abs(ratio * 100).toFixed(decimals)} %`;
}
