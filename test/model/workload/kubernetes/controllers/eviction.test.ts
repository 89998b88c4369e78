import { describe, expect, test } from 'vitest';
import { resultWarnings } from '../../../../../src/run/measuring/result-warnings.ts';
import { runUntilHealed } from '../../../../properties/kubernetes/until-healed.ts';
import { runCluster } from '../run-cluster.ts';

const CLUSTER = { leader: 'm1', topology: 'stacked', apiservers: 1 };
const zoneOutage = (duration?: string) => [{ at: '1s', action: 'power-off', target: 'm3', zone: true, for: duration }];

/** Runs a cluster that loses a third of its nodes. Times count from the moment at which the first node is marked NotReady. */
function loseZone(workload: object, duration?: string) {
  const run = runCluster(workload, '400s', { cluster: CLUSTER, faults: zoneOutage(duration) });
  const calls = run.calls.filter(({ controller }) => controller === 'node-controller');
  const deletions = calls.filter(({ verb, resource }) => verb === 'delete' && resource === 'pods');
  const evictedSec = deletions.map(({ atUs }) => Math.round((atUs - calls[0]!.atUs) / 1e6));
  return { ...run, evictedSec, warnings: run.warnings.filter((text) => text.includes('evict')) };
}

describe('the pods of a lost node', { tags: 'long' }, () => {
  test('are evicted after five minutes, one node every 10 s, and replaced without a warning', () => {
    const { value, evictedSec, warnings } = loseZone({ nodes: 6, deployments: 4, replicas: 3 });
    expect(evictedSec).toEqual([300, 300, 310, 310]);
    expect(['nodes_due_for_eviction', 'pod_start_count'].map(value)).toEqual([2, 4]);
    expect(warnings).toEqual([]);
  });

  test('stay if the node returns sooner', () => {
    const { value, evictedSec } = loseZone({ nodes: 3, deployments: 1, replicas: 3 }, '320s');
    expect([value('nodes_not_ready'), value('nodes_due_for_eviction'), evictedSec.length]).toEqual([1, 0, 0]);
  });

  test('stay with a warning if they belong to no Deployment', () => {
    const { value, evictedSec, warnings } = loseZone({
      nodes: 3,
      replicas: 0,
      pods: '0.01/s',
      'pod-lifetime': '1000s',
    });
    expect(evictedSec).toEqual([]);
    expect(value('pods_not_evicted')).toBeGreaterThan(0);
    expect(warnings).toEqual([expect.stringContaining('one node stayed NotReady for five minutes')]);
  });

  test('are removed by their kubelet when it returns after their eviction, and the cluster heals', () => {
    const workload = { kind: 'kubernetes', nodes: 6, deployments: 4, replicas: 3, services: true };
    const scenario = { name: 'returns', cluster: CLUSTER, workload, faults: zoneOutage('400s') as never };
    const { breaches, value } = runUntilHealed(scenario);
    expect(breaches).toEqual([]);
    expect(['nodes_due_for_eviction', 'pod_start_count'].map(value)).toEqual([2, 4]);
  });
});

test('a stored run from before evictions were simulated keeps its warning', () => {
  expect(resultWarnings([{ metrics: { nodes_due_for_eviction: 3 } }])).toHaveLength(1);
  expect(resultWarnings([{ metrics: { nodes_due_for_eviction: 3, pods_not_evicted: 0 } }])).toEqual([]);
});
