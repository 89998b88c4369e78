// @module-tag long
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/run.ts';
import { OPTIONS, resolved } from './scenarios.ts';

const TEXT = readFileSync(new URL('../../scenarios/month-of-growth.yaml', import.meta.url), 'utf8');

function figures(prefill: string) {
  const { metrics } = runScenario(resolved(TEXT, { 'cluster.prefill': prefill }), OPTIONS).result;
  return {
    restart: metrics['operation_time_restart_m2']!.value,
    replacement: metrics['operation_time_replace-member_m3']!.value,
    memory: metrics['memory_m1']!.value,
    latency: metrics['put_latency_median']!.value,
  };
}

test('month-of-growth: compaction shortens restarts, but does not reduce memory use', () => {
  const small = figures('{ size: 80MB, keys: 60000 }');
  const grown = figures('{ size: 1900MB, keys: 60000, history: 1300000 }');
  const compacted = figures('{ size: 1900MB, keys: 60000, free: 95.8% }');
  expect(grown.latency / small.latency).toBeLessThan(1.3);
  // The old process takes a second to exit, whatever its database.
  expect((grown.restart - 1) / (small.restart - 1)).toBeGreaterThan(10);
  expect(compacted.restart / small.restart).toBeLessThan(1.2);
  expect(grown.replacement / small.replacement).toBeGreaterThan(10);
  expect(compacted.replacement / small.replacement).toBeGreaterThan(4);
  expect(compacted.memory / grown.memory).toBeCloseTo(1, 1);
  expect(small.memory / grown.memory).toBeLessThan(0.1);
});

test('month-of-growth: defragmentation frees the space that compaction leaves allocated', () => {
  const scenario = resolved(TEXT, {
    'cluster.prefill': '{ size: 1900MB, keys: 60000, free: 95.8% }',
    faults: '[{ at: 1s, action: defragment, target: m2 }]',
    'stop.after': '10s',
  });
  const [compacted, defragmented] = runScenario(scenario, OPTIONS).registries.map(
    ({ registry }) => registry.samples().find(({ name }) => name === 'etcd_mvcc_db_total_size_in_bytes')!.value,
  );
  expect(compacted).toBeGreaterThan(1800e6);
  expect(defragmented).toBeLessThan(100e6);
});
