import { expect, it } from 'vitest';
import { runScenario } from '../../src/run/run.ts';
import { resolved } from './scenarios.ts';

it("replacing a cluster's only member is refused, and causes no request errors", () => {
  const scenario = resolved(`
name: a
cluster: { members: 1 }
workload: { kind: open-loop, operations: put, rate: 10/s }
faults: [{ at: 1s, action: replace-member, target: m1 }]
stop: { after: 3s }
`);
  const { metrics, timeline, members } = runScenario(scenario, { replication: 0, document: {}, version: '' }).result;
  expect(timeline.map(({ text }) => text).join('\n')).toMatch(
    /replace-member m1 is refused: .*not enough started members/,
  );
  expect(members.map(({ role }) => role)).toEqual(['leader']);
  expect(metrics['errors']?.value).toBe(0);
});
