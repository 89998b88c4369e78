import { expect, test } from 'vitest';
// @ts-expect-error: a script without types
import { measuredWith } from '../../scripts/docs/check-power.mjs';
// @ts-expect-error: a script without types
import { repeatFound } from '../../scripts/mutation/repeat-found.mjs';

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
  const changes = cases.filter(({ now }) => now !== undefined);
  const search = async ({ now }: { readonly now: string }) => ({ result: now });
  expect(await repeatFound(rows, { changes, search, knownLosses: {}, print: () => {} })).toEqual({
    found: ['kept'],
    lost: ['survives', 'crashes'],
    gone: ['edited'],
    surprises: ['survives: expected "found", got "survived"', 'crashes: expected "found", got "crashed"'],
  });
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
  const repeated = { version: '2.1.0', found: 94, gone: 2 };
  expect(measuredWith('2.1.0', { version: '2.0.0', repeated })).toMatch(
    /last full measurement, with 2\.0\.0\.\nWith 2\.1\.0, only the found changes .* 94 .* 2 can no longer/,
  );
  const withLoss = { version: '2.0.0', repeated: { ...repeated, lost: ['it is merely slow'] } };
  expect(measuredWith('2.1.0', withLoss)).toContain('One was lost: it is merely slow.');
  expect(measuredWith('2.0.0', { version: '2.0.0' })).not.toContain('repeated');
});
