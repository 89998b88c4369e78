// @module-tag long
import { expect, test } from 'vitest';
import { put, TestCluster } from './cluster-fixture.ts';

/** A cluster in which m3 is 2 s into receiving a snapshot that takes about 8 s. */
function duringTransfer({
  version = '3.6',
  keepsLog = true,
}: {
  version?: '3.4' | '3.5' | '3.6' | '3.7';
  keepsLog?: boolean;
} = {}) {
  const cluster = TestCluster.settled({
    version,
    // Without PreVote, which is off in 3.4, m3 would depose the leader when the transfer delays its heartbeats.
    raft: {
      'pre-vote': true,
      'snapshot-count': 20,
      'snapshot-catchup-entries': 10,
      'keep-log-for-snapshots': keepsLog,
    },
    cluster: { prefill: { size: '5MB', keys: 100 } },
    network: { links: [{ from: 'm1', to: 'm3', delay: '5ms', rate: '5Mbit' }] },
  });
  const [leader, follower, client] = [cluster.member('m1'), cluster.member('m3'), cluster.client('m1')];
  const writeFor = (seconds: number): void => {
    for (let i = 0; i < 10 * seconds; i++) {
      cluster.call(client, put('key'));
      cluster.runFor(100_000);
    }
  };
  const restart = cluster.inject('crash', follower);
  writeFor(5);
  restart();
  writeFor(2);
  const snapshotsSent = (): number => leader.metrics.snapshotsSent.of('m3').value;
  return { cluster, leader, follower, writeFor, snapshotsSent, firstIndex: leader['storage'].firstIndex() };
}

test.each(['3.4', '3.5', '3.6', '3.7'] as const)(
  'in etcd %s, a follower catches up with one slow snapshot',
  (version) => {
    const { leader, follower, writeFor, snapshotsSent } = duringTransfer({ version });
    writeFor(25);
    expect(snapshotsSent()).toBe(1);
    expect(follower['storage'].lastIndex()).toBe(leader['storage'].lastIndex());
  },
);

test('without keep-log-for-snapshots, a slow snapshot is followed by further snapshots', () => {
  const { writeFor, snapshotsSent } = duringTransfer({ keepsLog: false });
  writeFor(25);
  expect(snapshotsSent()).toBeGreaterThan(1);
});

test('the leader compacts its log again 30 s after a successful transfer', () => {
  const { cluster, leader, writeFor, snapshotsSent, firstIndex } = duringTransfer();
  for (let i = 0; i < 200 && snapshotsSent() === 0; i++) writeFor(0.1);
  cluster.runFor(25_000_000);
  writeFor(3);
  expect(leader['storage'].firstIndex()).toBe(firstIndex);
  writeFor(5);
  expect(leader['storage'].firstIndex()).toBeGreaterThan(firstIndex);
});

test.each(['crash', 'power-off'] as const)("a transfer that ends in the follower's %s releases the log", (fault) => {
  const { cluster, leader, follower, writeFor, snapshotsSent, firstIndex } = duringTransfer();
  cluster.inject(fault, follower);
  writeFor(15);
  expect(snapshotsSent()).toBe(0);
  expect(leader['storage'].firstIndex()).toBeGreaterThan(firstIndex);
});

test('a leader that crashes during a transfer compacts its log after the restart', () => {
  const { cluster, leader, follower, firstIndex } = duringTransfer();
  const restart = cluster.inject('crash', leader);
  cluster.inject('crash', follower);
  restart();
  cluster.runFor(8_000_000);
  const client = cluster.client('m1');
  for (let i = 0; i < 50; i++) cluster.call(client, put('key'));
  expect(leader['storage'].firstIndex()).toBeGreaterThan(firstIndex + 40);
});
