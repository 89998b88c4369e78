/* An outage between two rare writes counts if the writers would have had it, and only then. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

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

/** Runs three members, led by m1, for 30 s with the assertion `no_writes < limit`. */
function gate(limit: string, sections: object) {
  const file = join(emptyFolder(), 'gate.yaml');
  const base = { name: 'gate', cluster: { leader: 'm1' }, 'allow-quorum-loss': true, stop: { after: '30s' } };
  writeFileSync(file, JSON.stringify({ ...base, ...sections, expect: [`no_writes < ${limit}`] }));
  return invoke('run', file, '--jobs', '1');
}

const puts = (rate: string) => ({ kind: 'open-loop', operations: 'put', rate, arrivals: 'even' });
const on = (targets: readonly string[], fault: object) => targets.map((target) => ({ at: '12s', target, ...fault }));
const slowDisks = (targets: readonly string[], extra: string) => ({
  workload: puts('0.1/s'),
  faults: on(targets, { action: 'slow-disk', extra, for: '2s' }),
});

test.each([
  ['the leader', ['m1']],
  ['both followers', ['m2', 'm3']],
])('a stalled disk of %s between two writes leaves the assertion unchecked', async (_, targets) => {
  const { exitCode, stdout, stderr } = await gate('2s', slowDisks(targets, '3s'));
  expect(stdout + stderr).toMatch(/not checked, since too few\s+writes/);
  expect(exitCode).toBe(1);
});

test.each([
  ['the limit exceeds all the time that the stall could have cost', '6s', slowDisks(['m1'], '3s')],
  ['the disks are merely slow', '500ms', slowDisks(['m1', 'm2', 'm3'], '50ms')],
  ['the quorum and the writers can do without the stalled disk', '500ms', slowDisks(['m3'], '3s')],
])('the assertion passes if %s', async (_, limit, sections) => {
  expect((await gate(limit, { ...sections, client: { balancer: 'pick-leader' } })).exitCode).toBe(0);
});

test('the last timeouts at a follower that is cut off are no outage', async () => {
  const workload = { ...puts('40/s'), count: 600, timeout: '5s' };
  expect((await gate('200ms', { workload, faults: on(['m2'], { action: 'partition', from: 'all' }) })).exitCode).toBe(
    0,
  );
});

test('writes that are lost at every member are an outage, although the cluster has a quorum', async () => {
  const faults = on(['m1', 'm2', 'm3'], { action: 'partition', from: 'clients', for: '6s' });
  const { stdout, exitCode } = await gate('3s', { workload: { ...puts('1/s'), timeout: '1s' }, faults });
  expect(stdout).toMatch(/No write succeeded for [5-9]/);
  expect(exitCode).toBe(1);
});

test('a verdict gives no_writes too, if that includes stalls that are too brief to be listed', async () => {
  const faults = ['250ms', '700ms'].map((length, i) => ({
    at: `${5 + 5 * i}s`,
    action: 'pause',
    target: 'm1',
    for: length,
  }));
  const { stdout } = await gate('5s', { workload: puts('50/s'), faults });
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /No write succeeded for 70\d ms\..* With one brief stall, the time without writes adds up to 95\d ms\./,
  );
});

test('the wait for the first responses of a distant cluster is no outage', async () => {
  const cluster = { leader: 'm1', raft: { 'election-timeout': '10s' } };
  const network = { members: { egress: { delay: '500ms' } } };
  expect((await gate('200ms', { cluster, network, workload: puts('20/s') })).exitCode).toBe(0);
});

test('an update stream has an outage while its reads hang, although it sends no write', { tags: 'long' }, async () => {
  const { stdout, exitCode } = await gate('3s', {
    client: { balancer: 'pick-leader' },
    workload: { kind: 'mixed', streams: { objects: { operation: 'update', rate: '20/s' } } },
    faults: [{ at: '4s', action: 'power-off', target: 'm1', for: '10s' }],
  });
  expect(stdout).toMatch(/No write succeeded for [56]/);
  expect(exitCode).toBe(1);
});

test.for(['put', 'update', 'lease'])(
  "rare operations of the kind %s leave the assertion unchecked if the writers' member hangs between two of them",
  { tags: 'long' },
  async (operation) => {
    const { stdout, stderr } = await gate('3s', {
      client: { balancer: 'pick-leader' },
      workload: { kind: 'mixed', streams: { w: { operation, rate: '0.06/s', arrivals: 'even' } } },
      faults: [{ at: '19s', action: 'power-off', target: 'm1' }],
      stop: { after: '40s' },
    });
    expect(stdout + stderr).toMatch(/not checked, since too few\s+writes/);
  },
);
