/* Partitions of several members or a zone. Round robin sends a fifth of each client's requests to each of five members. */

import { expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../../src/library.ts';

const ZONES = { m1: 'a', m2: 'a', m3: 'a', m4: 'b', m5: 'b' };

function scenarioWith(fault: object, { operations = 'put', clientZone = 'a', leader = 'm1', zones = ZONES } = {}) {
  const scenario = {
    name: 'two-sites',
    cluster: { members: 5, leader },
    network: { zones: { rtt: '10ms', of: { ...zones, client1: clientZone } } },
    workload: { kind: 'open-loop', operations, rate: '10/s', count: 50, timeout: '200ms' },
    faults: [{ at: '0s', action: 'partition', ...fault }],
  };
  return parseScenario(JSON.stringify(scenario));
}

test.each([
  [{ target: 'b' }, 'put', 'a', 2],
  [{ target: 'a' }, 'put', 'a', 2],
  [{ target: 'm4', zone: true }, 'sget', 'a', 2],
  // The client is on the side without a quorum, where only stale reads work.
  [{ target: 'b' }, 'put', 'b', 5],
  [{ target: 'b' }, 'sget', 'b', 3],
  [{ target: 'leader', zone: true }, 'sget', 'b', 3],
  [{ target: 'b', from: 'peers' }, 'sget', 'a', 0],
  [{ target: 'b', from: 'clients' }, 'put', 'a', 2],
  [{ target: ['m4', 'm5'] }, 'put', 'b', 2],
  [{ target: ['m4', 'm5'] }, 'sget', 'a', 0],
  [{ target: ['m4', 'm5'], from: 'all' }, 'sget', 'b', 2],
  // These three still reach each other, so they commit.
  [{ target: ['follower', 'leader', 'm2'] }, 'put', 'a', 2],
])('with the partition %j, a %s from zone %s fails at %i members', (fault, operations, clientZone, members) => {
  const { metrics } = runScenario(scenarioWith(fault, { operations, clientZone })).result;
  expect([metrics['errors']!.value, metrics['leader_changes']!.value]).toEqual([10 * members, 0]);
});

test.each(['a', 'b'])('a split at zone %s cuts off the minority, and the majority elects a leader', (target) => {
  const { metrics, timeline } = runScenario(scenarioWith({ target }, { leader: 'm4' })).result;
  expect(timeline.map(({ text }) => text).filter((text) => text.startsWith('partition'))).toEqual([
    'partition m4 from m1, m2, m3, client1',
    'partition m5 from m1, m2, m3, client1',
  ]);
  expect(metrics['leader_changes']!.value).toBe(1);
});

test('partitioning a zone that contains all members cuts off the clients outside it', () => {
  const zones = { ...ZONES, m4: 'a', m5: 'a' };
  expect(runScenario(scenarioWith({ target: 'a' }, { zones, clientZone: 'b' })).result.metrics['errors']!.value).toBe(
    50,
  );
  expect(() => scenarioWith({ target: 'a' }, { zones })).toThrow('found nobody');
});

test.each([
  [{ target: ['m4', 'm6'] }, 'target[1]: no member'],
  [{ target: ['m4', 'm4'] }, 'a second time'],
  [{ target: ['m1', 'b'] }, 'either zones or members'],
  [{ target: Object.keys(ZONES) }, 'found nobody'],
  [{ action: 'crash', target: ['m4', 'm5'] }, 'one fault for each member'],
  [{ action: 'crash', target: 'b' }, 'no member "b"'],
])('the invalid fault target in %j is rejected', (fault, message) => {
  expect(() => scenarioWith(fault)).toThrow(message);
});

test('a permanent split into equal halves is rejected because it leaves no quorum', () => {
  const text = `{ name: halves, cluster: { members: 4 }, workload: { kind: sequential, operations: put, count: 5 },
    faults: [{ at: 1s, action: partition, target: [m1, m2] }] }`;
  expect(() => parseScenario(text)).toThrow('unreachable quorum');
});
