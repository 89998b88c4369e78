/* What the verdict of a full investigation says about a fault that ends or reduces the damage of another. */
// @module-tag long

import { expect, test } from 'vitest';
import { explainRun, parseScenario } from '../../../src/index.ts';

const CLUSTER = `
name: incident
cluster: { members: 3, leader: m1, disk: ssd }
network: { members: { egress: { delay: 1ms } } }
allow-quorum-loss: true
workload: { kind: open-loop, operations: { put: 1, lget: 2 }, rate: 30/s, timeout: 2s }
stop: { after: 25s }
`;

function causeOf(faults: readonly string[], set: Readonly<Record<string, string>> = {}): string {
  const scenario = parseScenario(CLUSTER, {
    set: { ...set, faults: `[${faults.map((each) => `{ ${each} }`).join()}]` },
  });
  return explainRun(scenario, { cache: false }).verdict.cause!;
}

test('the restart that restores the quorum is said to end the outage, and its cost comes second', {
  tags: 'slow',
}, () => {
  const cause = causeOf([
    'at: 3s, action: crash, target: m2',
    'at: 4s, action: crash, target: m3',
    'at: 10s, action: restart, target: m3',
  ]);
  expect(cause).toMatch(
    /m3's restart \(.*\) helps by ending the outage: without it, writes stall for over 21 s instead of [\d.]+ s\. But with it, \w+ successful/,
  );
  expect(cause).not.toContain('not harmless');
});

test('a remedy that is blamed for a few failures gets its credit first', () => {
  const cause = causeOf([
    'at: 3s, action: egress-delay, target: m1, delay: 80ms',
    'at: 8s, action: move-leader, target: m2',
  ]);
  expect(cause).toMatch(
    /transfer to m2 \(at 8 s\) helps: without it, \d+ successful (or open )?requests .* caused the failure/,
  );
});

test('a power loss that makes slow requests fail does not help', { tags: 'slow' }, () => {
  const powerOff = (member: string, length: string): string =>
    `at: 2s, action: power-off, target: ${member}, for: ${length}`;
  const cause = causeOf([powerOff('m1', '3s'), powerOff('m2', '60s'), powerOff('m3', '65s')], {
    workload: '{ kind: open-loop, operations: put, rate: 5/s }',
    network: '{}',
    cluster: '{ members: 3, leader: m1 }',
    'stop.after': '130s',
  });
  expect(cause).toContain("m1's power loss (2 to 5 s) is not harmless");
  expect(cause).not.toContain('helps');
});

test('a crash that causes an outage does not help by forestalling a hang of the same member', () => {
  const cause = causeOf(['at: 3s, action: crash, target: m1', 'at: 8s, action: pause, target: m1']);
  expect(cause).toMatch(/m1's crash .* caused the outage/);
  expect(cause).not.toContain('helps');
});

test('a step that prevents a later outage helps, but is not said to end it', () => {
  const cause = causeOf([
    'at: 3s, action: change-members, target: m3',
    'at: 4s, action: change-members, target: m2',
    ...['m2', 'm3'].map((member) => `at: 10s, action: crash, target: ${member}`),
  ]);
  expect(cause).toMatch(/removal of m2( \(at 4 s\))? helps: without it, writes stall for over 15 s/);
});

test('a lasting change of the latency is put down to the fault that causes it', () => {
  const cause = causeOf([
    'at: 3s, action: egress-delay, target: m3, delay: 30ms',
    'at: 9s, action: crash, target: m1, for: 3s',
  ]);
  expect(cause).toMatch(
    /By the end of the run, m3's egress delay \(from 3 s on\) has permanently raised the mean latency/,
  );
});
