/*
 * Counts the syncs that a member makes on its rarer paths. Its disk is so slow that a duration shows their number. The counts are
 * those of etcd's source, and measurements/disks/ has a trial on real etcd for each.
 */
import { expect, test, vi } from 'vitest';
import type { Member } from '../../../src/model/etcd/index.ts';
import type { Message } from '../../../src/model/raft/types.ts';
import { put, type Setting, TestCluster } from './cluster-fixture.ts';

const SYNC_US = 200_000;
const syncsIn = (us: number) => Math.round(us / SYNC_US);

/** A cluster that has come to rest after one write. */
function atRest(setting: Setting = {}) {
  const cluster = TestCluster.settled({ version: '3.6', ...setting });
  const client = cluster.client('m1');
  cluster.call(client, put('key'));
  cluster.runFor(1e6);
  const slowDown = (member: Member) => cluster.inject('slow-disk', member, { extra: `${SYNC_US}us` });
  /** How many syncs pass until `holds` is true. */
  function syncsUntil(holds: () => boolean): number {
    const startUs = cluster.nowUs;
    expect(cluster.runUntil(holds)).toBe(true);
    return syncsIn(cluster.nowUs - startUs);
  }
  return { cluster, client, slowDown, syncsUntil, leader: cluster.member('m1') };
}

/** A cluster whose member m3 has missed so much that it needs a snapshot, as soon as `reconnect` is called. */
function withLaggard() {
  const scene = atRest({ raft: { 'snapshot-count': 10, 'snapshot-catchup-entries': 5 } });
  const { cluster, client } = scene;
  const laggard = cluster.member('m3');
  const reconnect = cluster.inject('crash', laggard);
  for (let i = 0; i < 25; i++) cluster.call(client, put('key'));
  cluster.runFor(1e6);
  return { ...scene, laggard, reconnect };
}

test('on a failing disk, a defragmentation is refused, and the member lives on', () => {
  const { cluster } = atRest();
  const member = cluster.member('m3');
  cluster.inject('failing-disk', member);
  const errors: unknown[] = [];
  member.maintenance!.defragment((error) => errors.push(error));
  cluster.runFor(1e6);
  expect([errors, member.up, member.process!.parts.backend.locked]).toEqual([['input/output error'], true, false]);
});

test('a failed commit of the backend ends a member, even if its WAL has nothing more to write', () => {
  const { cluster, client, leader } = atRest({ members: 1 });
  cluster.call(client, put('key'));
  cluster.inject('failing-disk', leader);
  cluster.runFor(1e6);
  expect(leader.up).toBe(false);
});

test('the defragmentation of a small database takes six syncs', () => {
  const { leader, slowDown, syncsUntil } = atRest();
  slowDown(leader);
  leader.maintenance!.defragment(() => {});
  expect(syncsUntil(() => !leader.process!.parts.backend.locked)).toBe(6);
});

test('a defragmentation takes one more sync if the new file has to grow', () => {
  const { cluster, client, leader, slowDown, syncsUntil } = atRest();
  cluster.call(client, put('key', 'large', 1e6));
  cluster.runFor(1e6);
  slowDown(leader);
  leader.maintenance!.defragment(() => {});
  expect(syncsUntil(() => !leader.process!.parts.backend.locked)).toBe(7);
});

test('the write that fills 64 MB of the WAL takes three syncs, and the others one', () => {
  const { cluster, client, leader, slowDown } = atRest({ members: 1 });
  slowDown(leader);
  const syncs = Array.from({ length: 130 }, () => {
    cluster.runFor(1e6);
    return syncsIn(cluster.call(client, put('key', 'large', 1e6)).tookUs);
  });
  expect(syncs).toEqual(syncs.map((_, i) => (i === 63 || i === 127 ? 3 : 1)));
});

test('a member that saves a snapshot applies nothing for four syncs', () => {
  const { cluster, client, slowDown, syncsUntil } = atRest({ raft: { 'snapshot-count': 10 } });
  const member = cluster.member('m3');
  const { snapshotter } = member.process!.parts;
  const before = snapshotter.snapshotIndex;
  slowDown(member);
  while (member.appliedIndex < before + 10) {
    cluster.call(client, put('key'));
    cluster.runFor(1e6);
  }
  cluster.call(client, put('key'));
  cluster.runUntil(() => snapshotter.snapshotIndex > before);
  cluster.call(client, put('key'));
  expect(syncsUntil(() => member.appliedIndex > snapshotter.snapshotIndex)).toBe(4);
});

test('a follower applies a snapshot nine syncs after it has arrived', () => {
  const { cluster, leader, laggard, reconnect, slowDown, syncsUntil } = withLaggard();
  slowDown(laggard);
  reconnect();
  const sentBytes = leader.metrics.peerSentBytes.of('m3');
  const before = sentBytes.value;
  cluster.runUntil(() => sentBytes.value > before + 10_000);
  expect(syncsUntil(() => laggard.appliedIndex === leader.appliedIndex)).toBe(9);
});

test('a leader sends no snapshot while its backend is locked', () => {
  const { cluster, leader, laggard, reconnect } = withLaggard();
  const { backend } = leader.process!.parts;
  backend.hold(() => {});
  reconnect();
  cluster.runFor(3e6);
  expect(laggard.appliedIndex).toBeLessThan(leader.appliedIndex);
  backend.release();
  cluster.runFor(1e6);
  expect(laggard.appliedIndex).toBe(leader.appliedIndex);
});

test.each([
  ['3.6', 'something', 2, 4],
  ['3.6', 'nothing', 1, 2],
  ['3.4.23', 'something', 2, 2],
] as const)('in etcd %s, a small compaction that deletes %s commits at once', (version, _, versions, syncs) => {
  const { cluster, client, leader, slowDown, syncsUntil } = atRest({ members: 1, version });
  if (versions === 2) cluster.call(client, put('key'));
  cluster.runFor(1e6);
  slowDown(leader);
  cluster.call(client, { kind: 'compact', revision: leader.store!.revision });
  expect(syncsUntil(() => !leader.process!.parts.backend.locked)).toBe(syncs);
});

test('repeated compactions of one revision are applied together, since etcd refuses them without a commit', () => {
  const { cluster, client, leader, slowDown, syncsUntil } = atRest({ members: 1, raft: { 'backend-batch-limit': 1 } });
  const compaction = { kind: 'compact', revision: leader.store!.revision } as const;
  cluster.call(client, compaction);
  cluster.runFor(1e6);
  slowDown(leader);
  const calls = Array.from({ length: 10 }, () => cluster.send(client, compaction));
  // The first may have a batch of its own, with one sync for the WAL and two for the commit.
  expect(syncsUntil(() => calls.every(({ outcome }) => outcome !== undefined))).toBeLessThanOrEqual(3);
});

test("a snapshot that had to wait has the sender's data, even if Raft has forgotten the applied entry meanwhile", () => {
  const { leader } = withLaggard();
  const { snapshotter, driver, applier } = leader.process!.parts;
  vi.spyOn(driver.raw.raft.log, 'termOrZero').mockReturnValue(0);
  const withoutData = { snapshot: { index: applier.appliedIndex - 1, term: 1 } } as Message;
  const { snapshot } = snapshotter.withCurrentState(withoutData);
  expect(snapshot).toMatchObject({ index: applier.appliedIndex, term: driver.raw.term, data: expect.anything() });
});
