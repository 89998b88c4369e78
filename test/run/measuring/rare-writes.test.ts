/* Between two rare writes, reads show an outage only if the writers would have had it too. */

import { expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.js';
import { parseScenario } from '../../../src/scenario/index.js';

function noWritesSec(fault: string, further = ''): number {
  const parsed = parseScenario(
    `name: rare
cluster: { leader: m1, raft: { election-timeout: 5s } }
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
