import { expect, test } from 'vitest';
import { pairedResultOf } from '../../../src/explain/verdict/paired-result.js';

const reference = [100, 110, 90, 105, 95];

function resultOf(differences: readonly number[]) {
  const values = reference.map((value, i) => value + differences[i]!);
  return pairedResultOf({ values, reference }, { metric: 'total', unit: 'time' });
}

test.each([
  { what: 'equal pairs', differences: [0, 0, 0, 0, 0], conclusion: 'same' },
  { what: 'a narrow interval around 0', differences: [1, -1, 0.5, -0.5, 0], conclusion: 'same' },
  { what: 'a significant difference of 1 %', differences: [1, 1.1, 0.9, 1, 1], conclusion: 'same' },
  { what: 'a wide interval around 0', differences: [20, -20, 10, -10, 0], conclusion: 'undecided' },
  { what: 'five wins that are not significant', differences: [-1, -2, -1, -60, -36], conclusion: 'undecided' },
  { what: 'a significant difference of 20 %', differences: [-20, -21, -19, -22, -18], conclusion: 'different' },
])('the conclusion from $what is "$conclusion"', ({ differences, conclusion }) => {
  expect(resultOf(differences).conclusion).toBe(conclusion);
});

test('the first pair stands for all pairs only if it shows their difference', () => {
  expect(resultOf([-20, -21, -19, -22, -18]).isFirstTypical).toBe(true);
  expect(resultOf([-1, -21, -19, -22, -18])).toMatchObject({ conclusion: 'different', isFirstTypical: false });
  expect(resultOf([-30, -31, -29, -32, 1])).toMatchObject({ conclusion: 'different', isFirstTypical: false });
});
