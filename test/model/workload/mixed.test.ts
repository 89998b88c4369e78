// @module-tag long
import { describe, expect, it } from 'vitest';
import { mixed } from '../../../src/model/workload/mixed/index.ts';
import { type Call, runOnConstantEtcd } from './constant-etcd.ts';

const WRITES = { operation: 'put', rate: '200/s', keys: 50 };
const ETCD = { latencyUs: 10_000, untilUs: 20_000_000 };

function runStreams(streams: Readonly<Record<string, object>>, others: object = {}, etcd: object = {}) {
  return runOnConstantEtcd(mixed, { streams, ...others }, { ...ETCD, ...etcd });
}

/** Requests of one stream. */
function callsOf(calls: readonly Call[], name: string): readonly Call[] {
  return calls.filter(({ client }) => client.includes(`mixed/${name}/`));
}

describe('the mixed workload', () => {
  it('gives each stream its own rate, and multiplies all rates by the load', () => {
    const streams = { writes: WRITES, reads: { operation: 'get', rate: '50/s', keys: 10 } };
    for (const load of [1, 2]) {
      const { figures, samples } = runStreams(streams, { load });
      expect(figures.get('throughput_writes')! / (200 * load)).toBeCloseTo(1, 1);
      expect(figures.get('throughput_reads')! / (50 * load)).toBeCloseTo(1, 1);
      expect(new Set(samples.get('latency_writes'))).toEqual(new Set([10]));
    }
  });

  it("keeps a stream's keys and timing independent of other streams", () => {
    const others = { a: { ...WRITES, rate: '70/s' }, z: { operation: 'watch', callers: 3, lifetime: '1s' } };
    const [alone, together] = [{ w: WRITES }, { a: others.a, w: WRITES, z: others.z }].map((streams) => {
      const calls = callsOf(runStreams(streams).calls, 'w');
      return calls.map(({ request, startUs }) => ({
        key: 'key' in request && request.key,
        atUs: startUs - calls[0]!.startUs,
      }));
    });
    expect(alone!.length).toBeGreaterThan(3000);
    expect(together).toEqual(alone);
  });

  it('gives each stream its own client, unless streams name the same client', () => {
    const reads = { operation: 'get', rate: '50/s', keys: 10 };
    const clientsOf = (streams: Readonly<Record<string, object>>) =>
      new Set(runStreams(streams).calls.map(({ client }) => client)).size;
    expect(clientsOf({ writes: WRITES, reads })).toBe(2);
    expect(clientsOf({ writes: { ...WRITES, client: 'app' }, reads: { ...reads, client: 'app' } })).toBe(1);
  });

  it('runs a stream only in its time window, and ends the run when a stream reaches its count', () => {
    const burst = { ...WRITES, rate: '1000/s', at: '5s', for: '2s' };
    const { calls } = runStreams({ burst });
    const [first, last] = [calls[0]!.startUs, calls.at(-1)!.startUs];
    expect(first).toBeGreaterThan(5_000_000);
    expect(last - first).toBeGreaterThan(1_900_000);
    expect(last - first).toBeLessThan(2_000_000);
    const { done, figures } = runStreams({ background: WRITES, job: { ...WRITES, count: 300 } });
    expect(done).toBe(true);
    expect(figures.get('throughput_job')! / 200).toBeCloseTo(1, 0);
  });

  it('limits concurrency to the number of callers, and includes queueing time in the latency', () => {
    const { samples, calls } = runStreams({
      writes: { ...WRITES, rate: '400/s', arrivals: 'even', callers: 2, count: 100 },
    });
    // Two callers at 10 ms per request handle 200 requests per second, which is half the arrival rate.
    expect(calls.at(-1)!.startUs - calls[0]!.startUs).toBeCloseTo(490_000, -4);
    expect(Math.max(...samples.get('latency_writes')!)).toBeGreaterThan(200);
  });
});

describe('an update stream', () => {
  it('retries conflicts between callers without losing updates', () => {
    const counter = { operation: 'update', keys: 1, callers: 3, count: 90 };
    const { figures, calls } = runStreams({ counter });
    expect(figures.get('conflicts_counter')).toBeGreaterThan(50);
    const outcomes = callsOf(calls, 'counter').flatMap(({ request, outcome }) =>
      request.kind === 'txn' && request.compares.length > 0 && outcome?.kind === 'txn' ? [{ request, outcome }] : [],
    );
    const guards = outcomes
      .filter(({ outcome }) => outcome.succeeded)
      .map(({ request }) => request.compares[0]!.operand);
    expect(guards).toHaveLength(90);
    expect(new Set(guards).size).toBe(90);
  });

  it('has no conflicts with one caller, and reads no key with from-cache', () => {
    const update = { operation: 'update', keys: 5, count: 100 };
    const reads = (streams: Readonly<Record<string, object>>) => {
      const { figures, calls } = runStreams(streams);
      expect(figures.get('conflicts_updates')).toBe(0);
      return calls.filter(({ request }) => request.kind === 'range' && !request.countOnly).length;
    };
    expect(reads({ updates: update })).toBe(100);
    expect(reads({ updates: { ...update, 'from-cache': true } })).toBe(0);
  });
});

describe('a list stream', () => {
  it('pages through all keys at the revision of the first page', () => {
    const prefix = '/registry/pods/';
    const list = { operation: 'list', prefix, keys: 95, limit: 10, count: 20 };
    const { samples, figures, calls } = runStreams({ list, writes: { ...WRITES, prefix, keys: 95 } });
    expect(samples.get('listed_keys_list')).toEqual(Array.from({ length: 20 }, () => 95));
    expect(figures.get('further_pages_list')).toBe(20 * 9);
    const pages = callsOf(calls, 'list').filter(({ request }) => request.kind === 'range' && request.limit === 10);
    const revisions = pages.slice(1, 10).map(({ request }) => request.kind === 'range' && request.revision);
    expect(new Set(revisions).size).toBe(1);
    expect(revisions[0]).toBeGreaterThan(0);
  });

  it('can request only the key count', () => {
    const { samples } = runStreams({ count: { operation: 'list', keys: 300, returns: 'count', count: 3 } });
    expect(samples.get('listed_keys_count')).toEqual([300, 300, 300]);
  });
});

describe('a watch stream', () => {
  it('measures event latency for the writes of other streams', () => {
    const prefix = '/shared/';
    const { samples } = runStreams({
      watchers: { operation: 'watch', callers: 3, prefix },
      writes: { ...WRITES, prefix, count: 100 },
    });
    expect(samples.get('watch_event_latency_watchers')).toEqual(Array.from({ length: 300 }, () => 10));
  });
});
