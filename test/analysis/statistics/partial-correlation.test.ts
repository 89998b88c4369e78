import { range } from 'd3-array';
import seedrandom from 'seedrandom';
import { expect, test } from 'vitest';
import { partialRankCorrelation } from '../../../src/analysis/statistics/partial-correlation.ts';

test('partial rank correlation matches the textbook formula for one control variable', () => {
  const [y, x, z] = [
    [1, 3, 2, 5, 4, 6],
    [2, 1, 4, 3, 6, 5],
    [1, 2, 3, 6, 4, 5],
  ];
  // Spearman's coefficient of six ranks without ties.
  const rho = (a: number[], b: number[]) =>
    1 - (6 * a.reduce((sum, value, i) => sum + (value - b[i]!) ** 2, 0)) / (6 * 35);
  const expected = (rho(y, x) - rho(y, z) * rho(x, z)) / Math.sqrt((1 - rho(y, z) ** 2) * (1 - rho(x, z) ** 2));
  expect(partialRankCorrelation(y, x, [z])!.value).toBeCloseTo(expected, 12);
});

test('partial rank correlation has a false positive rate of about 5 %', () => {
  const random = seedrandom('partial');
  const column = () => range(24).map(() => random());
  const alarms = range(1000).filter(() => {
    const [strong, idle] = [column(), column()];
    const result = strong.map((value) => 3 * value + random());
    return partialRankCorrelation(result, idle, [strong])!.pValue < 0.05;
  });
  expect(alarms.length).toBeGreaterThan(30);
  expect(alarms.length).toBeLessThan(70);
});

test('partial rank correlation is undefined for a setting that another setting determines', () => {
  expect(partialRankCorrelation([1, 3, 2, 4, 5], [1, 2, 3, 4, 5], [[10, 20, 30, 40, 50]])).toBeUndefined();
});
