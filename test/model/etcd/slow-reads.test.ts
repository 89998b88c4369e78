import { describe, expect, test } from 'vitest';
import type { Request } from '../../../src/model/api/index.ts';
import { get, TestCluster } from './cluster-fixture.ts';

const READ_ONLY_TXN: Request = { kind: 'txn', compares: [], success: [get('k')], failure: [] };

/** Creates a leader and a client. `slowCount` returns the scraped value of etcd_server_slow_apply_total. */
function leaderWithClient(delay = '1ms') {
  const cluster = TestCluster.settled({ version: '3.7', delay });
  const [leader, client] = [cluster.member('m1'), cluster.client('m1')];
  const slowCount = (): number => {
    leader.measure();
    return leader.metrics.slowApply.value;
  };
  return { cluster, client, slowCount };
}

/** Pauses both followers, and sends a request 20 times. */
function withoutQuorum(request: Request, timeoutUs: number) {
  const { cluster, client, slowCount } = leaderWithClient();
  const resumes = ['m2', 'm3'].map((name) => cluster.inject('pause', cluster.member(name)));
  for (let i = 0; i < 20; i++) cluster.send(client, request, timeoutUs);
  const resume = (): void => {
    for (const each of resumes) each();
  };
  return { cluster, slowCount, resume };
}

// With both followers stopped, real etcd 3.4.23 and 3.6.18 counted 20 of 20 ranges, and none of 20 read-only transactions.
describe('etcd_server_slow_apply_total', () => {
  test('counts a range when its caller gives up, and not again when ReadIndex ends', () => {
    const { cluster, slowCount, resume } = withoutQuorum(get('k'), 500_000);
    cluster.runFor(400_000);
    expect(slowCount()).toBe(0);
    cluster.runFor(200_000);
    expect(slowCount()).toBe(20);
    resume();
    cluster.runFor(20e6);
    expect(slowCount()).toBe(20);
  });

  test('counts a range that fails on the server', () => {
    const { cluster, slowCount } = withoutQuorum(get('k'), 60e6);
    cluster.runFor(15e6);
    expect(slowCount()).toBeGreaterThanOrEqual(20);
  });

  test.each<[string, Request, number]>([
    ['a range whose caller gives up within 100 ms', get('k'), 50_000],
    ['a read-only transaction', READ_ONLY_TXN, 500_000],
    ['a streamed range', { ...get('k'), streamed: true }, 500_000],
  ])('does not count %s if ReadIndex never succeeds', (_, request, timeoutUs) => {
    const { cluster, slowCount } = withoutQuorum(request, timeoutUs);
    cluster.runFor(20e6);
    expect(slowCount()).toBe(0);
  });

  test('includes a slow ReadIndex for a range, but not for a read-only transaction', () => {
    const { cluster, client, slowCount } = leaderWithClient('80ms');
    expect(cluster.call(client, READ_ONLY_TXN).outcome.kind).toBe('txn');
    expect(slowCount()).toBe(0);
    expect(cluster.call(client, get('k')).outcome.kind).toBe('range');
    expect(slowCount()).toBe(1);
  });
});
