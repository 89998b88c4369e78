import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkPowerTable, measuredWith } from '../../scripts/docs/check-power.ts';
import { repeatFound } from '../../scripts/mutation/repeat-found.ts';

test('only found changes are repeated, and one that now survives or crashes is lost', async () => {
  const cases = [
    { id: 'kept', before: 'found', now: 'found' },
    { id: 'survives', before: 'found', now: 'survived' },
    { id: 'crashes', before: 'found', now: 'crashed' },
    { id: 'edited', before: 'found' },
    { id: 'harmless', before: 'survived', now: 'survived' },
    { id: 'broken', before: 'crashed', now: 'crashed' },
  ];
  const rows = cases.map(({ id, before }) => ({ id, result: before }));
  const changes = cases.flatMap(({ id, now }) => (now === undefined ? [] : { id, now }));
  const search = async ({ now }: { readonly now: string }) => ({ result: now });
  expect(await repeatFound(rows, { changes, search, knownLosses: {}, print: () => {} })).toEqual({
    found: ['kept'],
    lost: ['survives', 'crashes'],
    gone: ['edited'],
    surprises: ['survives: expected "found", got "survived"', 'crashes: expected "found", got "crashed"'],
  });
});

test('a change whose panic now comes in the first run is still found', async () => {
  const search = async () => ({ result: 'crashed', run: 1 });
  const options = { changes: [{ id: 'soon' }], search, knownLosses: {}, print: () => {} };
  expect(await repeatFound([{ id: 'soon', result: 'found' }], options)).toMatchObject({ found: ['soon'] });
});

test.each([
  ['survived', []],
  ['crashed', ['slow: expected "survived", got "crashed"']],
  ['found', ['slow: expected "survived", got "found"']],
])('a known loss excuses only a search that passes (result: %s)', async (result, surprises) => {
  const options = { changes: [{ id: 'slow' }], search: async () => ({ result }), print: () => {} };
  const knownLosses = { slow: 'it is merely slow' };
  expect(await repeatFound([{ id: 'slow', result: 'found' }], { ...options, knownLosses })).toMatchObject({
    surprises,
  });
});

test('the table keeps the version of its last full measurement, and says what a later version has repeated', () => {
  const repeated = { version: '2.1.0', found: 94, gone: 2, lost: ['it is merely slow'] };
  const text = measuredWith('2.1.0', { version: '2.0.0', repeated });
  expect(text).toMatch(/measured with 2\.0\.0, and the found ones again with 2\.1\.0, except 2 /);
  expect(text).not.toContain('merely slow');
  expect(measuredWith('2.0.0', { version: '2.0.0' })).not.toContain('again');
});

test("the table counts as found only the mechanical changes that today's search finds", () => {
  const read = (name: string): string =>
    readFileSync(new URL(`../../results/check-power/${name}`, import.meta.url), 'utf8');
  const { repeated } = JSON.parse(read('manifest.json'));
  const found = repeated ? repeated.found + repeated.gone : read('mutations.jsonl').match(/"result":"found"/g)!.length;
  const rows = checkPowerTable().match(/^\| mechanical.*/gm)!;
  expect(rows.reduce((sum, row) => sum + Number(row.split('|')[4]), 0)).toBe(found);
});
