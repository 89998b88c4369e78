/* Counts a member's reads and writes on client connections, by raising their cost. The real counts are system calls of etcd 3.6.18. */

import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

function readsAndWritesPer(counted: string, streams: object, cluster: object = {}): number {
  const metricsAt = (costUs: number) => {
    const cpu = { costs: { connection: `${costUs}us`, spin: '0us', wake: '0us' } };
    const workload = { kind: 'mixed', streams };
    const scenario = { name: 'pings', cluster: { members: 1, cpu, ...cluster }, workload, stop: { after: '2s' } };
    const { metrics } = runScenario(resolved(JSON.stringify(scenario)), OPTIONS).result;
    return (metrics['cpu_m1']!.value * 1e6) / metrics[counted]!.value;
  };
  return (metricsAt(18) - metricsAt(8)) / 10;
}

const PUTS = { operation: 'put', prefix: '/a/', keys: 10, rate: '20/s', arrivals: 'even' };

test('a lone call takes three reads and three writes', () => {
  expect(readsAndWritesPer('latency_puts_count', { puts: PUTS })).toBeCloseTo(6, 0);
});

test('with TLS, the member sends no pings, but writes each response in three parts', () => {
  expect(readsAndWritesPer('latency_puts_count', { puts: PUTS }, { tls: '1.3' })).toBeCloseTo(6 - 2 + 2, 0);
});

test.each([
  { connections: 60, atLeast: 3, atMost: 3.2 },
  { connections: 1, atLeast: 0, atMost: 0.3 },
])('an event for 60 watchers on $connections connections takes $atLeast to $atMost reads and writes', (row) => {
  const watchers = { operation: 'watch', prefix: '/a/', callers: 60, connections: row.connections };
  const count = readsAndWritesPer('watch_event_latency_watchers_count', { puts: PUTS, watchers });
  expect(count).toBeGreaterThanOrEqual(row.atLeast);
  expect(count).toBeLessThanOrEqual(row.atMost);
});
