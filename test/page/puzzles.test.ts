// @module-tag long
import { expect, test } from 'vitest';
import { PUZZLES } from '../../src/page/puzzles/index.ts';
import { type Choice, firstChoice, type Grade, gradeOf, type Puzzle } from '../../src/page/puzzles/puzzle.ts';
import { recorded } from './recorded.ts';

const [stopWrites, lostZone, fastApi] = PUZZLES as [Puzzle, Puzzle, Puzzle];

function graded(puzzle: Puzzle, choice: Choice): Grade {
  const findings = puzzle.cases(choice).map(({ scenario }) => puzzle.judge(recorded(scenario)));
  for (const { text, fromUs, toUs } of findings)
    expect([text, toUs > fromUs]).toEqual([expect.not.stringMatching(/NaN|undefined/), true]);
  return gradeOf(puzzle, choice, findings);
}

test.each<[string, Grade]>([
  ['', 'failed'],
  ['m1', 'failed'],
  ['m1 m2', 'failed'],
  ['m5 m6', 'failed'],
  ['m1 m2 m3', 'solved'],
  ['m4 m5 m6', 'solved'],
  ['m1 m2 m3 m4 m5 m6', 'wasteful'],
])('in the stop-writes puzzle, killing "%s" is graded as %s', (killed, grade) => {
  expect(graded(stopWrites, { killed: killed.split(' ').filter(Boolean) })).toBe(grade);
});

test.each<[string, Grade]>([
  ['000', 'failed'],
  ['001', 'failed'],
  ['020', 'failed'],
  ['101', 'failed'],
  ['211', 'failed'],
  ['111', 'solved'],
  ['221', 'wasteful'],
])('in the lost-zone puzzle, the member counts %s are graded as %s', ([a, b, c], grade) => {
  expect(graded(lostZone, { a: [a!], b: [b!], c: [c!] })).toBe(grade);
});

test('the fast API puzzle requires both a healthy leader and pick leader', () => {
  const gradeWith = (leader: string, balancer: string): Grade =>
    graded(fastApi, { ...firstChoice(fastApi), leader: [leader], balancer: [balancer] });
  expect(gradeWith('m3', 'pick-leader')).toBe('solved');
  expect(gradeWith('m2', 'pick-leader')).toBe('failed');
  expect(gradeWith('m3', 'writes-to-leader')).toBe('failed');
});
