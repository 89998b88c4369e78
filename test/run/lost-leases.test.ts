import { describe, expect, test } from 'vitest';
import { runScenario } from '../../src/run/run.js';
import { OPTIONS, resolved } from './scenarios.js';

function counts(text: string, set: Record<string, string> = {}) {
  const { metrics } = runScenario(resolved(`name: leases\n${text}`, set), OPTIONS).result;
  const [lost, expired, errors] = ['leases_lost_s', 'leases_expired_s', 'errors_s'].map((name) => metrics[name]!.value);
  return { lost, expired, errors };
}

describe('a disk that stalls for longer than the TTL', () => {
  const STALL = `
cluster: { members: 1, version: "3.5", patch: 18 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 15s, callers: 6 }, clock: { operation: put, rate: 1/s } } }
faults: [{ at: 10s, action: slow-disk, target: m1, extra: 20s, for: 20s }]
stop: { after: 90s }`;

  test('costs all leases, since the leader doubts its role', () => {
    expect(counts(STALL)).toEqual({ lost: 6, expired: 6, errors: 6 });
  });

  test('costs none with 3.4.23, which does not ask', () => {
    expect(counts(STALL, { 'cluster.version': '"3.4"', 'cluster.patch': '23' })).toEqual({
      lost: 0,
      expired: 0,
      errors: 0,
    });
  });
});

describe('a client that cannot renew its leases', () => {
  const CUT_OFF = `
cluster: { members: 3, leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 10s, callers: 4, to: m3 } } }
faults: [{ at: 5s, action: partition, target: m3 }]
stop: { after: 25s }`;

  test.each(['partition', 'pause', 'crash'])('gives them up after a %s of its member', (action) => {
    expect(counts(CUT_OFF, { 'faults[0].action': action })).toEqual({ lost: 4, expired: 4, errors: 4 });
  });

  test('keeps them if the member is back in time', () => {
    expect(counts(CUT_OFF, { 'faults[0].action': 'pause', 'faults[0].for': '5s' })).toMatchObject({ lost: 0 });
  });

  test('gives them up although etcd, without a quorum, expires none', () => {
    const faults = '[{ at: 5s, action: crash, target: m1, for: 19s }, { at: 5s, action: crash, target: m2, for: 19s }]';
    expect(counts(CUT_OFF, { faults })).toEqual({ lost: 4, expired: 0, errors: 4 });
  });
});

test('the watches that notice expiries do not delay a graceful shutdown', () => {
  const text = `name: leases
cluster: { members: 3, version: "3.5", leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 10s, lifetime: 0s, count: 1 } } }
faults: [{ at: 6s, action: restart, target: leader }]
stop: { after: 30s, when-done: false }`;
  // The next leader starts the TTL again.
  expect(runScenario(resolved(text), OPTIONS).result.metrics['lease_expiry_s_mean']!.value).toBeGreaterThan(16);
});

function metricOver(text: string, metric: string, set: Record<string, string> = {}, length = 8): readonly number[] {
  const scenario = resolved(`name: leases\n${text}`, set);
  return Array.from(
    { length },
    (_, replication) => runScenario(scenario, { ...OPTIONS, replication }).result.metrics[metric]!.value,
  );
}

test('the leases of a client share a stream, so a follower that hangs costs all of them or none', () => {
  const text = `
cluster: { members: 3, leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 5s, callers: 5, count: 5 } } }
faults: [{ at: 3s, action: pause, target: m2 }]
stop: { after: 12s }`;
  expect(new Set(metricOver(text, 'leases_lost_s', {}, 12))).toEqual(new Set([0, 5]));
});

describe('a renewal that a follower forwards', () => {
  const FORWARDED = `
cluster: { members: 3, leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 12s, count: 1, to: m2 } } }
faults: [{ at: 4s, action: pause, target: m1 }]
stop: { after: 17s }`;
  const longestSec = (set: Record<string, string> = {}) => metricOver(FORWARDED, 'latency_s_max', set, 1)[0]! / 1000;

  test.each(['pause', 'power-off'])('waits 7 s for the old leader after a %s, and 0.5 s for a new stream', (action) => {
    expect(longestSec({ 'faults[0].action': action })).toBeCloseTo(7.5, 1);
  });

  test('finds the new leader at once if the connection breaks', () => {
    expect(longestSec({ 'faults[0].action': 'crash' })).toBeLessThan(2.5);
  });

  test('fails after the dial timeout if the last connection was closed for being idle', () => {
    const set = { 'workload.streams.s.ttl': '20s', 'faults[0]': '{ at: 6.9s, action: power-off, target: m1 }' };
    expect(longestSec(set)).toBeCloseTo(2.05, 1);
  });
});

describe('a leader that wakes from a pause', { tags: 'long' }, () => {
  const WAKES = `
cluster: { members: 3, leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 15s, callers: 40, count: 40, to: m2 } } }
faults: [{ at: 1s, action: pause, target: m1, for: 20s }]
stop: { after: 30s, when-done: false }`;
  const revoked = (version: string, patch: string) =>
    metricOver(WAKES, 'leases_revoked_early_s', { 'cluster.version': version, 'cluster.patch': patch }, 12);

  test('revokes all healthy leases but the first 16 at most, if it does not check its role', () => {
    expect(Math.min(...revoked('3.4', '23'))).toBe(24);
  });

  test('does so in some runs if a tick switches the check off', () => {
    const all = revoked('3.6', '14');
    expect(all).toContain(0);
    expect(Math.min(...all.filter((count) => count > 0))).toBe(24);
  });

  test('revokes none if it always checks', () => {
    expect(Math.max(...revoked('3.5', '15'))).toBe(0);
  });
});

test('an abandoned lease is overdue while new leaders start its TTL again', () => {
  const text = `
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 10s, lifetime: 0s, count: 1 } } }
faults: [{ every: 5s, action: move-leader, target: follower }]
stop: { after: 30s, when-done: false }`;
  expect(metricOver(text, 'leases_overdue_s', {}, 1)).toEqual([1]);
  expect(metricOver(text, 'lease_overdue_s', {}, 1)[0]).toBeCloseTo(20, 1);
  expect(metricOver(text, 'leases_overdue_s', { faults: '[]' }, 1)).toEqual([0]);
});
