import { expect, test } from 'vitest';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { BALANCER, DELAY, madeUpSweep } from './made-up-sweep.ts';

const BALANCERS = ['round-robin', 'pick-leader'];

/** @param means the mean of each metric with round robin and with pick leader */
function summaryOf(means: Record<string, readonly [number, number]>): string {
  const swept = madeUpSweep({ [BALANCER]: BALANCERS }, ([balancer], replication) =>
    Object.fromEntries(
      Object.entries(means).map(([name, pair]) => [
        name,
        pair[BALANCERS.indexOf(balancer!)]! * (0.99 + replication / 100),
      ]),
    ),
  );
  const { reason, remarks } = sweepAnswer({ ...swept, metric: 'wait_mean' });
  return `${reason} ${remarks}`.trim();
}

const FASTER = { wait_mean: [50, 40], put_latency_mean: [60, 42] } as const;

test('the summary names a stream or request type that is clearly slower with the winner', () => {
  expect(summaryOf({ ...FASTER, sget_latency_mean: [5, 20] })).toMatch(
    /^Serializable read latency: .* 4 times as long/,
  );
  expect(summaryOf({ ...FASTER, sget_latency_mean: [5, 20], latency_reads_mean: [5, 20] })).toMatch(
    /^Latency, reads: /,
  );
  expect(summaryOf({ ...FASTER, sget_latency_mean: [5, 5.2] })).not.toContain('read');
  expect(summaryOf({ ...FASTER, sget_latency_mean: [20, 5] })).not.toContain('read');
});

test('the summary reports failed requests ahead of a latency trade-off', () => {
  expect(summaryOf({ ...FASTER, sget_latency_mean: [5, 20], errors: [10, 100] })).toMatch(/^But in failed requests/);
});

test.each([
  [1, true],
  [0.5, false],
])('whether the summary mentions the delay axis if pick leader takes %d times as long: %s', (factor, isNamed) => {
  const swept = madeUpSweep(
    { [DELAY]: ['10ms', '100ms'], [BALANCER]: BALANCERS },
    ([delay, balancer], replication) => ({
      wait_mean: Number.parseFloat(delay!) * (balancer === 'pick-leader' ? factor : 1) * (0.99 + replication / 100),
    }),
  );
  expect(
    /varying one-way delay changes the request latency: from 10 ms .* to 100 ms/.test(sweepAnswer(swept).reason),
  ).toBe(isNamed);
});
