// @module-tag long
import { mean } from 'd3-array';
import { describe, expect, it } from 'vitest';
import type { WrittenOptions } from '../../../src/engine/index.ts';
import { kubeApiserverInit } from '../../../src/model/workload/kube-apiserver-init/index.ts';
import { SEEDS } from '../../seeds.ts';
import { type Call, type ConstantEtcdOptions, runOnConstantEtcd, type WorkloadRun } from './constant-etcd.ts';

const run = (options: ConstantEtcdOptions, written: WrittenOptions = {}): WorkloadRun =>
  runOnConstantEtcd(kubeApiserverInit, written, options);

/** The approximate request latency with round robin at egress delays of 0 and 30 ms. */
const FAST = { latencyUs: 2_500 };
const SLOW = { latencyUs: 132_000 };

const resourceOf = ({ client }: Call): string => client.split('kube-apiserver-init/')[1]!;
const keyOf = ({ request }: Call): string => ('key' in request ? request.key : '');
const createdKey = ({ request, outcome }: Call): string | undefined => {
  if (request.kind !== 'txn' || request.failure.length > 0 || outcome?.kind !== 'txn' || !outcome.succeeded)
    return undefined;
  return request.compares[0]?.key;
};
const created = (result: WorkloadRun, prefix: string): Call[] =>
  result.calls.filter((call) => createdKey(call)?.startsWith(prefix));
const figure = (result: WorkloadRun, name: string): number => result.figures.get(name) ?? Number.NaN;

/** The maximum number of calls in flight at the same time. */
function mostAtOnce(calls: readonly Call[]): number {
  const edges = calls.flatMap(({ startUs, endUs }) => [
    { atUs: startUs, step: 1 },
    { atUs: endUs < 0 ? Number.POSITIVE_INFINITY : endUs, step: -1 },
  ]);
  // At equal times, ends sort first, because a chain's next call may start exactly when its previous call ends.
  edges.sort((a, b) => a.atUs - b.atUs || a.step - b.step);
  let now = 0;
  let most = 0;
  for (const { step } of edges) {
    now += step;
    most = Math.max(most, now);
  }
  return most;
}

/** Request counts until `total`, in the recordings at D = 0 and 30 ms. Source: INIT.md's traces. */
const RECORDED = {
  fast: { get: 284, list: 81, count: 70, create: 250, update: 66, dial: 75, health: 25, watch: 68, lease_grant: 2 },
  slow: { get: 295, list: 85, count: 74, create: 248, update: 76, dial: 75, health: 237, watch: 68, lease_grant: 3 },
};

describe('kube-apiserver-init', () => {
  it.each([
    ['fast', FAST, RECORDED.fast],
    ['slow', SLOW, RECORDED.slow],
  ] as const)(
    'sends about as many requests of each kind as the recorded control plane (%s etcd)',
    (_, options, recorded) => {
      const results = [1, 2, 3, 4].map((seed) => run({ ...options, seed }));
      expect(results.every(({ done }) => done)).toBe(true);
      for (const [kind, count] of Object.entries(recorded)) {
        const simulated = mean(results, (result) => figure(result, `requests_${kind}`))!;
        // The number of ticks that a poll misses depends on individual latencies, which are all the same here.
        const share = kind === 'health' ? 0.35 : 0.05;
        expect(Math.abs(simulated - count), `${kind}: ${simulated} for ${count}`).toBeLessThanOrEqual(
          Math.max(share * count, 1),
        );
      }
    },
  );

  it('reaches its milestones in order, and reports the last one as the total', () => {
    const result = run(FAST);
    const steps = ['serving', 'readyz', 'kcm_lease', 'controllers_started', 'caches_synced'].map((step) =>
      figure(result, step),
    );
    expect(steps).toEqual(steps.slice().sort((a, b) => a - b));
    const last = Math.max(
      ...['caches_synced', 'default_service_accounts', 'scheduler_lease'].map((step) => figure(result, step)),
    );
    expect(figure(result, 'total')).toBe(last);
    expect(result.notes).toContain('controllers started');
  });

  it('takes about as long as the recording if etcd is fast', () => {
    const totals = SEEDS.map((seed) => figure(run({ ...FAST, seed }), 'total')).sort((a, b) => a - b);
    // Recorded at D = 0: 11.7 to 13.8 s.
    expect(totals[1]).toBeGreaterThan(11);
    expect(totals[1]).toBeLessThan(14);
  });

  it('bootstraps RBAC strictly one request after another', () => {
    const result = run(SLOW);
    const cacheFill = ({ request }: Call) => request.kind === 'range' && (request.limit || request.countOnly);
    const hookEndUs = figure(result, 'readyz') * 1e6;
    const calls = result.calls.filter(
      (call) => /^(cluster)?role(binding)?s$/.test(resourceOf(call)) && !cacheFill(call) && call.startUs < hookEndUs,
    );
    expect(mostAtOnce(calls)).toBe(1);
    expect(calls.filter((call) => createdKey(call) !== undefined)).toHaveLength(60 + 41 + 7 + 7);
    // Two lists and seven early gets; then a get for each object; the gets of namespaces go to another client.
    expect(calls).toHaveLength(2 + 7 + 2 * 115);
    expect(result.samples.get('rbac_read_latency')).toHaveLength(2 + 7 + 115 + 14);
  });

  it('opens 75 clients, each after the previous one is connected', () => {
    const { dials } = run(SLOW);
    expect(dials).toHaveLength(75);
    const chain = dials.filter(({ client }) => !client.endsWith('/health')).map(({ startUs }) => startUs);
    for (let i = 1; i < chain.length; i++) expect(chain[i]! - chain[i - 1]!).toBeGreaterThanOrEqual(SLOW.latencyUs);
  });

  it('gives every service account a token after its watch event, at most five at a time', () => {
    const slow = run(SLOW);
    expect(created(slow, '/registry/serviceaccounts/kube-system/')).toHaveLength(28 + 1);
    const secrets = created(slow, '/registry/secrets/');
    expect(secrets.length).toBeGreaterThanOrEqual(28);
    expect(mostAtOnce(secrets)).toBeLessThanOrEqual(5);
    // If etcd is fast, several accounts are already waiting when the workers start.
    const fast = SEEDS.map((seed) => mostAtOnce(created(run({ ...FAST, seed }), '/registry/secrets/')));
    expect(Math.max(...fast)).toBeGreaterThan(1);
    expect(Math.max(...fast)).toBeLessThanOrEqual(5);

    const untold = run({ ...FAST, tells: (key) => !key.startsWith('/registry/serviceaccounts/'), untilUs: 40_000_000 });
    expect(created(untold, '/registry/secrets/')).toHaveLength(0);
    // The code that starts the controllers also sees accounts only through the cache.
    expect(untold.done).toBe(false);
  });

  it('starts controllers no faster than their rate limit allows', () => {
    const result = run({ latencyUs: 300 });
    const accounts = created(result, '/registry/serviceaccounts/kube-system/').slice(0, 28);
    const first = accounts[0]!.startUs;
    const last = accounts[accounts.length - 1]!.startUs;
    // 84 requests for the accounts alone, 30 of them in the burst.
    expect(last - first).toBeGreaterThan(((84 - 30) / 20) * 1e6 - 500_000);
    expect(figure(result, 'controllers_started') - figure(result, 'kcm_lease')).toBeLessThan(5);
  });

  it('looks up the quotas of a namespace at most once in 30 s', () => {
    const lookups = new Map<string, number[]>();
    for (const call of run(SLOW).calls) {
      if (resourceOf(call) !== 'resourcequotas' || call.request.kind !== 'range') continue;
      if (call.request.limit || call.request.countOnly) continue;
      lookups.set(keyOf(call), [...(lookups.get(keyOf(call)) ?? []), call.startUs]);
    }
    expect(lookups.size).toBe(4);
    for (const times of lookups.values()) {
      for (let i = 1; i < times.length; i++) expect(times[i]! - times[i - 1]!).toBeGreaterThanOrEqual(30_000_000);
    }
    expect([...lookups.values()].some((times) => times.length > 1)).toBe(true);
  });

  it.each(SEEDS)('behaves the same with the same seed (seed %i)', (seed) => {
    const log = ({ calls }: WorkloadRun) => calls.map(({ client, startUs, endUs }) => `${startUs} ${endUs} ${client}`);
    const first = log(run({ ...FAST, seed }));
    expect(log(run({ ...FAST, seed }))).toEqual(first);
    expect(log(run({ ...FAST, seed: `${seed}x` }))).not.toEqual(first);
  });

  it('creates no Lease objects without leader election', () => {
    const without = run(FAST, { 'leader-election': false });
    expect(without.done).toBe(true);
    expect(created(without, '/registry/leases/')).toHaveLength(0);
    expect(without.figures.has('kcm_lease')).toBe(false);
    expect(without.figures.has('scheduler_lease')).toBe(false);
    const withIt = run(FAST);
    expect(created(withIt, '/registry/leases/')).toHaveLength(2);
    expect(withIt.figures.has('scheduler_lease')).toBe(true);
  });

  it('scales only CPU work by cpuScale', () => {
    const [once, twice] = [run(FAST), run(FAST, { 'cpu-scale': 2 })];
    const more = figure(twice, 'serving') - figure(once, 'serving');
    // The API server takes about 4.2 s to start serving, and nearly all of that is CPU work.
    expect(more).toBeGreaterThan(3);
    expect(more).toBeLessThan(5.5);
    expect(figure(twice, 'requests_create')).toBe(figure(once, 'requests_create'));
  });

  it('delays the whole start by the duration of local-steps', () => {
    const [plain, later] = [run(FAST), run(FAST, { 'local-steps': '10s' })];
    expect(figure(later, 'total') - figure(plain, 'total')).toBeCloseTo(10, 3);
    expect(later.calls[0]!.startUs - plain.calls[0]!.startUs).toBe(10_000_000);
  });

  it('starts several API servers, but only one controller manager', () => {
    const result = run({ ...SLOW, apiservers: 2, cores: 4 });
    expect(result.done).toBe(true);
    expect(result.dials).toHaveLength(150);
    const keys = result.calls.map(createdKey).filter((key) => key !== undefined);
    expect(new Set(keys).size).toBe(keys.length);
    expect(keys.filter((key) => key.startsWith('/registry/leases/'))).toHaveLength(2);
    expect(keys.filter((key) => key.startsWith('/registry/clusterroles/'))).toHaveLength(60);
    const refused = result.calls.filter(({ outcome }) => outcome?.kind === 'txn' && !outcome.succeeded);
    expect(refused.length).toBeGreaterThan(0);
  });

  it.each(SEEDS)('completes even if some responses are lost (seed %i)', (seed) => {
    const result = run({ ...FAST, seed, fails: (_, number) => number % 23 === 0 && number < 1000 });
    expect(result.done).toBe(true);
    expect(figure(result, 'errors')).toBeGreaterThan(10);
    expect(figure(result, 'total')).toBeGreaterThan(figure(run({ ...FAST, seed }), 'total'));
    expect(created(result, '/registry/secrets/').length).toBeGreaterThanOrEqual(20);
  });
});

/** Request counts until `total`, in the recordings of Kubernetes 1.34 at D = 0 and 30 ms. Source: kubernetes-1.34/START.md. */
const RECORDED_134 = {
  fast: { get: 269, list: 57, revision: 117, count: 2, create: 232, dial: 63, watch: 57, lease_grant: 2 },
  slow: { get: 274, list: 58, revision: 119, count: 2, create: 231, update: 47, dial: 63, health: 77, watch: 57 },
};
const TODAY = { version: '1.34' };

describe('kube-apiserver-init with Kubernetes 1.34 or later', () => {
  it.each([
    ['fast', FAST, RECORDED_134.fast],
    ['slow', SLOW, RECORDED_134.slow],
  ] as const)(
    'sends about as many requests of each kind as the recorded control plane (%s etcd)',
    (_, options, recorded) => {
      const result = run(options, TODAY);
      expect(result.done).toBe(true);
      for (const [kind, count] of Object.entries(recorded)) {
        const simulated = figure(result, `requests_${kind}`);
        const most = Math.max((kind === 'health' ? 0.1 : 0.03) * count, 1);
        expect(Math.abs(simulated - count), `${kind}: ${simulated} for ${count}`).toBeLessThanOrEqual(most);
      }
    },
  );

  it('checks the health of etcd at most once a second with each of two clients', () => {
    const health = run(SLOW, TODAY).calls.filter((call) => keyOf(call) === '/registry/health');
    for (const client of new Set(health.map(resourceOf))) {
      const times = health.filter((call) => resourceOf(call) === client).map(({ startUs }) => startUs);
      for (let i = 1; i < times.length; i++) expect(times[i]! - times[i - 1]!).toBeGreaterThanOrEqual(1_000_000);
    }
    expect(new Set(health.map(resourceOf)).size).toBe(2);
  });

  it('restarts a controller manager that cannot renew its lease, and waits for the lease to expire', () => {
    const isRenewal = ({ request }: Call): boolean =>
      request.kind === 'txn' && request.compares[0]?.key.endsWith('/kube-controller-manager') === true;
    const calm = run(SLOW, TODAY);
    const fromUs = 1e6 * (figure(calm, 'kcm_lease') + 1);
    const fails = (call: Call): boolean => isRenewal(call) && call.startUs > fromUs && call.startUs < fromUs + 12e6;
    const result = run({ ...SLOW, fails }, TODAY);
    expect(result.done).toBe(true);
    expect(result.notes.filter((text) => text.includes('loses'))).toEqual([
      'the controller manager loses its lease and restarts',
    ]);
    expect(figure(result, 'kcm_lease')).toBe(figure(calm, 'kcm_lease'));
    expect(figure(result, 'total') - figure(calm, 'total')).toBeGreaterThan(15);
    // The second process reuses the accounts that the first process created.
    const accounts = (each: WorkloadRun): number => created(each, '/registry/serviceaccounts/kube-system/').length;
    expect(accounts(result)).toBe(accounts(calm));
  });

  it('creates no secrets for service accounts', () => {
    expect(created(run(SLOW, TODAY), '/registry/secrets/')).toHaveLength(0);
  });

  it('creates nothing on a restart, and sends about as many gets as recorded', () => {
    const result = run(SLOW, { ...TODAY, restart: true });
    expect(result.done).toBe(true);
    expect(figure(result, 'requests_create')).toBe(0);
    const written = result.calls.flatMap(({ request }) =>
      request.kind === 'txn' ? (request.compares[0]?.key ?? []) : [],
    );
    expect(written.filter((key) => !/leases\//.test(key) && !key.includes('/flowschemas/'))).toEqual([]);
    // Recorded at D = 30 ms: 145.
    expect(Math.abs(figure(result, 'requests_get') - 145)).toBeLessThanOrEqual(4);
    expect(figure(result, 'total')).toBeLessThan(0.6 * figure(run(SLOW, TODAY), 'readyz'));
  });

  it('opens three more clients and creates one more cluster role in 1.36 than in 1.34', () => {
    const [now, next] = [run(FAST, TODAY), run(FAST, { version: '1.36' })];
    expect(figure(next, 'requests_dial') - figure(now, 'requests_dial')).toBe(3);
    expect(created(next, '/registry/clusterroles/').length - created(now, '/registry/clusterroles/').length).toBe(1);
  });
});
