// @module-tag long
/* Tests `recovery` beside a single writer's queue. A write takes three one-way delays through the leader, and five through a follower. */

import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { runScenario } from '../../../../src/run/index.ts';
import { invokeOn } from '../../../cli/invoke-scenario.ts';
import { OPTIONS, resolved } from '../../scenarios.ts';

const WRITER = `
name: writer
cluster: { leader: m1 }
network: { members: { egress: { delay: 27ms } } }
client: { request-timeout: 2s }
workload: { kind: mixed, streams: { writes: { operation: put, rate: 10/s, arrivals: even, callers: 1 } } }
faults: [{ at: 5s, action: crash, target: leader, for: 5s }]
measure: [recovery]
stop: { after: 40s }
`;

const recoveryOf = (set: Record<string, string>, replication = 0) =>
  runScenario(resolved(WRITER, set), { ...OPTIONS, replication }).result.metrics['recovery']!;

test('recovery is a lower bound with round robin, which takes 117 ms for a write that is due every 100 ms', () => {
  expect(recoveryOf({}).isLowerBound).toBe(true);
  expect(recoveryOf({ 'client.balancer': 'pick-leader' }).isLowerBound).toBeUndefined();
});

test('a fault that harms nobody has a recovery of 0 s, even beside an overloaded stream', () => {
  expect(recoveryOf({ faults: '[{ at: 5s, action: clock-jump, target: m2 }]' })).toEqual({ value: 0, unit: 's' });
});

test('a writer with a load of 85 % recovers in every replication, however long its queue is at the end', {
  tags: 'slow',
}, () => {
  const set = {
    'network.members.egress.delay': '19ms',
    'workload.streams.writes.arrivals': 'poisson',
    'stop.after': '90s',
  };
  expect(range(16).filter((replication) => recoveryOf(set, replication).isLowerBound)).toEqual([]);
});

test('the overloaded design does not win a sweep', async () => {
  const options = ['--vary', 'balancer=round-robin,pick-leader', '--replications', '4', '--jobs', '1'];
  const { text } = await invokeOn('sweep', WRITER, ...options);
  expect(text).toContain('pick leader is better than round robin');
  expect(text).not.toContain('pick leader is worse');
});

test('a drill says that the overloaded stream never catches up', async () => {
  const options = ['--failures', 'leader-dies', '--replications', '1', '--jobs', '1'];
  const { text } = await invokeOn('drill', WRITER, ...options);
  expect(text).toMatch(/ over [\d.]+ s /);
  expect(text).toContain('never catches up');
});

test('an assertion on the recovery of an overloaded stream names the overload, and asks for no longer run', async () => {
  const options = ['--vary', 'balancer=round-robin,pick-leader', '--replications', '2', '--jobs', '1'];
  const { exitCode, text } = await invokeOn('sweep', WRITER, ...options, '--expect', 'recovery < 30s');
  expect(exitCode).toBe(1);
  expect(text).toContain('not checked, since a stream is overloaded even without the faults');
  expect(text).not.toContain('stop.after');
});

test('a bound that the lower bound already exceeds names the overload too', async () => {
  const { text } = await invokeOn('run', WRITER, '--expect', 'recovery < 100ms', '--jobs', '1');
  expect(text).toMatch(/over [\d.]+ s in the run: a stream is overloaded/);
});
