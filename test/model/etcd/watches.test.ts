import { describe, expect, test } from 'vitest';
import type { WatchEvent } from '../../../src/model/api/index.ts';
import type { EtcdClient, WatchOptions } from '../../../src/model/client/index.ts';
import { SEEDS } from '../../seeds.ts';
import { put, TestCluster } from './cluster-fixture.ts';

const SECOND_US = 1_000_000;
const ALL = { key: 'k', rangeEnd: 'l' };

function record(client: EtcdClient, options: WatchOptions = ALL) {
  const seen: WatchEvent[] = [];
  const compactions: number[] = [];
  const watch = client.watch(options, {
    events: (events) => void seen.push(...events),
    canceled: (revision) => void compactions.push(revision),
  });
  const revisions = (): number[] => seen.map(({ kv }) => kv.modRevision);
  return { seen, compactions, revisions, watch };
}

function upTo(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

function writeMany(cluster: TestCluster, client: EtcdClient, count: number): void {
  for (let i = 0; i < count; i++) cluster.call(client, put(`k${i % 5}`, `${i}`));
}

test('a new watch receives later events in order, including all matching events of a transaction', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m1');
  writeMany(cluster, client, 3);
  const { seen, revisions } = record(cluster.client('m2'));
  cluster.runFor(10_000);
  cluster.call(client, { kind: 'txn', compares: [], success: [put('ka'), put('kb'), put('other')], failure: [] });
  cluster.call(client, { kind: 'delete-range', key: 'ka' });
  cluster.runFor(10_000);
  expect(revisions()).toEqual([5, 5, 6]);
  expect(seen.map(({ type, kv }) => [type, kv.key])).toEqual([
    ['put', 'ka'],
    ['put', 'kb'],
    ['delete', 'ka'],
  ]);
});

test('a watch from an old revision receives past events and then new events, each once', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m1');
  writeMany(cluster, client, 30);
  const { revisions } = record(cluster.client('m3'), { ...ALL, startRevision: 10 });
  for (let i = 0; i < 20; i++) {
    cluster.send(client, put('k1', `${i}`));
    cluster.runFor(20_000);
  }
  cluster.runFor(300_000);
  expect(revisions()).toEqual(upTo(10, 51));
});

test('a watch from a compacted revision is canceled with the oldest available revision', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m1');
  writeMany(cluster, client, 20);
  cluster.call(client, { kind: 'compact', revision: 15 });
  const { revisions, compactions } = record(client, { ...ALL, startRevision: 5 });
  cluster.runFor(SECOND_US);
  expect(compactions).toEqual([15]);
  writeMany(cluster, client, 1);
  expect(revisions()).toEqual([]);
});

test('canceling a watch stops its events without affecting other watches on the stream', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m1');
  const [one, other] = [record(client), record(client)];
  cluster.runFor(10_000);
  writeMany(cluster, client, 2);
  one.watch.cancel();
  writeMany(cluster, client, 2);
  cluster.runFor(10_000);
  expect(one.revisions()).toEqual([2, 3]);
  expect(other.revisions()).toEqual([2, 3, 4, 5]);
});

test('a client creates its watches one at a time, including after a reconnect', () => {
  const cluster = TestCluster.settled({ members: 1, delay: '100ms' });
  const client = cluster.client('m1');
  const watches = 30;
  let created = 0;
  for (let i = 0; i < watches; i++) {
    client.watch({ key: `k${i}` }, { events: () => {}, created: () => void created++ });
  }
  const creationS = (): number => {
    created = 0;
    const startUs = cluster.nowUs;
    cluster.runUntil(() => created === watches);
    return (cluster.nowUs - startUs) / SECOND_US;
  };
  expect(creationS()).toBeCloseTo(3, 1);
  const start = cluster.inject('crash', cluster.member('m1'));
  start();
  // The connection takes two round trips. Measured with etcd 3.4.23: 60 watches take 7.0 s, and 6.7 s when they resume.
  expect(creationS()).toBeGreaterThan(3);
});

test('a watch that is canceled while it is queued is never created', () => {
  const cluster = TestCluster.settled({ members: 1, delay: '100ms' });
  const client = cluster.client('m1');
  const created: string[] = [];
  const watches = ['k1', 'k2', 'k3', 'k4'].map((key) =>
    client.watch({ key }, { events: () => {}, created: () => void created.push(key) }),
  );
  watches[1]!.cancel();
  watches[2]!.cancel();
  cluster.runFor(SECOND_US);
  expect(created).toEqual(['k1', 'k4']);
});

test('a watch resumes on another member without missing events when its member crashes', () => {
  const cluster = TestCluster.settled();
  const { revisions } = record(cluster.client());
  cluster.runFor(10_000);
  const watchedAt = (): string[] =>
    cluster.members.filter(({ metrics, up }) => up && metrics.received.of('watch').value > 0).map(({ name }) => name);
  expect(watchedAt()).toHaveLength(1);
  const [home] = watchedAt();
  const writer = cluster.client(home === 'm2' ? 'm3' : 'm2');
  writeMany(cluster, writer, 5);
  cluster.inject('crash', cluster.member(home!));
  cluster.runFor(3 * SECOND_US);
  expect(watchedAt()).not.toContain(home);
  expect(watchedAt()).toHaveLength(1);
  writeMany(cluster, writer, 5);
  cluster.runFor(300_000);
  expect(revisions()).toEqual(upTo(2, 11));
});

test('a watch that requires a leader is canceled after three election timeouts without one, and new watches are rejected', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m3');
  let lost = 0;
  const watch = () =>
    client.watch({ ...ALL, requiresLeader: true }, { events: () => {}, leaderLost: () => void lost++ });
  const { seen } = record(client);
  watch();
  cluster.runFor(10_000);
  const heal = cluster.inject('partition', cluster.member('m3'));
  cluster.runFor(3 * SECOND_US);
  expect(lost).toBe(0);
  cluster.runFor(3 * SECOND_US);
  expect(lost).toBe(1);
  watch();
  cluster.runFor(10_000);
  expect(lost).toBe(2);
  heal();
  cluster.runFor(2 * SECOND_US);
  watch();
  writeMany(cluster, client, 1);
  cluster.runFor(10_000);
  // The watch that does not require a leader has stayed open throughout.
  expect([lost, seen.length]).toEqual([2, 1]);
});

test('an isolated follower delivers the missed watch events when the partition heals', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m1');
  const { revisions } = record(cluster.client('m3'));
  cluster.runFor(10_000);
  const heal = cluster.inject('partition', cluster.member('m3'));
  writeMany(cluster, client, 10);
  cluster.runFor(SECOND_US);
  expect(revisions()).toEqual([]);
  heal();
  cluster.runFor(10 * SECOND_US);
  expect(revisions()).toEqual(upTo(2, 11));
});

test('a follower that catches up from a snapshot still delivers every event to its watchers', () => {
  const cluster = TestCluster.settled({ raft: { 'snapshot-count': 20, 'snapshot-catchup-entries': 5 } });
  const client = cluster.client('m1');
  const { revisions } = record(cluster.client('m3'));
  cluster.runFor(10_000);
  const heal = cluster.inject('partition', cluster.member('m3'));
  writeMany(cluster, client, 100);
  cluster.runFor(10 * SECOND_US);
  heal();
  cluster.runFor(10 * SECOND_US);
  expect(revisions()).toEqual(upTo(2, 101));
});

test('periodic progress notifications go only to idle watches that requested them', () => {
  const cluster = TestCluster.settled({ raft: { 'watch-progress-notify-interval': '1s' } });
  const client = cluster.client('m2');
  const told = { idle: [] as number[], silent: [] as number[], busy: [] as number[] };
  const watch = (of: keyof typeof told, key: string, progressNotify: boolean): void => {
    client.watch({ key, progressNotify }, { events: () => {}, progress: (revision) => void told[of].push(revision) });
  };
  watch('idle', 'idle', true);
  watch('silent', 'idle', false);
  watch('busy', 'busy', true);
  for (let i = 0; i < 50; i++) {
    cluster.call(client, put('busy', String(i)));
    cluster.runFor(100_000);
  }
  expect(told.silent).toEqual([]);
  expect(told.busy).toEqual([]);
  // Every 1 to 1.1 s.
  expect(told.idle).toHaveLength(4);
  const [first, second] = told.idle;
  expect(second! - first!).toBeGreaterThanOrEqual(9);
  expect(second! - first!).toBeLessThanOrEqual(12);
});

test('a progress request immediately returns the current revision', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m1');
  const told: number[] = [];
  client.watch({ key: 'a' }, { events: () => {}, progress: (revision) => void told.push(revision) });
  writeMany(cluster, client, 3);
  client.requestProgress();
  cluster.runFor(10_000);
  expect(told).toEqual([4]);
});

describe.each(SEEDS)('under random crashes and pauses (seed %i)', (seed) => {
  test('watches do not lose, repeat or reorder events', () => {
    const cluster = TestCluster.settled({ seed, delay: '1ms', version: '3.4' });
    const draws = cluster.cluster.simulator.streams.stream('test/schedule');
    const watches = Array.from({ length: 4 }, () => record(cluster.client(), { ...ALL, startRevision: 1 }));
    const writer = cluster.client();
    let writing = true;
    const next = (i: number): void => {
      if (!writing) return;
      writer.request(put(`k${i % 7}`, `${i}`), () => cluster.cluster.simulator.schedule(5000, next, i + 1), SECOND_US);
    };
    next(0);
    cluster.runFor(100_000);
    for (let i = 0; i < 6; i++) {
      // The first fault always crashes a member that has watchers.
      const watched = cluster.members.find(({ metrics }) => metrics.watchers.value > 0)!;
      const victim = i === 0 ? watched : cluster.members[draws.below(3)]!;
      const undo = cluster.inject(i === 0 ? 'crash' : ['crash', 'pause'][draws.below(2)]!, victim);
      cluster.runFor(draws.below(3 * SECOND_US));
      undo();
      cluster.runFor(draws.below(2 * SECOND_US));
    }
    writing = false;
    cluster.runFor(10 * SECOND_US);
    const { revision } = cluster.leader!.store!;
    expect(revision).toBeGreaterThan(100);
    for (const { revisions } of watches) expect(revisions()).toEqual(upTo(2, revision));
    // Sometimes: a stream was reopened.
    const opened = cluster.members.flatMap(({ incarnations }) =>
      incarnations.map((of) => of.received.of('watch').value),
    );
    expect(opened.reduce((sum, count) => sum + count, 0)).toBeGreaterThan(watches.length);
  });
});
