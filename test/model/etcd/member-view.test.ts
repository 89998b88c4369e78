/* Compares a member's Status and metrics with those that scripts/measure-member-view.ts read on real etcd. */
import { readFileSync } from 'node:fs';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { measured } from '../../measurements.ts';
import { put, TestCluster } from './cluster-fixture.ts';

const ROWS: Record<string, string>[] = parse(readFileSync(measured('disks', 'member-view.csv')), { columns: true });

/** The values of all trials. */
function real(seen: string): number[] {
  const values = ROWS.filter((row) => row['seen'] === seen).map((row) => Number(row['value']));
  expect(values).not.toEqual([]);
  return values;
}

function threeMembers(seed = 1) {
  const cluster = TestCluster.settled({ version: '3.6', delay: '5ms', seed });
  const client = cluster.client('m1');
  /** Writes values of 1 kB, ten at a time. */
  function write(count: number): void {
    for (let sent = 0; sent < count; sent += 10) {
      const calls = Array.from({ length: 10 }, () => cluster.send(client, put('key', 'x', 1000)));
      cluster.runUntil(() => calls.every(({ outcome }) => outcome !== undefined));
    }
  }
  cluster.runFor(1e6);
  return { cluster, client, write, leader: cluster.member('m1'), follower: cluster.member('m2') };
}

test('a leader whose disk hangs goes on naming itself, in its old term', () => {
  const { cluster, client, leader } = threeMembers();
  const status = () => {
    const { outcome } = cluster.call(client, { kind: 'status' });
    if (outcome.kind !== 'status') throw new Error(`expected a status, found ${outcome.kind}`);
    return outcome;
  };
  const before = status();
  cluster.inject('slow-disk', leader, { extra: '20s' });
  cluster.send(client, put('key'));
  cluster.runFor(4e6);
  expect(cluster.reigns.at(-1)!.member).not.toBe('m1');
  const after = status();
  expect(real('names itself as the leader')).toContain(Number(after.leader === 'm1'));
  expect(real('rise of its term')).toContain(after.header.raftTerm - before.header.raftTerm);
});

test('during a defragmentation, the metric of committed entries runs ahead of the applied ones', () => {
  const { cluster, write, follower } = threeMembers();
  cluster.inject('slow-disk', follower, { extra: '300ms' });
  follower.process!.parts.backend.hold(() => {});
  write(200);
  cluster.runFor(700_000);
  const { proposalsCommitted, proposalsApplied } = follower.metrics;
  expect(real('committed but not applied')).toContain(proposalsCommitted.value - proposalsApplied.value);
});

test.each([1, 2, 3])('a member that restarts is sent its missing entries once (seed %d)', (seed) => {
  const { cluster, write, leader, follower } = threeMembers(seed);
  const restart = cluster.inject('crash', follower);
  cluster.runFor(500_000);
  write(800);
  const sentBytes = leader.metrics.peerSentBytes.of('m2');
  const before = sentBytes.value;
  restart();
  cluster.runFor(4e6);
  expect((sentBytes.value - before) / Math.max(...real('bytes sent to it'))).toBeCloseTo(1, 1);
});
