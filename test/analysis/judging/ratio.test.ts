import { range, zip } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { compareRuns } from '../../../src/analysis/judging/paired-runs.ts';
import { ratioOfMeans } from '../../../src/analysis/judging/ratio.ts';
import { Stream } from '../../../src/engine/index.ts';

type Pair = [number, number];

describe("Fieller's interval", () => {
  // SciPy 1.17.1, without the closed form: brentq finds the r at which ttest_rel(x, r * y).pvalue is 0.05.
  test.each([
    [[47.1, 48.3, 46.9], [63.2, 64.9, 63.8], 0.727655, 0.755332],
    [[0.0, 3.0, 1.0, 4.0, 2.0, 6.0], [5.0, 9.0, 7.0, 6.0, 8.0, 11.0], 0.066405, 0.553546],
    [
      [210.0, 180.0, 260.0, 150.0, 240.0, 205.0, 190.0, 300.0],
      [20.0, 31.0, 18.0, 35.0, 22.0, 27.0, 25.0, 16.0],
      6.004924,
      13.55508,
    ],
  ])('matches SciPy for the ratio of %j to %j', (x, y, low, high) => {
    const { ciLow, ciHigh } = ratioOfMeans(zip(x, y) as Pair[])!;
    expect(ciLow).toBeCloseTo(low, 3);
    expect(ciHigh).toBeCloseTo(high, 3);
  });

  const RATIO = 0.8;
  const PAIRS: Record<string, (shared: number, one: number, other: number) => Pair> = {
    independent: (_, one, other) => [RATIO * 50 + 2 * one, 50 + 3 * other],
    correlated: (shared, one, other) => [RATIO * 50 + 4 * shared + one, 50 + 3 * shared + other],
    lognormal: (shared, one, other) => [
      RATIO * Math.exp(0.1 * shared + 0.15 * one),
      Math.exp(0.1 * shared + 0.15 * other),
    ],
  };

  test.each(Object.keys(PAIRS).flatMap((name) => [3, 5, 20].map((n) => [name, n] as const)))(
    'covers a known ratio in 95 %% of cases: %s, %i pairs',
    (name, n) => {
      const draws = new Stream(`${name}/${n}`);
      const pair = () => PAIRS[name]!(draws.normal(), draws.normal(), draws.normal());
      const intervals = range(3000).flatMap(() => ratioOfMeans(range(n).map(pair)) ?? []);
      const covering = intervals.filter(({ ciLow, ciHigh }) => ciLow <= RATIO && RATIO <= ciHigh);
      expect(intervals.length).toBeGreaterThan(2900);
      expect(Math.abs(covering.length / intervals.length - 0.95)).toBeLessThan(0.015);
    },
  );
});

describe('the ratio of two cells', () => {
  const runs = (values: number[], more = {}, others = {}) =>
    values.map((value, replication) => ({
      index: 0,
      cell: {},
      replication,
      metrics: { total: { value, unit: 's', ...more }, ...others },
    }));
  const compared = (own: ReturnType<typeof runs>, base: typeof own) =>
    compareRuns(own, base, { metric: 'total', unit: 's' })!;
  const [FAST, SLOW, BOUND] = [[39, 40, 41], [50, 49, 51], { isLowerBound: true }];

  test('is the inverse of the speed-up, and so is its confidence interval', () => {
    const { ratio, speedup } = compared(runs(FAST), runs(SLOW));
    expect([ratio!.value, speedup!.value]).toEqual([0.8, 1.25]);
    expect(speedup!.ciLow).toBeCloseTo(1 / ratio!.ciHigh, 10);
  });

  test('is a bound without a confidence interval if either cell is a lower bound', () => {
    expect(compared(runs(SLOW, BOUND), runs(FAST))).toMatchObject({
      ratio: { bound: 'lower', ciLow: Number.NaN },
      speedup: { bound: 'upper' },
    });
    expect(compared(runs(FAST), runs(SLOW, BOUND))).toMatchObject({
      ratio: { bound: 'upper' },
      speedup: { bound: 'lower' },
    });
  });

  test.each([
    ['both cells are lower bounds', runs(FAST, BOUND), runs(SLOW, BOUND)],
    ['the baseline is 0', runs(FAST), runs([0, 0, 0])],
    ["the baseline's confidence interval includes 0", runs(FAST), runs([0, 1, 7])],
    [
      'a fault was not injected in one cell',
      runs(FAST, {}, { 'not_injected: faults[0] (crash at 3 s)': { value: 1, unit: 'count' } }),
      runs(SLOW),
    ],
  ])('is omitted if %s', (_, own, base) => {
    const { ratio, speedup } = compared(own, base);
    expect([ratio, speedup]).toEqual([undefined, undefined]);
  });
});
