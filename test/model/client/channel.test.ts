import { describe, expect, test } from 'vitest';
import { SEEDS } from '../../seeds.ts';
import { get, put, TestCluster } from '../etcd/cluster-fixture.ts';
import { countingWrites } from '../network/writes.ts';

const SECOND_US = 1_000_000;

/** Measures how long a new client takes to connect to a single member. */
function dialTimeUs(client: Record<string, unknown>, cluster: Record<string, unknown> = {}): number {
  const test = TestCluster.settled({ members: 1, delay: '10ms', client, cluster });
  const startUs = test.nowUs;
  let upUs = 0;
  test.cluster.programs[0]!.newClient('dialler').dial(() => {
    upUs = test.nowUs;
  });
  test.runUntil(() => upUs > 0);
  return upUs - startUs;
}

describe('a dial', () => {
  test('takes two round trips: one for TCP and one for the HTTP/2 settings', () => {
    expect(dialTimeUs({})).toBe(20_000);
  });

  test.each([
    ['1.3', 3],
    ['1.2', 4],
  ])('with TLS %s takes %i round trips', (tls, roundTrips) => {
    // The handshake costs CPU time on both sides, but the member's CPU time is zero in this test.
    expect(dialTimeUs({}, { tls })).toBe(roundTrips * 10_000 + 2_600);
  });

  test('includes the CPU time that the client spends connecting', () => {
    expect(dialTimeUs({ 'connect-cpu': '3ms' })).toBe(23_000);
  });
});

/** Lets a client dial a member that is down. Returns the start time of each attempt, relative to the first. */
function attemptsUs(seed: number | string, forUs: number): number[] {
  const cluster = TestCluster.settled({ seed, members: 3 });
  const { network } = cluster.cluster;
  const counted = countingWrites(network, 'client1');
  const [member] = cluster.members;
  member!.crash();
  cluster.cluster.programs[0]!.newClient('c', { name: 'fixed', options: { to: 'm1' } }).dial(() => {});
  cluster.runFor(100_000);
  const times: number[] = [0];
  let seen = counted();
  const startUs = cluster.nowUs - 100_000;
  while (cluster.nowUs - startUs < forUs) {
    cluster.runFor(1000);
    if (counted() === seen) continue;
    seen = counted();
    times.push(cluster.nowUs - startUs);
  }
  return times;
}

describe.each(SEEDS)('a subconnection whose endpoint refuses connections (seed %i)', (seed) => {
  test('backs off from 1 s to 2 min, with a factor of 1.6 and 20 % jitter', () => {
    const times = attemptsUs(seed, 1200 * SECOND_US);
    const waits = times.slice(1).map((time, i) => (time - times[i]!) / SECOND_US);
    expect(waits.length).toBeGreaterThan(12);
    // The first back-off has no jitter.
    expect(Math.abs(waits[0]! - 1)).toBeLessThan(0.003);
    waits.forEach((wait, i) => {
      const mean = Math.min(120, 1.6 ** i);
      expect(wait).toBeGreaterThan(0.79 * mean);
      expect(wait).toBeLessThan(1.21 * mean);
    });
    // Check that jitter was applied at all: the last back-offs must differ.
    expect(new Set(waits.slice(-3).map((wait) => wait.toFixed(2))).size).toBeGreaterThan(1);
  });
});

describe('when a member crashes', () => {
  test('in-flight reads are retried on another member, but in-flight writes fail with Unavailable', () => {
    const cluster = TestCluster.settled({ delay: '20ms', balancer: 'round-robin' });
    const client = cluster.client();
    cluster.runFor(100_000);
    const reads = [0, 1, 2].map(() => cluster.send(client, get('a')));
    const writes = [0, 1, 2].map((i) => cluster.send(client, put(`k${i}`)));
    cluster.runFor(1000);
    // Crash a follower, so that the other members can respond without an election.
    cluster.inject('crash', cluster.member('m3'));
    cluster.runFor(SECOND_US);
    expect(reads.map(({ outcome }) => outcome?.kind)).toEqual(['range', 'range', 'range']);
    const failed = writes.filter(({ outcome }) => outcome?.kind === 'error');
    expect(failed).toHaveLength(1);
    expect(failed[0]!.outcome).toMatchObject({ code: 'Unavailable', text: 'transport is closing' });
  });

  test('a lease grant is retried, but a read-only Txn and a RangeStream are not', () => {
    const cluster = TestCluster.settled({ delay: '20ms', version: '3.7' });
    const client = cluster.client();
    cluster.runFor(100_000);
    const txns = [0, 1, 2].map(() =>
      cluster.send(client, { kind: 'txn', compares: [], success: [get('a')], failure: [] }),
    );
    const streams = [0, 1, 2].map(() => cluster.send(client, { ...get('a'), streamed: true }));
    const grants = [0, 1, 2].map(() => cluster.send(client, { kind: 'lease-grant', ttlSec: 60 }));
    cluster.runFor(1000);
    cluster.inject('crash', cluster.member('m3'));
    cluster.runFor(SECOND_US);
    for (const sent of [txns, streams]) expect(sent.filter(({ outcome }) => outcome?.kind === 'error')).toHaveLength(1);
    expect(grants.map(({ outcome }) => outcome?.kind)).toEqual(['lease', 'lease', 'lease']);
  });

  test('the client uses the member again after it restarts', () => {
    const cluster = TestCluster.settled();
    const client = cluster.client();
    cluster.runFor(SECOND_US);
    const restart = cluster.inject('crash', cluster.member('m3'));
    cluster.runFor(100_000);
    restart();
    cluster.runFor(3 * SECOND_US);
    for (let i = 0; i < 9; i++) cluster.call(client, { kind: 'status' });
    expect(cluster.member('m3').metrics.received.of('status').value).toBe(3);
  });
});

describe('while no member can be reached', () => {
  test('calls wait, and succeed once the members are back', () => {
    const cluster = TestCluster.settled();
    const client = cluster.client();
    for (const member of cluster.members) member.crash();
    cluster.runFor(SECOND_US);
    const write = cluster.send(client, put('a'));
    const read = cluster.send(client, get('a'));
    cluster.runFor(5 * SECOND_US);
    expect([write.outcome, read.outcome]).toEqual([undefined, undefined]);
    for (const member of cluster.members) member.start();
    cluster.runFor(20 * SECOND_US);
    expect(write.outcome?.kind).toBe('put');
    expect(read.outcome?.kind).toBe('range');
  });

  test('a call fails with DeadlineExceeded at its deadline', () => {
    const cluster = TestCluster.settled();
    const client = cluster.client();
    for (const member of cluster.members) member.crash();
    cluster.runFor(SECOND_US);
    const { outcome, tookUs } = cluster.call(client, put('a'), 3 * SECOND_US);
    expect(outcome).toMatchObject({ code: 'DeadlineExceeded', text: 'context deadline exceeded' });
    expect(tookUs).toBe(3 * SECOND_US);
  });
});

describe('deadlines', () => {
  test('a per-call timeout overrides the client default, and a timeout of 0 disables the deadline', () => {
    const cluster = TestCluster.settled({ client: { 'request-timeout': '2s' } });
    const client = cluster.client('m1');
    cluster.inject('pause', cluster.member('m1'));
    const calls = [
      cluster.send(client, get('a')),
      cluster.send(client, get('a'), 500_000),
      cluster.send(client, get('a'), 0),
    ];
    cluster.runFor(60 * SECOND_US);
    expect(calls.map(({ endUs, startUs }) => (endUs < 0 ? -1 : endUs - startUs))).toEqual([2 * SECOND_US, 500_000, -1]);
  });

  test('one deadline covers all retries of a call, and the caller gets a single result', () => {
    const cluster = TestCluster.settled();
    const client = cluster.client('m1');
    for (const name of ['m2', 'm3']) cluster.inject('crash', cluster.member(name));
    const before = cluster.operations.length;
    const read = cluster.call(client, get('a'), 20 * SECOND_US);
    expect(read.outcome).toMatchObject({ code: 'DeadlineExceeded' });
    expect(cluster.operations.length).toBe(before + 1);
    // Each attempt took 7 s at the member.
    expect(cluster.member('m1').metrics.received.of('range').value).toBe(3);
  });
});

describe('keepalive', () => {
  const client = { 'keepalive-time': '10s', 'keepalive-timeout': '5s' };

  test('detects a member whose packets no longer arrive', () => {
    const cluster = TestCluster.settled({ client });
    const etcd = cluster.client('m3');
    // Open a watch, because a connection without a stream is not pinged.
    etcd.watch({ key: 'a' }, { events: () => {} });
    cluster.runFor(1000);
    const call = cluster.send(etcd, get('a'));
    cluster.runFor(100_000);
    expect(call.outcome?.kind).toBe('range');
    cluster.inject('partition', cluster.member('m3'), { from: 'clients' });
    const held = cluster.send(etcd, put('a'));
    cluster.runFor(40 * SECOND_US);
    expect(held.outcome).toMatchObject({ code: 'Unavailable', text: 'transport is closing' });
    // The keepalive timeout is also the TCP user timeout, so the call fails without waiting for the next ping.
    expect((held.endUs - held.startUs) / SECOND_US).toBeCloseTo(5, 0);
  });

  test('detects a paused member even though its kernel still acknowledges packets', () => {
    const cluster = TestCluster.settled({ client, balancer: 'round-robin' });
    const etcd = cluster.client();
    const resume = cluster.inject('pause', cluster.member('m3'));
    const calls = [0, 1, 2].map(() => cluster.send(etcd, { kind: 'status' }));
    cluster.runFor(40 * SECOND_US);
    // The call to the paused member was retried elsewhere. No further calls go there, because reconnecting fails.
    expect(calls.map(({ outcome }) => outcome?.kind)).toEqual(['status', 'status', 'status']);
    const before = cluster.nowUs;
    for (let i = 0; i < 6; i++) cluster.call(etcd, { kind: 'status' });
    expect(cluster.nowUs - before).toBeLessThan(20_000);
    resume();
    cluster.runFor(150 * SECOND_US);
    for (let i = 0; i < 3; i++) cluster.call(etcd, { kind: 'status' });
    expect(cluster.member('m3').metrics.received.of('status').value).toBeGreaterThan(1);
  });

  test('when disabled, leaves a call to a paused member waiting indefinitely', () => {
    const cluster = TestCluster.settled();
    const etcd = cluster.client('m3');
    cluster.inject('pause', cluster.member('m3'));
    const held = cluster.send(etcd, put('a'));
    cluster.runFor(300 * SECOND_US);
    expect(held.outcome).toBeUndefined();
  });

  test('sends no pings on an idle connection, and pings as soon as a call starts', () => {
    const cluster = TestCluster.settled({ client });
    const etcd = cluster.client('m3');
    const { network } = cluster.cluster;
    cluster.runFor(30 * SECOND_US);
    const writes = countingWrites(network, 'client1');
    cluster.runFor(100 * SECOND_US);
    expect(writes()).toBe(0);
    cluster.inject('pause', cluster.member('m3'));
    const held = cluster.send(etcd, put('a'));
    cluster.runFor(20 * SECOND_US);
    expect(held.outcome).toMatchObject({ text: 'transport is closing' });
    expect((held.endUs - held.startUs) / SECOND_US).toBeCloseTo(5, 0);
  });
});

test('closing a client fails its pending calls and rejects new ones', () => {
  const cluster = TestCluster.settled();
  const client = cluster.client('m1');
  cluster.inject('pause', cluster.member('m1'));
  const held = cluster.send(client, put('a'));
  client.close();
  const late = cluster.send(client, put('b'));
  cluster.runFor(SECOND_US);
  expect(held.outcome?.kind).toBe('error');
  expect(late.outcome).toMatchObject({ code: 'Canceled', text: 'context canceled' });
});
