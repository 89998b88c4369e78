import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readJournal } from '../../../src/tools/sweep/read-journal.ts';
import { emptyFolder } from '../../cli/invoke.ts';

const SWEEP = new URL('../../released/0.1.0-b9bc0c0/stored/sweep/cells.jsonl', import.meta.url);
/** The scenario, and two results. */
const TEXT = readFileSync(SWEEP, 'utf8').split('\n').slice(0, 3).join('\n');

function read(text: string) {
  const file = join(emptyFolder(), 'cells.jsonl');
  writeFileSync(file, text);
  return readJournal(file);
}

test.each([
  ['a last line without a line end', TEXT, [0, 1], []],
  ['half a last line', TEXT.slice(0, -1), [0], [3]],
  ['a non-numeric metric', `${TEXT.replace(/"value":[\d.]+/, '"value":"n/a"')}\n`, [1], [2]],
  ['a metric without a value', `${TEXT.replace(/"value":[\d.]+/, '"value":null')}\n`, [1], [2]],
  ['a result without metrics', `${TEXT.replace(/"metrics":/, '"others":')}\n`, [1], [2]],
])('readJournal keeps the valid runs and reports any damaged lines, given %s', async (_, text, indexes, lines) => {
  const journal = await read(text);
  expect([journal?.completed.map(({ index }) => index), journal?.damaged]).toEqual([indexes, lines]);
});

test('a journal without its scenario is refused', async () => {
  await expect(read(TEXT.replace('"source":', '"other":'))).rejects.toThrow('cells.jsonl:1: sweep.source: missing');
});
