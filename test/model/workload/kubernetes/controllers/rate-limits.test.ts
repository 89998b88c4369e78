// @module-tag long
import { expect, test } from 'vitest';
import { runCluster } from '../run-cluster.ts';

/** Calls per second of each controller, when a limit of 2 per second lets none of them keep up. */
function callRates(version: string, ...controllers: readonly string[]): readonly number[] {
  const load = { version, nodes: 20, pods: '6/s', services: true, 'pod-lifetime': '1m', 'kube-api-qps': '2/s' };
  const { calls } = runCluster(load, '10s');
  return controllers.map((name) => Math.round(calls.filter(({ controller }) => controller === name).length / 10));
}

test('the garbage collector has twice the rate limit, and Endpoints and EndpointSlices have one limit each', () => {
  expect(callRates('1.34', 'generic-garbage-collector', 'endpoint-controller', 'endpointslice-controller')).toEqual([
    4, 2, 2,
  ]);
});

test('the garbage collector of 1.20 has the same rate limit as other controllers', () => {
  expect(callRates('1.20', 'generic-garbage-collector')).toEqual([2]);
});
