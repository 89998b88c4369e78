// @module-tag long
import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../../src/run/index.ts';
import { OPTIONS, PUTS, resolved } from '../../scenarios.ts';

const LATER = {
  'client.request-timeout': '1s',
  'workload.count': '0',
  'cluster.version': '"3.4"',
  stop: '{after: 8s}',
};

function metricsOf(faults: string, replication = 0): Readonly<Record<string, number>> {
  const { metrics } = runScenario(resolved(PUTS, { ...LATER, faults }), { ...OPTIONS, replication }).result;
  return Object.fromEntries(Object.entries(metrics).map(([name, { value }]) => [name, value]));
}

describe('the after_fault metrics', () => {
  it('are absent from a run without faults', () => {
    expect(Object.keys(metricsOf('[]')).filter((name) => name.startsWith('after_fault'))).toEqual([]);
  });

  it('record a candidate, then a new leader, then a successful request after a leader crash', () => {
    let split = 0;
    for (let replication = 0; replication < 12; replication++) {
      const metrics = metricsOf('[{at: 1s, action: crash, target: leader}]', replication);
      expect(metrics['after_fault_first_candidate']).toBeGreaterThan(700);
      expect(metrics['after_fault_new_leader']).toBeGreaterThan(metrics['after_fault_first_candidate']!);
      expect(metrics['after_fault_leader_known']).toBeGreaterThan(metrics['after_fault_new_leader']!);
      expect(metrics['after_fault_first_success']).toBeGreaterThan(metrics['after_fault_new_leader']!);
      expect(metrics['after_fault_terms_to_leader']).toBeGreaterThanOrEqual(1);
      // A killed leader does not step down.
      expect(metrics['after_fault_step_downs']).toBe(0);
      if (metrics['after_fault_terms_to_leader']! > 1) split++;
      else expect(metrics['after_fault_new_leader']).toBeLessThan(2100);
    }
    expect(split).toBeGreaterThan(0);
    expect(split).toBeLessThan(12);
  });

  it('count a step-down if the leader is partitioned or transfers leadership', () => {
    expect(metricsOf('[{at: 1s, action: partition, target: leader}]')['after_fault_step_downs']).toBe(1);
    const moved = metricsOf('[{at: 1s, action: move-leader, target: follower}]');
    expect([moved['after_fault_step_downs'], moved['after_fault_terms_to_leader']]).toEqual([1, 1]);
  });

  it('are measured from the last fault only', () => {
    const once = metricsOf('[{at: 1s, action: slow-disk, target: m2, factor: 2}]');
    const twice = metricsOf(
      '[{at: 1s, action: slow-disk, target: m2, factor: 2}, {at: 5s, action: slow-disk, target: m2, factor: 2}]',
    );
    expect(twice['after_fault_successes']!).toBeLessThan(0.6 * once['after_fault_successes']!);
    expect(twice['after_fault_first_success']!).toBeLessThan(100);
    expect(twice['after_fault_new_leader']).toBeUndefined();
  });

  it('record no successes while two of three members are down', () => {
    // The members return too late for an election to finish.
    const metrics = metricsOf(
      '[{at: 1s, action: crash, target: m2, for: 6900ms}, {at: 2s, action: crash, target: m3, for: 5900ms}]',
    );
    expect(metrics['after_fault_successes']).toBe(0);
    expect(metrics['after_fault_errors']).toBeGreaterThan(0);
    // The rest of the run, as a lower bound.
    expect(metrics['after_fault_first_success']).toBe(6000);
    expect(metrics['after_fault_step_downs']).toBe(1);
  });
});

it.for([
  ['{ kind: kube-apiserver-init, version: "1.20" }', '{ name: pick-leader, literal: true }'],
  ['{ kind: kube-apiserver-init, version: "1.38" }', 'round-robin'],
  ['{ kind: open-loop, operations: put, rate: 20/s, timeout: 1s, compaction-interval: 200ms }', 'pick-leader-forecast'],
])('the after_fault counts never exceed the totals for the run: %s', { tags: 'long' }, ([workload, balancer]) => {
  const text = `{ name: parts, cluster: { leader: m1 }, workload: ${workload}, client: { balancer: ${balancer} },
    network: { members: { egress: { delay: 5ms } } }, faults: [{ at: 0s, action: pause, target: m1 }], stop: { after: 60s } }`;
  const { metrics } = runScenario(resolved(text), OPTIONS).result;
  expect(metrics['after_fault_errors']!.value).toBeLessThanOrEqual(metrics['errors']!.value);
  expect(metrics['after_fault_successes']!.value).toBeLessThanOrEqual(
    metrics['operations']?.value ?? Number.POSITIVE_INFINITY,
  );
});

it("an API server's status polls are no successes while there is no quorum", () => {
  const text = `name: no-quorum
cluster: { members: 3, leader: m1, disk: ssd }
workload: { kind: kubernetes, nodes: 2 }
faults: [{ at: 1s, action: crash, target: m2, for: 60s }, { at: 1s, action: crash, target: m3, for: 60s }]
stop: { after: 40s }`;
  const { metrics } = runScenario(resolved(text), OPTIONS).result;
  expect(metrics['after_fault_first_success']).toMatchObject({ value: 39_000, isLowerBound: true });
  expect(metrics['after_fault_successes']!.value).toBe(0);
});
