// @module-tag long
import { describe, expect, test } from 'vitest';
import { endpointsRollout, restartRollout, transferRollout } from '../../../src/tools/advise/rollout.ts';
import { check, clusterOf, sharedRunner } from './advised.ts';

const runner = sharedRunner();

const SLOW = { 'heartbeat-interval': '500ms', 'election-timeout': '5s' };
const SHORT = { heartbeatMs: 50, electionMs: 500 };
const rolloutOf = (cluster: object, timeouts: typeof SHORT | undefined) =>
  restartRollout(runner(), clusterOf(cluster), { timeouts, keepsLeader: true });

describe('the rollout of new timeouts', () => {
  test('enables PreVote first if much shorter timeouts would otherwise leave the cluster without a leader', {
    tags: 'slow',
  }, async () => {
    const { isSafe, steps, inOneStep } = await rolloutOf({ version: '3.4', raft: SLOW }, SHORT);
    expect(isSafe).toBe(true);
    expect(steps).toMatchObject([{ preVote: true, seeds: 10 }, { timeouts: SHORT }]);
    expect(inOneStep!.unsafeSeeds).toBeGreaterThan(0);
    expect(inOneStep!.leaderlessMs).toBeGreaterThan(10 * inOneStep!.limitMs);
    expect(inOneStep!.failed).toBeGreaterThan(0);
  });

  test('takes one step for longer timeouts, and restarts the leader last', { tags: 'slow' }, async () => {
    const rollout = await rolloutOf({ version: '3.4' }, { heartbeatMs: 200, electionMs: 2000 });
    expect(rollout).toMatchObject({ order: 'leader-last', isSafe: true, steps: [{ unsafeSeeds: 0 }] });
  });

  test("is unsafe for much shorter timeouts if OpenShift's operator restarts the members", async () => {
    const rollout = await rolloutOf({ version: '3.4', raft: SLOW, distribution: 'openshift' }, SHORT);
    expect(rollout).toMatchObject({ order: 'operator', isSafe: false });
  });
});

test('restarting a single-member cluster counts as safe, although its clients have to wait', async () => {
  const { order, isSafe, steps } = await rolloutOf({ members: 1 }, undefined);
  expect({ order, isSafe }).toEqual({ order: 'together', isSafe: true });
  expect(steps[0]!.longestWaitMs).toBeGreaterThan(1000);
});

test('a leadership transfer is safe', async () => {
  const rollout = await transferRollout(runner(), clusterOf({}), 'm2');
  expect(rollout).toMatchObject({ order: 'transfer', isSafe: true, steps: [{ leaderlessMs: expect.any(Number) }] });
  expect(rollout.steps[0]!.leaderlessMs).toBeGreaterThan(0);
});

test('rolling out new endpoints fails API calls while the only API server restarts', { tags: 'slow' }, async () => {
  const today = check({ ...clusterOf({}).document, workload: { kind: 'kubernetes', version: '1.20' } });
  const { isSafe, steps } = await endpointsRollout(runner(), today, ['m1', 'm2']);
  expect(isSafe).toBe(true);
  // Two calls per second, for the grace period of 30 s.
  expect(steps[0]!.failed).toBeGreaterThan(50);
});
