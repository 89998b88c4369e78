import { sum } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { SearchRange } from '../../../src/tools/limit/range.ts';
import { bracketsOf, decidingValues, mainBracket, nextPoint, type Tried } from '../../../src/tools/limit/search.ts';

interface Asked {
  readonly own?: string;
  readonly isLoad?: boolean;
  readonly precision?: number;
  readonly strain?: (value: number) => number;
}

/** Runs the search against a predicate instead of simulations. Values without a unit are integers. */
function searched(ends: string, passes: (value: number) => boolean, asked: Asked = {}) {
  const { own, isLoad = false, precision = 0.1, strain } = asked;
  const [from, to] = ends.split('..') as [string, string];
  const range = new SearchRange({ path: 'x', from, to, own, isWhole: /\d$/.test(to) });
  const search = { range, precision, isLoad };
  const tried: Tried[] = [];
  for (let point = nextPoint(search, tried); point !== undefined; point = nextPoint(search, tried)) {
    const outcome = passes(point.value);
    tried.push({
      ...point,
      passes: outcome,
      strain: strain?.(point.value) ?? Number(!outcome),
      spread: 0,
      isLowerBound: false,
    });
    tried.sort((a, b) => a.value - b.value);
  }
  const deciding = decidingValues(search, tried).map(({ value }) => value);
  const bracket = mainBracket(tried, range.own);
  return { tried, deciding, passes: bracket?.passes.value, fails: bracket?.fails.value, brackets: bracketsOf(tried) };
}

describe('the limit search', () => {
  test.each([101, 137, 799, 800, 2500, 7777, 19_999])('brackets a maximum of %i within 10 %, in few steps', (most) => {
    const { tried, passes, fails } = searched('100..20000', (nodes) => nodes <= most, {
      own: '800',
      isLoad: true,
    });
    expect(passes).toBeLessThanOrEqual(most);
    expect(fails).toBeGreaterThan(most);
    expect(fails! / passes!).toBeLessThanOrEqual(1.1 + 1e-9);
    expect(tried.length).toBeLessThanOrEqual(11);
    expect(new Set(tried.map(({ value }) => value)).size).toBe(tried.length);
  });

  test('does not run a load far above its limit, but checks one value above the bracket', () => {
    const { tried, fails } = searched('10/s..1000000/s', (rate) => rate <= 900, { isLoad: true });
    expect(tried.at(-1)!.value).toBeGreaterThan(1.3 * fails!);
    expect(tried.at(-1)!.value).toBeLessThan(4 * fails!);
  });

  test.each([false, true])('finds a minimum (a load: %s)', (isLoad) => {
    const { passes, fails } = searched('1..1000', (clients) => clients >= 300, { isLoad });
    expect([fails! < 300, passes! >= 300, passes! <= 1.1 * fails!]).toEqual([true, true, true]);
  });

  test("finds both ends of a passing window, and chooses between them by the scenario's own value", () => {
    const window = (us: number) => us >= 700e3 && us <= 4e6;
    const inside = searched('100ms..30s', window, { own: '1s' });
    expect(inside.brackets).toHaveLength(2);
    expect([inside.passes! <= 4e6, inside.fails! > 4e6]).toEqual([true, true]);
    const below = searched('100ms..30s', window, { own: '200ms' });
    expect([below.fails! < 700e3, below.passes! >= 700e3]).toEqual([true, true]);
  });

  test('finds a second bracket if higher values pass again', () => {
    const { brackets } = searched('0ms..100ms', (us) => us < 30e3 || us > 60e3);
    expect(brackets).toHaveLength(2);
  });

  test('terminates at adjacent integers, and at a limit of 0', () => {
    expect(searched('1..9', (members) => members <= 4, { precision: 0.001 })).toMatchObject({
      passes: 4,
      fails: 5,
    });
    const { tried, passes } = searched('0ms..1s', (us) => us === 0);
    expect([passes, tried.length < 16]).toEqual([0, true]);
  });

  test('tries both ends of the range if the outcome never changes', () => {
    for (const outcome of [true, false]) {
      const { tried, brackets } = searched('1kB..1MB', () => outcome, { isLoad: true });
      expect([tried[0]!.text, tried.at(-1)!.text, brackets]).toEqual(['1kB', '1MB', []]);
    }
  });
});

describe("a limit search guided by the metric's trend", () => {
  const LIMITS_US = Array.from({ length: 70 }, (_, i) => 26_300 + 1037 * i);
  const SCAN = 5;

  /** For each limit, the number of values tried to narrow the bracket to 1 %. @param shape the strain at a multiple of the limit */
  function steps(shape?: (ratio: number) => number): number[] {
    return LIMITS_US.map((limit) => {
      const asked = { precision: 0.01, ...(shape && { strain: (us: number) => shape(us / limit) }) };
      const { tried, passes, fails } = searched('0ms..100ms', (us) => us < limit, asked);
      expect([passes! < limit, fails! >= limit, fails! <= 1.0101 * passes!]).toEqual([true, true, true]);
      return tried.length - SCAN;
    });
  }

  test('finds the limit of a linear metric with two values, where bisection needs at least five', () => {
    expect(Math.max(...steps((ratio) => 0.1 + 0.9 * ratio))).toBe(2);
    expect(Math.min(...steps())).toBeGreaterThanOrEqual(5);
  });

  test.each([
    ['a cliff', (ratio: number) => (ratio < 1 ? ratio / 100 : 6)],
    ['a queue', (ratio: number) => 0.05 / Math.max(1.05 - ratio, 0.001)],
    ['a root', Math.sqrt],
    ['a square', (ratio: number) => ratio * ratio],
    ['a staircase', (ratio: number) => Math.floor(10 * ratio) / 10],
  ])('takes no more values than bisection on average for %s', (_name, shape) => {
    expect(sum(steps(shape))).toBeLessThanOrEqual(sum(steps()));
  });
});

describe('the limit search runs all replications', () => {
  test("at a load's limit and at the scenario's own value", () => {
    const { deciding, passes } = searched('100..20000', (nodes) => nodes < 8000, { own: '800', isLoad: true });
    expect(deciding).toEqual([800, passes]);
  });

  test('at the ends of the range, where another replication may reveal a second bracket', () => {
    expect(searched('0ms..100ms', () => true).deciding).toEqual([0, 100e3]);
    const { deciding, brackets } = searched('0ms..100ms', (us) => us < 30e3 || us > 60e3);
    expect(deciding).toEqual([0, ...brackets.map(({ passes }) => passes.value), 100e3]);
  });
});
