/* Since 3.4.30 and 3.5.12, etcd commits its backend after each revoked lease. A commit takes two flushes. */

import { expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../../src/index.ts';

const LEASES = 100;
const FSYNC_SEC = 0.02;
const TTL_SEC = 2;
/** The leader looks for expired leases at this interval. */
const CHECK_INTERVAL_SEC = 0.5;

function metricsOf(version: string, faults: readonly object[] = [], streams: object = {}) {
  const leases = {
    operation: 'lease',
    callers: LEASES,
    count: LEASES,
    ttl: `${TTL_SEC}s`,
    lifetime: '0s',
    to: 'leader',
  };
  const scenario = {
    name: 'expiry',
    cluster: { members: 3, version, leader: 'm1', disk: { fsync: `${FSYNC_SEC}s` } },
    workload: { kind: 'mixed', streams: { leases, ...streams } },
    faults,
    stop: { after: '14s', 'when-done': false },
  };
  const { metrics } = runScenario(parseScenario(JSON.stringify(scenario)), { cache: false }).result;
  return Object.fromEntries(Object.entries(metrics).map(([name, { value }]) => [name, value]));
}

const latenessSec = (version: string): number => metricsOf(version)['lease_expiry_leases_max']! - TTL_SEC;

test.each(['3.4.30', '3.5.12', '3.6.0', '3.7'])('in etcd %s, each lease that expires costs two flushes', (version) => {
  const commitsSec = (LEASES - 1) * 2 * FSYNC_SEC;
  const lateSec = latenessSec(version);
  expect(lateSec).toBeGreaterThan(commitsSec);
  expect(lateSec).toBeLessThan(1.1 * commitsSec + CHECK_INTERVAL_SEC);
});

test.each(['3.4.29', '3.5.11'])('in etcd %s, revocations share their commits', (version) => {
  expect(latenessSec(version)).toBeLessThan(1 + CHECK_INTERVAL_SEC);
});

test('a follower that crashes while it applies revocations catches up, and every lease expires', () => {
  // A member answers a linearizable read only once it has applied all committed entries.
  const reads = { operation: 'get', count: 1, at: '12s', to: 'm2' };
  const metrics = metricsOf('3.6', [{ at: '3s', action: 'crash', target: 'm2', for: '2s' }], { reads });
  expect(metrics).toMatchObject({ leases_expired_leases: LEASES, acknowledged_writes_lost: 0, errors: 0 });
  expect(metrics['latency_reads_max']).toBeLessThan(100);
});
