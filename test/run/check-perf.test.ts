// @module-tag long
import { expect, test } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { shippedScenario } from '../../src/tools/reproduce/runner.ts';
import { goldenResult, OPTIONS } from './scenarios.ts';

function figuresWith(set: Readonly<Record<string, string>>) {
  const { metrics } = runScenario(shippedScenario('check-perf', set), OPTIONS).result;
  return (name: string) => metrics[name]!.value;
}

test('etcdctl check perf passes on a disk that is five times slower than etcd recommends', { tags: 'slow' }, () => {
  const figure = (name: string) => goldenResult('check-perf').metrics[name]!.value;
  expect(figure('check_passed')).toBe(1);
  expect(figure('fsync_p99_m1')).toBeGreaterThan(50);
  expect(figure('benchmark_average')).toBeGreaterThan(20 * figuresWith({ 'cluster.disk': 'ssd' })('benchmark_average'));
});

test('etcdctl check perf fails on a fast disk with slow phases', () => {
  const slowPhases = '{ fsync: { lognormal: { median: 600ms, sigma: 0.8 } }, between: 40s, lasting: 5s }';
  const disk = `{ fsync: { lognormal: { median: 1ms, sigma: 0.4 } }, slow-phases: ${slowPhases} }`;
  const figure = figuresWith({ 'cluster.disk': disk });
  expect(figure('check_passed')).toBe(0);
  expect(figure('fsync_p99_m1')).toBeLessThan(4);
});
