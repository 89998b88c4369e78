import { expect, it } from 'vitest';
import { stallOf } from '../../../../src/tools/import/explain/indicators.ts';

const buckets = (counts: Readonly<Record<number, number>>) =>
  Object.entries(counts).map(([ms, cumulativeCount]) => ({ upToUs: Number(ms) * 1000, cumulativeCount }));

it('a few long fsyncs delay requests more than many short ones with the same total duration', () => {
  const short = stallOf(buckets({ 8: 0, 16: 1000 }), 10, 60);
  const long = stallOf(buckets({ 512: 0, 1024: 10 }), 10, 60);
  expect(short.waitMs).toBeLessThan(15);
  // With ten 1 s fsyncs per minute, one request in six arrives during an fsync and waits for half of it. The request's own fsync then
  // takes another second.
  expect(long.waitMs - long.meanMs).toBeCloseTo(83, 0);
});

it('the estimated wait is zero if there were no fsyncs', () => {
  expect(stallOf([], 0, 60)).toMatchObject({ count: 0, waitMs: 0 });
});
