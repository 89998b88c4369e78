/* Tests how a member with too little CPU time shares it between its client connections. */

import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const SATURATED = `
name: saturated
cluster: { members: 1, cpu: { speed: 0.01 } }
workload: { kind: open-loop, operations: sget, rate: 200/s }
stop: { after: 10s }
`;

const metricsWith = (balancer: string) =>
  runScenario(resolved(SATURATED, { 'client.balancer': balancer }), OPTIONS).result.metrics;

// With one member, the two balancers differ only in pick leader's status poll, which has a connection of its own.
test('a status poll does not hold up the calls of a saturated connection', () => {
  const [polled, alone] = [metricsWith('pick-leader'), metricsWith('round-robin')];
  expect(polled['sget_latency_mean']!.value / alone['sget_latency_mean']!.value).toBeCloseTo(1, 1);
  expect(polled['longest_gap']!.value).toBeLessThan(2 * alone['longest_gap']!.value);
});
