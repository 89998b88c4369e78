import { expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../src/library.js';

const parsed = (more: object) =>
  parseScenario(
    JSON.stringify({ name: 'test', workload: { kind: 'sequential', operations: 'put', count: 3 }, ...more }),
  );
const inZones = (of: object) => ({ network: { zones: { rtt: '10ms', of: { m1: 'a', m2: 'b', m3: 'c', ...of } } } });

test.each([
  [inZones({}), 'client1 has no zone'],
  [{ client: { balancer: 'follow-leader' }, workload: { kind: 'benchmark-put' } }, 'client.balancer: has no effect'],
  [{ client: { proxy: true }, workload: { kind: 'benchmark-range' } }, 'client.proxy: has no effect'],
  [{ client: { proxy: true, 'keepalive-time': '10s' } }, 'has no effect behind the proxy'],
])('%j gets a warning', (scenario, words) => {
  expect(parsed(scenario).warnings).toEqual([expect.stringContaining(words)]);
});

test("the forecaster is in the first client's zone, unless it is placed", () => {
  const zoneOf = (scenario: object) => parsed(scenario).settings.network.monitor?.zone;
  expect(zoneOf(inZones({ client1: 'b' }))).toBe('b');
  expect(zoneOf(inZones({ client1: 'b', monitor: 'c' }))).toBe('c');
  expect(zoneOf({ ...inZones({}), cluster: { topology: 'stacked' } })).toBe('a');
  expect(parsed(inZones({ client1: 'b' })).warnings).toEqual([]);
});

test("a zone's name changes nothing", () => {
  const latencyWith = (name: string) =>
    runScenario(parsed({ network: { zones: { rtt: '2ms', spread: [name, 'z', name] } } })).result.metrics['wait_mean'];
  expect(latencyWith('constructor')).toEqual(latencyWith('plain'));
});
