import { extent, mean } from 'd3-array';
import { expect, test } from 'vitest';
import { runCluster } from '../run-cluster.ts';

test('a kubelet requests the token 100 to 300 ms after it has seen the pod, as real kubelets do', () => {
  // One pod starts at a time, so each token request belongs to the last binding.
  const { calls } = runCluster({ nodes: 3, pods: '1/s' }, '20s');
  const bindings = calls.filter(({ controller, resource }) => controller === 'kube-scheduler' && resource === 'pods');
  const tokens = calls.filter(({ resource, atUs }) => resource === 'serviceaccounts' && atUs > bindings[0]!.atUs);
  const waitsMs = tokens.map(({ atUs }) => (atUs - bindings.findLast((each) => each.atUs < atUs)!.endUs!) / 1000);
  expect(waitsMs.length).toBeGreaterThan(15);
  const [shortest, longest] = extent(waitsMs);
  expect(shortest).toBeGreaterThan(95);
  expect(longest).toBeLessThan(305);
  // The standard error of the mean is 9 ms.
  expect(Math.abs(mean(waitsMs)! - 200)).toBeLessThan(30);
});
