import { expect, test } from 'vitest';
import {
  counterexampleLines,
  mutantNamed,
  newCounterexample,
  replaySchedule,
} from '../../src/search/counterexample.ts';
import type { AnySchedule } from '../../src/search/levels.ts';
import { Script } from './core/script.ts';
import { storedCases } from './stored-cases.ts';

function linesOf(schedule: AnySchedule, mutant: string): string[] {
  const run = replaySchedule(schedule, { mutant: mutantNamed(mutant) });
  return counterexampleLines(newCounterexample(schedule, { ...run, violation: run.violation! }, { version: 'test' }));
}

test('the counterexample for a leaderless cluster shows which member never campaigned', () => {
  // Only m1 and m3 have the leader's first entry, and m1 stays down.
  const script = new Script({ preVote: true }).step(1, 'campaign').exchange(1, 3);
  expect(linesOf({ ...script.healed, healsWithout: 1 }, 'voter-never-campaigns').slice(-5)).toEqual([
    '  m1: down',
    expect.stringMatching(
      /^ {2}m2: pre-candidate, term 2, last entry 1\/1, voters m1 m2 m3, pre-votes \d{2,}, elections 0$/,
    ),
    '  m3: follower of m1, term 2, last entry 2/2, voters m1 m2 m3, no campaign',
    'diagnosis:',
    "  m3 refuses m2's pre-vote request for term 3: m2's last entry 1/1 is behind 2/2",
  ]);
});

test('a liveness counterexample lists the final states of complete members', { tags: 'slow' }, () => {
  const witnesses = storedCases<{ property: string; mutant: string; schedule: AnySchedule }>('witnesses.jsonl');
  const { schedule, mutant } = witnesses.find(({ property }) => property === 'Every Member Is Back')!;
  const text = linesOf(schedule, mutant).join('\n');
  expect(text).toMatch(/^ {2}m\d: down$/m);
  expect(text).toMatch(/^ {2}m\d: leader, term (\d+), last entry \d+\/\1, voters m1 m2/m);
});

test("a safety counterexample omits the members' final states", () => {
  const { schedule } = new Script({ voters: 5 }).step(1, 'campaign').exchange(1, 2, 3).step(1, 'read').exchange(1, 2);
  const lines = linesOf(schedule, 'read-confirmed-by-one-answer');
  expect(lines[0]).toContain('Read Quorum');
  expect(lines.join()).not.toContain('members at the end');
});

test.each([
  ['voter', 'enters a joint configuration that keeps the voters m1 m2 m3', 'm1 m2 m3'],
  ['learner', 'changes the voters from m1 m2 m3 to m1 m2, in a joint configuration', 'm1 m2'],
] as const)(
  'the trace shows both entering and leaving a joint configuration that makes m3 a %s',
  (becomes, entering, voters) => {
    const script = new Script().step(1, 'campaign').exchange(1, 2, 3).change(1, 'joint', { member: 3, becomes });
    const { trace } = replaySchedule(script.exchange(1, 2, 3).schedule);
    expect(trace.map(({ text }) => text).filter((text) => text.includes('joint configuration'))).toEqual([
      entering,
      `leaves the joint configuration, with the voters ${voters}`,
    ]);
  },
);
