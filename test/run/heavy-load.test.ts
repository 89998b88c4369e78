// @module-tag long
import { describe, expect, test } from 'vitest';
import { isEventful, verdictOf } from '../../src/explain/verdict/verdict.ts';
import { runScenario } from '../../src/run/run.ts';
import { recorded } from '../page/recorded.ts';
import { OPTIONS, resolved } from './scenarios.ts';

function metricsOf(text: string, set: Readonly<Record<string, string>> = {}): Readonly<Record<string, number>> {
  const { metrics } = runScenario(resolved(text, set), OPTIONS).result;
  return Object.fromEntries(Object.entries(metrics).map(([name, { value }]) => [name, value]));
}

test('writes that were forwarded to a paused leader reach its successor', () => {
  const { errors, leader_changes } = metricsOf(`
    name: pause
    cluster: { leader: m1, raft: { heartbeat-interval: 20ms, election-timeout: 200ms } }
    client: { balancer: { name: fixed, to: m2 } }
    workload: { kind: open-loop, operations: put, rate: 100/s, arrivals: even, timeout: 2s }
    faults: [{ at: 500ms, action: pause, target: m1, for: 600ms }]
    stop: { after: 4s }
  `);
  expect(leader_changes).toBe(1);
  // At least 20 writes are forwarded before the election. The old leader still accepts the first one when it wakes.
  expect(errors).toBeLessThanOrEqual(2);
});

test('a list response over 2 GiB is rejected, but a paginated list of the same keys succeeds', () => {
  const list = (options: string) =>
    metricsOf(`
      name: list
      cluster: { members: 1, raft: { quota-backend-bytes: 8GB } }
      workload: { kind: mixed, streams: { all: { operation: list, value-size: 1MB, count: 1, ${options} } } }
      stop: { after: 20s }
    `)['errors'];
  expect(['keys: 2200', 'keys: 2200, limit: 2100'].map(list)).toEqual([1, 0]);
});

describe('slow watchers', () => {
  const watching = (valueSize: string, rate = 'unlimited'): string => `
    name: watcher
    cluster: { members: 1, disk: memory, cpu: { cores: 8 } }
    network: { members: { egress: { rate: ${rate} } } }
    workload:
      kind: mixed
      streams:
        writer: { operation: put, prefix: /k/, keys: 1, rate: 500/s, arrivals: even, value-size: ${valueSize} }
        watcher: { operation: watch, prefix: /k/, previous-values: true }
    stop: { after: 1500ms }
  `;

  test('are counted if the event volume is too high or the network is too slow', () => {
    const runs = [watching('1KiB'), watching('256KiB'), watching('1KiB', '2Mbit')];
    expect(runs.map((text) => metricsOf(text)['slow_watch_streams'])).toEqual([0, 1, 1]);
  });

  test('are named in the verdict', () => {
    expect(verdictOf(recorded(watching('256KiB'))).reason).toContain('one watch stream fell behind');
  });
});

describe('writes at saturation', () => {
  // The machines and the load of dbtester's comparison of 2018, which measured 31,500 to 33,500 per second.
  const DBTESTER = `
    name: dbtester
    cluster: { version: "3.4", cpu: { cores: 16 }, client-cpu: { cores: 16 }, disk: { volume: { type: pd-ssd, size: 300GB } } }
    network: { base-latency: 150us }
    workload: { kind: closed-loop, operations: put, key-size: 256B, value-size: 1KiB, key-space: 1000000, clients: 1000, connections: 100 }
    warm-up: 200ms
    stop: { after: 600ms }
  `;

  test('reach about the throughput that dbtester measured', () => {
    expect(metricsOf(DBTESTER)['throughput']! / 32_500).toBeCloseTo(1, 0.5);
  });

  test('get a caveat in the verdict, unlike a light load', () => {
    const puts = (clients: number) =>
      recorded(
        `{ name: puts, workload: { kind: closed-loop, operations: put, clients: ${clients} }, cluster: { disk: ssd, cpu: { cores: 8 }, client-cpu: { cores: 8 } }, network: { base-latency: 50us }, stop: { after: 200ms } }`,
      );
    const runs = [1, 100].map(puts);
    expect(runs.map(isEventful)).toEqual([false, true]);
    expect(runs.map((run) => verdictOf(run).reason.includes('Under such a load'))).toEqual([false, true]);
  });
});

// measurements/profiles/ shows the same behaviour on real etcd.
test('large reads cause a leader change only if the leader is starved of CPU time', () => {
  const changesAt = (speed: string): number | undefined =>
    metricsOf(
      `
      name: starved
      cluster: { version: "3.4", leader: m1, shared-cores: 2, disk: memory }
      client: { balancer: { name: fixed, to: m1 }, byte-cpu: 1.7ns }
      workload: { kind: closed-loop, operations: { lget: 50, put: 1 }, value-size: 700kB, key-space: 1, clients: 200, connections: 100 }
      stop: { after: ${speed === '1' ? 3 : 15}s }
    `,
      { 'cluster.cpu.speed': speed },
    )['leader_changes'];
  expect(changesAt('1')).toBe(0);
  expect(changesAt('0.09')).toBeGreaterThan(0);
});
