import { expect, test } from 'vitest';
import { harmMetricsOf, withHarmTotals } from '../../../src/analysis/judging/harm.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { DISK, madeUpSweep } from './made-up-sweep.ts';

const DISKS = { [DISK]: ['ssd', 'slow'] };

test('an undecided headline does not hide a clear effect of another axis', () => {
  const sweep = madeUpSweep(
    { 'client.balancer': ['round-robin', 'pick-leader'], ...DISKS },
    ([balancer, disk], run) => ({
      total: (disk === 'ssd' ? 1 : 10) * (balancer === 'round-robin' ? 26 : [45, 53][run]!),
    }),
    2,
  );
  const { answer, reason } = sweepAnswer(sweep);
  expect(answer).toMatch(/^Start-up time: undecided/);
  expect(reason).toContain('Varying disk changes');
});

test('a table without errors does not hide the unanswered requests', () => {
  const sweep = madeUpSweep(DISKS, ([disk]) => ({ wait_mean: disk!.length, errors: 0, unanswered: 70 }));
  expect(
    sweepAnswer({ ...sweep, cells: withHarmTotals(sweep.cells), metric: 'wait_mean' }, ['errors']).caveats,
  ).toContain('Not in the tables');
});

test('pods that never start decide a comparison, even if API calls are unanswered too', () => {
  const sweep = madeUpSweep(DISKS, ([disk]) => ({
    api_latency_mean: 5,
    api_calls: 100,
    api_calls_unanswered: 1,
    pods_never_started: disk === 'ssd' ? 0 : 100,
  }));
  expect(harmMetricsOf(withHarmTotals(sweep.cells))).toEqual(['failed_requests', 'pods_never_started']);
});
