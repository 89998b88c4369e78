import { expect, test } from 'vitest';
import { readScenario } from '../../../src/explain/read-scenario.ts';
import { captionOf, differingWords } from '../../../src/explain/sentence/comparison.ts';

function settingsWith(path: string, value: string) {
  const text = 'name: sides\nworkload: { kind: open-loop, operations: put, rate: 5/s, count: 400 }';
  const parsed = readScenario(text, { set: [{ path, value }] });
  if (!parsed.ok) throw new Error(parsed.errors[0]!.message);
  return parsed.scenario;
}

test.each([
  ['client.balancer', 'pick-leader', 'pick leader', 'pick leader'],
  ['workload.rate', '50/s', '50 per second', ''],
  ['faults', '[{ at: 12s, action: crash, target: leader, for: 10s }]', 'after 12 s the leader crashes for 10 s', ''],
])('a side with another %s has a caption that makes sense alone', (path, value, caption, phrase) => {
  const sides = [settingsWith(path, value), settingsWith('seed', '1')] as const;
  expect([captionOf(...sides).replaceAll('\u00a0', ' '), differingWords(...sides)]).toEqual([caption, phrase]);
});
