import { describe, expect, test } from 'vitest';
import { get, put, TestCluster } from './cluster-fixture.ts';

const MS = 1000;

describe('the backend', () => {
  /** Creates a single member whose fsync takes 10 ms, and a client. `commits` returns the member's backend commit histogram. */
  function puts(raft = {}) {
    const cluster = TestCluster.settled({ members: 1, fsync: '10ms', raft, costs: { commitUs: 4000 } });
    const client = cluster.client('m1');
    const commits = () => cluster.member('m1').metrics.backendCommit;
    // Let the backend commit the writes from the election.
    cluster.runFor(500 * MS);
    return { cluster, client, commits };
  }

  test('commits only when writes are pending, with two flushes per commit', () => {
    const { cluster, client, commits } = puts();
    const before = commits().count;
    cluster.runFor(1000 * MS);
    expect(commits().count).toBe(before);
    cluster.call(client, put('a'));
    cluster.runFor(150 * MS);
    expect(commits().count).toBe(before + 1);
    expect(commits().sum).toBeCloseTo((before + 1) * 0.02, 3);
  });

  test('blocks reads during a commit', () => {
    const { cluster, client, commits } = puts();
    const before = commits().count;
    cluster.call(client, put('a'));
    cluster.runUntil(() => commits().count > before);
    // Right after a commit nothing waits.
    const read = { ...get('a'), serializable: true };
    const quick = cluster.call(client, read);
    expect(quick.tookUs).toBeLessThan(1 * MS);
    const waits: number[] = [];
    for (let i = 0; i < 300; i++) {
      if (i % 10 === 0) cluster.send(client, put('b'));
      waits.push(cluster.call(client, read).tookUs);
      cluster.runFor(1 * MS);
    }
    const longest = Math.max(...waits);
    expect(longest).toBeGreaterThan(15 * MS);
    // The commit's two flushes, plus a WAL flush queued ahead of them.
    expect(longest).toBeLessThanOrEqual(31 * MS);
  });

  test('blocks writes during a commit', () => {
    const { cluster, client } = puts();
    const waits = Array.from({ length: 30 }, () => cluster.call(client, put('a')).tookUs);
    // A write needs one WAL flush. Sharing the disk would add one of the commit's flushes, but the write waits for both.
    expect(Math.min(...waits)).toBeLessThan(11 * MS);
    expect(Math.max(...waits)).toBeGreaterThan(25 * MS);
  });

  test('starts its 100 ms batch interval when the previous commit ends', () => {
    const { cluster, client, commits } = puts();
    const before = commits().count;
    for (let i = 0; i < 480; i++) {
      cluster.send(client, put('a'));
      cluster.runFor(5 * MS);
    }
    // 2.4 s at 120 ms per commit.
    expect(commits().count - before).toBeGreaterThanOrEqual(19);
    expect(commits().count - before).toBeLessThanOrEqual(20);
  });

  test('commits as soon as its batch is full', () => {
    const { cluster, client, commits } = puts({ 'backend-batch-limit': 3, 'backend-batch-interval': '10s' });
    cluster.runFor(10_000 * MS);
    const before = commits().count;
    for (let i = 0; i < 3; i++) cluster.call(client, put(`k${i}`));
    cluster.runFor(30 * MS);
    expect(commits().count).toBe(before + 1);
  });
});
