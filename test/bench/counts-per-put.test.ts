// @module-tag long
import { expect, test } from 'vitest';
import { prepareWrites } from '../../bench/writes.ts';

const DIST = new URL('../../dist/', import.meta.url).href;

/**
 * The maximum number of events per put. The count does not depend on the machine, so a test can detect a slowdown. Lower the
 * limits when etcdsim becomes faster: they should be about 5 % above what `npm run bench -- counts` prints.
 */
test.each([
  ['sequential', 55],
  ['clients', 17.7],
] as const)('a put stays within its budget of simulator events in the %s benchmark', (writes, limit) => {
  const { run, puts } = prepareWrites(DIST, writes);
  const events = run().events / puts;
  expect(events).toBeLessThan(limit);
  // A limit far above the actual count would not catch regressions.
  expect(events).toBeGreaterThan(limit * 0.8);
});
