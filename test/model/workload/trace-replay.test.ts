import { describe, expect, it } from 'vitest';
import { readTrace } from '../../../src/host/files/trace-file.ts';
import type { TraceRecord } from '../../../src/model/workload/index.ts';
import { RateLimitClock } from '../../../src/model/workload/rate-limit.ts';
import { planReplay } from '../../../src/model/workload/trace-replay/dependencies.ts';
import { traceReplay } from '../../../src/model/workload/trace-replay/index.ts';
import { recordedRequests } from '../../../src/model/workload/trace-replay/recorded-request.ts';
import { measured } from '../../measurements.ts';
import { type ConstantEtcdOptions, runOnConstantEtcd, type WorkloadRun } from './constant-etcd.ts';

const replay = (records: readonly TraceRecord[], options: ConstantEtcdOptions): WorkloadRun =>
  runOnConstantEtcd(traceReplay, { file: 'recording.jsonl' }, { ...options, recording: records });

const APISERVER = { user: 'system:apiserver', verb: 'get', path: '/apis/rbac.authorization.k8s.io/v1/clusterroles' };
const dial = (t0: number, c: number): TraceRecord => ({ t0, t1: t0 + 0.001, c, m: 'Dial' });
const get = (t0: number, t1: number, c: number, key: string, more: Partial<TraceRecord> = APISERVER): TraceRecord => ({
  t0,
  t1,
  c,
  m: 'Range',
  key,
  ...more,
});
const create = (
  t0: number,
  t1: number,
  c: number,
  key: string,
  more: Partial<TraceRecord> = APISERVER,
): TraceRecord => ({
  t0,
  t1,
  c,
  m: 'Txn',
  key,
  ops: 'MOD:P|',
  ok: 'T',
  rb: 2 * key.length + 19 + 500,
  ...more,
});
const starts = (run: WorkloadRun, key: string): number[] =>
  run.calls.filter(({ request }) => 'key' in request && request.key === key).map(({ startUs }) => startUs);
const writeStart = (run: WorkloadRun, key: string): number =>
  run.calls.find(({ request }) => request.kind === 'txn' && request.compares[0]?.key === key)!.startUs;

describe('trace-replay', () => {
  it('preserves the order of dependent requests and the pauses between them', () => {
    const recorded = [
      dial(0, 1),
      get(0.003, 0.103, 1, '/a'),
      get(0.105, 0.205, 1, '/b'),
      create(0.208, 0.308, 1, '/c'),
    ];
    for (const latencyUs of [1_000, 250_000]) {
      const run = replay(recorded, { latencyUs });
      const [a] = starts(run, '/a');
      const [b] = starts(run, '/b');
      expect(a).toBe(latencyUs + 2_000);
      expect(b).toBe(a! + latencyUs + 2_000);
      expect(writeStart(run, '/c')).toBe(b! + latencyUs + 3_000);
      expect(run.done).toBe(true);
      expect(run.figures.get('total')).toBeCloseTo((4 * latencyUs + 7_000) / 1e6, 6);
      expect(run.figures.get('recorded_total')).toBeCloseTo(0.308, 6);
    }
  });

  it('replays two request chains from one sender in parallel', () => {
    const flow = { ...APISERVER, path: '/apis/flowcontrol.apiserver.k8s.io/v1beta1/flowschemas' };
    // Each chain's second get starts 2 ms after its first get ends. The other chain's latest response is older.
    const recorded = [
      dial(0, 1),
      get(0.002, 0.102, 1, '/a'),
      get(0.0025, 0.1525, 1, '/x', flow),
      get(0.104, 0.204, 1, '/b'),
      get(0.1545, 0.2545, 1, '/y', flow),
      create(0.256, 0.356, 1, '/c'),
    ];
    const run = replay(recorded, { latencyUs: 10_000 });
    // In sequence, the dial and five requests would take at least 60 ms.
    expect(run.figures.get('total')).toBeLessThan(0.05);
    expect(starts(run, '/b')[0]).toBeGreaterThanOrEqual(starts(run, '/a')[0]! + 10_000);
    expect(starts(run, '/y')[0]).toBeGreaterThanOrEqual(starts(run, '/x')[0]! + 10_000);
  });

  it('sends sizes and keys as recorded', () => {
    const recorded = [
      dial(0, 1),
      { t0: 0.002, t1: 0.01, c: 1, m: 'Range', key: '/p/', pfx: true, lim: 500 },
      { t0: 0.002, t1: 0.01, c: 1, m: 'Range', key: '/p/', pfx: true, cnt: true },
      create(0.012, 0.02, 1, '/p/one'),
      {
        t0: 0.021,
        t1: 0.03,
        c: 1,
        m: 'Txn',
        key: '/p/one',
        ops: 'MOD:P|R',
        ok: 'T',
        rb: 3 * 6 + 26 + 600,
        ...APISERVER,
      },
      { t0: 0.031, t1: 0.04, c: 1, m: 'LeaseGrant', rb: 2, ...APISERVER },
    ];
    const { calls } = replay(recorded as TraceRecord[], { latencyUs: 1_000 });
    const requests = calls.map(({ request }) => request);
    expect(requests).toContainEqual({ kind: 'range', key: '/p/', rangeEnd: '/p0', limit: 500 });
    expect(requests).toContainEqual({ kind: 'range', key: '/p/', rangeEnd: '/p0', countOnly: true });
    const writes = calls.filter(({ request }) => request.kind === 'txn');
    expect(writes.map(({ outcome }) => outcome?.kind === 'txn' && outcome.succeeded)).toEqual([true, true]);
    const sizes = writes.map(({ request }) =>
      request.kind === 'txn' && request.success[0]?.kind === 'put' ? request.success[0].value.sizeBytes : 0,
    );
    expect(Math.abs(sizes[0]! - 500)).toBeLessThan(20);
    expect(Math.abs(sizes[1]! - 600)).toBeLessThan(20);
  });

  it('polls until the request that it waits for has ended in the replay', () => {
    const recorded: TraceRecord[] = [dial(0, 1), dial(0.001, 2), get(0.003, 0.023, 1, '/chain/0')];
    for (let i = 1; i <= 100; i++) recorded.push(get(0.003 + i * 0.021, 0.023 + i * 0.021, 1, `/chain/${i}`));
    for (let i = 0; i < 21; i++) recorded.push(get(0.004 + i * 0.1, 0.006 + i * 0.1, 2, '/health', {}));
    recorded.push(create(2.125, 2.145, 1, '/last'));
    const ticks = (latencyUs: number) => starts(replay(recorded, { latencyUs }), '/health');
    expect(ticks(20_000).length).toBeGreaterThan(18);
    expect(ticks(20_000).length).toBeLessThan(24);
    // The chain takes four times as long, and so does the polling. The poll interval is still 100 ms.
    const slow = ticks(80_000);
    expect(slow.length).toBeGreaterThan(70);
    for (let i = 2; i < slow.length; i++) expect(slow[i]! - slow[i - 1]!).toBe(100_000);
    // Ticks are skipped while a request is in flight.
    const slower = ticks(130_000);
    for (let i = 2; i < slower.length; i++) expect(slower[i]! - slower[i - 1]!).toBe(200_000);
  });

  it('schedules an API server timer relative to the request that started it', () => {
    const recorded = [
      dial(0, 1),
      get(3, 3.1, 1, '/first'),
      get(3.102, 3.2, 1, '/next'),
      get(4.001, 4.1, 1, '/timer'),
      create(4.102, 4.2, 1, '/end'),
    ];
    const run = replay(recorded, { latencyUs: 400_000 });
    expect(starts(run, '/timer')[0]! - starts(run, '/first')[0]!).toBe(1_001_000);
  });

  it('does not wait for lease renewals or include them in the total', () => {
    const manager = {
      user: 'system:kube-controller-manager',
      verb: 'get',
      path: '/apis/coordination.k8s.io/v1/leases',
    };
    const recorded: TraceRecord[] = [dial(0, 1), create(0.002, 0.01, 1, '/lease', manager)];
    for (let i = 1; i < 9; i++) recorded.push(get(2.01 * i, 2.01 * i + 0.01, 1, '/lease', manager));
    recorded.push(create(0.02, 0.03, 1, '/work'));
    const plan = planReplay(recordedRequests(recorded));
    const renewals = plan.requests.filter(({ record, kind }) => record.key === '/lease' && kind === 'get');
    for (const renewal of renewals.slice(1)) {
      expect(plan.dependencies[renewal.index]!.ends.some(({ record }) => record.key === '/lease')).toBe(true);
    }
    const run = replay(recorded, { latencyUs: 1_000 });
    expect(run.done).toBe(true);
    expect(run.figures.get('total')).toBeLessThan(0.1);
  });

  it('uses a rate limiter that computes admission times for both new and recorded requests', () => {
    const clock = new RateLimitClock({ intervalUs: 50_000, burst: 3 });
    expect([1, 2, 3, 4, 5].map(() => clock.take(1_000_000))).toEqual([1e6, 1e6, 1e6, 1_050_000, 1_100_000]);
    const seen = new RateLimitClock({ intervalUs: 50_000, burst: 3 });
    for (let i = 0; i < 3; i++) seen.observe(1_000_000);
    expect(seen.observe(1_054_000)).toBe(1_050_000);
  });

  it("applies the controller manager's rate limit when etcd is faster than in the recording", () => {
    const sender = { user: 'system:kube-controller-manager', verb: 'get' };
    const keys = Array.from({ length: 40 }, (_, i) => `/registry/serviceaccounts/kube-system/account-${i}`);
    const reads = keys.map((key, i) => get(1 + i / 10, 1.0999 + i / 10, 1, key, sender));
    const run = replay([dial(0, 1), ...reads], { latencyUs: 100 });
    const sentUs = keys.map((key) => starts(run, key)[0]!);
    // The limit allows a burst of 30 requests, and then one every 50 ms.
    expect(sentUs[29]! - sentUs[0]!).toBeLessThan(50_000);
    expect(sentUs[39]! - sentUs[38]!).toBeCloseTo(50_000, -2);
  });

  it('continues after errors, and counts them', () => {
    const recorded = [dial(0, 1), get(0.003, 0.1, 1, '/a'), create(0.105, 0.2, 1, '/b')];
    const run = replay(recorded, { latencyUs: 1_000, fails: (_, number) => number === 1 });
    expect(run.done).toBe(true);
    expect(run.figures.get('errors')).toBe(1);
  });

  it('completes if the recording contains no reads or writes', () => {
    expect(replay([dial(0, 1)], { latencyUs: 1_000 }).done).toBe(true);
    expect(replay([], { latencyUs: 1_000 }).figures.get('total')).toBe(0);
  });

  it("keeps the plan's size linear in the length of the recording", () => {
    // Each request is too late to be triggered by the previous one, and matches no timer, so almost every request waits for all earlier ones.
    const recorded = Array.from({ length: 3000 }, (_, i) => get(0.7 * i ** 1.01, 0.7 * i ** 1.01 + 0.1, 1, `/${i}`));
    const { dependencies, milestones } = planReplay(recordedRequests([dial(0, 1), ...recorded]));
    const listed = [...dependencies.map((each) => each?.ends ?? []), ...milestones].flat().length;
    expect(milestones.length).toBeGreaterThan(2500);
    expect(listed).toBeLessThan(3 * recorded.length);
    const run = replay([dial(0, 1), ...recorded.slice(0, 50), create(60, 60.1, 1, '/last')], { latencyUs: 900_000 });
    expect(run.figures.get('writes_left')).toBe(0);
    // 52 requests, one after the other.
    expect(run.figures.get('total')).toBeGreaterThan(52 * 0.9);
  });

  describe('with recordings of a control plane start', () => {
    const trace = (name: string) => readTrace(measured(`kubernetes-1.20-start/init-trace-${name}.jsonl.gz`));

    it('predicts the duration of the 0 ms recording from the 30 ms recording, and vice versa', () => {
      const [near, far] = [trace('0ms-round-robin'), trace('30ms-round-robin')];
      const farHere = replay(far, { latencyUs: 2_500 }).figures;
      const nearThere = replay(near, { latencyUs: 146_000 }).figures;
      const [nearRecorded, farRecorded] = [nearThere.get('recorded_total')!, farHere.get('recorded_total')!];
      expect(nearRecorded).toBeCloseTo(11.888, 2);
      expect(Math.abs(farHere.get('total')! / nearRecorded - 1)).toBeLessThan(0.1);
      // A single constant latency approximates both colliding reads and writes, at the leader and at followers.
      expect(Math.abs(nearThere.get('total')! / farRecorded - 1)).toBeLessThan(0.12);
    });

    it.each(['0ms-pick-leader', '0ms-round-robin', '30ms-round-robin'])(
      'includes every request of %s in the plan',
      (name) => {
        const plan = planReplay(recordedRequests(trace(name)));
        const later = new Set(plan.polls.flatMap(({ members }) => members.slice(1).map(({ index }) => index)));
        for (const request of plan.requests) {
          const dependency = plan.dependencies[request.index];
          expect(dependency === undefined).toBe(later.has(request.index));
          if (dependency === undefined) continue;
          expect(dependency.thinkUs).toBeGreaterThanOrEqual(0);
          for (const end of dependency.ends) expect(end.endUs).toBeLessThanOrEqual(request.startUs);
        }
        expect(plan.polls).toHaveLength(1);
      },
    );
  });
});

describe('after the last write of a trace', () => {
  const reads = (everySec: number, key: (i: number) => string) =>
    Array.from({ length: 12 }, (_, i) => get(1 + i * everySec, 1.002 + i * everySec, 1, key(i), {}));

  it.each([
    ['of different keys', reads(0.1, (i) => `/registry/${i}`)],
    ['that look like a poll', reads(0.1, () => '/registry/a')],
    ['that look like the renewals of a lease', reads(2, () => '/registry/a')],
  ])('all reads %s are replayed', (_, records) => {
    const alone = replay([dial(0, 1), ...records], { latencyUs: 2000 });
    expect([alone.calls.length, alone.done]).toEqual([12, true]);
    expect(alone.figures.get('total')).toBeCloseTo(alone.figures.get('recorded_total')!, 1);

    const afterWrite = replay([dial(0, 1), create(0.1, 0.102, 1, '/registry/a'), ...records], { latencyUs: 2000 });
    expect([afterWrite.calls.length, afterWrite.done]).toEqual([13, true]);
    expect(afterWrite.figures.get('total')).toBeCloseTo(0.1, 1);
  });
});
