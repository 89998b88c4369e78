import { expect, test } from 'vitest';
import { isTrade } from '../../../../src/analysis/judging/experiments/benefit.ts';
import { WHOLE_RUN } from '../../../../src/analysis/judging/experiments/damage.ts';
import { Slices } from '../../../../src/run/summary/slices.ts';
import { NO_SUMMARY, type RunSummary } from '../../../../src/run/summary/summary.ts';

function runWith({ fast, slowOpen }: { readonly fast: number; readonly slowOpen: number }): RunSummary {
  const slices = new Slices();
  for (let i = 0; i < fast; i++) slices.add(1e6, 1000, 'succeeded');
  for (let i = 0; i < slowOpen; i++) slices.addOpen(2e6, 500_000);
  return { ...NO_SUMMARY, endUs: 2.5e6, slices: slices.finished(), sliceUs: slices.sliceUs };
}

test.each([
  [100, true],
  [120, false],
])('a fault that replaces 100 fast and 20 slow open requests with %i fast ones is a trade: %s', (fast, expected) => {
  const runs = { treated: runWith({ fast, slowOpen: 0 }), untreated: runWith({ fast: 100, slowOpen: 20 }) };
  expect(isTrade({ kind: 'slow', limitUs: 100_000, window: WHOLE_RUN }, runs, 0)).toBe(expected);
});
