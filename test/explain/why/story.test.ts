// @module-tag long
import { expect, test } from 'vitest';
import { leaderChange } from '../../../src/explain/why/leader-change.ts';
import { storyOf } from '../../../src/explain/why/story.ts';
import { recorded } from '../../page/recorded.ts';
import { SHIPPED } from '../sentence/shipped.ts';

function told(name: string): readonly string[] {
  return storyOf(recorded(SHIPPED.get(name)!).recording).map(({ text }) => text);
}

test('the story of an election lists each step from the crash to the new leader', () => {
  const story = told('leader-crash');
  const from = story.indexOf('m1, the leader, is killed.');
  expect(story.slice(from, from + 6)).toEqual([
    'm1, the leader, is killed.',
    'm2 has heard nothing from m1 for 1.3 s and asks who would vote for it.',
    'm3 would vote for m2.',
    'A majority would vote for m2, so it asks for votes.',
    'm3 has agreed; its vote is on the way.',
    'm2 leads.',
  ]);
});

test.each([
  ['crash', "m1's crash"],
  ['slow-disk, extra: 3s', "m1's slow disk"],
  ['partition', "m1's partition from its peers"],
])('a change of leader states the silence before it, and the faults in force: %s', (action, noun) => {
  const faults = `[{at: 3s, action: ${action}, target: leader, for: 4s}]`;
  const { recording } = recorded(SHIPPED.get('balancers')!, { faults });
  const elected = recording.moments.find(({ kind, atUs }) => kind === 'became-leader' && atUs > recording.startUs)!;
  const change = leaderChange(recording, storyOf(recording), elected.atUs)!;
  expect(change.title).toMatch(/^m2 was elected after it heard nothing from m1 for 1\.\d s\.$/);
  expect(change.reason).toContain(`Faults in force meanwhile: ${noun}.`);
  expect(change.events.at(-1)!.text).toMatch(/^m2 leads/);
});

test.each([
  ['{ at: 3s, action: change-members, change: remove, target: leader }', 'the removal of m1'],
  [
    `{ at: 1s, action: change-members, change: remove, target: m3 },
     { at: 2s, action: change-members, change: add, target: m3 },
     { at: 9s, action: crash, target: m1 }`,
    "m1's crash",
  ],
])('a change of leader lists the removal of the old leader, but no earlier one: %s', (faults, listed) => {
  const { recording } = recorded(`name: removed
cluster: { members: 5, leader: m1 }
workload: { kind: open-loop, operations: put, rate: 1/s }
stop: { after: 15s }
faults: [${faults}]`);
  const elected = recording.moments.findLast(({ kind }) => kind === 'became-leader')!;
  expect(leaderChange(recording, storyOf(recording), elected.atUs)!.reason).toContain(`meanwhile: ${listed}.`);
});

test("a change of leader leaves out the winner's campaigns during an earlier partition", () => {
  const { recording } = recorded(`name: rejoined
cluster: { leader: m1 }
workload: { kind: open-loop, operations: put, rate: 1/s }
stop: { after: 15s }
faults:
  - { at: 1s, action: partition, target: m2, for: 3s }
  - { at: 5s, action: partition, target: m3, for: 3s }
  - { at: 10s, action: crash, target: m1 }`);
  const elected = recording.moments.findLast(({ kind }) => kind === 'became-leader')!;
  expect(leaderChange(recording, storyOf(recording), elected.atUs)!.reason).toMatch(
    /^The election then took [\d.]+ ms\. Faults in force meanwhile: m1's crash\.$/,
  );
});
