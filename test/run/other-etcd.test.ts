// @module-tag long
import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const CLUSTER = `
name: events
cluster: { prefill: kubernetes }
workload: { kind: kubernetes, nodes: 10, pods: 2/s, pod-lifetime: 2s }
stop: { after: 15s }
`;

function run(events: string, set: Readonly<Record<string, string>> = {}) {
  const scenario = resolved(CLUSTER, { 'workload.events': events, ...set });
  const { metrics } = runScenario(scenario, OPTIONS).result;
  const perSec = (pattern: RegExp): number =>
    Object.entries(metrics).reduce((sum, [name, { value }]) => sum + (pattern.test(name) ? value : 0), 0);
  return {
    metrics,
    bytes: scenario.cluster.prefill!.sizeBytes,
    events: perSec(/^etcd_requests: create events/),
    others: perSec(/^etcd_requests: (create|update) (?!events)/),
  };
}

test('a separate etcd for events splits the writes and the database size between the two clusters', () => {
  const [shared, elsewhere, only] = [run('shared'), run('elsewhere'), run('only')];
  expect([elsewhere.events, only.others]).toEqual([0, 0]);
  expect(only.events / shared.events).toBeCloseTo(1, 0.5);
  expect(elsewhere.others / shared.others).toBeCloseTo(1, 0.5);
  expect(elsewhere.bytes + only.bytes).toBeCloseTo(shared.bytes);
  for (const { metrics } of [elsewhere, only]) expect(metrics['api_calls_failed']!.value).toBe(0);
});

test('pods still start while the separate etcd for events has no quorum', () => {
  const faults = '[{at: 0s, action: crash, target: m1}, {at: 0s, action: crash, target: m2}]';
  const { metrics, events } = run('only', { faults, 'allow-quorum-loss': 'true' });
  expect([metrics['leases_lost']!.value, metrics['pod_start_count']!.value > 15, events < 3]).toEqual([0, true, true]);
});
