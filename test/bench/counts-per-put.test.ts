import { describe, expect, test } from 'vitest';
import { countsPerPut } from '../../bench/counts.mjs';

/**
 * What a put may take. These figures hardly depend on the machine, so a test can tell when etcdsim becomes slower. Lower the
 * limits when it becomes faster: they should be some 5 % above what `npm run bench -- counts` prints.
 */
const LIMITS = [
  { writes: 'sequential', events: 55, bytes: 8_800 },
  { writes: 'clients', events: 11.2, bytes: 8_100 },
] as const;

const DIST = new URL('../../dist/', import.meta.url).href;

describe('a put', () => {
  test.each(LIMITS)('takes few events and little memory: $writes', ({ writes, ...limits }) => {
    const { events, bytes } = countsPerPut(DIST, writes);
    expect(events).toBeLessThan(limits.events);
    expect(bytes).toBeLessThan(limits.bytes);
    // Far below the limits, the limits no longer notice anything.
    expect(events).toBeGreaterThan(limits.events * 0.8);
    expect(bytes).toBeGreaterThan(limits.bytes * 0.8);
  });
});
