// @module-tag long
import { describe, expect, test } from 'vitest';
import { get, put, TestCluster, textOf } from './cluster-fixture.ts';

const SECOND_US = 1_000_000;

/** Runs `callers` callers for one second. Each always has one write in flight to the leader. */
function closedLoop(callers: number, fsync: string) {
  // Backend commits would also use the disk, so they are postponed until after the test.
  const cluster = TestCluster.settled({ fsync, raft: { 'backend-batch-interval': '1h' } });
  const client = cluster.client('m1');
  const { metrics } = cluster.member('m1');
  cluster.runFor(SECOND_US);
  let writes = 0;
  const next = (caller: number): void => {
    client.request(put(`k${caller}`), (outcome) => {
      if (outcome.kind === 'put') writes++;
      next(caller);
    });
  };
  const before = metrics.walFsync.count;
  for (let caller = 0; caller < callers; caller++) next(caller);
  cluster.runFor(SECOND_US);
  return { writes, entriesPerFsync: writes / (metrics.walFsync.count - before) };
}

describe('group commit', () => {
  test('batches more entries per fsync and raises throughput as callers are added', () => {
    const runs = [1, 8, 64].map((callers) => closedLoop(callers, '1ms'));
    expect(runs[0]!.entriesPerFsync).toBeCloseTo(1, 1);
    for (let i = 1; i < runs.length; i++) {
      expect(runs[i]!.entriesPerFsync).toBeGreaterThan(1.2 * runs[i - 1]!.entriesPerFsync);
      expect(runs[i]!.writes).toBeGreaterThan(1.5 * runs[i - 1]!.writes);
    }
    expect(runs[2]!.entriesPerFsync).toBeGreaterThan(8);
  });

  test('keeps the batch size on a disk ten times as slow, so throughput falls to a tenth', () => {
    const [fast, slow] = [closedLoop(64, '1ms'), closedLoop(64, '10ms')];
    expect(fast.writes / slow.writes).toBeGreaterThan(8);
    expect(fast.writes / slow.writes).toBeLessThan(12);
    expect(slow.entriesPerFsync / fast.entriesPerFsync).toBeCloseTo(1, 0);
  });

  test('lets a follower acknowledge all MsgApp messages of one Ready together', () => {
    const disks = [{ name: 'm1', disk: { fsync: '10us' } }, 'm2', 'm3'];
    const answered = (writes: number): number => {
      const cluster = TestCluster.settled({ fsync: '20ms', cluster: { members: disks } });
      const client = cluster.client('m1');
      cluster.runFor(SECOND_US);
      const before = cluster.member('m2').metrics.peerSentBytes.of('m1').value;
      for (let i = 0; i < writes; i++) {
        cluster.send(client, put(`k${i}`));
        cluster.runFor(100);
      }
      cluster.runFor(SECOND_US - writes * 100);
      return cluster.member('m2').metrics.peerSentBytes.of('m1').value - before;
    };
    // Each response is 30 bytes. One is for the first write's Ready, and one for all writes that arrived during its fsync.
    expect(answered(80) - answered(20)).toBeLessThan(100);
  });
});

describe('ReadIndex', () => {
  test('reads that arrive during a round are all served by the next round', () => {
    const cluster = TestCluster.settled({ delay: '10ms' });
    const client = cluster.client('m1');
    cluster.runFor(200_000);
    const { metrics } = cluster.member('m1');
    const before = metrics.readIndexes.value;
    const first = cluster.send(client, get('a'));
    cluster.runFor(1000);
    const rest = Array.from({ length: 20 }, () => {
      const read = cluster.send(client, get('a'));
      cluster.runFor(500);
      return read;
    });
    cluster.runFor(200_000);
    expect(metrics.readIndexes.value - before).toBe(2);
    expect(first.endUs - first.startUs).toBeLessThan(30_100);
    // The next round began when the first ended, 20 ms in; it takes another 20 ms.
    const ends = new Set(rest.map(({ endUs }) => endUs));
    expect(ends.size).toBe(1);
    expect([...ends][0]! - first.startUs).toBeGreaterThanOrEqual(50_000);
    expect([...ends][0]! - first.startUs).toBeLessThan(50_100);
  });

  test('mean read latency rises from 3 to about 4 one-way delays under load', () => {
    const meanAt = (gapUs: number): number => {
      const cluster = TestCluster.settled({ delay: '10ms' });
      const client = cluster.client('m1');
      cluster.runFor(200_000);
      const reads = Array.from({ length: 200 }, () => {
        const read = cluster.send(client, get('a'));
        cluster.runFor(gapUs);
        return read;
      });
      cluster.runFor(SECOND_US);
      return reads.reduce((sum, { startUs, endUs }) => sum + endUs - startUs, 0) / reads.length;
    };
    expect(meanAt(100_000)).toBeLessThan(30_100);
    expect(meanAt(700)).toBeGreaterThan(38_000);
    expect(meanAt(700)).toBeLessThan(42_000);
  });

  test('a read sees every write that was acknowledged before it began, at any member', () => {
    const cluster = TestCluster.settled({ delay: '3ms' });
    const writer = cluster.client('m2');
    const readers = cluster.members.map(({ name }) => cluster.client(name));
    for (let i = 0; i < 20; i++) {
      expect(cluster.call(writer, put('a', `${i}`)).outcome.kind).toBe('put');
      for (const reader of readers) expect(textOf(cluster.call(reader, get('a')).outcome)).toBe(`${i}`);
    }
  });

  test('a follower without a leader holds reads until a leader is elected', () => {
    const cluster = TestCluster.settled({ version: '3.4' });
    const client = cluster.client('m2');
    cluster.call(client, put('a'));
    cluster.inject('crash', cluster.leader!);
    cluster.runUntil(() => cluster.member('m2').leader === undefined);
    const read = cluster.send(client, get('a'));
    cluster.runUntil(() => cluster.leader !== undefined);
    cluster.runFor(600_000);
    expect(textOf(read.outcome)).toBe('a');
  });

  test('a read without a quorum times out after 5 s + 2 election timeouts, and is counted as slow', () => {
    const cluster = TestCluster.settled({ raft: { 'check-quorum': false }, client: { retry: { attempts: 1 } } });
    const client = cluster.client('m1');
    cluster.inject('partition', cluster.member('m1'));
    const read = cluster.call(client, get('a'));
    expect(read.outcome).toMatchObject({ code: 'Unavailable', text: 'etcdserver: request timed out' });
    expect(read.tookUs).toBe(7 * SECOND_US);
    expect(cluster.member('m1').metrics.slowReadIndexes.value).toBe(1);
  });
});

describe('overload', () => {
  test('a member rejects requests if its applied index lags far behind', () => {
    const cluster = TestCluster.settled({ costs: { applyUs: 5000 } });
    const client = cluster.client('m1');
    expect(cluster.call(client, put('early')).outcome.kind).toBe('put');
    for (let i = 0; i < 8000; i++) cluster.send(client, put(`k${i}`));
    cluster.runUntil(() => cluster.leader!.commitIndex > cluster.leader!.appliedIndex + 5000, 5 * SECOND_US);
    const late = cluster.call(client, put('late'));
    expect(late.outcome).toMatchObject({ code: 'ResourceExhausted', text: 'etcdserver: too many requests' });
  });

  test('an apply that is delayed by a pause counts as slow, but a large batch does not', () => {
    const cluster = TestCluster.settled({ costs: { applyUs: 1000 } });
    const client = cluster.client('m1');
    const { slowApply } = cluster.member('m1').metrics;
    const calls = Array.from({ length: 500 }, (_, i) => cluster.send(client, put(`k${i}`)));
    cluster.runUntil(() => calls.every(({ outcome }) => outcome !== undefined));
    expect(slowApply.value).toBe(0);
    cluster.send(client, put('a'));
    // Two fsyncs of 100 µs, then a millisecond of applying.
    cluster.runFor(600);
    const resume = cluster.inject('pause', cluster.member('m1'));
    cluster.runFor(300_000);
    resume();
    cluster.runFor(SECOND_US);
    expect(slowApply.value).toBe(1);
  });
});
