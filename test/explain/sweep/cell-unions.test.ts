/* Tests how a sweep's headline names a set of cells, and which set it is about. */

import { expect, test } from 'vitest';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { BALANCER, DELAY, madeUpSweep } from './made-up-sweep.ts';

const LOSS = 'network.members.egress.loss';

test('a row and a column of cells are joined with "or", since "and" would mean their one common cell', () => {
  const axes = { [BALANCER]: ['round-robin', 'pick-leader'], [DELAY]: ['1ms', '10ms', '100ms'], [LOSS]: ['0%', '1%'] };
  const sweep = madeUpSweep(axes, ([balancer, delay, loss], replication) => {
    const isFaster = balancer === 'pick-leader' && (loss === '0%' || delay === '100ms');
    return { wait_mean: (isFaster ? 50 : 100) + replication };
  });
  expect(sweepAnswer(sweep).answer).toContain('with loss = 0 % or at 100 ms one-way delay, pick leader is');
});

test('identical cells do not lead the headline if another cell has an outage that does not end', () => {
  const sweep = madeUpSweep({ [LOSS]: ['0%', '2%', '10%', '20%'] }, ([loss]) => ({
    no_writes: loss === '20%' ? 3 : 0,
  }));
  const cells = sweep.cells.map((run) => {
    const outage = run.metrics['no_writes']!;
    const isOpen = outage.value > 0 && run.replication === 0;
    const value = outage.value * 3 ** -run.replication;
    return { ...run, metrics: { no_writes: { ...outage, value, ...(isOpen && { isLowerBound: true as const }) } } };
  });
  const { answer } = sweepAnswer({ ...sweep, cells });
  expect(answer).toContain('20 %');
  expect(answer).not.toContain('identical');
});

test('identical cells lead the headline if there are no others', () => {
  const sweep = madeUpSweep({ [LOSS]: ['0%', '2%', '10%'] }, () => ({ wait_mean: 5 }));
  expect(sweepAnswer(sweep).answer).toContain('identical');
});
