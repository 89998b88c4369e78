import { describe, expect, test } from 'vitest';
import { countsPerPut } from '../../bench/counts.mjs';

type Limits = Readonly<Record<Parameters<typeof countsPerPut>[1], number>>;

/**
 * What a put may take. These counts hardly depend on the machine, so a test can tell when etcdsim becomes slower. Lower the
 * limits when it becomes faster: they should be some 5 % above what `npm run bench -- counts` prints.
 */
const EVENTS: Limits = { sequential: 55, clients: 11.2 };

/** Allocations depend on the version of V8. These are the versions in Node 20, 22, 24 and 26. */
const BYTES: Readonly<Record<string, Limits>> = {
  '11.3': { sequential: 8_800, clients: 8_100 },
  '12.4': { sequential: 9_000, clients: 8_100 },
  '13.6': { sequential: 10_100, clients: 8_600 },
  '14.6': { sequential: 10_500, clients: 9_300 },
};

const V8 = process.versions.v8.split('.', 2).join('.');
const DIST = new URL('../../dist/', import.meta.url).href;

function expectJustBelow(count: number, limit: number): void {
  expect(count).toBeLessThan(limit);
  // Far below the limit, the limit no longer notices anything.
  expect(count).toBeGreaterThan(limit * 0.8);
}

describe.each(['sequential', 'clients'] as const)('a put: %s', (writes) => {
  let counted: ReturnType<typeof countsPerPut> | undefined;
  const counts = () => (counted ??= countsPerPut(DIST, writes));

  test('takes few events', () => {
    expectJustBelow(counts().events, EVENTS[writes]);
  });

  test.runIf(V8 in BYTES)('allocates little memory (needs a version of V8 that has limits)', () => {
    expectJustBelow(counts().bytes, BYTES[V8]![writes]);
  });
});
