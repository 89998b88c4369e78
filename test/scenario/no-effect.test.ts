import { describe, expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../src/library.ts';
import { parseScenario as readScenario } from '../../src/scenario/index.ts';

const parsed = (more: object) =>
  parseScenario(
    JSON.stringify({ name: 'test', workload: { kind: 'sequential', operations: 'put', count: 3 }, ...more }),
  );
const inZones = (of: object) => ({ network: { zones: { rtt: '10ms', of: { m1: 'a', m2: 'b', m3: 'c', ...of } } } });

test.each([
  [inZones({}), 'client1 has no zone'],
  [{ client: { balancer: 'follow-leader' }, workload: { kind: 'benchmark-put' } }, 'client.balancer: has no effect'],
  [{ client: { proxy: true }, workload: { kind: 'benchmark-range' } }, 'client.proxy: has no effect'],
  [{ workload: { kind: 'benchmark-txn-put', 'txn-ops': 4 } }, 'as key-space-size (1 by default), found 4'],
  [{ workload: { kind: 'benchmark-txn-put', 'txn-ops': 4, 'key-space-size': 3 } }, 'as key-space-size (3), found 4'],
  [{ client: { proxy: true, 'keepalive-time': '10s' } }, 'has no effect behind the proxy'],
  [{ faults: [{ at: '1ms', action: 'egress-delay', target: 'm1', peer: 'm2' }] }, 'has no effect without delay'],
])('an ineffective setting gets a warning: %j', (scenario, words) => {
  expect(parsed(scenario).warnings).toEqual([expect.stringContaining(words)]);
});

test("the forecaster is in the first client's zone by default", () => {
  const zoneOf = (scenario: object) => parsed(scenario).settings.network.monitor?.zone;
  expect(zoneOf(inZones({ client1: 'b' }))).toBe('b');
  expect(zoneOf(inZones({ client1: 'b', monitor: 'c' }))).toBe('c');
  expect(zoneOf({ ...inZones({}), cluster: { topology: 'stacked' } })).toBe('a');
  expect(parsed(inZones({ client1: 'b' })).warnings).toEqual([]);
});

test('naming a zone "constructor" does not change the latency', () => {
  const latencyWith = (name: string) =>
    runScenario(parsed({ network: { zones: { rtt: '2ms', spread: [name, 'z', name] } } })).result.metrics['wait_mean'];
  expect(latencyWith('constructor')).toEqual(latencyWith('plain'));
});

const KUBERNETES = { stop: { after: '1s' }, workload: { kind: 'kubernetes', nodes: 1 } };
const CLOSED_LOOP = { kind: 'mixed', streams: { writes: { operation: 'put', count: 3 } } };
const STACKED = { cluster: { topology: 'stacked' } };

/** A scenario, a setting that it disables, and a value of that setting. */
const DISABLED: [object, string, string][] = [
  [{ cluster: { 'shared-disk': true, members: ['m1', { name: 'm2' }] } }, 'cluster.members[1].disk', 'slow'],
  [{ cluster: { 'shared-cores': 2 } }, 'cluster.cpu.cores', '1'],
  [{ cluster: { 'shared-cores': 2 } }, 'cluster.client-cpu.cores', '1'],
  [{ cluster: { 'shared-cores': 2, members: ['m1', { name: 'm2' }] } }, 'cluster.members[1].cpu.speed', '0.1'],
  [{}, 'cluster.switch', '{ loop: 1ms, packet: 1ms }'],
  [STACKED, 'network.clients', '{ egress: { delay: 50ms } }'],
  [STACKED, 'cluster.client-cpu.speed', '0.1'],
  [{ workload: { kind: 'benchmark-put', total: 5 } }, 'client.request-timeout', '1ms'],
  [{ workload: { kind: 'check-perf' }, stop: { after: '1s' } }, 'client.request-timeout', '1ms'],
  [{}, 'cluster.apiservers', '3'],
  [KUBERNETES, 'workload.custom-resource-updates', '50/s'],
  [{ workload: CLOSED_LOOP }, 'workload.load', '10'],
];

const textOf = (more: object) =>
  JSON.stringify({ name: 'test', workload: { kind: 'sequential', operations: 'put', count: 3 }, ...more });

test.each(DISABLED)('in %j, setting %s gets a warning and does not change the latency', (base, path, value) => {
  const [without, withSetting] = [{}, { [path]: value }].map((set) => parseScenario(textOf(base), { set }));
  expect(without!.warnings).toEqual([]);
  expect(withSetting!.warnings).toEqual([expect.stringContaining(`set['${path}']: has no effect`)]);
  const [one, other] = [without!, withSetting!].map((each) => runScenario(each).result.metrics['wait_mean']);
  expect(one).toEqual(other);
});

function warningsOf(scenario: object, flags: { set?: Record<string, string>; vary?: Record<string, string[]> } = {}) {
  const set = Object.entries(flags.set ?? {}).map(([path, value]) => ({ path, value }));
  const vary = Object.entries(flags.vary ?? {}).map(([path, values]) => ({ path, values }));
  const read = readScenario(textOf(scenario), 'test.yaml', { set, vary });
  if (!read.ok) throw new Error(JSON.stringify(read.errors));
  return read.warnings;
}

describe('a sweep', () => {
  const SWITCH = { switch: { loop: '1ms', packet: '1ms' } };

  test.each([
    [{ cluster: SWITCH }, { 'cluster.shared-cores': ['2', '4'] }, 0],
    [{ cluster: SWITCH }, { 'cluster.members': ['3', '5'] }, 1],
    [
      { ...STACKED, network: { clients: { 'line-rate': '1Mbit' } } },
      { 'cluster.topology': ['stacked', 'external'] },
      0,
    ],
    [{ network: { clients: { 'line-rate': '1Mbit' } } }, { 'cluster.topology': ['stacked', 'external'] }, 0],
    [STACKED, { 'network.clients.egress.delay': ['1ms', '2ms'] }, 1],
    [{}, { 'cluster.apiservers': ['2', '3'] }, 1],
    [{}, { 'cluster.apiservers': ['1', '3'] }, 1],
    [{ workload: CLOSED_LOOP }, { 'workload.load': ['1', '2'] }, 1],
  ])('of %j over %j warns about a setting only if it has no effect in any cell', (scenario, vary, count) => {
    expect(warningsOf(scenario, { vary })).toHaveLength(count);
  });

  test("warns once if an axis makes a host lose its group's delay", () => {
    const vary = { 'network.hosts.m1.egress.loss': ['0%', '1%'] };
    expect(warningsOf({ network: { members: { egress: { delay: '30ms' } } } }, { vary })).toHaveLength(1);
  });
});

const sharing = (own: object) => ({
  workload: {
    kind: 'mixed',
    streams: { large: { operation: 'put', prefix: '/app/', count: 1, 'value-size': '1MB' }, own },
  },
});

test.each<[object, Record<string, string>]>([
  [{ network: { members: { egress: { delay: '30ms', jitter: '1ms' } } } }, { 'network.hosts.m1.egress.loss': '1%' }],
  [{ network: { clients: { egress: { delay: '30ms' } } } }, { 'network.hosts.client1.egress.rate': '1Mbit' }],
  [sharing({ operation: 'put' }), { 'workload.streams.own': '{ operation: put, prefix: /app/ }' }],
  [sharing({ operation: 'get' }), { 'workload.streams.own': '{ operation: get, prefix: /app/ }' }],
  [{}, { 'cluster.switch': '{ loop: 1ms, packet: 1ms }' }],
  [KUBERNETES, { 'workload.custom-resource-updates': '1/s' }],
])('applying the suggested settings clears the warning for %j with %j', (scenario, set) => {
  const [warning, ...others] = warningsOf(scenario, { set });
  expect([warning?.examples?.length, others]).toEqual([expect.any(Number), []]);
  const pasted = warning!.examples!.map((line) => line.replace('--set ', '').split('='));
  expect(warningsOf(scenario, { set: { ...set, ...Object.fromEntries(pasted) } })).toEqual([]);
});

test("a host's own delay replaces its group's without a warning", () => {
  const network = { members: { egress: { delay: '5ms', loss: '0%' } }, hosts: { m1: { egress: { delay: '50ms' } } } };
  expect(warningsOf({ network })).toEqual([]);
});

test.each([
  [{ delay: '5ms', jitter: '1ms' }, { profile: 'lte' }],
  [{ profile: 'lte' }, { delay: '5ms', jitter: '1ms', loss: '0%' }],
  [
    { delay: '5ms', jitter: '1ms', distribution: 'normal' },
    { delay: '5ms', jitter: '0ms' },
  ],
])("there is no warning if a group's %j is fully replaced by a host's %j", (ofGroup, own) => {
  expect(warningsOf({ network: { members: { egress: ofGroup }, hosts: { m1: { egress: own } } } })).toEqual([]);
});

test("overriding a member's fsync latency warns that the member loses the cluster's volume", () => {
  const cluster = { disk: 'gp3', members: [{ name: 'm1', disk: { fsync: '3ms' } }] };
  expect(warningsOf({ cluster })).toMatchObject([{ message: expect.stringContaining('m1 loses its volume') }]);
});

test("a sweep does not warn about a host's dropped delay if an axis sets that delay", () => {
  const network = { members: { egress: { delay: '5ms' } }, hosts: { m1: { egress: { loss: '1%' } } } };
  expect(warningsOf({ network }, { vary: { 'network.hosts.m1.egress.delay': ['5ms', '50ms'] } })).toEqual([]);
});

describe("with shared-disk, a member's own sync-cpu", () => {
  const withDisk = (disk?: object) =>
    parsed({ cluster: { 'shared-disk': true, disk: { fsync: '1ms' }, members: ['m1', { name: 'm2', disk }] } });

  test('gets no warning, since it still slows that member down', () => {
    const slow = withDisk({ fsync: '1ms', 'sync-cpu': '20ms' });
    expect(slow.warnings).toEqual([]);
    expect(runScenario(slow).result.metrics['wait_mean']!.value).toBeGreaterThan(20);
  });

  test('is named as the exception in the warning about its other disk settings', () => {
    expect(withDisk({ fsync: '9ms', 'sync-cpu': '20ms' }).warnings).toEqual([
      expect.stringContaining('has no effect apart from its sync-cpu'),
    ]);
  });
});
