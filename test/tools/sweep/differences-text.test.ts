import { expect, test } from 'vitest';
import { focusOf } from '../../../src/report/sweep-focus.js';
import { colors } from '../../../src/report/table.js';
import type { CellResult } from '../../../src/run/index.js';
import { differencesText } from '../../../src/tools/sweep/differences-text.js';

const NOISE = [0.1, -0.3, 0.2, 0, 0.4, -0.2];
const DELAYS = ['0ms', '10ms'];

/** Round robin takes 50 ms; the others differ by this, apart from noise. */
function swept(differences: Readonly<Record<string, number>>, runs = NOISE.length) {
  const balancers = ['round-robin', ...Object.keys(differences)];
  const cells = balancers.flatMap((balancer, i) =>
    DELAYS.flatMap((delay) =>
      NOISE.slice(0, runs).map((noise, replication): CellResult => {
        const own = (differences[balancer] ?? 0) + (i === 0 ? 0 : noise);
        const cell = { 'client.balancer': balancer, delay };
        return {
          index: 0,
          cell,
          replication,
          metrics: { wait_mean: { value: 50 + 20 * replication + own, unit: 'ms' } },
        };
      }),
    ),
  );
  const axes = [
    { path: 'client.balancer', values: balancers },
    { path: 'delay', values: DELAYS },
  ];
  return { name: 'test', text: '', set: [], axes, cells };
}

const textOf = (sweep: ReturnType<typeof swept>): string => differencesText(sweep, focusOf(sweep), colors(false));

test('a sweep says in words how its cells differ from the best, though runs vary much more than cells', () => {
  const text = textOf(swept({ 'pick-leader': -15, random: 0, 'grpc-1.0': 3 }));
  expect(text).toMatch(/^balancer +delay +wait_mean compared with pick-leader, the best\n/);
  expect(text).toMatch(/round-robin +0ms +14\.97 ms slower \(± 0\.\d\d\)\n/);
  expect(text).toMatch(/grpc-1\.0 +10ms +18\.00 ms slower\n/);
  expect(textOf(swept({ random: 0.01 }))).toMatch(/random +10ms +no significant difference\n/);
});

test('many cells are summed up', () => {
  const many = Object.fromEntries(Array.from({ length: 15 }, (_, i) => [`own-${i}`, i === 0 ? 0 : 9]));
  const text = textOf(swept(many));
  expect(text).toMatch(/own-0 +no significant difference in 2 cells\n/);
  expect(text).toMatch(/own-1 +slower in 2 cells\n/);
});

test('single runs and single cells say nothing', () => {
  expect(textOf(swept({ random: 5 }, 1))).toBe('');
  const { cells, ...rest } = swept({});
  expect(textOf({ ...rest, cells, axes: [] })).toBe('');
});

test('the footnote says what ± is, and for how many comparisons it is adjusted', () => {
  expect(textOf(swept({ 'pick-leader': -15, random: 0 }))).toMatch(
    /± is the 95 % confidence interval,\n.* 4 comparisons/,
  );
});
