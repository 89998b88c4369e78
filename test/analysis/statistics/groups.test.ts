import { describe, expect, test } from 'vitest';
import { estimateOf } from '../../../src/analysis/statistics/estimate.ts';
import { separateGroups } from '../../../src/analysis/statistics/groups.ts';
import { Stream } from '../../../src/engine/index.ts';

function poisson(draws: Stream, mean: number): number {
  let count = 0;
  for (let time = draws.exponential(); time < mean; time += draws.exponential()) count++;
  return count;
}

/** Each distribution has a single peak, so any split into groups is a false alarm. */
const SHAPES: Readonly<Record<string, (draws: Stream) => number>> = {
  normal: (draws) => 100 + 20 * draws.normal(),
  'normal around 0': (draws) => draws.normal(),
  uniform: (draws) => 1 + draws.uniform(),
  'log-normal': (draws) => Math.exp(draws.normal()),
  'wide log-normal': (draws) => Math.exp(2.5 * draws.normal()),
  exponential: (draws) => draws.exponential(),
  'shifted exponential': (draws) => 10 + draws.exponential(),
  Pareto: (draws) => 1 / draws.uniform(),
  Cauchy: (draws) => 100 + 5 * Math.tan(Math.PI * (draws.uniform() - 0.5)),
  coin: (draws) => draws.below(2),
  'rare events': (draws) => poisson(draws, 0.7),
  'frequent events': (draws) => poisson(draws, 12),
  geometric: (draws) => Math.floor(5 * draws.exponential()),
  'ticks of 100 ms': (draws) => 1 + draws.below(10) / 10,
};

/** This limit applies to every distribution and number of runs. It was chosen before any rate was measured. */
const MAX_FALSE_ALARMS = 0.01;
const TRIALS = 2000;

function alarmRate(name: string, runs: number, draw: (draws: Stream) => number): number {
  const draws = new Stream(`separate groups/${name}/${runs}`);
  let alarms = 0;
  for (let trial = 0; trial < TRIALS; trial++) {
    if (separateGroups(Array.from({ length: runs }, () => draw(draws)))) alarms++;
  }
  return alarms / TRIALS;
}

describe('false alarms of separateGroups()', { tags: 'long' }, () => {
  test.each(Object.entries(SHAPES))('occur in at most 1 percent of %s samples, for 3 to 100 runs', (name, draw) => {
    const rates = [3, 4, 5, 6, 8, 10, 15, 20, 40, 100].map((runs) => ({ runs, rate: alarmRate(name, runs, draw) }));
    expect(rates.filter(({ rate }) => rate > MAX_FALSE_ALARMS)).toEqual([]);
  });
});

test('separateGroups() separates start-up times of 40 s and 52 s in most samples of ten runs', () => {
  const start = (draws: Stream) => (draws.chance(0.575) ? 39.1 + 2.3 * draws.uniform() : 51.7 + 1.4 * draws.uniform());
  expect(alarmRate('starts', 10, start)).toBeGreaterThan(0.9);
});

test("separateGroups() returns each group's size, share and range in ascending order", () => {
  expect(separateGroups([52, 40.4, 40.5, 53.2, 40.7, 40.6, 52.4, 40.4])).toEqual([
    { n: 5, share: 0.625, min: 40.4, max: 40.7 },
    { n: 3, share: 0.375, min: 52, max: 53.2 },
  ]);
});

test.each([
  ['separates unaffected runs from affected runs', [0, 0, 0, 0, 290, 301, 305, 310], [4, 4]],
  ['finds three groups', [10, 10.1, 10.2, 10.3, 20, 20.1, 20.2, 20.3, 90, 90.1, 90.2, 90.3], [4, 4, 4]],
  ['does not treat a single outlier as a group', [53, 53.1, 53.2, 53.3, 53.4, 68.9], undefined],
  ['does not separate groups that are only 1 % apart', [100, 100.01, 100.02, 101, 101.01, 101.02], undefined],
  ['finds no groups among equal values', [7, 7, 7, 7, 7], undefined],
])('separateGroups() %s', (_, values, sizes) => {
  expect(separateGroups(values)?.map(({ n }) => n)).toEqual(sizes);
});

test('runs that were cut off at the same time do not form a run group', () => {
  const runs = (isCutOff: boolean) =>
    [40, 40.1, 40.2, 40.3, 60, 60, 60].map((value) => ({
      metrics: { total: { value, unit: 's', ...(isCutOff && value === 60 && { isLowerBound: true as const }) } },
    }));
  const groupsOf = (isCutOff: boolean) => estimateOf(runs(isCutOff), { metric: 'total', unit: 's' }).groups?.length;
  expect([groupsOf(false), groupsOf(true)]).toEqual([2, undefined]);
});
