/* The report of a sweep in which pick leader gains much if m1 leads, and nothing if the distant m3 leads. */

import { expect, test } from 'vitest';
import { focusOf } from '../../../src/explain/sweep/sweep-focus.ts';
import { sweepReport } from '../../../src/explain/sweep/sweep-report.ts';
import { valueAxis } from '../../../src/report/figures/axis.ts';
import { BALANCER, DELAY, madeUpSweep } from './made-up-sweep.ts';

const LEADER = 'cluster.leader';
const AXES = {
  'network.hosts.m3.egress.delay': ['0ms', '25ms', '50ms', '75ms', '100ms'],
  [BALANCER]: ['round-robin', 'pick-leader'],
  [LEADER]: ['m1', 'm3'],
};
const swept = madeUpSweep(AXES, ([delay, balancer, leader]) => {
  const isNear = balancer === 'pick-leader' && leader === 'm1';
  return { wait_mean: isNear ? 1 : 2 + Number.parseFloat(delay!) };
});
const [summary, differences] = sweepReport(swept).sections;

test("the question gives the member's delay", () => {
  const question = summary!.question.map((part) => (typeof part === 'string' ? part : part.setting)).join('');
  expect(question).toContain("no added delay, but m3's one-way delay is 0 to 100 ms, and");
});

test('the summary gives the largest and the smallest gain', () => {
  expect(summary!.answer).toContain('leader = m1, pick leader is 102 times as fast');
  expect(summary!.reason).toContain('leader = m3, pick leader is identical');
});

test('only the first table has the means', () => {
  expect(JSON.stringify(summary!.table)).toMatch(/102(\.0+)? ms/);
  expect(JSON.stringify(differences!.table)).not.toContain('102 ms');
});

test('an axis of large speed-ups begins at 0', () => {
  expect(valueAxis([[67, 62, 71]], { label: '', origin: 1 }).ends[0]).toBe(0);
});

test.each([
  ['cluster.members', ['3', '5'], 'cluster.members'],
  ['faults[0].for', ['1s', '2s'], 'faults[0].for'],
  [DELAY, ['1ms', '2ms'], LEADER],
])('a sweep of %s=%j, to which the leader is added, compares %s', (path, values, compared) => {
  const varied = madeUpSweep({ [path]: values, [LEADER]: ['m1', 'm2', 'm3'] }, () => ({ wait_mean: 1 }));
  expect(focusOf({ ...varied, typed: [path, LEADER] }).axis).toBe(compared);
});

test('a leader on the first axis is compared, unless the balancers vary or a baseline names another axis', () => {
  const leaderAnd = (path: string, values: string[]) =>
    madeUpSweep({ [LEADER]: ['m1', 'm3'], [path]: values }, () => ({ wait_mean: 1 }));
  const rates = leaderAnd('workload.rate', ['20/s', '50/s']);
  expect(focusOf(rates).axis).toBe(LEADER);
  expect(focusOf({ ...rates, typed: ['workload.rate'] }).axis).toBe(LEADER);
  expect(focusOf({ ...rates, axis: 'workload.rate' }).axis).toBe('workload.rate');
  expect(focusOf(leaderAnd('client.balancer', ['round-robin', 'pick-leader'])).axis).toBe('client.balancer');
});
