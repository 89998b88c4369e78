import { describe, expect, test } from 'vitest';
import type { Outcome } from '../../../src/model/api/index.ts';
import { get, put, TestCluster, textOf } from './cluster-fixture.ts';

const SECOND_US = 1_000_000;

/** Grants a lease and attaches a key to it. */
function leased(cluster: TestCluster, ttlSec: number, to = 'm1') {
  const client = cluster.client(to);
  const granted = cluster.call(client, { kind: 'lease-grant', ttlSec }).outcome;
  const grantedUs = cluster.nowUs;
  if (granted.kind !== 'lease') throw new Error('no lease was granted');
  cluster.call(client, { ...put('k'), leaseId: granted.leaseId });
  const { leaseId } = granted;
  const renew = (): Outcome => cluster.call(client, { kind: 'lease-keep-alive', leaseId }).outcome;
  return { leaseId, client, grantedUs, renew };
}

function ttlOf(outcome: Outcome): number | string {
  return outcome.kind === 'lease' ? outcome.ttlSec : JSON.stringify(outcome);
}

function isThere(cluster: TestCluster): boolean {
  return textOf(cluster.leader!.store!.range(get('k')) as Outcome) !== undefined;
}

describe('a lease', () => {
  test('expires within a second after its TTL, which deletes its keys on all members', () => {
    const cluster = TestCluster.settled();
    leased(cluster, 5);
    cluster.runFor(4.9 * SECOND_US);
    expect(isThere(cluster)).toBe(true);
    cluster.runFor(0.7 * SECOND_US);
    expect(isThere(cluster)).toBe(false);
    cluster.runFor(200_000);
    for (const { store } of cluster.members) expect(store!.range(get('k'))).toMatchObject({ count: 0 });
  });

  test.each(['m1', 'm2'])('is renewed by keep-alives sent to %s', (to) => {
    const cluster = TestCluster.settled({ delay: '5ms' });
    const lease = leased(cluster, 5, to);
    for (let i = 0; i < 5; i++) {
      cluster.runFor(3 * SECOND_US);
      expect(ttlOf(lease.renew())).toBe(5);
    }
    expect(isThere(cluster)).toBe(true);
  });

  test('takes one round trip to renew at the leader, and two through a follower', () => {
    const cluster = TestCluster.settled({ delay: '10ms' });
    for (const [to, tookUs] of [
      ['m1', 10_000],
      ['m2', 30_000],
    ] as const) {
      const { leaseId, client } = leased(cluster, 5, to);
      // The first forwarded keep-alive opens a connection.
      cluster.call(client, { kind: 'lease-keep-alive', leaseId });
      cluster.runFor(100_000);
      expect(cluster.call(client, { kind: 'lease-keep-alive', leaseId }).tookUs).toBe(tookUs);
    }
  });

  test('that does not exist has a TTL of 0, and cannot be revoked or attached to a key', () => {
    const cluster = TestCluster.settled();
    for (const to of ['m1', 'm2']) {
      const client = cluster.client(to);
      expect(ttlOf(cluster.call(client, { kind: 'lease-keep-alive', leaseId: 12345 }).outcome)).toBe(0);
    }
    expect(cluster.call(cluster.client(), { kind: 'lease-revoke', leaseId: 12345 }).outcome).toMatchObject({
      text: 'etcdserver: requested lease not found',
    });
    expect(cluster.call(cluster.client(), { ...put('k'), leaseId: 12345 }).outcome).toMatchObject({
      text: 'etcdserver: requested lease not found',
    });
  });

  test.each(['m1', 'm2'])('that has expired blocks a keep-alive sent to %s until it is revoked', (to) => {
    const cluster = TestCluster.settled();
    const { grantedUs, leaseId, client } = leased(cluster, 5, to);
    // The leader checks for expired leases twice per second, and has not found this lease yet.
    cluster.runFor(grantedUs + 5 * SECOND_US + 1000 - cluster.nowUs);
    expect(isThere(cluster)).toBe(true);
    const late = cluster.call(client, { kind: 'lease-keep-alive', leaseId });
    expect(ttlOf(late.outcome)).toBe(0);
    expect(late.tookUs).toBeGreaterThan(0);
    expect(late.tookUs).toBeLessThan(0.6 * SECOND_US);
    expect(isThere(cluster)).toBe(false);
  });

  test('has a minimum TTL of 1.5 election timeouts', () => {
    const cluster = TestCluster.settled();
    const granted = cluster.call(cluster.client(), { kind: 'lease-grant', ttlSec: 1 }).outcome;
    expect(ttlOf(granted)).toBe(2);
  });

  test('loses its keys when a client revokes it', () => {
    const cluster = TestCluster.settled();
    const { leaseId, client } = leased(cluster, 60);
    expect(cluster.call(client, { kind: 'lease-revoke', leaseId }).outcome.kind).toBe('lease');
    expect(isThere(cluster)).toBe(false);
  });
});

describe('a lease renewal', () => {
  /** Whether a renewal is answered immediately while the leader takes 0.8 s to apply a put. Its backend is not locked meanwhile. */
  const renewal = (version: '3.4' | '3.5' | '3.6' | '3.7', patch?: number, { isKnown = true } = {}) => {
    const cluster = TestCluster.settled({ version, cluster: { patch }, costs: { applyUs: 800_000 } });
    const { leaseId: grantedId, client } = leased(cluster, 60);
    const leaseId = isKnown ? grantedId : grantedId + 1;
    cluster.send(cluster.client('m2'), put('a'));
    cluster.runFor(100_000);
    const { outcome, tookUs } = cluster.call(client, { kind: 'lease-keep-alive', leaseId }, 900_000);
    return outcome.kind === 'lease' && tookUs < 10_000;
  };

  test('waits for the applied index since 3.4.20 and 3.5.3, but in 3.7 only if the lease is unknown', () => {
    expect([renewal('3.4', 20), renewal('3.5', 3), renewal('3.6')]).toEqual([false, false, false]);
    expect([renewal('3.4', 19), renewal('3.5', 2), renewal('3.7')]).toEqual([true, true, true]);
    const unknown = { isKnown: false };
    expect([renewal('3.5', 2, unknown), renewal('3.7', undefined, unknown)]).toEqual([true, false]);
  });

  // The followers commit the put without the leader's disk. The leader's server learns of that only after its own write.
  test('does not wait for entries that Raft commits during a slow WAL write', () => {
    const cluster = TestCluster.settled({ version: '3.6' });
    const { leaseId, client } = leased(cluster, 60, 'm2');
    cluster.leader!.disturb({ fsyncExtraUs: 400_000 });
    cluster.send(cluster.client('m2'), put('a'));
    cluster.runFor(100_000);
    expect(cluster.leader!.commitIndex).toBeGreaterThan(cluster.leader!.appliedIndex);
    const { outcome, tookUs } = cluster.call(client, { kind: 'lease-keep-alive', leaseId });
    expect(ttlOf(outcome)).toBe(60);
    expect(tookUs).toBeLessThan(10_000);
  });
});

describe('a leader change', () => {
  test('resets a lease to its full TTL', () => {
    const cluster = TestCluster.settled();
    leased(cluster, 5);
    cluster.runFor(4 * SECOND_US);
    cluster.inject('crash', cluster.leader!);
    cluster.runUntil(() => cluster.leader !== undefined);
    const electedUs = cluster.nowUs;
    cluster.runFor(5 * SECOND_US);
    expect(isThere(cluster)).toBe(true);
    // The new leader adds an election timeout, and the expiry check takes up to half a second more.
    expect(cluster.runUntil(() => !isThere(cluster), 3 * SECOND_US)).toBe(true);
    expect(cluster.nowUs - electedUs).toBeGreaterThan(6 * SECOND_US - 100_000);
    expect(cluster.nowUs - electedUs).toBeLessThan(7 * SECOND_US);
  });

  test('delays keep-alives until the new leader can renew the lease', () => {
    const cluster = TestCluster.settled({ delay: '1ms' });
    const { leaseId, client } = leased(cluster, 10, 'm2');
    cluster.inject('crash', cluster.leader!);
    const early = cluster.send(client, { kind: 'lease-keep-alive', leaseId });
    cluster.runUntil(() => cluster.member('m2').leader === undefined);
    const during = cluster.send(client, { kind: 'lease-keep-alive', leaseId });
    cluster.runFor(6 * SECOND_US);
    expect(ttlOf(early.outcome!)).toBe(10);
    expect(ttlOf(during.outcome!)).toBe(10);
  });

  test('that takes too long fails a keep-alive with "no leader" instead of reporting a lost lease', () => {
    const cluster = TestCluster.settled({ client: { retry: { attempts: 1 } } });
    const { leaseId, client } = leased(cluster, 10, 'm2');
    for (const name of ['m1', 'm3']) cluster.inject('crash', cluster.member(name));
    cluster.runUntil(() => cluster.member('m2').leader === undefined);
    expect(cluster.call(client, { kind: 'lease-keep-alive', leaseId }).outcome).toMatchObject({
      kind: 'error',
      code: 'Unavailable',
      text: 'etcdserver: no leader',
    });
  });

  test('caused by a restart of all members preserves leases', () => {
    const cluster = TestCluster.settled();
    leased(cluster, 60);
    for (const member of cluster.members) member.crash();
    for (const member of cluster.members) member.start();
    cluster.runUntil(() => cluster.converged);
    cluster.runFor(50 * SECOND_US);
    expect(isThere(cluster)).toBe(true);
    cluster.runFor(14 * SECOND_US);
    expect(isThere(cluster)).toBe(false);
  });
});
