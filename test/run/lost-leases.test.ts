import { describe, expect, test } from 'vitest';
import { runScenario } from '../../src/run/run.ts';
import { OPTIONS, resolved } from './scenarios.ts';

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

  test('causes all leases to be lost, because the leader cannot confirm its leadership', () => {
    expect(counts(STALL)).toEqual({ lost: 6, expired: 6, errors: 6 });
  });

  test('causes no lost leases in etcd 3.4.23, which does not confirm leadership', () => {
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

  test.each(['partition', 'pause', 'crash'])('loses them after a %s of its member', (action) => {
    expect(counts(CUT_OFF, { 'faults[0].action': action })).toEqual({ lost: 4, expired: 4, errors: 4 });
  });

  test('keeps them if the member returns before they expire', () => {
    expect(counts(CUT_OFF, { 'faults[0].action': 'pause', 'faults[0].for': '5s' })).toMatchObject({ lost: 0 });
  });

  test('considers them lost even though etcd cannot expire them without a quorum', () => {
    const faults = '[{ at: 5s, action: crash, target: m1, for: 19s }, { at: 5s, action: crash, target: m2, for: 19s }]';
    expect(counts(CUT_OFF, { faults })).toEqual({ lost: 4, expired: 0, errors: 4 });
  });
});

test('the watches that detect lease expiry do not delay a graceful shutdown', () => {
  const text = `name: leases
cluster: { members: 3, version: "3.5", leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 10s, lifetime: 0s, count: 1 } } }
faults: [{ at: 6s, action: restart, target: leader }]
stop: { after: 30s, when-done: false }`;
  // The new leader resets the TTL.
  expect(runScenario(resolved(text), OPTIONS).result.metrics['lease_expiry_s_mean']!.value).toBeGreaterThan(16);
});

function metricOver(text: string, metric: string, set: Record<string, string> = {}, length = 8): readonly number[] {
  const scenario = resolved(`name: leases\n${text}`, set);
  return Array.from(
    { length },
    (_, replication) => runScenario(scenario, { ...OPTIONS, replication }).result.metrics[metric]!.value,
  );
}

test('a client loses all of its leases or none when a follower hangs, because they share one stream', () => {
  const text = `
cluster: { members: 3, leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 5s, callers: 5, count: 5 } } }
faults: [{ at: 3s, action: pause, target: m2 }]
stop: { after: 12s }`;
  expect(new Set(metricOver(text, 'leases_lost_s', {}, 12))).toEqual(new Set([0, 5]));
});

describe('a lease renewal that a follower forwards', () => {
  const FORWARDED = `
cluster: { members: 3, leader: m1 }
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 12s, count: 1, to: m2 } } }
faults: [{ at: 4s, action: pause, target: m1 }]
stop: { after: 17s }`;
  const longestSec = (set: Record<string, string> = {}) => metricOver(FORWARDED, 'latency_s_max', set, 1)[0]! / 1000;

  test.each(['pause', 'power-off'])('waits 7 s for the old leader after a %s, and 0.5 s for a new stream', (action) => {
    expect(longestSec({ 'faults[0].action': action })).toBeCloseTo(7.5, 1);
  });

  test('reaches the new leader promptly if the connection to the old leader breaks', () => {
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

  test('revokes all but at most 16 healthy leases in etcd 3.4.23, which does not check leadership', () => {
    expect(Math.min(...revoked('3.4', '23'))).toBe(24);
  });

  test('sometimes revokes healthy leases in etcd 3.6.14, where a tick bypasses the leadership check', () => {
    const all = revoked('3.6', '14');
    expect(all).toContain(0);
    expect(Math.min(...all.filter((count) => count > 0))).toBe(24);
  });

  test('revokes no healthy leases in etcd 3.5.15, which always checks leadership', () => {
    expect(Math.max(...revoked('3.5', '15'))).toBe(0);
  });
});

test('an abandoned lease becomes overdue if leader changes keep resetting its TTL', () => {
  const text = `
workload: { kind: mixed, streams: { s: { operation: lease, ttl: 10s, lifetime: 0s, count: 1 } } }
faults: [{ every: 5s, action: move-leader, target: follower }]
stop: { after: 30s, when-done: false }`;
  expect(metricOver(text, 'leases_overdue_s', {}, 1)).toEqual([1]);
  expect(metricOver(text, 'lease_overdue_s', {}, 1)[0]).toBeCloseTo(20, 1);
  expect(metricOver(text, 'leases_overdue_s', { faults: '[]' }, 1)).toEqual([0]);
});
