import { expect, test } from 'vitest';
import { parseScenario } from '../../src/library.ts';
import { kindsByPlacement, kindsInRun } from '../../src/scenario/member-kinds.ts';

const TEXT = 'name: kinds\nworkload: { kind: open-loop, operations: put, rate: 1/s }\nstop: { after: 5s }';
const ZONES = { 'cluster.apiservers': '3', 'network.zones': '{ rtt: 2ms, spread: [a, b, c] }' };
const FIVE = { ...ZONES, 'cluster.members': '5' };

test.each<readonly [string, string, Record<string, string>]>([
  ['identical members', 'm1 m2 m3', {}],
  ['symmetric zones', 'm1 m2 m3', ZONES],
  ['three zones and one client', 'm1 | m2 m3', { ...ZONES, 'cluster.apiservers': '1' }],
  [
    'a workload that uses one of three clients',
    'm1 | m2 m3',
    { ...ZONES, workload: '{ kind: sequential, operations: put }' },
  ],
  ['five members in three zones', 'm1 m2 m4 m5 | m3', FIVE],
  ['one delayed member', 'm1 m3 | m2', { 'network.hosts.m2.egress.delay': '5ms' }],
  ['one lossy member', 'm1 m3 | m2', { 'network.hosts.m2.egress.loss': '1%' }],
  ['an API server beside each member', 'm1 m2 m3', { 'cluster.topology': 'stacked', 'cluster.apiservers': '3' }],
  ['an API server beside one member', 'm1 | m2 m3', { 'cluster.topology': 'stacked', 'cluster.apiservers': '1' }],
  ['a fault on the leader', 'm1 m2 m3', { faults: '[{ at: 1s, action: crash, target: leader }]' }],
  ['a fault on m3', 'm1 m2 | m3', { faults: '[{ at: 1s, action: crash, target: m3 }]' }],
  ['a fault on two members', 'm1 | m2 m3', { faults: '[{ at: 1s, action: partition, target: [m2, m3] }]' }],
  ['a fault on a zone', 'm1 m4 | m2 m5 | m3', { ...FIVE, faults: '[{ at: 1s, action: power-off, target: a }]' }],
  ['all endpoints in another order', 'm1 m2 m3', { 'client.endpoints': '[m3, m1, m2]' }],
  ['two of three endpoints', 'm1 m3 | m2', { 'client.endpoints': '[m3, m1]' }],
  ['pick first', 'm1 m2 | m3', { 'client.endpoints': '[m3, m1, m2]', 'client.balancer': 'pick-first' }],
  ['pick first with shuffling', 'm1 m2 m3', { 'client.balancer': '{ name: pick-first, shuffle: true }' }],
  ['a balancer fixed to m2', 'm1 m3 | m2', { 'client.balancer': '{ name: fixed, to: m2 }' }],
])('with %s, the groups of equivalent members are %s', (_, expected, set) => {
  const kinds = kindsInRun(parseScenario(TEXT, { set }).settings);
  expect(kinds.map((kind) => kind.join(' ')).join(' | ')).toBe(expected);
});

test('kindsByPlacement() ignores which member a fault targets', () => {
  const { settings } = parseScenario(TEXT, { set: { ...ZONES, faults: '[{ at: 1s, action: crash, target: m3 }]' } });
  expect(kindsByPlacement(settings)).toEqual([['m1', 'm2', 'm3']]);
});
