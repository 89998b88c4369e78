/* Jitter and loss between zones, checked against arithmetic. */

import { expect, test } from 'vitest';
import { Simulator } from '../../src/engine/index.ts';
import { Network } from '../../src/model/network/index.ts';
import { LOST } from '../../src/model/network/netem.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { invoke } from '../cli/invoke.ts';

const parsed = (zones: string, more = '') =>
  parseScenario(
    `name: a\nnetwork: { base-latency: 0us, zones: { rtt: 20ms, spread: [a, b, c], ${zones} }, ${more} }\nworkload: { kind: sequential, operations: put, count: 1 }`,
    'a.yaml',
  );

/** The one-way delays of packets in ms, and the share that is lost. */
function packets(from: string, to: string, zones: string, more = '') {
  const result = parsed(zones, more);
  if (!result.ok) throw new Error(result.errors[0]!.message);
  const network = new Network(new Simulator('1'), result.scenario.network.config);
  for (const host of result.scenario.network.hosts) network.addHost(host);
  const path = network.path(from, to, 'request');
  const all = Array.from({ length: 20_000 }, () => path.packet(0, 100));
  const ms = all.filter((us) => us !== LOST).map((us) => us / 1000);
  const mean = ms.reduce((a, b) => a + b) / ms.length;
  return { min: Math.min(...ms), mean, max: Math.max(...ms), lost: 1 - ms.length / all.length };
}
const about = (min: number, mean: number, max: number, lost: number) => ({
  min: expect.closeTo(min, 0),
  mean: expect.closeTo(mean, 0.7),
  max: expect.closeTo(max, 0),
  lost: expect.closeTo(lost, 1.7),
});

test('one value holds between any two zones, and keeps the mean', () => {
  expect(packets('m1', 'm2', 'jitter: 4ms, loss: 10%')).toEqual(about(6, 10, 14, 0.1));
  expect(packets('client1', 'm1', 'jitter: 4ms, loss: 10%')).toEqual(about(0, 0, 0, 0));
});

test('a pair holds in both directions, and for no other pair', () => {
  const zones = 'jitter: { a: { b: 4ms } }, loss: { c: { a: 10% } }';
  expect(packets('m2', 'm1', zones)).toEqual(about(6, 10, 14, 0));
  expect(packets('m1', 'm3', zones)).toEqual(about(10, 10, 10, 0.1));
  expect(packets('m2', 'm3', zones)).toEqual(about(10, 10, 10, 0));
});

test('a link between two hosts comes on top', () => {
  const link = 'links: [{ from: m1, to: m2, delay: 5ms, loss: 50% }]';
  expect(packets('m1', 'm2', 'jitter: 4ms, loss: 10%', link)).toEqual(about(11, 15, 19, 0.55));
});

test.each([
  ['jitter: 11ms', 'at most 10ms, which is half of the RTT'],
  ['loss: { a: { d: 1% } }', '"d"'],
  ['jitter: { a: { b: 1ms }, b: { a: 2ms } }', 'one jitter between a and b'],
])('%s is refused', (zones, message) => {
  expect(parsed(zones)).toMatchObject({ errors: [{ message: expect.stringContaining(message) }] });
});

test('they can be swept', async () => {
  const { stdout } = await invoke(
    ...['sweep', 'decisions/witness', '--set', 'workload={kind: sequential, operations: put, count: 300}'],
    ...['--vary', 'zones.loss=0%,5%', '--metrics', 'put_latency_max', '--format', 'json'],
  );
  const [clean, lossy] = JSON.parse(stdout);
  // TCP waits at least 200 ms before it sends a lone packet again.
  expect([clean.mean < 200, lossy.mean > 200]).toEqual([true, true]);
});
