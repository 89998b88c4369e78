/* A zone that loses power is named as a zone, and not after one of its members. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder } from '../../cli/invoke.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';

const ZONES = 'network: { zones: { rtt: 2ms, spread: [a, b, c] } }';

const scenario = (faults: readonly string[], network = ZONES): string => `
name: zones
cluster: { members: 5, leader: m1 }
${network}
workload: { kind: open-loop, operations: put, rate: 10/s, timeout: 1s }
faults: [${faults.map((fault) => `{ action: power-off, for: 2s, ${fault} }`).join()}]
stop: { after: 6s }
`;

test('the verdict, the timeline and the figure name the zone that loses power', async () => {
  const out = emptyFolder();
  const { text } = await invokeOn('run', scenario(['at: 1s, target: a']), '--out', out, '--jobs', '1');
  expect(text).toContain('The power loss in zone a (1 to 3 s) caused');
  expect(text).toMatch(/ power-off zone a \(m1\) .* power-off zone a \(m4\) .* end of power-off zone a \(m1\)/);
  expect(readFileSync(join(out, 'run.svg'), 'utf8')).toContain('>power-off zone a<');
});

test.each([
  ['the power loss in zone a (1 to 3 s)', ['at: 1s, target: leader, zone: true'], ZONES],
  ['the power loss in zone b (due at 60 s)', ['at: 60s, target: b'], ZONES],
  ['the power loss in zone a, zone b and zone c', ['a', 'b', 'c'].map((zone) => `at: 1s, target: ${zone}`), ZONES],
  ["the power loss in m1's zone (1 to 3 s)", ['at: 1s, target: m1, zone: true'], ''],
  ["m1's power loss (1 to 3 s)", ['at: 1s, target: m1'], ZONES],
])('a verdict can speak of %s', { tags: 'long' }, async (name, faults, network) => {
  const { text } = await invokeOn('run', scenario(faults, network), '--jobs', '1');
  expect(text.toLowerCase()).toContain(name);
});
