/*
 * Checks which runs shift their balancers' timers, and that the shift changes nothing else.
 * test/properties/timer-phase.test.ts checks the means.
 */
import { describe, expect, test } from 'vitest';
import { withFaults } from '../../src/analysis/judging/experiments/experiment-runner.ts';
import { keyOf } from '../../src/host/cache/key.ts';
import { runScenario } from '../../src/run/index.ts';
import type { ResolvedScenario } from '../../src/scenario/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const HUNG_LEADER = `
name: hung-leader
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: pick-leader }
workload: { kind: open-loop, operations: put, rate: 10/s, timeout: 1s }
faults: [{ at: 1s, action: pause, target: leader }]
stop: { after: 9s }
`;

const run = (scenario: ResolvedScenario, replication: number) => runScenario(scenario, { ...OPTIONS, replication });

/** A shift shows as a later start, since the polls in the skipped time take a moment. */
function isShifted(set: Record<string, string>, replication: number): boolean {
  const withFault = resolved(HUNG_LEADER, { 'stop.after': '1100ms', ...set });
  return run(withFault, replication).startUs !== run({ ...withFault, faults: [] }, replication).startUs;
}

test("pick leader's outage varies with the poll phase, and replication 0 polls at the start", () => {
  const scenario = resolved(HUNG_LEADER);
  const outages = Array.from({ length: 8 }, (_, i) => run(scenario, i).result.metrics['no_writes']!.value);
  expect(outages[0]).toBeCloseTo(4, 0);
  expect(Math.max(...outages) - Math.min(...outages)).toBeGreaterThan(3.5);
});

describe('the timer phase of a run with faults', () => {
  test('is shifted if the balancer polls', () => expect(isShifted({}, 1)).toBe(true));
  test('is not shifted in replication 0', () => expect(isShifted({}, 0)).toBe(false));
  test.each<Record<string, string>>([
    { 'client.balancer': 'round-robin' },
    { 'workload.cold-start': 'true' },
    { 'workload.dial-first': 'true' },
    { workload: '{ kind: kube-apiserver-init }' },
  ])('is not shifted with %j', (set) => expect(isShifted(set, 1)).toBe(false));
});

test('shifting the timer phase does not change the initial leader, even under packet loss', () => {
  const lossy = resolved(HUNG_LEADER, { 'network.members.egress.loss': '25%', 'stop.after': '1100ms' });
  const startOf = (scenario: ResolvedScenario, replication: number) => run(scenario, replication).result.timeline[0];
  for (let replication = 1; replication < 9; replication++) {
    expect(startOf(lossy, replication)).toEqual(startOf({ ...lossy, faults: [] }, replication));
  }
});

test('a run repeated without its faults keeps its timer phase and gets its own cache key', () => {
  const scenario = resolved(HUNG_LEADER, { 'stop.after': '1100ms' });
  const [repeated, plain] = [withFaults(scenario, []), { ...scenario, faults: [] }];
  expect(run(repeated, 3).startUs).toBe(run(scenario, 3).startUs);
  const keys = [repeated, plain].map((each) => keyOf({ scenario: each, replication: 3, collector: 'metrics' }));
  expect(keys[0]).not.toBe(keys[1]);
});

test('the forecaster does not score predictions or transfer leadership before the load begins', () => {
  // The clients' wait for m3 takes several scrape intervals, and at this distance the thesis's loop replaces every leader.
  const scenario = resolved(HUNG_LEADER, {
    'client.balancer': '{ name: pick-leader-forecast, move: always }',
    network: '{ members: { egress: { delay: 150ms } }, links: [{ from: client1, to: m3, loss: 100% }] }',
    'faults[0].at': '100ms',
    'stop.after': '200ms',
  });
  for (const replication of [1, 2]) {
    const { metrics, timeline } = run(scenario, replication).result;
    expect(metrics['forecast_scrapes']!.value).toBeGreaterThan(9);
    expect([metrics['forecast_moves']!.value, metrics['forecast_right']]).toEqual([0, undefined]);
    expect(timeline[0]!.text).toBe('start: m1 leads');
  }
});

test('the forecaster reacts as quickly in its first scrape interval as it does later', {
  tags: 'long',
}, () => {
  const [early, late] = [1, 11].map((atSec) => {
    const scenario = resolved(HUNG_LEADER, {
      'client.balancer': 'pick-leader-forecast',
      workload: '{ kind: open-loop, operations: { put: 1, lget: 1 }, value-size: 700B, key-space: 50, rate: 12/s }',
      'network.members.egress.delay': '0ms',
      faults: `[{ at: ${atSec}s, action: egress-delay, target: m1, delay: 300ms }]`,
      'stop.after': `${atSec + 12}s`,
    });
    const reactionsSec = Array.from({ length: 10 }, (_, i) => {
      const transfer = run(scenario, i).result.timeline.find(({ text }) => text.startsWith('forecast:'));
      return transfer!.timeMs / 1000 - atSec;
    });
    return reactionsSec.reduce((sum, each) => sum + each) / reactionsSec.length;
  });
  expect(Math.abs(early! - late!)).toBeLessThan(1);
});
