import { describe, expect, it } from 'vitest';
import { judgeValues, REPLICATIONS, rowOf, ruleOf } from '../../../src/analysis/verify/agreement.ts';
import { type MetricValues, valuesOf } from '../../../src/analysis/verify/observed.ts';
import { Stream } from '../../../src/engine/index.ts';

const runsOf = (metric: string, values: readonly number[]): readonly MetricValues[] =>
  Array.from({ length: REPLICATIONS }, (_, i) => ({ [metric]: values[i % values.length]! }));

function judged(metric: string, simulated: readonly number[], ...measured: readonly number[]) {
  const trials = measured.map((value) => ({ [metric]: value }));
  return judgeValues(trials, ruleOf(runsOf(metric, simulated), trials.length))[0]!;
}

describe('comparing one trial with the simulation', () => {
  it.for([
    ['put_latency_median', [50, 60], [45, 66], [44.9, 66.1]],
    ['put_latency_median', [2, 3], [1, 4], [0.9, 4.1]],
    ['recovery', [2], [1.75, 2.25], [1.7, 2.3]],
    ['time_to_leader', [1, 1.5], [0.9, 1.65], [0.6, 2]],
    ['errors', [100], [90, 110], [89, 111]],
    ['errors', [0], [1], [2, 8]],
    ['leader_changes', [5], [5], [3, 4, 6]],
    ['leases_lost', [0, 1], [0, 1], [2]],
  ] as const)('accepts %s only within the tolerance around %j', ([metric, simulated, inside, outside]) => {
    for (const measured of [...inside, ...outside]) {
      const { status, error, tolerance } = rowOf(judged(metric, simulated, measured));
      expect(status, `${measured}`).toBe((inside as readonly number[]).includes(measured) ? 'ok' : 'miss');
      expect(Math.abs(error) <= tolerance).toBe(status === 'ok');
    }
  });

  it('does not count 0 = 0 as agreement', () => {
    expect(judged('errors', [0], 0).outcome).toBe('zero');
  });

  it('disagrees if only one side has a metric, unless some simulated runs lack it too', () => {
    const outcomes = (trial: MetricValues, runs: readonly MetricValues[]) =>
      judgeValues([trial], ruleOf(runs)).map(({ outcome }) => outcome);
    expect(outcomes({ time_to_leader: 1 }, [{}, {}])).toEqual(['disagrees']);
    expect(outcomes({}, runsOf('time_to_leader', [1]))).toEqual(['disagrees']);
    expect(outcomes({}, [{ time_to_leader: 1 }, {}])).toEqual([]);
  });
});

describe('a widely spread metric', () => {
  const WIDE = [0, 1.3, 1.3, 1.3, 21];

  it('is inconclusive with one trial, and the result gives the number of trials needed', () => {
    const { outcome, trialsNeeded = 0 } = judged('no_controllers', WIDE, 16.3);
    expect(outcome).toBe('cannot-tell');
    expect(judged('no_controllers', WIDE, ...Array(trialsNeeded).fill(16.3)).outcome).toBe('disagrees');
  });

  it('disagrees if the trials match only the simulated mean, but not if they match the distribution', () => {
    expect(judged('no_controllers', WIDE, ...WIDE).outcome).not.toBe('disagrees');
    expect(judged('no_controllers', [19, 20, 21], 0, 40).outcome).toBe('disagrees');
  });
});

describe('with eight skewed metrics', () => {
  const stream = new Stream('false alarms');
  const draw = (scale = 1): MetricValues =>
    Object.fromEntries(
      Array.from({ length: 8 }, (_, i) => [`count${i}`, 1000 * (i === 0 ? scale : 1) * (1 + stream.exponential() / 4)]),
    );
  const rejectedRatio = (trials: number, scale: number, rules: number): number => {
    const rejected = Array.from({ length: rules }).flatMap(() => {
      const runs = Array.from({ length: trials * REPLICATIONS }, () => draw());
      const rule = ruleOf(runs, trials);
      const group = () => Array.from({ length: trials }, () => draw(scale));
      return Array.from({ length: 20 }, () => judgeValues(group(), rule).some((of) => of.outcome === 'disagrees'));
    });
    return rejected.filter(Boolean).length / rejected.length;
  };

  it('a correct simulation is rejected about once in twenty comparisons', () => {
    expect(rejectedRatio(1, 1, 30)).toSatisfy((ratio: number) => ratio > 0.025 && ratio < 0.075);
    expect(rejectedRatio(3, 1, 4)).toBeLessThan(0.1);
  });

  it('a simulation that doubles one metric is usually rejected', () => {
    expect(rejectedRatio(1, 0.5, 4)).toBeGreaterThan(0.5);
    expect(rejectedRatio(3, 0.5, 2)).toBeGreaterThan(0.9);
  });
});

it('time_to_leader is measured from the last fault before each election', () => {
  const times = (injectionsSec: readonly number[], electedSec: readonly number[]) => {
    const [injectionsUs, electedUs] = [injectionsSec, electedSec].map((all) => all.map((sec) => 1e6 * sec));
    const values = valuesOf(
      { requests: [], injectionsUs: injectionsUs!, electedUs: electedUs!, endUs: 60e6 },
      undefined,
    );
    return Object.entries(values).flatMap(([name, value]) => (name.startsWith('time_to_leader') ? value : []));
  };
  expect(times([3], [1])).toEqual([]);
  expect(times([3, 5], [6, 9])).toEqual([1]);
  expect(times([0, 10, 20, 30, 40], [1, 12, 23, 34, 45])).toEqual([2, 3, 4]);
});
