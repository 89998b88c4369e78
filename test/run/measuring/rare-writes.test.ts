/* Between two rare writes, reads show an outage only if the writers would have had it too. */

import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.js';
import { parseScenario } from '../../../src/scenario/index.js';

function noWritesSec(fault: string, further = '', cluster = 'leader: m1'): number {
  const parsed = parseScenario(
    `name: rare
cluster: { ${cluster}, raft: { election-timeout: 5s } }
workload: { kind: mixed, streams: { w: { operation: put, rate: 0.1/s, to: m1 }, r: { operation: get, rate: 50/s, to: m2 } } }
faults: [{ action: pause, for: 4s, ${fault} }, ${further}]
stop: { after: 60s }`,
    'rare.yaml',
  );
  if (!parsed.ok) throw new Error(parsed.errors[0]!.message);
  return runScenario(parsed.scenario, { replication: 0, version: 'test', document: parsed.document }).result.metrics[
    'no_writes'
  ]!.value;
}

test.each(['23s', '27s'])("a hang of the writers' member at %s counts in full", (at) => {
  expect(noWritesSec(`at: ${at}, target: m1`)).toBeCloseTo(4, 0);
});

test("a hang of the readers' member does not count", () => {
  expect(noWritesSec('at: 27s, target: m2')).toBe(0);
});

test("nor does it after a short hang of the writers' member", () => {
  expect(noWritesSec('at: 27s, target: m2', '{ at: 26s, action: pause, target: m1, for: 100ms }')).toBe(0);
});

test("nor does it around a short hang of the writers' member", () => {
  expect(noWritesSec('at: 27s, target: m2', '{ at: 28s, action: pause, target: m1, for: 100ms }')).toBe(0);
});

test('nor does it beside a leadership transfer', () => {
  expect(noWritesSec('at: 27s, target: m2', '{ at: 28s, action: move-leader, target: m3 }')).toBe(0);
});

test("beside a longer hang of the writers' member, only that hang counts", () => {
  expect(noWritesSec('at: 27s, target: m2', '{ at: 28s, action: pause, target: m1, for: 1s }')).toBeCloseTo(1, 1);
});

test("a lost quorum counts, although it has no election and spares the writers' member", () => {
  expect(noWritesSec('at: 27s, target: m2', '{ at: 28s, action: pause, target: m3, for: 2s }')).toBeCloseTo(2, 1);
});

test('a leader that was replaced long ago makes no later read count', () => {
  const crash = '{ at: 3s, action: crash, target: m3 }';
  const alone = noWritesSec('at: 99s, target: m2', crash, 'members: 5, leader: m3');
  expect(alone).toBeGreaterThan(4);
  expect(noWritesSec('at: 27s, target: m2', crash, 'members: 5, leader: m3')).toBe(alone);
});

test('the quorum is that of the present voters', () => {
  const removal = (at: string, target: string) =>
    `{ at: ${at}, action: change-members, change: remove, target: ${target} }`;
  const shrunk = [removal('6s', 'm5'), removal('12s', 'm4'), '{ at: 28s, action: pause, target: m3, for: 2s }'];
  expect(noWritesSec('at: 27s, target: m2', shrunk.join(), 'members: 5, leader: m1')).toBeCloseTo(2, 1);
  const withoutDead = ['{ at: 2s, action: crash, target: m4 }', removal('8s', 'm4')];
  expect(noWritesSec('at: 27s, target: m2', withoutDead.join(), 'members: 4, leader: m1')).toBe(0);
});
