import { expect, test } from 'vitest';
import { StepDownRule } from '../../src/checking/step-down.ts';
import { type MemberId, NONE } from '../../src/model/raft/types.ts';

const ELECTION_TICKS = 5;
const LEADER = { state: 'StateLeader', term: 2, leadTransferee: NONE } as const;
const VOTERS = { voters: ['m1', 'm2', 'm3'], votersOutgoing: [] };

/** The first tick at which the leader m1 is reported, if `between` happens before each tick. */
function firstViolation(between: (rule: StepDownRule, tick: number) => void, voters = VOTERS as never) {
  const rule = new StepDownRule(ELECTION_TICKS);
  rule.configured('m1', voters);
  rule.update('m1', LEADER);
  for (let tick = 1; tick <= 50; tick++) {
    between(rule, tick);
    const text = rule.ticked('m1', LEADER);
    if (text !== undefined) return { tick, text };
  }
  return undefined;
}

const answer = (rule: StepDownRule, from: string, term = 2) => rule.received('m1', { from, term });

test('a leader need not step down while a majority responds', () => {
  expect(firstViolation((rule, tick) => tick % 9 === 0 && answer(rule, 'm3'))).toBeUndefined();
});

test('a leader must step down two election timeouts after it last heard from a majority', () => {
  expect(firstViolation(() => {})?.tick).toBe(10);
  expect(firstViolation((rule, tick) => tick <= 8 && answer(rule, 'm2'))?.tick).toBe(17);
});

test('messages from a learner or from another term do not extend the step-down deadline', () => {
  expect(firstViolation((rule) => answer(rule, 'm4'))).toEqual({
    tick: 10,
    text: 'm1 still leads term 2, though only m4 answered it in two election timeouts (10 ticks); the voters are m1 m2 m3',
  });
  expect(firstViolation((rule) => answer(rule, 'm2', 1))?.tick).toBe(10);
});

test('a leader must step down unless a majority of each half of a joint configuration responds', () => {
  const joint = { voters: ['m1', 'm2', 'm3'], votersOutgoing: ['m1', 'm4', 'm5'] };
  expect(firstViolation((rule) => answer(rule, 'm2'), joint as never)?.tick).toBe(10);
  expect(firstViolation((rule) => ['m2', 'm4'].map((from) => answer(rule, from)), joint as never)).toBeUndefined();
});

test('a leadership transfer or a membership change resets the step-down deadline', () => {
  const transferring = { ...LEADER, leadTransferee: 2 as MemberId };
  expect(firstViolation((rule, tick) => tick === 8 && rule.update('m1', transferring))?.tick).toBe(17);
  expect(firstViolation((rule, tick) => tick === 8 && rule.configured('m1', VOTERS))?.tick).toBe(17);
});
