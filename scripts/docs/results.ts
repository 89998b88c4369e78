// Reads results/ for the generated blocks, and writes their tables.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'csv-parse/sync';

const RESULTS = fileURLToPath(new URL('../../results/', import.meta.url));

export const readJson = (path) => JSON.parse(readFileSync(RESULTS + path, 'utf8'));

/** The version of etcdsim that made a folder of results/. */
export const versionOf = (folder) => readJson(`${folder}/manifest.json`).version;

const tables = new Map();

/** One object per row, with the heading's names as keys and text as values. Each file is read once. */
export function readCsv(path) {
  if (!tables.has(path)) tables.set(path, parse(readFileSync(RESULTS + path), { columns: true }));
  return tables.get(path);
}

/** A Markdown table. @param rows lists of cells, as many as the heading has */
export function markdownTable(heading, rows) {
  const line = (cells) => `| ${cells.join(' | ')} |`;
  return [line(heading), `|${'---|'.repeat(heading.length)}`, ...rows.map(line)].join('\n');
}

/** `+3.1 %`, from a ratio. */
export function signedPercent(ratio, decimals = 1) {
  return `${ratio < 0 ? '-' : '+'}${Math.abs(ratio * 100).toFixed(decimals)} %`;
}
