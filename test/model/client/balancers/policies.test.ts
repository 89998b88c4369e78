// @module-tag long
import { describe, expect, it } from 'vitest';
import { type RunResult, runScenario } from '../../../../src/run/index.ts';
import { parseScenario } from '../../../../src/scenario/index.ts';

/*
 * Checks that each policy serves its purpose, by counting the requests that each member receives.
 */

const BASE = `
name: policies
description: who receives what
seed: 1
cluster: { members: 3, leader: m1, disk: memory }
network: { members: { egress: { delay: 5ms } } }
client: { balancer: round-robin, request-timeout: 1s }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 50/s, arrivals: even, count: 500 }
stop: { after: 1m }
`;

function outputOf(balancer: string, set: Readonly<Record<string, string>> = {}, replication = 0) {
  const parsed = parseScenario(BASE, 'policies.yaml', {
    set: Object.entries({ 'client.balancer': balancer, ...set }).map(([path, value]) => ({ path, value })),
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return runScenario(parsed.scenario, { replication, document: parsed.document, version: 'test' });
}

const run = (...choices: Parameters<typeof outputOf>): RunResult => outputOf(...choices).result;

function received(result: RunResult, kind: string): number[] {
  return result.members.map(({ requests }) => requests[kind] ?? 0);
}

/** Requests that a member received in the seconds [from, to). */
function during(result: RunResult, member: string, from: number, to: number): number {
  const { points } = result.series.find(({ name }) => name === `requests ${member}`)!;
  return points.slice(from, to).reduce((sum, [, count]) => sum + count, 0);
}

const M2_NEAR = { 'network.hosts': '{m2: {egress: {delay: 1ms}}}' };

describe('random', () => {
  it('distributes calls roughly evenly, but not in strict rotation', () => {
    const shares = run('random').members.map(
      (_, i) => received(run('random'), 'range')[i]! + received(run('random'), 'put')[i]!,
    );
    for (const share of shares) expect(Math.abs(share - 500 / 3)).toBeLessThan(45);
    expect(Math.max(...shares) - Math.min(...shares)).toBeGreaterThan(1);
  });
});

describe('writes-to-leader and leader-aware', () => {
  it.each(['writes-to-leader', 'leader-aware'])(
    '%s sends writes to the leader, and reads to all members',
    (balancer) => {
      const result = run(balancer);
      const [leader, ...followers] = received(result, 'put');
      expect(leader! / (leader! + followers[0]! + followers[1]!)).toBeGreaterThan(0.98);
      for (const reads of received(result, 'range')) expect(reads).toBeGreaterThan(60);
    },
  );
});

describe('pick-first', () => {
  it('fails over from the first endpoint to the second and does not switch back', () => {
    expect(received(run('pick-first'), 'put').slice(1)).toEqual([0, 0]);
    const result = run('pick-first', { faults: '[{at: 3s, action: crash, target: m1, for: 2s}]' });
    expect(during(result, 'm1', 0, 3)).toBeGreaterThan(140);
    expect(during(result, 'm2', 4, 10)).toBeGreaterThan(250);
    expect(during(result, 'm1', 4, 10)).toBe(0);
    expect(during(result, 'm3', 0, 10)).toBe(0);
  });

  it('tries the endpoints in turn after a failure, without waiting for the back-off of the failed one', () => {
    const result = run('pick-first', {
      cluster: '{ members: 5, leader: m5, disk: memory }',
      'network.hosts.m1.egress.delay': '20ms',
      faults: '[{at: 1s, action: crash, target: m1}, {at: 3s, action: crash, target: m2}]',
    });
    // A refusal and a new connection take only a few round trips. A back-off would take 1 s.
    expect(result.metrics['longest_gap']!.value).toBeLessThan(200);
  });

  /** The client's member hangs. Keepalive pings close the connection after 13 s, and the list is tried from its beginning. */
  const SILENT_FIRST = {
    'cluster.leader': 'm3',
    'client.keepalive-time': '10s',
    'client.keepalive-timeout': '3s',
    workload: '{ kind: open-loop, operations: put, rate: 5/s, arrivals: even, count: 200 }',
    faults: '[{at: 2s, action: pause, target: m1}]',
  };

  // Source: grpc-go 1.83.2 took 13.25 s with the same keepalive.
  it.each([
    ['3.4.23', 33],
    ['3.4.41', 33],
    ['3.4.42', 13.25],
    ['3.5.27', 33],
    ['3.5.28', 13.25],
    ['3.6.8', 33],
    ['3.6.9', 13.25],
    ['3.7', 13.25],
  ])('with clientv3 %s, leaves a silent first endpoint after %d s', (version, seconds) => {
    const { metrics } = run('pick-first', { ...SILENT_FIRST, 'client.version': version });
    expect(Math.abs(metrics['longest_gap']!.value / 1000 - seconds)).toBeLessThan(0.15);
  });

  it.each([
    ['100ms', 'm1'],
    ['400ms', 'm2'],
  ])('if the first endpoint has a one-way delay of %s, connects to %s', (delay, member) => {
    const result = run('pick-first', { 'cluster.leader': 'm3', 'network.hosts.m1.egress.delay': delay });
    expect(result.members.filter(({ requests }) => requests['put']).map(({ name }) => name)).toEqual([member]);
  });

  it('has no periodic timer whose phase a single replication would miss', () => {
    const hasPhasedTimers = (balancer: string) => outputOf(balancer, SILENT_FIRST).conditions?.hasPhasedTimers;
    expect([hasPhasedTimers('pick-first'), hasPhasedTimers('pick-leader')]).toEqual([undefined, true]);
  });

  it('starts at a random endpoint if `shuffle` is set', () => {
    const used = Array.from({ length: 12 }, (_, i) =>
      received(run('{name: pick-first, shuffle: true}', { 'workload.count': '10' }, i), 'put').findIndex((n) => n > 0),
    );
    expect(new Set(used)).toEqual(new Set([0, 1, 2]));
  });
});

describe('grpc-1.7', () => {
  it('uses one member at a time, and switches if that member is paused', () => {
    const members = ['m1', 'm2', 'm3'];
    const calm = run('grpc-1.7');
    const used = members.filter((member) => during(calm, member, 0, 10) > 0);
    expect(used).toHaveLength(1);
    const paused = run('grpc-1.7', { faults: `[{at: 3s, action: pause, target: ${used[0]}, for: 3s}]` });
    const usedLater = members.filter((member) => during(paused, member, 7, 10) > 0);
    expect(usedLater).toHaveLength(1);
    expect(usedLater).not.toEqual(used);
  });
});

describe('nearest', () => {
  it('is not biased towards any of three equidistant members', () => {
    const chosen = Array.from({ length: 90 }, (_, replication) => {
      const puts = received(run('nearest', { 'workload.count': '10' }, replication), 'put');
      return puts.indexOf(Math.max(...puts));
    });
    for (const member of [0, 1, 2]) expect(chosen.filter((each) => each === member).length).toBeGreaterThan(18);
  });

  it('picks the nearest member, but avoids it while it is unresponsive', () => {
    const calm = run('nearest', M2_NEAR);
    expect(during(calm, 'm2', 1, 10)).toBe(450);
    const options = '{name: nearest, probe-interval: 1s}';
    const paused = run(options, { ...M2_NEAR, faults: '[{at: 2s, action: pause, target: m2, for: 5s}]' });
    expect(during(paused, 'm2', 5, 7)).toBe(0);
    expect(during(paused, 'm1', 5, 7) + during(paused, 'm3', 5, 7)).toBe(100);
  });
});

describe('peak-ewma and weighted-round-robin', () => {
  it.each([
    ['peak-ewma', 1.5],
    ['{name: weighted-round-robin, blackout: 0s}', 2],
  ])('%s sends more calls to the faster member', (balancer, least) => {
    const result = run(balancer, { ...M2_NEAR, 'workload.operations': 'sget' });
    const [m1, m2, m3] = received(result, 'range');
    expect(m2! / m1!).toBeGreaterThan(least);
    expect(m2! / m3!).toBeGreaterThan(least);
    expect(m1! + m3!).toBeGreaterThan(20);
  });

  it('peak-ewma does not count a keep-alive stream as a call in flight', () => {
    const streams = {
      session: { operation: 'lease', callers: 1, keys: 0, client: 'app' },
      reads: { operation: 'get', consistency: 'serializable', keys: 1, 'think-time': '200ms', client: 'app' },
    };
    const reads = received(
      run('peak-ewma', { workload: JSON.stringify({ kind: 'mixed', streams }), 'stop.after': '60s' }),
      'range',
    );
    expect(Math.min(...reads) / Math.max(...reads)).toBeGreaterThan(0.4);
  });

  it('weighted-round-robin ignores weights during the blackout period', () => {
    const late = run('weighted-round-robin', { ...M2_NEAR, 'workload.operations': 'sget' });
    for (const reads of received(late, 'range')) expect(Math.abs(reads - 500 / 3)).toBeLessThan(15);
  });
});

describe('least-request', () => {
  it('sends a paused member less than half as many calls as random does', () => {
    const faults = '[{at: 2s, action: pause, target: m2, for: 6s}]';
    const [least, any] = ['least-request', 'random'].map((balancer) => {
      const result = run(balancer, { faults });
      // A paused member counts nothing, so subtract what the others received from the 250 calls of these five seconds.
      return 250 - during(result, 'm1', 3, 8) - during(result, 'm3', 3, 8);
    });
    expect(least).toBeLessThan(any! / 2);
  });
});

describe('outlier-detection', () => {
  const balancer = '{name: outlier-detection, interval: 1s, base-ejection: 3s}';

  it('ejects a member that fails, and readmits it later', () => {
    const result = run(balancer, { faults: '[{at: 1s, action: pause, target: m2, for: 3s}]' });
    expect(result.metrics['errors']!.value).toBeGreaterThan(5);
    expect(during(result, 'm1', 4, 6)).toBeGreaterThanOrEqual(48);
    expect(during(result, 'm2', 8, 10)).toBeGreaterThan(25);
  });

  it('ejects members until the configured share is reached', () => {
    const faults = '[{at: 1s, action: pause, target: m2}, {at: 1s, action: pause, target: m3}]';
    const set = { faults, 'workload.operations': 'sget', 'allow-quorum-loss': 'true' };
    // Only one member is ejected. One of the remaining two is paused, so every second call fails.
    const one = run(balancer, set).metrics['errors']!.value;
    const two = run(balancer.replace('}', ', max-ejected: 0.5}'), set).metrics['errors']!.value;
    expect(one).toBeGreaterThan(150);
    expect(two).toBeLessThan(one * 0.7);
  });

  it('behaves like the wrapped policy while no member fails', () => {
    const inside = JSON.stringify(run('random').members);
    expect(JSON.stringify(run('{name: outlier-detection, child: random}').members)).toBe(inside);
  });
});
