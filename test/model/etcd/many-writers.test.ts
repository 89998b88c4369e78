// @module-tag long
import { describe, expect, test } from 'vitest';
import { put, TestCluster } from './cluster-fixture.ts';

const SECOND_US = 1_000_000;

/** Sends many writes at once, while the member is busy with an earlier write. @returns the number of writes per outcome */
function burst(count: number, member: string): Record<string, number> {
  const cluster = TestCluster.settled({ fsync: '50ms' });
  const client = cluster.client(member);
  cluster.send(client, put('first'));
  cluster.runFor(10_000);
  const writes = Array.from({ length: count }, (_, i) => cluster.send(client, put(`k${i}`)));
  cluster.runFor(20 * SECOND_US);
  const ends: Record<string, number> = {};
  for (const { outcome } of writes) {
    const end = outcome?.kind === 'error' ? outcome.text : String(outcome?.kind);
    ends[end] = (ends[end] ?? 0) + 1;
  }
  return ends;
}

/** etcd, rafthttp/peer.go: "We assume the number of concurrent proposers is smaller than 4096." */
describe('concurrent writes to one member', () => {
  test('all succeed if there are fewer than 4096 of them', () => {
    expect(burst(4000, 'm2')).toEqual({ put: 4000 });
  });

  test('are dropped and time out once a follower has more than 4096 to forward', () => {
    const { put: written, 'etcdserver: request timed out': lost, ...others } = burst(6000, 'm2');
    expect(others).toEqual({});
    expect(written).toBeGreaterThanOrEqual(4096);
    expect(lost).toBeGreaterThan(1800);
  });

  test('all succeed at the leader, even if there are more than 4096', () => {
    expect(burst(6000, 'm1')).toEqual({ put: 6000 });
  });
});
