// @module-tag long
import { expect, test } from 'vitest';
import { prepareWrites } from '../../bench/writes.mjs';

const DIST = new URL('../../dist/', import.meta.url).href;

/**
 * The events that a put may take. They do not depend on the machine, so a test can tell when etcdsim becomes slower. Lower the
 * limits when it becomes faster: they should be some 5 % above what `npm run bench -- counts` prints.
 */
test.each([
  ['sequential', 55],
  ['clients', 11.2],
] as const)('a put takes few events: %s', async (writes, limit) => {
  const { run, puts } = await prepareWrites(DIST, writes);
  const events = run().events / puts;
  expect(events).toBeLessThan(limit);
  // Far below the limit, the limit no longer notices anything.
  expect(events).toBeGreaterThan(limit * 0.8);
});
