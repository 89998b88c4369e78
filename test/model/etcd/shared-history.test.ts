import { expect, test } from 'vitest';
import { put, TestCluster } from './cluster-fixture.ts';

const SECOND_US = 1_000_000;

const WAYS_BACK = {
  'the log': {},
  'a snapshot': { 'snapshot-count': 20, 'snapshot-catchup-entries': 5 },
};

const CASES = ['crash', 'partition', 'pause'].flatMap((fault) =>
  Object.entries(WAYS_BACK).map(([way, raft]) => ({ fault, way, raft })),
);

test.each(CASES)(
  'a member does not retain old versions in the shared history during a $fault, and rejoins it after catching up from $way',
  ({ fault, raft }) => {
    const cluster = TestCluster.settled({ raft });
    const client = cluster.client('m1');
    const { store } = cluster.member('m1');
    const histories = () => new Set(cluster.members.map((member) => member.store!.snapshot().history));
    const writeAndCompact = (): void => {
      for (let i = 0; i < 15; i++) cluster.call(client, put(`key${i % 3}`));
      cluster.call(client, { kind: 'compact', revision: store!.revision });
      cluster.runFor(SECOND_US / 10);
    };
    writeAndCompact();
    expect(histories().size).toBe(1);

    const end = cluster.inject(fault, cluster.member('m3'));
    for (let i = 0; i < 4; i++) writeAndCompact();
    expect(store!.snapshot().history.compactRevision).toBe(store!.revision);

    end();
    expect(cluster.runUntil(() => cluster.member('m3').up && cluster.converged)).toBe(true);
    expect(histories().size).toBe(1);
    expect(new Set(cluster.members.map((member) => member.store!.hash())).size).toBe(1);
  },
);
