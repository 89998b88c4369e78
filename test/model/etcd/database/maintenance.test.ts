import { describe, expect, test } from 'vitest';
import { get, put, serializableGet, TestCluster } from '../cluster-fixture.ts';

const SECOND_US = 1_000_000;
const PREFILL = { size: '100MB', keys: 75_000 };
const COSTS = { copyUs: 5, compactUs: 3.5 };
const NO_SPACE = 'etcdserver: mvcc: database space exceeded';

function prefilled(prefill: object = PREFILL, raft = {}): TestCluster {
  return TestCluster.settled({ cluster: { prefill, disk: 'virtual-disk' }, costs: COSTS, raft });
}

describe('a prefilled database', () => {
  test('has the configured size and number of keys', () => {
    const cluster = prefilled();
    for (const { database } of cluster.members) expect(database.sizeBytes / 100e6).toBeCloseTo(1, 1);
    const all = { kind: 'range', key: 'prefilled/', rangeEnd: 'prefilled0', countOnly: true } as const;
    expect(cluster.call(cluster.client('m2'), all).outcome).toMatchObject({ count: 75_000 });
  });

  test('needs less than 500 MB of memory to simulate 8 GB', () => {
    const before = process.memoryUsage();
    const cluster = prefilled({ size: '8GB', keys: 4_000_000 });
    const after = process.memoryUsage();
    const used = (usage: NodeJS.MemoryUsage): number => usage.heapUsed + usage.arrayBuffers;
    expect(cluster.members[0]!.database.sizeBytes).toBeGreaterThan(7.5e9);
    expect(used(after) - used(before)).toBeLessThan(500e6);
  });
});

describe('a defragmentation', () => {
  test.each(['m1', 'm2'])(
    'blocks all requests to %s, including serializable reads, without a leader change',
    (name) => {
      const cluster = prefilled();
      const { term } = cluster.leader!;
      const member = cluster.client(name);
      const other = cluster.client('m3');
      let isOver = false;
      cluster.member(name).maintenance!.defragment(() => {
        isOver = true;
      });
      cluster.runFor(0.1 * SECOND_US);
      const pending = [put('a'), get('a'), serializableGet('a')].map((request) => cluster.send(member, request));
      expect(cluster.call(other, put('b')).tookUs).toBeLessThan(0.3 * SECOND_US);
      expect(cluster.call(other, get('b')).tookUs).toBeLessThan(0.3 * SECOND_US);
      expect(pending.some(({ outcome }) => outcome !== undefined)).toBe(false);
      expect(isOver).toBe(false);
      cluster.runUntil(() => isOver);
      cluster.runFor(0.5 * SECOND_US);
      expect(pending.map(({ outcome }) => outcome?.kind)).toEqual(['put', 'range', 'range']);
      expect(cluster.leader).toMatchObject({ name: 'm1', term });
    },
  );

  test('is aborted by a crash, and leaves the file size unchanged', () => {
    const cluster = prefilled({ ...PREFILL, free: 0.5 });
    const member = cluster.member('m2');
    const before = member.database.sizeBytes;
    let isOver = false;
    member.maintenance!.defragment(() => {
      isOver = true;
    });
    cluster.runFor(0.2 * SECOND_US);
    member.crash();
    member.start();
    cluster.runFor(10 * SECOND_US);
    expect(isOver).toBe(false);
    expect(member.database.sizeBytes).toBe(before);
    expect(cluster.call(cluster.client('m2'), put('a')).outcome.kind).toBe('put');
  });
});

test('a member keeps working if a snapshot replaces its database while a compaction waits for the locks', () => {
  const cluster = TestCluster.settled({
    cluster: { prefill: PREFILL, disk: 'ssd' },
    raft: { 'snapshot-count': 20, 'snapshot-catchup-entries': 5 },
    // Opening the snapshot takes 3 s, and a defragmentation 15 s.
    costs: { openUs: 40, copyUs: 200 },
  });
  const [leader, laggard] = [cluster.member('m1'), cluster.member('m3')];
  const client = cluster.client('m1');

  // The other members finish a compaction, and drop the entries that the laggard needs. The laggard's slow disk prolongs its compaction.
  cluster.inject('slow-disk', laggard, { extra: '200ms' });
  cluster.call(client, put('a'));
  leader.maintenance!.compact(() => {});
  cluster.runUntil(() => laggard.database.isCompacting);
  const restart = cluster.inject('crash', laggard);
  cluster.runUntil(() => !leader.database.isCompacting);
  for (let i = 0; i < 50; i++) cluster.call(client, put(`key${i}`));

  // A defragmentation takes the locks while the laggard opens the snapshot.
  restart();
  expect(cluster.runUntil(() => leader.metrics.snapshotsSent.of('m3').value > 0)).toBe(true);
  // Its syncs before the opening take over 2 s.
  cluster.runFor(4 * SECOND_US);
  expect(laggard.database.isCompacting).toBe(true);
  let isDefragmented = false;
  laggard.maintenance!.defragment(() => {
    isDefragmented = true;
  });
  expect(cluster.runUntil(() => !laggard.database.isCompacting)).toBe(true);
  expect(isDefragmented).toBe(false);

  expect(cluster.runUntil(() => isDefragmented)).toBe(true);
  expect(cluster.call(cluster.client('m3'), put('b')).outcome.kind).toBe('put');
});

test.each([
  ['defragmentation', 'defragment'],
  ['restart', 'restart'],
] as const)('the duration of a %s grows with the number and size of the keys', (_name, what) => {
  const seconds = (size: string, keys: number): number => {
    const costs = { copyUs: 1, copyByteUs: 0.003, openUs: 4, openByteUs: 0.001 };
    const cluster = TestCluster.settled({ cluster: { prefill: { size, keys }, disk: 'ssd' }, costs });
    const member = cluster.member('m2');
    const startUs = cluster.nowUs;
    let isOver = false;
    if (what === 'defragment') {
      member.maintenance!.defragment(() => {
        isOver = true;
      });
    } else {
      member.crash();
      member.start();
    }
    cluster.runUntil(() => isOver || (what === 'restart' && member.up));
    return (cluster.nowUs - startUs) / SECOND_US;
  };
  const usual = seconds('100MB', 50_000);
  expect(seconds('100MB', 400_000)).toBeGreaterThan(1.5 * usual);
  expect(seconds('400MB', 50_000)).toBeGreaterThan(1.5 * usual);
});

test('a restart does not rewrite entries that are already in the database', () => {
  const replayUs = (valueBytes: number): number => {
    const cluster = TestCluster.settled({ costs: { entryByteUs: 10 } });
    const client = cluster.client('m1');
    for (let i = 0; i < 10; i++) cluster.call(client, put(`key${i}`, 'value', valueBytes));
    cluster.runFor(0.5 * SECOND_US);
    const member = cluster.member('m2');
    const { appliedIndex } = member;
    const startUs = cluster.nowUs;
    member.crash();
    member.start();
    cluster.runUntil(() => member.up && member.appliedIndex >= appliedIndex);
    return cluster.nowUs - startUs;
  };
  // Storing the larger values would take 500 ms. The wait for the leader varies by a heartbeat interval.
  expect(replayUs(5000) - replayUs(10)).toBeLessThan(100_000);
});

describe('a full database', () => {
  test('rejects requests that need space until every member is defragmented and the alarm is disarmed', () => {
    const cluster = prefilled({ size: '50MB', keys: 1000, history: 30_000 }, { 'quota-backend-bytes': '50MB' });
    const [m1, m2] = [cluster.client('m1'), cluster.client('m2')];
    const done = (name: string, what: 'compact' | 'defragment' | 'disarm'): void => {
      let isOver = false;
      cluster.member(name).maintenance![what](() => {
        isOver = true;
      });
      cluster.runUntil(() => isOver);
    };
    const grant = { kind: 'lease-grant', ttlSec: 60 } as const;
    const create = { kind: 'txn', compares: [], success: [put('a')], failure: [] } as const;
    for (const request of [put('a'), grant, create]) {
      expect(cluster.call(m1, request).outcome).toMatchObject({ code: 'ResourceExhausted', text: NO_SPACE });
      expect(cluster.call(m2, request).outcome).toMatchObject({ text: NO_SPACE });
    }
    const remove = { kind: 'delete-range', key: 'prefilled/000' } as const;
    expect(cluster.call(m1, remove).outcome).toMatchObject({ deleted: 1 });
    expect(cluster.call(m2, get('prefilled/001')).outcome).toMatchObject({ count: 1 });

    done('m1', 'compact');
    done('m1', 'disarm');
    // The pages are free now, but the files are as large as before.
    expect(cluster.call(m1, put('a')).outcome).toMatchObject({ text: NO_SPACE });

    done('m1', 'defragment');
    done('m2', 'defragment');
    expect(cluster.call(m1, put('a')).outcome).toMatchObject({ text: NO_SPACE });
    done('m1', 'disarm');
    // m3 has not been defragmented, so it raises the alarm again for the whole cluster.
    cluster.call(m1, put('a'));
    cluster.runFor(SECOND_US);
    expect(cluster.call(m1, put('a')).outcome).toMatchObject({ text: NO_SPACE });

    done('m3', 'defragment');
    done('m1', 'disarm');
    expect(cluster.call(m1, put('a')).outcome.kind).toBe('put');
    cluster.runFor(SECOND_US);
    expect(cluster.call(m2, create).outcome.kind).toBe('txn');
  });
});
