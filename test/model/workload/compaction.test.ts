import { expect, test } from 'vitest';
import { startCompaction } from '../../../src/model/workload/compaction.ts';
import { put, TestCluster } from '../etcd/cluster-fixture.ts';

const SECOND_US = 1_000_000;

test('only one API server compacts per interval, up to the revision of the previous interval', () => {
  const cluster = TestCluster.settled({ apiservers: 3 });
  const { simulator } = cluster.cluster;
  const writer = cluster.client('m1');
  for (let i = 0; i < 3; i++) startCompaction(simulator, cluster.client(undefined, i), 10 * SECOND_US);
  const startUs = cluster.nowUs;
  /** The store's revision when the n-th interval ended. */
  const revisions: number[] = [];
  for (let i = 1; i <= 4; i++) {
    while (cluster.nowUs < startUs + i * 10 * SECOND_US - 100_000) {
      cluster.call(writer, put('a'));
      cluster.runFor(100_000);
    }
    cluster.runFor(startUs + i * 10 * SECOND_US + 50_000 - cluster.nowUs);
    revisions.push(cluster.leader!.store!.revision);
    const compacted = cluster.leader!.store!.compactRevision;
    if (i === 1) expect(compacted).toBe(0);
    else expect(compacted).toBe(revisions[i - 2]);
  }
  const asked = cluster.operations.filter(({ request }) => request.kind === 'compact');
  expect(asked.map(({ outcome }) => outcome.kind)).toEqual(['compact', 'compact', 'compact']);
});

test('another API server takes over compaction if the first one loses its member', () => {
  const cluster = TestCluster.settled({ apiservers: 2, client: { 'request-timeout': '1s' } });
  const { simulator } = cluster.cluster;
  const writer = cluster.client('m1');
  startCompaction(simulator, cluster.client('m2'), 10 * SECOND_US);
  cluster.runFor(SECOND_US);
  startCompaction(simulator, cluster.client('m3', 1), 10 * SECOND_US);
  for (let i = 0; i < 5; i++) cluster.call(writer, put('a'));
  cluster.runFor(25 * SECOND_US);
  const before = cluster.leader!.store!.compactRevision;
  expect(before).toBeGreaterThan(0);
  cluster.inject('crash', cluster.member('m2'));
  for (let i = 0; i < 5; i++) cluster.call(writer, put('a'));
  cluster.runFor(40 * SECOND_US);
  expect(cluster.leader!.store!.compactRevision).toBeGreaterThan(before + 5);
});
