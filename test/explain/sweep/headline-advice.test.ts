/* The metric that a headline is about, and the advice that follows a comparison without a winner. */

import { expect, test } from 'vitest';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { analysisOf, type SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { BALANCER, DELAY, madeUpSweep } from './made-up-sweep.ts';

const BALANCERS = { [BALANCER]: ['round-robin', 'pick-leader'] };

test('a significant difference that is too small to matter does not hide a clear winner in another metric', () => {
  const swept = madeUpSweep({ [DELAY]: ['0ms', '45ms'], ...BALANCERS }, ([delay, balancer], replication) => {
    const isLeader = balancer === 'pick-leader';
    const noisy = isLeader ? [300, 480, 400][replication]! : 470;
    const tiny = 230 - (isLeader ? 0.17 + replication / 1e4 : 0);
    return { wait_mean: delay === '0ms' ? tiny : noisy, put_latency_mean: (isLeader ? 100 : 130) + replication };
  });
  expect(analysisOf(swept).focus.metric).toBe('put_latency_mean');
});

test('a count of slow calls does not hide a clear winner in the mean latency', () => {
  const swept = madeUpSweep({ [DELAY]: ['15ms', '100ms'], ...BALANCERS }, ([delay, balancer], replication) => {
    const isLeader = balancer === 'pick-leader';
    const slowCalls = !isLeader && delay === '100ms' ? 24 + replication : 0;
    return { user_calls_over_1s: slowCalls, user_latency_mean: (isLeader ? 100 : 140) + replication };
  });
  expect(analysisOf(swept).focus.metric).toBe('user_latency_mean');
});

test.each([
  ['100ms', '500ms'],
  ['500ms', '100ms'],
])("the users' latency stays the headline if every call is refused at one of the delays %s and %s", (...delays) => {
  const swept = madeUpSweep({ [DELAY]: delays, ...BALANCERS }, ([delay, balancer], replication) => {
    const latency = (balancer === 'pick-leader' ? 300 : 440) + replication;
    return delay === '500ms' ? { api_calls_refused: 60 } : { user_latency_mean: latency };
  });
  expect(analysisOf(swept).focus.metric).toBe('user_latency_mean');
});

test.each([
  ['total', [33, 33, 48], true],
  ['rollout', [33, 33, 48], true],
  ['benchmark_requests_per_second', [33, 33, 48], true],
  ['total', [32.9, 33, 33.2], false],
  ['wait_mean', [33, 33, 48], false],
])('for %s of %j against 33, more replications are advised: %s', (metric, values, isAdvised) => {
  const swept = madeUpSweep(BALANCERS, ([balancer], replication) => ({
    [metric]: balancer === 'round-robin' ? values[replication]! : 33,
  }));
  const { answer, caveats } = sweepAnswer({ ...swept, metric });
  expect(answer).toContain('no significant difference');
  expect(caveats.includes('More replications')).toBe(isAdvised);
});

/** Pick leader has the lower mean only because it leaves out what never ended. */
function cutShort(metric: string, workload: string): SweptScenario {
  const swept = madeUpSweep(BALANCERS, ([balancer], replication) => ({
    [metric]: (balancer === 'pick-leader' ? 50 : 100) + replication,
  }));
  const cells = swept.cells.map((run) =>
    run.cell[BALANCER] === 'pick-leader'
      ? { ...run, metrics: { [metric]: { ...run.metrics[metric]!, withUnanswered: 900 } } }
      : run,
  );
  return { ...swept, cells, metric, text: `name: made-up\nworkload: ${workload}\nstop: { after: 9s }` };
}

test.each([
  ['wait_mean', '{ kind: open-loop, operations: put, rate: 5/s }', 'failed_request_share', true],
  ['wait_mean', '{ kind: open-loop, operations: put, rate: 5/s, timeout: 2s }', 'failed_request_share', false],
  ['user_latency_mean', '{ kind: kubernetes }', 'failed_api_call_share', false],
  ['pod_start_mean', '{ kind: kubernetes }', 'pods_never_started', false],
])('if %s is cut short with %s, the advice is to compare %s', (metric, workload, instead, advisesTimeout) => {
  const { answer, caveats } = sweepAnswer(cutShort(metric, workload));
  expect(answer).toContain(metric === 'pod_start_mean' ? 'pods never started' : 'still open');
  expect(caveats).toContain(`--metrics ${instead}`);
  expect(caveats.includes('client.request-timeout')).toBe(advisesTimeout);
});
