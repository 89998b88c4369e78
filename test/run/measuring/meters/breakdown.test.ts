// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sum } from 'd3-array';
import { beforeAll, expect, test } from 'vitest';
import { parseScenario, runScenario, type Settings } from '../../../../src/index.ts';
import { emptyFolder, invoke } from '../../../cli/invoke.ts';

const TEXT = readFileSync(new URL('../../../../scenarios/control-plane-start.yaml', import.meta.url), 'utf8');
const PARTS = ['client', 'forwarding', 'replication', 'disk', 'cpu', 'waiting', 'control_plane'] as const;
type Seconds = Readonly<Record<(typeof PARTS)[number] | 'total', number>>;

const metricsOf = (set: Settings) => runScenario(parseScenario(TEXT, { set })).result.metrics;

/** Returns the start-up breakdown, and checks that its parts add up to the total. */
function partsOf(set: Settings): Seconds {
  const metrics = metricsOf({ ...set, measure: '[breakdown]' });
  const parts = Object.fromEntries(PARTS.map((part) => [part, metrics[`breakdown_${part}`]!.value]));
  const total = metrics['total']!.value;
  expect(sum(Object.values(parts))).toBeCloseTo(total, 6);
  expect(Math.min(...Object.values(parts))).toBeGreaterThanOrEqual(0);
  return { ...parts, total } as Seconds;
}

let roundRobin: Seconds;
beforeAll(() => {
  roundRobin = partsOf({});
});

/** How much of the difference between two totals lies in one part. */
const shareOf = (part: keyof Seconds, one: Seconds, other = roundRobin): number =>
  (one[part] - other[part]) / (one.total - other.total);

test('pick leader saves start-up time mainly by avoiding forwarding', () => {
  const pickLeader = partsOf({ balancer: 'pick-leader' });
  expect(pickLeader.forwarding).toBeLessThan(0.02 * pickLeader.total);
  expect(Math.abs(shareOf('forwarding', pickLeader) - 1)).toBeLessThan(0.2);
});

test('with pick leader, replication takes about 1 to 1.5 quorum round trips per sequential request', () => {
  const metrics = metricsOf({ balancer: 'pick-leader', delay: '50ms', measure: '[breakdown]' });
  const roundTrips = metrics['breakdown_replication']!.value / 0.1 / metrics['sequential_requests']!.value;
  expect(roundTrips).toBeGreaterThan(0.95);
  expect(roundTrips).toBeLessThan(1.5);
});

test('the network parts of the breakdown predict the cost of doubling the delay', () => {
  const { client, forwarding, replication, total } = roundRobin;
  expect(Math.abs((partsOf({ delay: '60ms' }).total - total) / (client + forwarding + replication) - 1)).toBeLessThan(
    0.15,
  );
});

test.each<[keyof Seconds, Settings, Settings?]>([
  ['client', { 'network.clients.egress.delay': '30ms' }],
  ['control_plane', { 'local-steps': '10s' }],
  ['waiting', { faults: '[{at: 10s, action: pause, target: m2, for: 5s}]' }],
  ['waiting', { faults: '[{at: 0s, action: crash, target: m1, for: 5s}]' }, { members: 1, delay: '0ms' }],
  ['waiting', { faults: '[{at: 10s, action: defragment, target: m1}]', 'cluster.prefill': '{size: 1GiB, keys: 1000}' }],
  ['disk', { 'cluster.disk': '{fsync: 20ms}' }, { delay: '0ms' }],
  ['cpu', { 'cluster.cpu.speed': 0.1 }, { delay: '0ms' }],
])('the breakdown charges %s with the time added by %j', (part, set, both = undefined) => {
  expect(Math.abs(shareOf(part, partsOf({ ...set, ...both }), both && partsOf(both)) - 1)).toBeLessThan(0.2);
});

test('the breakdown does not charge the control plane for a watch cache stalled by a hung follower', () => {
  const restart = { delay: '10ms', 'workload.restart': true, 'workload.version': '"1.36"' };
  const faults = '[{at: 3s, action: pause, target: m2, for: 5s}]';
  const usualSec = partsOf(restart).control_plane;
  const withFault = [1, 2, 3, 4, 5, 6].map((seed) => partsOf({ ...restart, faults, seed }).control_plane);
  expect(Math.max(...withFault)).toBeLessThan(usualSec + 1);
});

test('the breakdown of an API server restart shows no forwarding or replication for a single member', () => {
  const { forwarding, replication, client, total } = partsOf({ members: 1, 'workload.restart': true });
  expect([forwarding, replication]).toEqual([0, 0]);
  expect(client).toBeGreaterThan(total / 2);
});

test('measuring the breakdown changes no other metric', () => {
  const [plain, measured] = [metricsOf({ delay: '1ms' }), metricsOf({ delay: '1ms', measure: '[breakdown]' })];
  expect(measured).toMatchObject(plain);
  const added = Object.keys(measured).filter((name) => !(name in plain));
  expect(added).toEqual([...PARTS.map((part) => `breakdown_${part}`), 'sequential_requests'].sort());
});

test('`run` prints the breakdown only with --breakdown, but always includes it in the report', async () => {
  const start = ['run', 'control-plane-start', '--set', 'delay=0ms'];
  expect((await invoke(...start, '--breakdown')).stdout).toMatch(/^Forwarding by a follower +0\.\d\d s/m);
  const report = join(emptyFolder(), 'start.html');
  expect((await invoke(...start, '--report', report, '--format', 'json')).stdout).not.toContain('breakdown');
  expect(readFileSync(report, 'utf8')).toContain('Forwarding by a follower</th>');
});

test('the breakdown is unavailable unless the run completes a start-up', async () => {
  expect((await invoke('run', 'hello', '--breakdown')).exitCode).toBe(2);
  const cut = await invoke('run', 'control-plane-start', '--set', 'stop.after=1s', '--expect', 'breakdown_disk < 1s');
  expect(cut).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('no breakdown') });
});
