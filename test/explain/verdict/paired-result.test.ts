import { expect, test } from 'vitest';
import { intervalText, meanTexts, needsMoreRuns, pairedResultOf } from '../../../src/explain/verdict/paired-result.ts';

const reference = [100, 110, 90, 105, 95];

function resultOf(differences: readonly number[]) {
  const values = reference.map((value, i) => value + differences[i]!);
  return pairedResultOf({ values, reference }, { metric: 'total', unit: 'time' });
}

test.each([
  { what: 'equal pairs', differences: [0, 0, 0, 0, 0], isOpen: false },
  { what: 'a narrow interval around 0', differences: [1, -1, 0.5, -0.5, 0], isOpen: false },
  { what: 'a significant difference of 1 %', differences: [1, 1.1, 0.9, 1, 1], isOpen: false },
  { what: 'a wide interval around 0', differences: [20, -20, 10, -10, 0], isOpen: true },
  { what: 'five wins that are not significant', differences: [-1, -2, -1, -60, -36], isOpen: true },
])('whether more runs are needed after $what is $isOpen', ({ differences, isOpen }) => {
  expect(needsMoreRuns(resultOf(differences))).toBe(isOpen);
});

test('the result is the mean difference with its t interval, however untypical the first pair is', () => {
  // The standard deviation is 9.08, and t(0.975, 4) is 2.776.
  expect(intervalText(resultOf([-4, -25, -24, -25, -22]))).toBe('-20 ± 11 s, 5 pairs');
  expect(intervalText(resultOf([1, -1, 2, -2, 0]))).toMatch(/no significant difference$/);
});

test('the means get as many digits as it takes to tell them apart', () => {
  expect(meanTexts(resultOf([-20, -20, -20, -20, -20]))).toEqual(['80 s', '100 s']);
  expect(meanTexts(resultOf([0.02, 0.02, 0.02, 0.02, 0.02]))).toEqual(['100.02 s', '100 s']);
});
