import { expect, it, test } from 'vitest';
import { judge } from '../../../src/tools/reproduce/judge.js';
import { average, medianInterval, pairedRatio, shareInterval } from '../../../src/tools/reproduce/results.js';
import { runSuite } from '../../../src/tools/reproduce/runner.js';
import type { Runs } from '../../../src/tools/reproduce/runs.js';
import type { Measurement, Tolerance } from '../../../src/tools/reproduce/suite.js';
import { throughput } from '../../../src/tools/reproduce/suites/throughput.js';

const BALANCER = 'client.balancer';

/** The run's own number, times ten with pick leader. */
const RUNS: Runs = {
  scenario: 'hello',
  axes: { [BALANCER]: ['round-robin', 'pick-leader'] },
  replications: 3,
  simulate: (scenario, replication) => {
    const factor = scenario.client.balancer.name === 'pick-leader' ? 10 : 1;
    return [{ number: factor * (replication + 1) }, { only: 1 }];
  },
};

const figure = (simulated: Measurement['simulated'], cell = {}): Measurement => {
  return { name: 'number', cell, unit: 's', measured: 20, simulated, tolerance: 0.1 };
};

it('compares each measurement with the runs of its cell, and passes on the rows above', async () => {
  const suite = {
    name: 'test',
    summary: '',
    runs: [RUNS],
    figures: [
      figure(average(RUNS, 'number'), { [BALANCER]: 'pick-leader', 'only a label': 'x' }),
      figure(average(RUNS, 'number'), { [BALANCER]: 'round-robin' }),
      figure(pairedRatio(RUNS, 'number', { [BALANCER]: 'pick-leader' }, { [BALANCER]: 'round-robin' })),
      figure((_results, _cell, above) => above.length),
    ],
    notes: [],
  };
  const { rows } = await runSuite(suite);
  expect(rows.map(({ simulated }) => simulated)).toEqual([20, 2, 10, 3]);
  expect(rows.map(({ status }) => status)).toEqual(['ok', 'miss', 'miss', 'miss']);
});

it('runs as often as it is asked to, and has no interval after one run', async () => {
  const { replications: _, ...trials } = RUNS;
  const once: Runs = { ...trials, set: {} };
  const figures = [RUNS, once].map((runs) => figure(average(runs, 'number'), { [BALANCER]: 'round-robin' }));
  const suite = { name: 'test', summary: '', runs: [RUNS, once], figures, notes: [] };
  const [five, all] = (await runSuite(suite, { replications: 5 })).rows;
  expect(five).toMatchObject({ simulated: 3, ciLow: expect.closeTo(1.037, 3) });
  // All trials of the other runs are in the first one.
  expect(all).toMatchObject({ simulated: 1, ciLow: Number.NaN, ciHigh: Number.NaN });
  const [one] = (await runSuite(suite, { replications: 1 })).rows;
  expect(one).toMatchObject({ simulated: 1, ciLow: Number.NaN, ciHigh: Number.NaN });
});

it('names a metric that no run has', async () => {
  const suite = { name: 'test', summary: '', runs: [RUNS], figures: [figure(average(RUNS, 'numbr'))], notes: [] };
  await expect(runSuite(suite)).rejects.toThrow('no numbr in hello');
});

function statusOf(simulated: number, tolerance: Tolerance, absolute = false): string {
  const one: Measurement = { name: 'n', unit: 'ms', measured: 10, simulated: () => simulated, tolerance, absolute };
  return judge('s', one, simulated).status;
}

test.each([false, true])('a range accepts what lies in it, its ends included (absolute errors: %s)', (absolute) => {
  const statuses = [7.9, 8, 10, 15, 15.1].map((value) => statusOf(value, { from: 8, to: 15 }, absolute));
  expect(statuses).toEqual(['miss', 'ok', 'ok', 'ok', 'miss']);
});

test('a factor accepts as many times more as less', () => {
  const statuses = [7.9, 8.1, 12.4, 12.6].map((value) => statusOf(value, { factor: 1.25 }));
  expect(statuses).toEqual(['miss', 'ok', 'ok', 'miss']);
});

test.each([
  [{ measured: 1.63, noEffect: 1 }, 1.06, 'miss'],
  [{ measured: 1.63, noEffect: 1 }, 1.35, 'ok'],
  [{ measured: 0.733, noEffect: 1 }, 1.17, 'miss'],
  [{ measured: 1.01, noEffect: 1 }, 0.99, 'ok'],
  [{ measured: 7.3, absolute: true }, 0, 'miss'],
  [{ measured: 85.7 }, 166, 'miss'],
  [{ measured: 0, absolute: true }, 1, 'ok'],
])('no tolerance accepts a row that misses over half of an effect: %j, simulated %s', (of, simulated, status) => {
  expect(judge('s', { name: 'n', unit: '', simulated: () => 0, tolerance: 100, ...of }, simulated).status).toBe(status);
});

test('a known miss fails when it gets worse, and is ok when it is mended', () => {
  const row = throughput.figures.find(({ noEffect }) => noEffect === 1)!;
  const statuses = [1.06, 1.26, 1.28, 1.6, 3].map((simulated) => judge('throughput', row, simulated).status);
  expect(statuses).toEqual(['miss', 'known', 'known', 'ok', 'miss']);
  expect(judge('throughput', row, 1.26)).toMatchObject({ expected: 1.28, role: 'calibration' });
});

test('a share has Wilson’s interval', () => {
  // A printed table has 0.490 to 0.943 for 8 of 10.
  const { mean, ciLow, ciHigh } = shareInterval(8, 10);
  expect([mean, ciLow, ciHigh].map((value) => value.toFixed(3))).toEqual(['0.800', '0.490', '0.943']);
  expect(shareInterval(2, 2)).toMatchObject({ mean: 1, ciHigh: 1 });
  expect(shareInterval(0, 1)).toMatchObject({ mean: 0, ciLow: 0 });
});

test('a median has the interval of its order statistics', () => {
  const values = Array.from({ length: 100 }, (_, i) => i + 1);
  // Binomial tables: the 40th and the 61st of 100.
  expect(medianInterval(values)).toEqual({ mean: 50.5, ciLow: 40, ciHigh: 61, n: 100 });
  expect(medianInterval([7])).toEqual({ mean: 7, ciLow: 7, ciHigh: 7, n: 1 });
});
