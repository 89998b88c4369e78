// @module-tag long
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';
import { put, TestCluster } from './cluster-fixture.ts';

/* Differences between etcd releases that a client or an operator can observe. */

const WRITES = `
name: writes
cluster: { members: 3, leader: m1, disk: memory, cpu: { cores: 1 } }
workload: { kind: closed-loop, operations: put, clients: 200, value-size: 1KiB }
stop: { after: 5s }
`;

const range = { kind: 'range', key: 'big/', rangeEnd: 'big0' } as const;

/** Thirty values of 1 MB. */
function library(version: '3.5' | '3.6' | '3.7'): TestCluster {
  const cluster = TestCluster.settled({
    version,
    costs: { byteUs: 0.01, keyUs: 1, countUs: 0.2 },
    network: { members: { egress: { delay: '0ms' }, 'line-rate': '1Gbit' } },
  });
  const client = cluster.client();
  for (let i = 0; i < 30; i++) {
    const write = put(`big/${i}`);
    cluster.call(client, { ...write, value: { ...write.value, sizeBytes: 1_000_000 } });
  }
  return cluster;
}

describe('etcd 3.6', () => {
  it('is the default version', () => {
    expect(resolved(WRITES).cluster.members[0]).toMatchObject({ version: '3.6', raft: { snapshotCount: 10_000 } });
  });

  it('has about a tenth more write throughput than 3.5, and uses less memory', { tags: 'slow' }, () => {
    const measured = ['3.5', '3.6'].map((version) => {
      const { metrics } = runScenario(resolved(WRITES, { 'cluster.version': version }), OPTIONS).result;
      return { throughput: metrics.throughput!.value, memory: metrics.memory_m1!.value };
    });
    const [before, after] = measured as [(typeof measured)[0], (typeof measured)[0]];
    expect(after.throughput / before.throughput).toBeGreaterThan(1.03);
    expect(after.throughput / before.throughput).toBeLessThan(1.15);
    expect(after.memory / before.memory).toBeLessThan(0.8);
  });

  it('lets a follower catch up even if it needs entries that are no longer in memory', () => {
    const raft = { 'snapshot-catchup-entries': 50 };
    const cluster = TestCluster.settled({ version: '3.6', raft });
    const client = cluster.client('m1');
    const restart = cluster.inject('crash', cluster.member('m3'));
    for (let i = 0; i < 400; i++) cluster.call(client, put(`k${i}`));
    restart();
    cluster.runFor(5_000_000);
    const there = cluster.client('m3');
    const read = cluster.call(there, { kind: 'range', key: 'k', rangeEnd: 'l', countOnly: true, serializable: true });
    expect(read.outcome).toMatchObject({ count: 400 });
  });
});

describe('etcd 3.7', () => {
  it('lists keys without reading their values', () => {
    const took = (version: '3.6' | '3.7') => {
      const cluster = library(version);
      const { outcome, tookUs } = cluster.call(cluster.client(), { ...range, keysOnly: true });
      expect(outcome).toMatchObject({ kind: 'range', count: 30 });
      return tookUs;
    };
    expect(took('3.6')).toBeGreaterThan(250_000);
    expect(took('3.7')).toBeLessThan(20_000);
  });

  it('streams a long list faster than it sends a single response, while 3.6 rejects streaming', () => {
    const cluster = library('3.7');
    const client = cluster.client();
    const whole = cluster.call(client, range);
    const parts = cluster.call(client, { ...range, streamed: true });
    expect(parts.outcome).toMatchObject({ kind: 'range', count: 30 });
    expect(parts.tookUs).toBeLessThan(0.7 * whole.tookUs);
    const old = library('3.6');
    expect(old.call(old.client(), { ...range, streamed: true }).outcome).toMatchObject({ code: 'Unimplemented' });
  });
});

it('a compaction with slow batches blocks writes for over a second only in 3.5.16 to 3.5.18', () => {
  const longestUs = (patch: number): number => {
    const prefill = { size: '100MB', keys: 1000, history: 200_000 };
    const cluster = TestCluster.settled({ members: 1, cluster: { patch, prefill }, costs: { compactUs: 20 } });
    const client = cluster.client('m1');
    cluster.inject('compact', cluster.member('m1'));
    const writes = Array.from({ length: 800 }, () => {
      cluster.runFor(5000);
      return cluster.send(client, put('k'));
    });
    cluster.runFor(5e6);
    return Math.max(...writes.map(({ startUs, endUs }) => endUs - startUs));
  };
  expect(Math.min(longestUs(16), longestUs(18))).toBeGreaterThan(1e6);
  expect(Math.max(longestUs(15), longestUs(19))).toBeLessThan(50_000);
});
