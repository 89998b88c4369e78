/* Tests that a sweep's summary calls no difference small, or the largest, if its table has a larger one that is not significant. */

import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { comparisonTable } from '../../../src/explain/sweep/comparison-table.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { comparisonsOf } from '../../../src/explain/sweep/sweep-comparison.ts';
import type { SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { terminalTable } from '../../../src/explain/sweep/terminal-table.ts';
import { BALANCER, DELAY, DISK, madeUpSweep } from './made-up-sweep.ts';

/** Round robin's value, and what pick leader saves. A noisy gain varies so much between replications that it is not significant. */
type Row = readonly [roundRobin: number, gain: number, isNoisy?: 'noisy'];

const BALANCERS = ['round-robin', 'pick-leader'];

function measured([roundRobin, gain, isNoisy]: Row, balancer: string, replication: number): number {
  if (balancer !== 'pick-leader') return roundRobin;
  return roundRobin - gain * (1 + (replication - 1) * (isNoisy ? 1 : 0.001));
}

/** One row for each of the delays 0, 15, 30 ms and so on. */
function alongDelay(rows: readonly Row[], { metric = 'wait_mean', balancers = BALANCERS } = {}): SweptScenario {
  const delays = rows.map((_, i) => `${15 * i}ms`);
  const swept = madeUpSweep({ [DELAY]: delays, [BALANCER]: balancers }, ([delay, balancer], replication) => ({
    [metric]: measured(rows[delays.indexOf(delay!)]!, balancer!, replication),
  }));
  return { ...swept, metric };
}

const TINY_GAIN: Row = [1.7, 0.2];
const CLEAR_GAIN: Row = [74, 13];
const NOISY_GAIN: Row = [195, 53, 'noisy'];

test('a tiny gain is not called small if a large gain is merely not significant', () => {
  const { answer, reason } = sweepAnswer(alongDelay([TINY_GAIN, NOISY_GAIN]));
  expect(answer).toContain('with no added delay, pick leader is 1.13 times as fast');
  expect(reason).toBe(
    'A larger difference is not significant (at 15 ms one-way delay, 142 ms with pick leader and 195 ms with round robin).',
  );
});

test('the largest significant difference is not called the largest if the table has a larger one', () => {
  const { reason } = sweepAnswer(alongDelay([TINY_GAIN, CLEAR_GAIN, NOISY_GAIN]));
  expect(reason).toMatch(/^A larger difference is not significant \(at 30 ms[^)]*\)\.$/);
});

test('a larger difference that is significant but not material is named as the table names it', () => {
  const rows: Row[] = [
    [20, 10],
    [40, 20],
    [1000, 100],
  ];
  expect(sweepAnswer(alongDelay(rows, { metric: 'errors' })).reason).toMatch(/^A larger difference is not material/);
});

test('the largest difference is still called so if a noisy difference is smaller', () => {
  const { reason } = sweepAnswer(alongDelay([TINY_GAIN, CLEAR_GAIN, [195, 5, 'noisy']]));
  expect(reason).toMatch(/^The largest difference is 61\S* ms versus 74\S* ms, at 15 ms/);
});

test('a gain that is small in every row is still called small, with the largest difference of the table', () => {
  const { reason } = sweepAnswer(alongDelay([TINY_GAIN, [2, 0.4, 'noisy']]));
  expect(reason).toMatch(/^The difference is small: at most 0\.40* ms[^.]*\.$/);
});

test('a headline about one of many named cells does not call the difference small either', () => {
  const rows: Record<string, Row> = { nvme: TINY_GAIN, ssd: [2, 0.3], gp3: [3, 0.4], hdd: NOISY_GAIN };
  const swept = madeUpSweep({ [DISK]: Object.keys(rows), [BALANCER]: BALANCERS }, ([disk, balancer], replication) => ({
    wait_mean: measured(rows[disk!]!, balancer!, replication),
  }));
  const { reason } = sweepAnswer(swept);
  expect(reason).toContain('At the other end');
  expect(reason).not.toContain('small');
});

test.each([[BALANCERS], [[...BALANCERS, 'nearest']]])('a shortened table of %j shows the quoted row', (balancers) => {
  // The last row is neither the first, the weakest nor the most undecided, and does not have an extreme factor.
  const rows: Row[] = [[10, 0.1, 'noisy'], [10, 4, 'noisy'], ...range(45).map(() => CLEAR_GAIN), [400, 50, 'noisy']];
  const swept = alongDelay(rows, { balancers });
  expect(sweepAnswer(swept).reason).toMatch(/A larger difference .* 350 ms with pick.leader/);
  const [main] = comparisonsOf(swept);
  for (const table of [comparisonTable(main!), terminalTable(main!)]) {
    expect(table.rows).toHaveLength(40);
    expect(table.rows.flat().join()).toContain('350 ms');
  }
});
