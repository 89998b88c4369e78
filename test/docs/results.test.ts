import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DuckDBInstance } from '@duckdb/node-api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { pathOf } from '../../scripts/optional-programs.ts';
import { inShell } from '../cli/invoke.ts';
import { spawnSync } from '../processes.ts';

/* Runs the commands and code examples in docs/guides/experiments.md, and checks the example rows there and in its reference page. */
// @module-tag bash

const read = (path: string): string => readFileSync(fileURLToPath(new URL(`../../${path}`, import.meta.url)), 'utf8');
const page = read('docs/guides/experiments.md')
  .split(/^## /m)
  .find((section) => section.startsWith('Results as data'))!;
const command = /^ {4}etcdsim sweep .*$/m.exec(page)![0];
const examples = (language: string): readonly string[] =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'gms'))].map(([, code]) => code!);
const example = (language: string): string => examples(language)[0]!;

let folder = '';
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  const { exitCode, stderr } = await inShell(command, { cwd: folder });
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function query(sql: string): Promise<readonly (readonly unknown[])[]> {
  const connection = await (await DuckDBInstance.create()).connect();
  await connection.run(`SET file_search_path = '${folder}'`);
  return (await connection.runAndReadAll(sql)).getRowsJS();
}

/** The example in each row of the table under a heading. */
function exampleRow(text: string, heading: string): readonly string[] {
  const section = text.split(`## ${heading}\n`)[1]!.split('\n##')[0]!;
  return [...section.matchAll(/^\| `.*?\| (.*?) \|/gm)].flatMap(([, example]) => example!.split(', '));
}

/** The rows of a file, with its numbers as the page rounds them. */
function rowsOf(file: string): readonly (readonly string[])[] {
  const lines = readFileSync(join(folder, file), 'utf8').trim().split('\n');
  return lines.map((line) => line.split(',').map((cell) => (/^\d+\.\d+$/.test(cell) ? Number(cell).toFixed(1) : cell)));
}

describe('docs/guides/experiments.md', () => {
  test('the example rows match the actual CSV output', { tags: 'long' }, async () => {
    expect(rowsOf('results/mine/runs.csv')).toContainEqual(
      exampleRow(page, 'The columns')
        .filter((cell) => !/^`(?!ms)/.test(cell))
        .map((cell) => cell.replaceAll('`', '')),
    );
    const { exitCode } = await inShell(`cd ${folder} && etcdsim run hello --out results/requests --requests`);
    expect(exitCode).toBe(0);
    const request = exampleRow(read('docs/reference/files.md'), 'Single requests');
    // The first request received a response.
    expect(rowsOf('results/requests/requests.csv')[1]).toEqual(request.with(-3, '').with(-1, ''));
  });

  test('the DuckDB query returns one row per delay and one column per balancer', async () => {
    const rows = (await query(example('sql'))) as readonly (readonly number[])[];
    expect(rows.map(([delay]) => delay)).toEqual([0, 15, 30]);
    for (const [, pickLeader, roundRobin] of rows) expect(pickLeader).toBeLessThan(roundRobin!);
  });

  test('DuckDB reads the same numbers from runs.csv and runs.parquet', async () => {
    const [csv, parquet] = ['csv', 'parquet'].map((ending) => `FROM 'results/mine/runs.${ending}'`);
    const [[count]] = (await query(`SELECT count(*)::INTEGER ${parquet}`)) as [[number]];
    expect(count).toBeGreaterThan(1000);
    expect(await query(`SELECT count(*)::INTEGER ${csv}`)).toEqual([[count]]);
    expect(await query(`(${csv}) EXCEPT ALL (${parquet})`)).toEqual([]);
  });

  test('the pandas example prints the same values as the DuckDB query', { tags: 'jupyter' }, async () => {
    const { stdout, stderr } = spawnSync(pathOf('jupyter')!, ['-c', example('python')], {
      cwd: folder,
      encoding: 'utf8',
    });
    expect(stderr).toBe('');
    const printed = stdout
      .trim()
      .split('\n')
      .slice(2)
      .map((line) => line.trim().split(/ +/).map(Number));
    const found = (await query(example('sql'))) as readonly (readonly number[])[];
    expect(printed).toEqual(found.map((row) => row.map((value) => expect.closeTo(value, 3))));
  });

  test('the matplotlib example writes a PDF', { tags: 'jupyter' }, () => {
    const { status, stderr } = spawnSync(pathOf('jupyter')!, ['-c', examples('python')[1]!], {
      cwd: folder,
      encoding: 'utf8',
    });
    expect([status, stderr]).toEqual([0, '']);
    expect(readFileSync(join(folder, 'puts.pdf'), 'latin1')).toMatch(/^%PDF/);
  });
});
