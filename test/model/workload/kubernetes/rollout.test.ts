/* The main results of the workload `kubernetes` in one short run. cluster.test.ts has the slower cases. */
import { expect, test } from 'vitest';
import { runScenario } from '../../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../../run/scenarios.ts';

const CLUSTER = `
name: cluster
cluster: { leader: m1 }
network: { members: { egress: { delay: 10ms } } }
client: { balancer: pick-leader }
workload: { kind: kubernetes, nodes: 10, deployments: 2, replicas: 3, roll-out-at: 1s, probe: { updates: 2/s } }
stop: { after: 20s }
`;

test('nodes renew their leases, a rollout replaces every pod, and an update takes one write to etcd', () => {
  const { metrics } = runScenario(resolved(CLUSTER), OPTIONS).result;
  const measured = (name: string) => metrics[name]?.value;
  // Ten nodes that renew every 10 s make one request per second.
  expect(measured('etcd_requests: update leases/kube-node-lease')).toBeCloseTo(1, 1);
  expect(['rollout_left', 'pod_start_count', 'api_calls_failed', 'nodes_not_ready'].map(measured)).toEqual([
    0, 6, 0, 0,
  ]);
  // A write at the leader takes three one-way delays, plus a few milliseconds of work.
  expect(measured('user_latency_median')).toBeGreaterThan(30);
  expect(measured('user_latency_median')).toBeLessThan(40);
});
