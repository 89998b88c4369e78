import { expect, test } from 'vitest';
import { experimentProgress } from '../../src/cli/experiment-progress.ts';

/** What is shown in the bar, and what is printed, during five experiments of 7 million events each. */
function progressOf(options: { budget: number; isTerminal: boolean }) {
  const inBar: string[] = [];
  const printed: string[] = [];
  const bar = { showLatest: (text: string) => inBar.push(text), printStderr: (text: string) => printed.push(text) };
  const onRun = experimentProgress(bar, options);
  for (let i = 0; i < 5; i++) onRun(7e6);
  return { inBar, printed };
}

test('a terminal shows the share of the budget after every experiment', () => {
  const { inBar, printed } = progressOf({ budget: 70e6, isTerminal: true });
  expect(inBar).toHaveLength(5);
  expect(inBar[0]).toBe('1 experiment done, 10 % of their budget used');
  expect(printed).toEqual([]);
});

test('a log gets a line only now and then', () => {
  expect(progressOf({ budget: 70e6, isTerminal: false }).printed).toEqual([
    '3 experiments done, 30 % of their budget used',
    '5 experiments done, 50 % of their budget used',
  ]);
});

test('experiments without a budget are only counted', () => {
  expect(progressOf({ budget: Number.POSITIVE_INFINITY, isTerminal: false }).printed[0]).toBe('3 experiments done');
});
