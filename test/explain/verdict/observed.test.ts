import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { damagesOf } from '../../../src/analysis/judging/experiments/damage.ts';
import { observationsOf } from '../../../src/explain/verdict/observed.ts';
import { Slices } from '../../../src/run/summary/slices.ts';
import { NO_SUMMARY } from '../../../src/run/summary/summary.ts';

test('the wait of the oldest open request does not depend on the width of the slices', () => {
  const endUs = 3600e6;
  const slices = new Slices();
  for (const sentUs of range(0, endUs - 1e6, 100_000)) slices.add(sentUs, 1000, 'succeeded');
  for (let i = 0; i < 20; i++) slices.addOpen(endUs - 150_000, 150_000);
  const run = { ...NO_SUMMARY, endUs, slices: slices.finished(), sliceUs: slices.sliceUs };
  const slow = damagesOf(run).filter(({ kind }) => kind === 'slow');
  expect(observationsOf(run, slow)[0]!.reason).toContain(
    'twenty were still open, and the oldest had waited for 150 ms',
  );
});
