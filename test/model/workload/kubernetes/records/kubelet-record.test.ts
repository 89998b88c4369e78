import { expect, test } from 'vitest';
import { KubeletRecord } from '../../../../../src/model/workload/kubernetes/records/kubelet-record.ts';
import type { WorkloadEnv } from '../../../../../src/model/workload/workload.ts';
import { runCluster } from '../run-cluster.ts';

type Period = readonly [what: 'succeeds' | 'fails' | 'hangs' | 'idles', seconds: number];

function isSaturated(...periods: readonly Period[]): boolean {
  const simulator = { nowUs: 0 };
  let count = 0;
  const report = (_metric: string, _unit: string, value: number) => {
    count = value;
  };
  const record = new KubeletRecord({ simulator, report } as unknown as WorkloadEnv);
  record.begin();
  for (const [what, seconds] of periods) {
    if (what !== 'idles') record.syncBegan('node');
    simulator.nowUs += 1e6 * seconds;
    if (what === 'succeeds' || what === 'fails') record.syncEnded('node', what === 'succeeds');
  }
  record.report();
  return count === 1;
}

test('a busy kubelet is saturated even if its last step has not ended', () => {
  expect(isSaturated(['succeeds', 12], ['hangs', 2])).toBe(true);
  expect(isSaturated(['succeeds', 12], ['idles', 2])).toBe(false);
});

test('steps that time out keep a kubelet busy, if a later step succeeds', () => {
  expect(isSaturated(['succeeds', 5], ['fails', 10], ['succeeds', 5])).toBe(true);
});

test('an outage until the end of the run does not saturate a kubelet', () => {
  expect(isSaturated(['succeeds', 1], ['fails', 60], ['hangs', 30])).toBe(false);
  expect(isSaturated(['succeeds', 12], ['idles', 48], ['hangs', 600])).toBe(false);
});

test.each([1, 2, 3, 4, 5])(
  'an overloaded kubelet is saturated in a run of only 12 s, with seed %i',
  { tags: 'long' },
  (seed) => {
    const network = { members: { egress: { delay: '100ms' } } };
    expect(runCluster({ nodes: 1, pods: '1/s' }, '12s', { seed, network }).value('kubelets_saturated')).toBe(1);
  },
);
