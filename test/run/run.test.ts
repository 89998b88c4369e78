import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, PUTS, resolved } from './scenarios.ts';

describe('a run', () => {
  it('is byte-identical when repeated, and differs between replications', () => {
    const scenario = resolved(PUTS);
    const once = JSON.stringify(runScenario(scenario, OPTIONS).result);
    expect(JSON.stringify(runScenario(scenario, OPTIONS).result)).toBe(once);
    expect(JSON.stringify(runScenario(scenario, { ...OPTIONS, replication: 1 }).result)).not.toBe(once);
  });

  it('starts with the configured leader', () => {
    for (const leader of ['m1', 'm2', 'm3']) {
      const { result } = runScenario(resolved(PUTS, { 'cluster.leader': leader }), OPTIONS);
      expect(result.timeline[0]).toEqual({ timeMs: 0, text: `start: ${leader} leads` });
      expect(result.members.filter(({ role }) => role === 'leader').map(({ name }) => name)).toEqual([leader]);
    }
  });

  it('starts without a leader if the leader was lost during workload preparation', { tags: 'long' }, () => {
    const restless = resolved(PUTS, {
      cluster: '{ raft: { heartbeat-interval: 5ms, election-timeout: 50ms } }',
      'network.members.egress.delay': '40ms',
      workload: '{ kind: kubernetes, nodes: 1 }',
      'stop.after': '1s',
    });
    // This cluster is without a leader for much of the time, but not always.
    const startOf = (replication: number) =>
      runScenario(restless, { ...OPTIONS, replication }).result.timeline[0]!.text;
    expect([1, 2, 3, 4].some((each) => startOf(each) === 'start: no leader that all members follow')).toBe(true);
  });

  it("counts each member's requests from the start, excluding the balancer's initial poll", () => {
    const { result } = runScenario(resolved(PUTS, { 'client.balancer': 'pick-leader' }), OPTIONS);
    const [leader, ...followers] = result.members;
    expect(leader!.requests['put']).toBe(60);
    for (const follower of followers) expect(Object.keys(follower.requests)).toEqual([]);
    expect(result.metrics['request_share_m1']!.value).toBe(1);
    expect(leader!.peerSentBytes).toBeGreaterThan(60 * 256 * 2);
  });

  it('connects each client only to its local member in a stacked topology', () => {
    const { result } = runScenario(
      resolved(PUTS, {
        'cluster.topology': 'stacked',
        'workload.kind': 'open-loop',
        'workload.rate': '50/s',
        'cluster.apiservers': '2',
      }),
      OPTIONS,
    );
    expect(result.members.map(({ requests }) => requests['put'] ?? 0)).toEqual([30, 30, 0]);
    expect(result.metrics['operations']!.value).toBe(60);
  });

  it('ends at stop.after if the workload is endless', () => {
    const { result } = runScenario(resolved(PUTS, { 'workload.count': '0', stop: '{after: 2s}' }), OPTIONS);
    expect(result.metrics['virtual_time']).toEqual({ value: 2, unit: 's' });
    expect(result.series[0]!.points).toHaveLength(2);
  });

  it('continues until stop.after if stop.when-done is false', () => {
    const { result } = runScenario(resolved(PUTS, { stop: '{when-done: false, after: 30s}' }), OPTIONS);
    expect(result.metrics['virtual_time']!.value).toBe(30);
    expect(result.metrics['operations']!.value).toBe(60);
  });

  it('still ends if no leader can be elected, and notes this in the timeline', () => {
    const { result } = runScenario(
      resolved(PUTS, { 'network.members.egress.delay': '3s', stop: '{after: 20s}' }),
      OPTIONS,
    );
    expect(result.timeline[0]!.text).toBe('start: no leader that all members follow');
    expect(result.metrics['acknowledged_writes']!.value).toBe(0);
  });

  it('records the request history only if asked to', () => {
    const { history } = runScenario(resolved(PUTS), { ...OPTIONS, history: true });
    expect(history).toHaveLength(60);
    for (const { invokedUs, returnedUs, outcome } of history) {
      expect(outcome.kind).toBe('put');
      expect(returnedUs).toBeGreaterThan(invokedUs);
    }
    expect(runScenario(resolved(PUTS), OPTIONS).history).toEqual([]);
  });
});

const CRASH = '[{at: 300ms, action: crash, target: leader, for: 2s}]';

describe('a leader crash', () => {
  it('stalls requests until a new leader is elected, but loses no acknowledged writes', () => {
    const set = { 'client.request-timeout': '7s', 'workload.dial-first': 'true' };
    const calm = runScenario(resolved(PUTS, set), OPTIONS).result;
    for (const replication of [0, 1, 2, 3, 4]) {
      const scenario = resolved(PUTS, { ...set, faults: CRASH });
      const { metrics, timeline } = runScenario(scenario, { ...OPTIONS, replication }).result;
      expect(metrics['acknowledged_writes_lost']!.value).toBe(0);
      expect(metrics['leader_changes']!.value).toBeGreaterThanOrEqual(1);
      expect(metrics['longest_gap']!.value).toBeGreaterThan(900);
      expect(metrics['virtual_time']!.value).toBeGreaterThan(calm.metrics['virtual_time']!.value + 0.9);
      const texts = timeline.map(({ text }) => text);
      expect(texts).toContain('crash m1');
      expect(texts.some((text) => /^m[23] leads in term \d+$/.test(text))).toBe(true);
    }
  });
});
