// @module-tag long
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { goldenResult, OPTIONS, resolved } from './scenarios.ts';

/** Returns a built-in scenario's results, so that the tests can check the claims in its description. */
function run(name: string, set?: Record<string, string>, replication = 0) {
  const { metrics, timeline } =
    set === undefined
      ? goldenResult(name)
      : runScenario(resolved(readFileSync(`scenarios/${name}.yaml`, 'utf8'), set), { ...OPTIONS, replication }).result;
  return { figure: (metric: string): number => metrics[metric]!.value, timeline };
}

/** The defragmentation begins at 10 s, and is over within half a minute. */
const defragmented = (set: Record<string, string>, replication = 0) =>
  run('kubernetes-defragment', { ...set, 'stop.after': '40s' }, replication).figure;

/** Whether a lease is lost depends on the member that each call happens to reach. */
const inSomeRun = (holds: (replication: number) => boolean): boolean => [1, 2, 3, 4, 5, 6].some(holds);

describe('the built-in Kubernetes scenarios', () => {
  it('kubernetes-restart: the controllers are down for much longer than etcd is without a leader', () => {
    const { figure } = run('kubernetes-restart');
    expect(figure('leader_changes')).toBeGreaterThan(0);
    expect(figure('after_fault_new_leader')).toBeLessThan(2_000);
    expect(figure('without_controller_manager')).toBeGreaterThan(14);
    expect(figure('pod_start_max')).toBeGreaterThan(5);
    expect(figure('nodes_not_ready')).toBe(0);
    expect(figure('acknowledged_writes_lost')).toBe(0);
  });

  it('kubernetes-zone-returns: etcd stays fast, but a few nodes remain NotReady after the outage', () => {
    const { figure, timeline } = run('kubernetes-zone-returns');
    expect(figure('api_latency_median')).toBeLessThan(20);
    // Only calls to the API server without power are slow.
    expect(figure('api_calls_over_1s')).toBeLessThanOrEqual(figure('api_calls_failed'));
    expect(figure('nodes_not_ready')).toBeGreaterThan(10);
    expect(figure('nodes_not_ready')).toBeLessThan(1000 / 20);
    expect(figure('pods_not_ready')).toBe(11 * figure('nodes_not_ready'));
    const back = timeline.find(({ text }) => text === 'all nodes are Ready again')!;
    expect(back.timeMs).toBeGreaterThan(65_000 + 10_000);
  });

  it("kubernetes-rolling-update: network delay slows the rollout only if the controllers' QPS limit is raised", {
    tags: 'slow',
  }, () => {
    // Each run lasts slightly longer than its rollout may take, since nothing changes afterwards.
    const seconds = (delay: string, qps: string, after: string): number =>
      run('kubernetes-rolling-update', {
        'network.members.egress.delay': delay,
        'workload.kube-api-qps': qps,
        'stop.after': after,
      }).figure('rollout');
    const [near, far] = [seconds('0ms', '20/s', '2m'), run('kubernetes-rolling-update').figure('rollout')];
    expect(Math.abs(far / near - 1)).toBeLessThan(0.1);
    const [quickNear, quickFar] = [seconds('0ms', '100/s', '30s'), seconds('30ms', '100/s', '75s')];
    expect(quickNear).toBeLessThan(25);
    expect(quickFar).toBeGreaterThan(2 * quickNear);
    expect(quickFar).toBeLessThan(0.7 * far);
  });

  it('kubernetes-defragment: the controllers lose their leases only if the database is large', { tags: 'slow' }, () => {
    const large = run('kubernetes-defragment');
    expect(large.figure('leader_changes')).toBe(0);
    expect(inSomeRun((each) => run('kubernetes-defragment', {}, each).figure('without_controller_manager') > 15)).toBe(
      true,
    );
    expect(inSomeRun((each) => defragmented({ 'faults[0].target': 'follower' }, each)('leases_lost') > 0)).toBe(true);
    expect(defragmented({ 'cluster.prefill.size': '1GiB' })('leases_lost')).toBe(0);
  });

  // Source: issues 1061 and 1052 of gardener/etcd-backup-restore. Neither says what disks these were, or how many keys.
  it('kubernetes-defragment: the results match two reported incidents', { tags: 'slow' }, () => {
    const incident = (prefill: string, disk: string, replication = 0) =>
      defragmented({ 'cluster.prefill': prefill, 'cluster.disk': disk }, replication);
    const largeIn = (replication: number) => incident('{size: 3840MB, keys: 700000, free: 44.8%}', 'gp3', replication);
    const large = largeIn(0);
    expect(large('operation_time_defragment_m1')).toBeGreaterThan(17 / 1.5);
    expect(large('operation_time_defragment_m1')).toBeLessThan(21 * 1.5);
    expect(inSomeRun((each) => largeIn(each)('leases_lost') === 2)).toBe(true);
    const small = incident('{size: 950MB, keys: 200000, free: 50%}', 'ssd');
    expect(small('api_latency_max')).toBeGreaterThan(1900 / 1.5);
    expect(small('api_latency_max')).toBeLessThan(2600 * 1.5);
    expect(small('leases_lost')).toBe(0);
  });

  it('kubernetes-full-quota: the controllers lose their leases until the alarm is disarmed, but nodes stay Ready', () => {
    const { figure, timeline } = run('kubernetes-full-quota');
    const times = (pattern: RegExp) => timeline.filter(({ text }) => pattern.test(text)).map(({ timeMs }) => timeMs);
    const [full] = times(/is full/);
    const lost = times(/loses its lease/);
    expect(lost).toHaveLength(2);
    for (const timeMs of lost) expect(timeMs - full!).toBeLessThan(12_500);
    expect(figure('nodes_not_ready')).toBe(0);
    const [cured] = times(/^end of disarm/);
    const back = times(/has a (scheduler|controller manager) again/);
    expect(back).toHaveLength(2);
    for (const timeMs of back) expect(timeMs - cured!).toBeLessThan(5_000);
    expect(times(/is full/).every((timeMs) => timeMs < cured!)).toBe(true);
  });

  it('kubernetes-full-quota: the controllers start, and then lose their leases, if the database is full from the outset', () => {
    const { figure } = run('kubernetes-full-quota', {
      'cluster.prefill.size': '134MB',
      'workload.nodes': '10',
      'stop.after': '20s',
      faults: '[]',
    });
    expect(figure('leases_lost')).toBe(2);
  });
});
