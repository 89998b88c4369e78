// @module-tag long
import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

/** The mean latency of the RBAC bootstrap's reads, in one-way delays. Undisturbed, it is 13/3. */
function delaysPerRead(version: string, delayMs: number): number {
  const network = { members: { egress: { delay: `${delayMs}ms` } } };
  const scenario = resolved(JSON.stringify({ name: 'a', network, workload: { kind: 'kube-apiserver-init', version } }));
  return runScenario(scenario, OPTIONS).result.metrics['rbac_read_latency_mean']!.value / delayMs;
}

test('at 30 ms one-way delay, RBAC reads synchronize with the readiness poll in Kubernetes 1.20, as recorded, but not in 1.34', () => {
  // Source: the 122 gets of roles and bindings in the recorded start at 30 ms with round robin.
  const real = 5.85;
  expect(Math.abs(delaysPerRead('1.20', 30) / real - 1)).toBeLessThan(0.1);
  expect(delaysPerRead('1.20', 32)).toBeLessThan(0.9 * real);
  expect(delaysPerRead('1.34', 30)).toBeLessThan(0.9 * real);
});
