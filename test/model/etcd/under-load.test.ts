// @module-tag long
/* Tests the amounts of CPU time that lists take, and what a member does when lists or watchers need more than it has. */

import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

function run(sections: object, streams: object): (metric: string) => number | undefined {
  const scenario = { name: 'load', workload: { kind: 'mixed', streams }, ...sections };
  const { metrics } = runScenario(resolved(JSON.stringify(scenario)), OPTIONS).result;
  return (metric) => metrics[metric]?.value;
}

// It takes 95 ms in etcd's pull requests 21678 and 21701, and 188 ms on a virtual machine with two cores.
test('a list of 100,000 small keys takes 0.1 to 0.25 s', () => {
  const all = { operation: 'list', keys: 100_000, 'value-size': '100B', count: 1 };
  const ms = run({ cluster: { members: 1 } }, { all })('latency_all_mean');
  expect(ms).toBeGreaterThan(95);
  expect(ms).toBeLessThan(250);
});

test('apart from fresh memory, a list costs the same CPU time alone and beside seven others on its connection', () => {
  const cpuPerList = (callers: number): number => {
    const all = { operation: 'list', keys: 500, 'value-size': '40kB', callers, count: 16 };
    return run({ cluster: { members: 1, cpu: { cores: 8, costs: { 'fresh-byte': '0ns' } } } }, { all })('cpu_m1')! / 16;
  };
  expect(cpuPerList(8) / cpuPerList(1)).toBeCloseTo(1, 1);
});

// No get failed in three trials on real etcd.
test('the rest of a half-sent list is dropped when its client gives up', () => {
  const client = { client: 'shared', arrivals: 'even' };
  const gets = { operation: 'get', keys: 1, 'value-size': '50kB', rate: '10/s', timeout: '1s', ...client };
  const big = { operation: 'list', keys: 100, 'value-size': '1MB', count: 1, timeout: '2s', client: 'shared' };
  const network = { members: { 'line-rate': '85Mbit' } };
  const metric = run({ cluster: { members: 1 }, network, stop: { after: '6s', 'when-done': false } }, { gets, big });
  expect([metric('errors_big'), metric('errors_gets')]).toEqual([1, 0]);
});

test('a list gets its turn beside small reads that keep the member busy', () => {
  const reads = { operation: 'get', callers: 200, connections: 40 };
  const lists = { operation: 'list', keys: 1000, 'value-size': '2kB', rate: '4/s', arrivals: 'even', timeout: '500ms' };
  const cluster = { members: 1, disk: 'memory', 'client-cpu': { cores: 16 } };
  const metric = run({ cluster, stop: { after: '1s' } }, { reads, lists });
  expect(metric('errors_lists')).toBe(0);
  expect(metric('latency_lists_count')).toBeGreaterThanOrEqual(3);
});

/** The trials of measurements/costs/ on a slow day. */
const THROTTLED_LEADER = {
  cluster: { leader: 'm1', disk: 'memory', raft: { 'election-timeout': '5s' }, cpu: { cores: 0.3, speed: 0.5 } },
  client: { balancer: { name: 'fixed', to: 'leader' } },
};
const PACED = { 'value-size': '7kB', arrivals: 'even', timeout: '5s' };
const WRITES = { operation: 'put', prefix: '/app/', keys: 20, rate: '18/s', ...PACED };

// The real leader finished at most one of 540 lists in 6 s, and its median write took 0.6 and 2.1 s in two trials.
test('with far too many lists, hardly any list ends, and writes wait too', () => {
  const lists = { operation: 'list', keys: 210, rate: '90/s', ...PACED };
  const metric = run({ ...THROTTLED_LEADER, stop: { after: '6s' } }, { writes: WRITES, lists });
  expect(metric('latency_lists_count') ?? 0).toBeLessThan(20);
  expect(metric('latency_writes_median')).toBeGreaterThan(300);
});

test('with far too many watchers, events fall behind, but no write fails', () => {
  const watchers = { operation: 'watch', prefix: '/app/', callers: 1500, connections: 30 };
  const metric = run({ ...THROTTLED_LEADER, stop: { after: '7s' } }, { writes: WRITES, watchers });
  expect(metric('watch_event_latency_watchers_count')).toBeLessThan(0.7 * 1500 * 18 * 7);
  expect(metric('errors_writes')).toBe(0);
  expect(metric('latency_writes_p99')).toBeLessThan(2000);
});

// Five trials of measurements/costs/trials.csv gave 0.020 to 0.026 cores.
test('an idle leader uses 0.02 cores', () => {
  const scenario = 'name: idle\ncluster: { leader: m1 }\nworkload: { kind: idle }\nstop: { after: 10s }';
  expect(runScenario(resolved(scenario), OPTIONS).result.metrics['cpu_m1']!.value / 10).toBeCloseTo(0.022, 2);
});
