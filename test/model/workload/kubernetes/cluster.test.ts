// @module-tag long
import { describe, expect, it } from 'vitest';
import type { Request } from '../../../../src/model/api/index.ts';
import type { Operation } from '../../../../src/model/client/index.ts';
import { runScenario } from '../../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../../run/scenarios.ts';

const CLUSTER = `
name: cluster
cluster: { members: 3, version: 3.5, leader: m1, disk: ssd }
workload: { kind: kubernetes, version: "1.20", nodes: 20 }
stop: { after: 60s }
`;

function run(set: Record<string, string> = {}) {
  const { result, history } = runScenario(resolved(CLUSTER, set), { ...OPTIONS, history: true });
  const figure = (name: string): number => result.metrics[name]?.value ?? 0;
  return { figure, history, timeline: result.timeline.map(({ text }) => text) };
}

const keyOf = (request: Request): string => {
  if (request.kind === 'txn') return request.compares[0]?.key ?? '';
  return request.kind === 'range' ? request.key : '';
};
const of = (history: readonly Operation[], prefix: string): Operation[] =>
  history.filter(({ request }) => keyOf(request).startsWith(`/registry/${prefix}`));
const isWrite = ({ request }: Operation): boolean => request.kind === 'txn';

describe('a Kubernetes cluster', () => {
  it('renews the lease of each node 10 s after the last renewal ended', () => {
    const { history } = run();
    const renewals = of(history, 'leases/kube-node-lease/node-0007').filter(
      ({ request }) => request.kind === 'txn' && request.compares[0]!.operand !== 0,
    );
    expect(renewals.length).toBeGreaterThanOrEqual(6);
    for (let i = 1; i < renewals.length; i++) {
      const pauseUs = renewals[i]!.invokedUs - renewals[i - 1]!.returnedUs;
      expect(pauseUs).toBeGreaterThanOrEqual(10_000_000);
      expect(pauseUs).toBeLessThan(10_020_000);
    }
  });

  it('creates one pod per Deployment replica, and deletes the pods with the Deployment', () => {
    const { history, figure } = run({ 'workload.pods': '2.5/s', 'workload.replicas': '5' });
    // The first seven Deployments already existed at the start.
    const pods = of(history, 'pods/churn/web-0008-').filter(isWrite);
    const created = pods.filter(({ request }) => request.kind === 'txn' && request.compares[0]!.operand === 0);
    const deleted = pods.filter(({ request }) => request.kind === 'txn' && request.success[0]!.kind === 'delete-range');
    expect(created).toHaveLength(5);
    expect(deleted).toHaveLength(5);
    expect(figure('etcd_requests: create pods')).toBeCloseTo(2.5, 0);
    expect(figure('pod_start_median')).toBeGreaterThan(0.5);
  });

  it('records at most 25 events for a ReplicaSet, and combines them from the 10th on', () => {
    const { history } = run({ 'workload.pods': '1/s', 'workload.replicas': '30', 'workload.pod-lifetime': '40s' });
    const events = of(history, 'events/churn/web-0002-0000000001.').filter(isWrite);
    const isNew = ({ request }: Operation) => request.kind === 'txn' && request.compares[0]!.operand === 0;
    expect(events.filter(isNew)).toHaveLength(10);
    expect(events).toHaveLength(25);
  });

  it('loses a control plane lease if the etcd leader hangs for 20 s, but not for 5 s', () => {
    const pause = (seconds: number) => `[{at: 10s, action: pause, target: leader, for: ${seconds}s}]`;
    const short = run({ faults: pause(5) });
    expect(short.figure('leader_changes')).toBe(1);
    expect(short.figure('leases_lost')).toBe(0);
    const long = run({ faults: pause(20) });
    expect(long.figure('leases_lost')).toBeGreaterThan(0);
    // The next process waits 15 s, because the previous lease holder might still be alive.
    const without = long.figure('without_controller_manager') + long.figure('without_scheduler');
    expect(without).toBeGreaterThan(15);
    expect(long.timeline.some((text) => text.endsWith('loses its lease and restarts'))).toBe(true);
  });

  it('loses both control plane leases, but marks no node NotReady, if etcd has no quorum for 50 s', () => {
    const faults = '[{at: 5s, action: pause, target: m1, for: 50s}, {at: 5s, action: pause, target: m2, for: 50s}]';
    const { figure } = run({ faults, 'stop.after': '2m' });
    // Both controllers have lost their leases by then, so no controller is left to mark the nodes.
    expect(figure('leases_lost')).toBe(2);
    expect(figure('nodes_not_ready')).toBe(0);
    expect(figure('api_calls_failed')).toBeGreaterThan(20);
  });

  it('keeps a machine off until the last of several outages ends', () => {
    const off = (at: number, seconds: number) => `{at: ${at}s, action: power-off, target: m1, for: ${seconds}s}`;
    const { history, figure } = run({
      'cluster.topology': 'stacked',
      'cluster.apiservers': '3',
      faults: `[${off(5, 20)}, ${off(10, 5)}]`,
      'stop.after': '90s',
    });
    const ofFirst = history.filter(({ client }) => client.startsWith('apiserver1/')).map(({ invokedUs }) => invokedUs);
    const again = ofFirst.findIndex((atUs, i) => i > 0 && atUs - ofFirst[i - 1]! > 15_000_000);
    expect(again).toBeGreaterThan(0);
    expect(figure('acknowledged_writes_lost')).toBe(0);
    expect(figure('nodes_not_ready')).toBe(0);
  });

  it('replaces all pods in a rolling update', () => {
    const { figure, history } = run({
      workload:
        '{kind: kubernetes, version: "1.20", nodes: 20, deployments: 4, replicas: 4, roll-out-at: 5s, services: true}',
    });
    expect(figure('rollout_left')).toBe(0);
    expect(figure('rollout')).toBeGreaterThan(3);
    const pods = new Set(of(history, 'pods/apps/').map(({ request }) => keyOf(request)));
    expect(pods.size).toBe(2 * 4 * 4);
    expect(of(history, 'services/endpoints/apps/').filter(isWrite).length).toBeGreaterThan(8);
  });

  it('writes complete Endpoints objects, which grow with the Service', () => {
    const { history } = run({ 'workload.pods': '2/s', 'workload.replicas': '20', 'workload.services': 'true' });
    const sizes = of(history, 'services/endpoints/churn/web-0003').flatMap(({ request }) =>
      request.kind === 'txn' && request.success[0]!.kind === 'put' ? [request.success[0]!.value.sizeBytes] : [],
    );
    expect(sizes[0]).toBe(350);
    expect(Math.max(...sizes)).toBe(350 + 20 * 190);
  });

  it('runs jobs to completion', () => {
    const { figure } = run({ 'workload.jobs': '1/s', 'workload.job-duration': '3s' });
    expect(figure('etcd_requests: create jobs')).toBeCloseTo(1, 1);
    expect(figure('etcd_requests: create pods')).toBeCloseTo(1, 1);
    expect(figure('etcd_requests: delete pods')).toBeCloseTo(1, 0);
  });

  it('watches custom resources with their old and new values', () => {
    const { figure } = run({
      'workload.custom-resources': '10',
      'workload.custom-resource-size': '100KiB',
      'workload.custom-resource-updates': '1/s',
    });
    expect(figure('watch_bytes: example.com')).toBeGreaterThan(2 * 102_400 * 0.95);
    expect(figure('watch_bytes: example.com')).toBeLessThan(2 * 102_400 * 1.1);
  });

  it('sends the same requests with the same seed', () => {
    const log = (seed: string) =>
      run({ seed, 'workload.pods': '2/s', 'stop.after': '20s' }).history.map(
        ({ client, invokedUs, returnedUs }) => `${client} ${invokedUs} ${returnedUs}`,
      );
    const first = log('7');
    expect(log('7')).toEqual(first);
    expect(log('8')).not.toEqual(first);
  });

  it('can bootstrap from an empty etcd and then start pods', () => {
    const { timeline, figure } = run({ 'workload.starts': 'true', 'workload.pods': '1/s' });
    expect(timeline).toContain('total');
    expect(timeline.at(-1)).toBe('the nodes have joined');
    expect(figure('leases_lost')).toBe(0);
    expect(figure('pod_start_count')).toBeGreaterThan(20);
  });
});
