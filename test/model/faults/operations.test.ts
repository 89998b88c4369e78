import { describe, expect, test } from 'vitest';
import { faults, scheduleFaults } from '../../../src/model/faults/index.ts';
import { get, put, TestCluster } from '../etcd/cluster-fixture.ts';

const SECOND_US = 1_000_000;
const PREFILL = { size: '100MB', keys: 75_000 };
const COSTS = { openUs: 5, copyUs: 5, compactUs: 3 };

/** Starts an admin operation now, and waits for it to end. @returns its duration in seconds */
function operate(cluster: TestCluster, action: string, target: string, options = {}): number {
  const { simulator, network, members, clientHosts } = cluster.cluster;
  const startUs = cluster.nowUs;
  let endUs = -1;
  scheduleFaults([{ atUs: 0, everyUs: 0, forUs: 0, action, target, options }], {
    env: { simulator, network, members, clientHosts },
    faultNamed: (name) => faults.find((fault) => fault.name === name)!,
    publish: ({ kind, atUs }) => {
      if (kind === 'fault-ended') endUs = atUs;
    },
  });
  expect(cluster.runUntil(() => endUs >= 0)).toBe(true);
  return (endUs - startUs) / SECOND_US;
}

describe('admin operations', () => {
  test('a restarted leader transfers leadership first, and returns after loading its database', () => {
    const cluster = TestCluster.settled({ cluster: { prefill: PREFILL }, costs: COSTS });
    cluster.call(cluster.client('m2'), put('a'));
    const seconds = operate(cluster, 'restart', 'leader');
    // The old process takes 1.1 s to exit.
    expect(seconds).toBeGreaterThan(1.5);
    expect(seconds).toBeLessThan(2.1);
    expect(cluster.leader!.name).not.toBe('m1');
    expect(cluster.reigns.at(-1)!.term - cluster.reigns.at(-2)!.term).toBe(1);
    expect(cluster.call(cluster.client('m1'), get('a')).outcome).toMatchObject({ count: 1 });
  });

  test('a rolling restart applies a new flag to one member at a time', () => {
    const cluster = TestCluster.settled();
    let most = 0;
    const counted = (): void => {
      most = Math.max(most, cluster.members.filter(({ up }) => !up).length);
      cluster.cluster.simulator.schedule(1000, counted, undefined);
    };
    counted();
    operate(cluster, 'rolling-restart', 'm2', { pause: '1s', 'election-timeout': '3s' });
    expect(cluster.members.map(({ incarnations }) => incarnations.length)).toEqual([2, 2, 2]);
    expect(cluster.members.map(({ config }) => config.raft.electionTimeoutUs / SECOND_US)).toEqual([3, 3, 3]);
    expect(most).toBeLessThan(2);
  });

  test.each(['m1', 'm3'])(
    'the replacement for %s receives a snapshot as large as the database file',
    { tags: 'long' },
    (name) => {
      const cluster = TestCluster.settled({
        cluster: { prefill: PREFILL },
        network: { members: { egress: { rate: '1Gbit' } } },
        costs: COSTS,
      });
      cluster.call(cluster.client('m2'), put('a'));
      const member = cluster.member(name);
      const seconds = operate(cluster, 'replace-member', name);
      // 100 MB at 1 Gbit/s.
      expect(seconds).toBeGreaterThan(0.8);
      expect(seconds).toBeLessThan(4);
      expect(member.metrics.peerReceivedBytes.total()).toBeGreaterThan(95e6);
      expect(cluster.leader!.voters).toHaveLength(3);
      expect(member.database.sizeBytes / 100e6).toBeCloseTo(1, 1);
      expect(cluster.call(cluster.client(name), get('prefilled/00007')).outcome).toMatchObject({ count: 1 });
      expect(cluster.call(cluster.client(name), get('a')).outcome).toMatchObject({ count: 1 });
    },
  );

  test.each(['m1', 'm2', 'm3'])('the replacement for %s learns the membership from the log', (name) => {
    const cluster = TestCluster.settled();
    cluster.call(cluster.client('m2'), put('a'));
    operate(cluster, 'replace-member', name);
    expect(cluster.member(name).metrics.snapshotSaved.count).toBe(0);
    expect(cluster.member(name).voters).toEqual([1, 2, 3]);
    expect(cluster.call(cluster.client(name), get('a')).outcome).toMatchObject({ count: 1 });
  });
});
