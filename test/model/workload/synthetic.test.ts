import { describe, expect, it } from 'vitest';
import { closedLoop } from '../../../src/model/workload/closed-loop.ts';
import { openLoop } from '../../../src/model/workload/open-loop.ts';
import { sequential } from '../../../src/model/workload/sequential.ts';
import { runOnConstantEtcd } from './constant-etcd.ts';

const MIX = { operations: { put: 1, lget: 1, txn: 1 }, 'key-space': 100 };
const ETCD = { latencyUs: 10_000 };
const SEQUENTIAL = { ...MIX, count: 60, 'think-time': '500us' };

describe('sequential', () => {
  it('starts each request one think time after the previous response, and stops at the configured count', () => {
    const { calls, done, figures } = runOnConstantEtcd(sequential, SEQUENTIAL, ETCD);
    expect(done).toBe(true);
    expect(calls).toHaveLength(60);
    for (let i = 1; i < calls.length; i++) expect(calls[i]!.startUs - calls[i - 1]!.endUs).toBe(500);
    expect(figures.get('operations')).toBe(60);
    expect(new Set(calls.map(({ request }) => request.kind))).toEqual(new Set(['put', 'range', 'txn']));
  });

  it('measures watch event latency from the start of the write', () => {
    const watchers = [{ name: 'w', balancer: 'round-robin' }];
    const { samples, calls } = runOnConstantEtcd(sequential, { ...SEQUENTIAL, watchers }, ETCD);
    const writes = calls.filter(
      ({ outcome }) => outcome?.kind === 'put' || (outcome?.kind === 'txn' && outcome.succeeded),
    );
    expect(samples.get('watch_event_latency_w')).toEqual(writes.map(() => 10));
  });

  it("draws the same operations regardless of etcd's latency", () => {
    const [fast, slow] = [1_000, 90_000].map((latencyUs) =>
      runOnConstantEtcd(sequential, SEQUENTIAL, { latencyUs }).calls.map(({ request }) => request),
    );
    expect(slow).toEqual(fast);
  });

  it('counts errors by text, and measures the longest gap between two successes', () => {
    const fails = (_: unknown, number: number) => number > 20 && number <= 25;
    const { figures } = runOnConstantEtcd(sequential, SEQUENTIAL, { ...ETCD, fails });
    expect(figures.get('errors')).toBe(5);
    expect(figures.get('errors: etcdserver: request timed out')).toBe(5);
    expect(figures.get('longest_gap')).toBeGreaterThan(60);
    expect(figures.get('longest_gap')).toBeLessThan(75);
  });
});

describe('open-loop', () => {
  const OPEN = { ...MIX, rate: '500/s', count: 4000 };

  it('spaces even arrivals to the microsecond over the whole run', () => {
    const { calls } = runOnConstantEtcd(openLoop, { ...OPEN, rate: '300/s', arrivals: 'even', count: 901 }, ETCD);
    // At 300 requests per second, the interval is not a whole number of microseconds. The rounding error must not accumulate.
    expect(calls[900]!.startUs - calls[0]!.startUs).toBe(3_000_000);
  });

  it('sends Poisson arrivals however many requests are in flight', () => {
    const { calls } = runOnConstantEtcd(openLoop, { ...OPEN, arrivals: 'poisson' }, { latencyUs: 50_000 });
    const gaps = calls.slice(1).map(({ startUs }, i) => startUs - calls[i]!.startUs);
    const mean = gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length;
    expect(Math.abs(mean / 2_000 - 1)).toBeLessThan(0.06);
    // The standard deviation of exponential gaps equals their mean.
    const deviation = Math.sqrt(gaps.reduce((sum, gap) => sum + (gap - mean) ** 2, 0) / gaps.length);
    expect(Math.abs(deviation / mean - 1)).toBeLessThan(0.1);
  });
});

describe('closed-loop', () => {
  it('keeps one request in flight per caller, over shared connections', () => {
    const options = { ...MIX, clients: 8, connections: 3, count: 400 };
    const { calls, figures, done } = runOnConstantEtcd(closedLoop, options, ETCD);
    expect(done).toBe(true);
    expect(calls).toHaveLength(400);
    expect(new Set(calls.map(({ client }) => client)).size).toBe(3);
    // Eight callers, 10 ms each: 800 a second.
    expect(figures.get('throughput')).toBeCloseTo(800, 0);
  });
});
