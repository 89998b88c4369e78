import { describe, expect, test } from 'vitest';
import { conclusionOf, type Pair } from '../../../src/analysis/judging/conclusion.ts';

/** Compares design b with design a over five runs. @param half the half-width of the confidence interval */
function pair(
  metric: string,
  [baselineMean, mean]: readonly [number, number],
  half = 0,
  more: Partial<Pair> = {},
): Pair {
  const difference = mean - baselineMean;
  const interval = { difference, ciLow: difference - half, ciHigh: difference + half, n: 5 };
  return {
    scenario: '',
    cell: {},
    baseline: 'a',
    value: 'b',
    metric,
    unit: 's',
    mean,
    baselineMean,
    ...interval,
    ...more,
  };
}

const FASTER_B = pair('wait_mean', [40, 10]);
const of = (...pairs: readonly Pair[]) => conclusionOf(['a', 'b'], [FASTER_B, ...pairs]);

describe('the conclusion of a comparison', () => {
  test.each(['acknowledged_writes_lost', 'no_writes', 'drill.leader-dies.recovery', 'errors', 'failed_requests'])(
    'treats %s as more important than latency',
    (metric) => {
      expect(of(pair(metric, [0, 9]))).toMatchObject({ best: 'a', deciding: [metric] });
    },
  );

  test('treats unavailability as more important than failed requests', () => {
    expect(of(pair('errors', [0, 900]), pair('no_writes', [3, 1]))).toMatchObject({
      best: 'b',
      deciding: ['no_writes'],
    });
  });

  test('ignores a significant but immaterial difference of 15 ms in 20.5 s', () => {
    expect(of(pair('no_writes', [20.5, 20.515]))).toMatchObject({ best: 'b', deciding: ['wait_mean'] });
  });

  test('flags a large but non-significant difference in a more severe harm class', () => {
    expect(of(pair('no_writes', [1, 20], 30))).toMatchObject({ deciding: ['wait_mean'], uncertain: 'no_writes' });
  });

  test('does not treat a smaller lower bound as a better value', () => {
    expect(of(pair('no_writes', [20, 4], 0, { isLowerBound: true }))).toMatchObject({ deciding: ['wait_mean'] });
  });

  test('has no winner if each design is worse in a different drill', () => {
    const [crash, zone] = ['drill.leader-dies.no_writes', 'drill.zone-gone.no_writes'];
    expect(of(pair(crash, [1, 9]), pair(zone, [30, 1]))).toMatchObject({
      best: undefined,
      deciding: [zone],
      contrary: crash,
    });
  });

  test('uses latency only to rank the designs that tie in more severe harm classes', () => {
    const versus = (baseline: string, value: string) => ({ baseline, value });
    const pairs = [
      pair('errors', [0, 99], 0, versus('a', 'c')),
      pair('errors', [0, 99], 0, versus('b', 'c')),
      FASTER_B,
      pair('wait_mean', [10, 1], 0, versus('b', 'c')),
    ];
    expect(conclusionOf(['a', 'b', 'c'], pairs)).toMatchObject({ best: 'b', deciding: ['errors', 'wait_mean'] });
  });
});
