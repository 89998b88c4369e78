import { expect, it } from 'vitest';
import { runScenario } from '../../../src/run/run.ts';
import { balancerForReleasedEtcd } from '../../../src/tools/advise/choose-placement.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const TRANSFER = `name: transfer
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 15ms } } }
workload: { kind: open-loop, operations: put, rate: 10/s }
faults: [{ at: 4s, action: move-leader, target: m2 }]
stop: { after: 25s }`;

function latencyWith(balancer: unknown): number {
  const scenario = resolved(TRANSFER, { 'client.balancer': JSON.stringify(balancer) });
  return runScenario(scenario, OPTIONS).result.metrics['put_latency_mean']!.value;
}

it('advise uses a leader-aware balancer that cannot detect a leadership transfer from response headers', () => {
  expect(latencyWith('leader-aware')).toBeLessThan(latencyWith('round-robin'));
  expect(latencyWith(balancerForReleasedEtcd('leader-aware'))).toBeGreaterThan(latencyWith('round-robin'));
});
