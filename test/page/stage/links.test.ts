import { describe, expect, test } from 'vitest';
import { forgottenVote } from '../../../src/page/lessons/forgotten-vote.ts';
import { replay } from '../../../src/page/simulate.ts';
import { linksOf } from '../../../src/page/stage/links.ts';
import { Scenes } from '../../../src/page/stage/scene.ts';
import { Ways } from '../../../src/page/stage/ways.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';
import { runSchedule } from '../../../src/search/members/run.ts';
import type { FaultStep, Schedule } from '../../../src/search/members/schedule.ts';
import { recorded } from '../recorded.ts';

/** The links that are not up `s` seconds after the start, such as `m1-m3 cut`. */
function brokenAt(run: { readonly recording: Recording }, s: number): readonly string[] {
  const { recording } = run;
  const atUs = recording.startUs + s * 1e6;
  const { members } = new Scenes(recording, new Ways(recording)).at({ atUs, sinceUs: atUs });
  return linksOf(members, 1)
    .filter(({ state }) => state !== 'up')
    .map(
      ({ from, to, state }) =>
        `${from.kind === 'client' ? 'client' : `m${from.number + 1}`}-m${to.number + 1} ${state}`,
    );
}

test('the cluster view marks exactly the links that each fault affects', () => {
  const run = recorded(`
name: links
cluster: { members: 3, leader: m1 }
workload: { kind: idle }
faults:
  - { at: 1s, action: partition, target: m3, for: 500ms }
  - { at: 2s, action: partition, target: m3, from: clients, for: 500ms }
  - { at: 3s, action: partition, target: m3, from: all, for: 500ms }
  - { at: 4s, action: cut-link, target: m3, peer: m2, for: 500ms }
  - { at: 5s, action: pause, target: m2, for: 500ms }
stop: { after: 6s }
`);
  expect([1.2, 1.7, 2.2, 3.2, 4.2, 5.2].map((s) => brokenAt(run, s))).toEqual([
    ['m1-m3 cut', 'm2-m3 cut'],
    [],
    ['client-m3 cut'],
    ['m1-m3 cut', 'm2-m3 cut', 'client-m3 cut'],
    ['m2-m3 cut'],
    ['m1-m2 idle', 'm2-m3 idle', 'client-m2 idle'],
  ]);
});

describe('a partition in a replayed `check` schedule', () => {
  const CUT = ['m1-m3 cut', 'm2-m3 cut'];

  test.each<[string, Partial<FaultStep>, readonly string[], readonly string[]]>([
    ['ends after its duration', { forMs: 300 }, [], []],
    ['ends when everything is healed', { forMs: 0 }, CUT, []],
    ['remains if it is permanent', { forMs: 0, lasting: true }, CUT, CUT],
  ])('%s', (_, how, later, healed) => {
    const step: FaultStep = {
      kind: 'fault',
      atMs: 100,
      action: 'partition',
      target: 'm3',
      forMs: 0,
      options: {},
      ...how,
    };
    const schedule = { schedule: { ...(forgottenVote.schedule.schedule as Schedule), runMs: 1000, steps: [step] } };
    const answer = replay({ counterexample: schedule, version: 'test' });
    if (answer.kind !== 'ran') throw new Error('the schedule does not run');
    const run = { ...answer, recording: answer.recording!, schedule };
    // The recording starts with the members, and the steps start after the first election.
    const offsetSec = runSchedule(schedule.schedule).startUs / 1e6;
    expect([0.2, 0.8, 1].map((s) => brokenAt(run, offsetSec + s))).toEqual([CUT, later, healed]);
  });
});
