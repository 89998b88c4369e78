import { expect, test } from 'vitest';
import { roundUp, stableAxisLimit } from '../../../src/page/charts/chart.ts';

test.each([
  [0, 1],
  [1, 1],
  [1.01, 1.2],
  [67, 70],
  [0.3, 0.3],
  [0.031, 0.04],
  [5200, 6000],
  [9999, 10_000],
])('the value %d is rounded up to the axis limit %d', (value, limit) => {
  expect(roundUp(value)).toBe(limit);
});

test('an axis limit changes only when the values exceed it or fall far below it', () => {
  let limit: number | undefined;
  const limits = [65, 67, 69, 66, 55, 45, 71, 100, 40].map((needed) => {
    limit = stableAxisLimit(limit, needed);
    return limit;
  });
  expect(limits).toEqual([70, 70, 70, 70, 70, 70, 80, 100, 40]);
});
