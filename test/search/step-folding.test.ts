import { expect, test } from 'vitest';
import { foldStepLines } from '../../src/search/step-folding.ts';

const timed = (texts: readonly string[]) => texts.map((text, i) => `${i + 1} ms ${text}`);

test('repetitions of a step are folded into one line', () => {
  expect(foldStepLines([...timed([...'abbbbb']), 'then the network heals'])).toEqual([
    '1 ms a',
    '2 ms b',
    '3 ms to 6 ms the previous step, 4 more times',
    'then the network heals',
  ]);
});

test('repetitions of a sequence of steps are folded, except for an incomplete last round', () => {
  const rounds = [1, 3, 5].flatMap((ms) => ['a', `b (sent at ${ms} ms)`]);
  expect(foldStepLines(timed([...rounds, 'a']))).toEqual([
    '1 ms a',
    '2 ms b (sent at 1 ms)',
    '3 ms to 6 ms the previous 2 steps, 2 more times',
    '7 ms a',
  ]);
});

test('steps that repeat only once are not folded', () => {
  expect(foldStepLines(timed([...'aabcbc']))).toEqual(timed([...'aabcbc']));
});
