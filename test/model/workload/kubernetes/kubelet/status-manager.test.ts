// @module-tag long
import { pairs } from 'd3-array';
import { expect, test } from 'vitest';
import { runCluster } from '../run-cluster.ts';

const DELAYED = { network: { members: { egress: { delay: '45ms' } } } };

test.each(['1.20', '1.34'])('a kubelet of %s never has two calls about pods in flight', (version) => {
  const { calls } = runCluster({ version, nodes: 1, pods: '0.4/s', replicas: 4 }, '30s', DELAYED);
  const own = calls.filter(({ caller, resource }) => caller === 'kubelet' && resource === 'pods');
  expect(new Set(own.map(({ verb }) => verb))).toEqual(new Set(['get', 'update', 'delete']));
  expect(pairs(own).filter(([first, next]) => !(first.endUs! <= next.atUs))).toEqual([]);
});

test('with 45 ms of delay, two pods per second overload three kubelets, and the warning names the kubelets', () => {
  const { value, warnings } = runCluster({ nodes: 3, pods: '2/s' }, '45s', DELAYED);
  // Real kubelets needed 9.5 and 10.2 s (measurements/whole-cluster/few-nodes-45.yaml).
  expect(value('pod_start_median')).toBeGreaterThan(7);
  expect(warnings).toContainEqual(expect.stringContaining('three kubelets wrote pod statuses'));
  expect(warnings.join()).not.toContain('controller');
});

test('with 45 ms of delay, twelve kubelets keep up with two pods per second', () => {
  const { value, warnings } = runCluster({ nodes: 12, pods: '2/s' }, '45s', DELAYED);
  expect(value('pod_start_median')).toBeLessThan(3);
  expect([value('pods_never_started'), warnings]).toEqual([0, []]);
});

test.each([
  ['1.20', 0],
  ['1.34', 4],
])('in a rollout of four pods, the kubelets of %s request %i tokens', (version, count) => {
  const { calls } = runCluster({ version, nodes: 4, deployments: 1, replicas: 4, 'roll-out-at': '1s' }, '15s');
  expect(calls.filter(({ resource }) => resource === 'serviceaccounts')).toHaveLength(count);
});
