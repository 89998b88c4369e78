// @module-tag long
import { describe, expect, test } from 'vitest';
import { runScenario } from '../../../../../src/run/index.ts';
import { resultWarnings } from '../../../../../src/run/measuring/result-warnings.ts';
import { OPTIONS, resolved } from '../../../../run/scenarios.ts';

function run(workload: object, after: string, faults: readonly object[] = [], delay = '0ms') {
  const scenario = {
    name: 'pods',
    cluster: { leader: 'm1' },
    network: { members: { egress: { delay } } },
    workload: { kind: 'kubernetes', nodes: 5, ...workload },
    faults,
    'allow-quorum-loss': true,
    stop: { after },
  };
  const { metrics } = runScenario(resolved(JSON.stringify(scenario)), OPTIONS).result;
  return {
    lost: metrics['pods_never_started']!.value,
    p99: metrics['pod_start_p99'],
    warnings: resultWarnings([{ metrics }]),
  };
}

describe('pods_never_started', () => {
  test.each([
    ['Deployments that are deleted again', { pods: '5/s', replicas: 1 }],
    ['Deployments that stay', { pods: '5/s', replicas: 1, 'pod-lifetime': '2m' }],
    ['jobs', { jobs: '5/s' }],
  ])('counts the pods of %s, if rate-limited controllers never create them', (_, load) => {
    const { lost, warnings } = run({ ...load, 'kube-api-qps': '2/s' }, '60s');
    // Of 300 pods, a controller can create at most 120.
    expect(lost).toBeGreaterThan(150);
    // Pods that are still wanted from the lead-in of 31 s count too.
    expect(lost).toBeLessThanOrEqual(5 * (60 + 31));
    expect(warnings).toEqual([expect.stringContaining(`${lost} requested pods never started`)]);
  });

  test('counts every pod in a cluster without nodes, except pods requested in the last 1.5 s', () => {
    expect(run({ nodes: 0, pods: '1/s', replicas: 0, 'pod-lifetime': '3s' }, '10s').lost).toBe(9);
  });

  test('counts the pods that are deleted before their containers have started', () => {
    const { lost, p99 } = run({ pods: '1/s', replicas: 0, 'container-runtime': '3s', 'pod-lifetime': '1s' }, '10s');
    expect([lost, p99]).toEqual([6, undefined]);
  });

  test('counts the pods that were starting at 0 s, and then got stuck', () => {
    const faults = ['m1', 'm2'].map((target) => ({ at: '0s', action: 'pause', target, for: '1m' }));
    const load = { pods: '1/s', replicas: 0, 'container-runtime': '10s', 'pod-lifetime': '1m' };
    expect(run(load, '10s', faults).lost).toBeGreaterThan(7);
  });

  test('adds the wait times of unstarted pods to pod_start for assertions, without making pod_start a lower bound', {
    tags: 'slow',
  }, () => {
    const { p99 } = run({ pods: '20/s' }, '30s');
    expect(p99!.value).toBeLessThan(5);
    expect(p99!.withUnanswered).toBeGreaterThan(20);
    expect(p99!.isLowerBound).toBeUndefined();
  });

  test.each([
    ['steady churn', { pods: '3/s', jobs: '1/s' }, '20.3s'],
    ['a slow container runtime', { pods: '1/s', 'container-runtime': '8s' }, '5s'],
    ['a large rollout that waits for the rate limit', { deployments: 20, replicas: 50, 'roll-out-at': '5s' }, '20s'],
    ['a finished rollout', { deployments: 3, replicas: 8, 'roll-out-at': '1s' }, '20s'],
    [
      'a rollout that still holds pods back',
      { deployments: 1, replicas: 3, 'container-runtime': '5s', 'roll-out-at': '1s' },
      '16s',
    ],
  ])('is 0 in a healthy cluster with %s', (_, load, after) => {
    expect(run(load, after)).toMatchObject({ lost: 0, warnings: [] });
  });

  test.each([
    ['45ms', '3s'],
    ['45ms', '4.3s'],
    ['100ms', '8s'],
  ])(
    'is 0 if etcd is %s away and the run ends at %s, while the first pods of a rollout queue on their nodes',
    (delay, after) => {
      const rollout = { nodes: 3, deployments: 4, replicas: 10, 'roll-out-at': '1s' };
      expect(run(rollout, after, [], delay).lost).toBe(0);
    },
  );
});
