import { expect, it } from 'vitest';
import { stallOf } from '../../../../src/tools/import/explain/indicators.js';

const buckets = (counts: Readonly<Record<number, number>>) =>
  Object.entries(counts).map(([ms, cumulativeCount]) => ({ upToUs: Number(ms) * 1000, cumulativeCount }));

it('a few long fsyncs cost more than many short ones of the same total', () => {
  const short = stallOf(buckets({ 8: 0, 16: 1000 }), 10, 60);
  const long = stallOf(buckets({ 512: 0, 1024: 10 }), 10, 60);
  expect(short.waitMs).toBeLessThan(15);
  // Ten times in a minute, for a second: one request in six comes during one, and waits for half of it. Then its own takes one.
  expect(long.waitMs - long.meanMs).toBeCloseTo(83, 0);
});

it('nothing takes no time', () => {
  expect(stallOf([], 0, 60)).toMatchObject({ count: 0, waitMs: 0 });
});
