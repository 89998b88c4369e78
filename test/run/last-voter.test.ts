import { expect, it } from 'vitest';
import { runScenario } from '../../src/run/run.js';
import { resolved } from './scenarios.js';

it("attempting to replace a cluster's only member causes no request errors", () => {
  const scenario = resolved(`
name: a
cluster: { members: 1 }
workload: { kind: open-loop, operations: put, rate: 10/s }
faults: [{ at: 1s, action: replace-member, target: m1 }]
stop: { after: 3s }
`);
  const { metrics } = runScenario(scenario, { replication: 0, document: {}, version: '' }).result;
  expect(metrics['errors']?.value).toBe(0);
});
