import { describe, expect, it } from 'vitest';
import { benchmarkPut } from '../../../src/model/workload/benchmark/put.ts';
import { benchmarkRange } from '../../../src/model/workload/benchmark/range.ts';
import { benchmarkTxnMixed } from '../../../src/model/workload/benchmark/txn-mixed.ts';
import { benchmarkTxnPut } from '../../../src/model/workload/benchmark/txn-put.ts';
import { benchmarkWatchLatency } from '../../../src/model/workload/benchmark/watch-latency.ts';
import { checkPerf } from '../../../src/model/workload/check-perf.ts';
import { runOnConstantEtcd } from './constant-etcd.ts';

const ETCD = { latencyUs: 10_000 };

describe("etcd's benchmark", () => {
  it('shares connections between clients, and reports the same metrics as the real tool', () => {
    const flags = { conns: 3, clients: 9, total: 900, 'sequential-keys': true, 'key-space-size': 10 };
    const { calls, figures, done } = runOnConstantEtcd(benchmarkPut, flags, ETCD);
    expect(done).toBe(true);
    expect(calls).toHaveLength(900);
    expect(new Set(calls.map(({ client }) => client)).size).toBe(3);
    expect(new Set(calls.map(({ request }) => 'key' in request && request.key)).size).toBe(10);
    expect(figures.get('benchmark_requests_per_second')).toBeCloseTo(900, 0);
    for (const name of ['average', 'slowest', 'fastest', 'p10', 'p99.9'])
      expect(figures.get(`benchmark_${name}`)).toBe(10);
    expect(figures.get('benchmark_stddev')).toBe(0);
  });

  it('respects the rate limit, and excludes rate-limit waits from the latency', () => {
    const { figures } = runOnConstantEtcd(
      benchmarkRange,
      { clients: 50, total: 1000, rate: 200, consistency: 's' },
      ETCD,
    );
    expect(figures.get('benchmark_requests_per_second')).toBeCloseTo(200, -1);
    expect(figures.get('benchmark_slowest')).toBe(10);
  });

  it('excludes failed requests from the throughput', () => {
    const fails = (_: unknown, number: number) => number > 90;
    const { figures } = runOnConstantEtcd(
      benchmarkTxnPut,
      { total: 100, 'txn-ops': 2, 'key-space-size': 4 },
      { ...ETCD, fails },
    );
    expect(figures.get('errors')).toBe(10);
    // Errors take time, but do not count as requests.
    expect(figures.get('benchmark_requests_per_second')).toBeLessThan(91);
  });

  it('reports the 51st of 100 sorted latencies as the median, without interpolating', () => {
    // `fails` runs after each call, so the nth call takes n ms.
    const etcd = {
      latencyUs: 1000,
      fails: () => {
        etcd.latencyUs += 1000;
        return false;
      },
    };
    const { figures } = runOnConstantEtcd(benchmarkPut, { total: 100 }, etcd);
    expect([10, 50, 99].map((percent) => figures.get(`benchmark_p${percent}`))).toEqual([11, 51, 100]);
    etcd.latencyUs = 1000;
    expect(runOnConstantEtcd(benchmarkPut, { total: 10 }, etcd).figures.get('benchmark_p25')).toBe(4);
  });

  it('excludes the 40 slowest of 41,000 requests from the 99.9th percentile', { tags: ['long'] }, () => {
    let calls = 0;
    const etcd = {
      latencyUs: 2000,
      fails: () => {
        if (++calls === 40) etcd.latencyUs = 1000;
        return false;
      },
    };
    expect(runOnConstantEtcd(benchmarkPut, { total: 41_000 }, etcd).figures.get('benchmark_p99.9')).toBe(1);
  });

  it('reports the reads and writes of txn-mixed separately, in the configured ratio', () => {
    const flags = { clients: 10, total: 4000, 'rw-ratio': 3, 'key-space-size': 100 };
    const { figures } = runOnConstantEtcd(benchmarkTxnMixed, flags, ETCD);
    const [reads, writes] = ['reads', 'writes'].map((part) => figures.get(`benchmark_${part}: requests_per_second`)!);
    expect(reads! / writes!).toBeGreaterThan(2.7);
    expect(reads! / writes!).toBeLessThan(3.3);
  });

  it('limits the writes of watch-latency to put-rate', () => {
    const flags = { clients: 5, total: 300, 'put-rate': 50 };
    const { figures, calls } = runOnConstantEtcd(benchmarkWatchLatency, flags, ETCD);
    expect(calls).toHaveLength(300);
    // The first 50 writes are a burst, which the rate limit does not delay.
    expect(figures.get('benchmark_total')).toBeCloseTo(250 / 50, 0);
  });

  it('delays the next write of watch-latency until the watchers have seen the previous one', () => {
    let events = 0;
    const tells = () => ++events < 3;
    const { calls, done } = runOnConstantEtcd(benchmarkWatchLatency, { clients: 5, total: 10 }, { ...ETCD, tells });
    expect([calls.length, done]).toEqual([3, false]);
  });
});

describe('check-perf', { tags: 'long' }, () => {
  it('passes if etcd responds in time', () => {
    const { figures, notes, calls } = runOnConstantEtcd(checkPerf, {}, ETCD);
    expect(figures.get('check_passed')).toBe(1);
    expect(calls.filter(({ request }) => request.kind === 'put')).toHaveLength(9000);
    expect(notes.at(-1)).toBe('etcdctl check perf: PASS');
  });

  it.each([
    ['the throughput is too low', { latencyUs: 400_000 }, 'FAIL: throughput'],
    ['a request takes more than 500 ms', { latencyUs: 501_000 }, 'FAIL: slowest'],
    [
      'a request fails',
      { latencyUs: 1000, fails: (_: unknown, number: number) => number === 7 },
      'FAIL: too many errors',
    ],
  ])('fails if %s', (_, etcd, line) => {
    const { figures, notes } = runOnConstantEtcd(checkPerf, {}, etcd);
    expect(figures.get('check_passed')).toBe(0);
    expect(notes.some((note) => note.startsWith(line))).toBe(true);
  });
});
