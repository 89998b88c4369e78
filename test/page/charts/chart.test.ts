import { expect, test } from 'vitest';
import { roundUp, stableAxisLimit } from '../../../src/page/charts/chart.js';

test.each([
  [0, 1],
  [1, 1],
  [1.01, 1.2],
  [67, 70],
  [0.3, 0.3],
  [0.031, 0.04],
  [5200, 6000],
  [9999, 10_000],
])('the end of an axis for %d is %d', (value, limit) => {
  expect(roundUp(value)).toBe(limit);
});

test('an axis stays while a number is dragged a little, and follows when it must', () => {
  let limit: number | undefined;
  const limits = [65, 67, 69, 66, 55, 45, 71, 100, 40].map((needed) => {
    limit = stableAxisLimit(limit, needed);
    return limit;
  });
  expect(limits).toEqual([70, 70, 70, 70, 70, 70, 80, 100, 40]);
});
