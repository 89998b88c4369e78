import { expect, it, test } from 'vitest';
import { judge } from '../../../src/tools/reproduce/judge.ts';
import { average, medianInterval, pairedRatio, shareInterval } from '../../../src/tools/reproduce/results.ts';
import { runSuite } from '../../../src/tools/reproduce/runner.ts';
import type { Runs } from '../../../src/tools/reproduce/runs.ts';
import type { Measurement, Tolerance } from '../../../src/tools/reproduce/suite.ts';

const BALANCER = 'client.balancer';

/** Each run reports its own number, multiplied by ten with pick leader. */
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

it('runSuite computes each row from the runs of its cell or from the preceding rows', async () => {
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

it('runSuite runs the requested replications and reports no confidence interval for a single run', async () => {
  const { replications: _, ...trials } = RUNS;
  const once: Runs = { ...trials, set: {} };
  const figures = [RUNS, once].map((runs) => figure(average(runs, 'number'), { [BALANCER]: 'round-robin' }));
  const suite = { name: 'test', summary: '', runs: [RUNS, once], figures, notes: [] };
  const [five, all] = (await runSuite(suite, { replications: 5 })).rows;
  expect(five).toMatchObject({ simulated: 3, ciLow: expect.closeTo(1.037, 3) });
  // `once` has no replications: its first run contains all of its trials.
  expect(all).toMatchObject({ simulated: 1, ciLow: Number.NaN, ciHigh: Number.NaN });
  const [one] = (await runSuite(suite, { replications: 1 })).rows;
  expect(one).toMatchObject({ simulated: 1, ciLow: Number.NaN, ciHigh: Number.NaN });
});

it('runSuite throws an error that names a missing metric', async () => {
  const suite = { name: 'test', summary: '', runs: [RUNS], figures: [figure(average(RUNS, 'numbr'))], notes: [] };
  await expect(runSuite(suite)).rejects.toThrow('no numbr in hello');
});

function statusOf(simulated: number, tolerance: Tolerance, absolute = false): string {
  const one: Measurement = { name: 'n', unit: 'ms', measured: 10, simulated: () => simulated, tolerance, absolute };
  return judge('s', one, simulated).status;
}

test.each([false, true])(
  'a range tolerance accepts values within its inclusive bounds (absolute errors: %s)',
  (absolute) => {
    const statuses = [7.9, 8, 10, 15, 15.1].map((value) => statusOf(value, { from: 8, to: 15 }, absolute));
    expect(statuses).toEqual(['miss', 'ok', 'ok', 'ok', 'miss']);
  },
);

test('a factor tolerance applies both above and below the measured value', () => {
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
])(
  'even with a wide tolerance, a row passes only if its error is at most half of any measured effect: %j, simulated %s',
  (of, simulated, status) => {
    expect(judge('s', { name: 'n', unit: '', simulated: () => 0, tolerance: 100, ...of }, simulated).status).toBe(
      status,
    );
  },
);

test('a known miss fails when it gets worse and passes when it is fixed', () => {
  const row = {
    name: 'gets',
    cell: { load: 'overload' },
    unit: '1/s',
    measured: 85.7,
    tolerance: 0.5,
    simulated: () => 0,
  };
  const statuses = [180, 167, 150, 100, 30].map((simulated) => judge('overload', row, simulated).status);
  expect(statuses).toEqual(['miss', 'known', 'known', 'ok', 'miss']);
  expect(judge('overload', row, 150)).toMatchObject({ expected: 167, role: 'calibration' });
});

test('shareInterval returns the Wilson score interval', () => {
  // A published table gives 0.490 to 0.943 for 8 of 10.
  const { mean, ciLow, ciHigh } = shareInterval(8, 10);
  expect([mean, ciLow, ciHigh].map((value) => value.toFixed(3))).toEqual(['0.800', '0.490', '0.943']);
  expect(shareInterval(2, 2)).toMatchObject({ mean: 1, ciHigh: 1 });
  expect(shareInterval(0, 1)).toMatchObject({ mean: 0, ciLow: 0 });
});

test('medianInterval derives the confidence interval from order statistics', () => {
  const values = Array.from({ length: 100 }, (_, i) => i + 1);
  // Binomial tables: the 40th and the 61st of 100.
  expect(medianInterval(values)).toEqual({ mean: 50.5, ciLow: 40, ciHigh: 61, n: 100 });
  expect(medianInterval([7])).toEqual({ mean: 7, ciLow: 7, ciHigh: 7, n: 1 });
});
