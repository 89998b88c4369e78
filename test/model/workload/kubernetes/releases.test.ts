// @module-tag long
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { ApiObject } from '../../../../src/model/workload/apiserver/api-call.ts';
import type { JobState, PodState } from '../../../../src/model/workload/kubernetes/object-state.ts';
import { runScenario } from '../../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../../run/scenarios.ts';

/* Differences between Kubernetes releases that etcd or an operator can observe. */

const CLUSTER = `
name: cluster
cluster: { members: 3, leader: m1, disk: ssd }
workload: { kind: kubernetes, nodes: 20 }
stop: { after: 60s }
`;

function run(version: string | undefined, set: Record<string, string> = {}) {
  const { result, history, startUs } = runScenario(
    resolved(CLUSTER, { ...(version && { 'workload.version': version }), ...set }),
    {
      ...OPTIONS,
      history: true,
    },
  );
  return { figure: (name: string): number => result.metrics[name]?.value ?? 0, history, startUs };
}

describe('a recent Kubernetes release', () => {
  it('is the default if a scenario sets no version', () => {
    expect(run(undefined).figure('etcd_requests: update peerserverleases')).toBeCloseTo(0.1, 1);
  });

  it('writes about as many events as 1.20, without many extra requests', () => {
    const set = { 'workload.pods': '2/s', 'stop.after': '20s' };
    const [old, now] = [run('1.20', set), run('1.36', set)];
    expect(old.figure('etcd_requests: create events')).toBeGreaterThan(5);
    expect(now.figure('etcd_requests: create events')).toBeCloseTo(old.figure('etcd_requests: create events'), 0);
    expect(now.figure('etcd_requests')).toBeLessThan(old.figure('etcd_requests') * 1.2);
  });

  it('serves pod lists from its cache, and asks etcd only for the current revision', () => {
    const set = { 'workload.deployments': '20', 'workload.replicas': '30', 'workload.pod-lists': '2/s' };
    const old = run('1.20', set);
    // 600 pods are two pages.
    expect(old.figure('etcd_requests: list pods')).toBeCloseTo(4, 0);
    const now = run('1.34', set);
    expect(now.figure('etcd_requests: list pods')).toBe(0);
    expect(now.figure('etcd_requests: revision')).toBeGreaterThan(2);
    expect(now.figure('bytes_from_etcd')).toBeLessThan(old.figure('bytes_from_etcd') / 10);
    expect(now.figure('api_calls_slow')).toBe(0);
  });

  it('renews the leases of its components without reading them first', () => {
    expect(run('1.20').figure('etcd_requests: get leases/kube-system')).toBeCloseTo(0.96, 1);
    const now = run('1.34');
    expect(now.figure('etcd_requests: get leases/kube-system')).toBe(0);
    // The leases of the controller manager, the scheduler and the API server itself.
    expect(now.figure('etcd_requests: update leases/kube-system')).toBeCloseTo(1.07, 1);
  });

  it('counts objects in its cache, but periodically lists them from etcd', () => {
    const set = { 'stop.after': '10m', 'workload.nodes': '3' };
    const old = run('1.20', set);
    expect(old.figure('etcd_requests: count')).toBeGreaterThan(0.5);
    expect(old.figure('etcd_requests: list minions')).toBe(0);
    const now = run('1.36', set);
    expect(now.figure('etcd_requests: count')).toBeLessThan(0.05);
    expect(now.figure('etcd_requests: list minions')).toBeGreaterThan(0);
    expect(now.figure('etcd_requests: update peerserverleases')).toBeCloseTo(0.1, 1);
  });

  it('reads pods from etcd less often than 1.20', () => {
    const gets = (version: string) =>
      run(version, { 'workload.pods': '2/s', 'stop.after': '40s' }).figure('etcd_requests: get pods');
    expect(gets('1.34')).toBeLessThan(gets('1.20') - 1);
  });

  it("also records that a job's pod is ready and that it has ended, before it marks the job complete", () => {
    const set = { 'workload.jobs': '1/s', 'workload.job-duration': '3s' };
    const [old, now] = [run('1.20', set), run('1.34', set)];
    // A third additional update is needed if the controller sees the pod between its last two statuses.
    const additional = now.figure('etcd_requests: update jobs') - old.figure('etcd_requests: update jobs');
    expect(additional).toBeGreaterThanOrEqual(2);
    expect(additional).toBeLessThanOrEqual(3);
    /** For each write of the first new job, whether it marks the job complete. */
    const completions = ({ history }: typeof now): boolean[] => {
      const writes = history.flatMap(({ request }) => {
        const put = request.kind === 'txn' ? request.success[0] : undefined;
        if (put?.kind !== 'put' || !put.key.startsWith('/registry/jobs/')) return [];
        return [{ key: put.key, ...(put.value as ApiObject<JobState>).state }];
      });
      const first = writes.find(({ active, isComplete }) => active === 0 && !isComplete)!;
      return writes.filter(({ key }) => key === first.key).map(({ isComplete }) => isComplete);
    };
    expect(completions(old)).toEqual([false, false, true]);
    expect(completions(now).join()).toMatch(/^(false,){4,5}true$/);
  });

  it('delays a new controller manager while it reads its service accounts, and for longer if etcd is distant', () => {
    const firstPodAfterUs = (delay: string): number => {
      const { history } = run('1.36', {
        cluster: '{members: 3, leader: m1, disk: ssd, topology: stacked, apiservers: 3}',
        'network.members.egress.delay': delay,
        workload: '{kind: kubernetes, nodes: 3, pods: 1/s, pod-lifetime: 1s}',
        faults:
          '[{at: 1s, action: power-off, target: m1, for: 1s}, {at: 1s, action: power-off, target: m2, for: 1s}, {at: 1s, action: power-off, target: m3, for: 1s}]',
        'stop.after': '55s',
      });
      const keyOf = ({ request }: (typeof history)[number]): string =>
        request.kind === 'txn' ? (request.compares[0]?.key ?? '') : 'key' in request ? request.key : '';
      const account = history.find(
        (each) => each.request.kind === 'range' && keyOf(each).startsWith('/registry/serviceaccounts/kube-system/'),
      )!;
      const pod = history.find(
        (each) =>
          each.invokedUs > account.invokedUs &&
          each.request.kind === 'txn' &&
          keyOf(each).startsWith('/registry/replicasets/'),
      )!;
      return pod.invokedUs - account.invokedUs;
    };
    // There are about 50 reads. With a nearby etcd, the last 20 wait for the rate limit. With a distant etcd, round trips dominate.
    const nearUs = firstPodAfterUs('0ms');
    expect(nearUs).toBeGreaterThan(800_000);
    expect(nearUs).toBeLessThan(2_000_000);
    expect(firstPodAfterUs('30ms')).toBeGreaterThan(3_000_000);
  });

  it('never reverts a running pod to an earlier phase, even if writes fail', () => {
    const { history, figure } = run('1.36', {
      'workload.pods': '2/s',
      'workload.replicas': '0',
      'workload.pod-lifetime': '30s',
      'workload.nodes': '3',
      faults: '[{at: 1s, action: partition, target: m2, from: peers, for: 20s}]',
      'stop.after': '40s',
    });
    const running = new Set<string>();
    const done = history.filter(({ outcome }) => outcome.kind === 'txn' && outcome.succeeded);
    for (const { request } of done.sort((a, b) => a.returnedUs - b.returnedUs)) {
      const put = request.kind === 'txn' ? request.success[0]! : undefined;
      if (put?.kind !== 'put' || !put.key.startsWith('/registry/pods/')) continue;
      const { phase } = (put.value as ApiObject<PodState>).state;
      if (running.has(put.key)) expect(phase).toBe('running');
      if (phase === 'running') running.add(put.key);
    }
    expect(figure('api_calls_failed')).toBeGreaterThan(10);
    expect(running.size).toBeGreaterThan(50);
  });

  it.each(['m1', 'm2', 'm3'])('keeps all API servers up to date while %s is cut off from its peers', (target) => {
    const { history, figure, startUs } = run('1.36', {
      'cluster.apiservers': '3',
      faults: `[{at: 1s, action: partition, target: ${target}, from: peers, for: 1h}]`,
    });
    const renewals = history.filter(
      ({ request, outcome, invokedUs }) =>
        invokedUs >= startUs &&
        request.kind === 'txn' &&
        request.compares[0]?.key.includes('/kube-node-lease/') &&
        request.compares[0]!.operand !== 0 &&
        outcome.kind === 'txn' &&
        outcome.succeeded,
    );
    // Each API server receives each renewal. Renewals from the first few seconds may arrive in one response.
    expect((figure('watch_responses: leases/kube-node-lease') * 60) / renewals.length).toBeGreaterThan(2.7);
  });

  it('relists after etcd has had no leader for 45 s, but not after 25 s', () => {
    const listed = (outage: string): boolean => {
      const faults = ['m2', 'm3'].map((target) => `{at: 1s, action: crash, target: ${target}, for: ${outage}}`);
      const set = { faults: `[${faults}]`, 'workload.nodes': '3', 'network.members.egress.delay': '20ms' };
      return run('1.36', set).figure('etcd_requests: list minions') > 0;
    };
    expect([listed('25s'), listed('45s')]).toEqual([false, true]);
  });

  it('can bootstrap an empty cluster and then start pods', () => {
    const { figure } = run('1.36', { 'workload.starts': 'true', 'workload.pods': '1/s' });
    expect(figure('leases_lost')).toBe(0);
    expect(figure('pod_start_count')).toBeGreaterThan(15);
  });
});

describe('the RBAC bootstrap hook in Kubernetes 1.38', () => {
  const RECORDING = new URL('../../../../measurements/kubernetes-1.38/start-requests.csv', import.meta.url);
  const ROLES = /^(cluster)?role(binding)?s\b/;

  it.each(['first', 'restart'])('sends the same requests as the real hook (%s)', (start) => {
    const rows = readFileSync(RECORDING, 'utf8')
      .split('\n')
      .map((line) => line.split(','));
    const recorded = rows.filter(([name, , , , key]) => name === start && ROLES.test(key!));
    const workload = `{ kind: kube-apiserver-init, version: "1.38", restart: ${start === 'restart'} }`;
    const { history, figure, startUs } = run(undefined, { workload });
    const simulated = history!
      .filter(({ invokedUs }) => invokedUs >= startUs && invokedUs < startUs + figure('readyz') * 1e6)
      .map(({ request }) => ({
        kind: request.kind,
        key: /"\/registry\/(.*?)"/.exec(JSON.stringify(request))?.[1] ?? '',
      }))
      .filter(({ key }) => ROLES.test(key));

    expect(simulated.filter(({ kind }) => kind === 'txn').map(({ key }) => key)).toEqual(
      recorded.filter(([, , , verb]) => verb === 'create').map(([, , , , key]) => key),
    );
    // The model leaves out the read with which each of the four resources' informers begins.
    expect(simulated.length).toBe(recorded.length - 4);
  });
});
