import { range } from 'd3-array';
import { expect, test } from 'vitest';
import { damagesOf } from '../../../src/analysis/judging/experiments/damage.ts';
import { calmVerdict } from '../../../src/explain/verdict/calm.ts';
import { observationsOf } from '../../../src/explain/verdict/observed.ts';
import { Slices } from '../../../src/run/summary/slices.ts';
import { NO_SUMMARY } from '../../../src/run/summary/summary.ts';
import { resolved } from '../../run/scenarios.ts';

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

test.each([
  [3000, 'That leaves out 3,000 of 4,000 requests, which were still open when the run ended.'],
  [100, ''],
])('a verdict without damage mentions %i open requests only if they are a large share', (open, sentence) => {
  const slices = new Slices();
  for (const i of range(1000)) slices.add(i * 1000, 1.5e6, 'succeeded');
  for (const i of range(open)) slices.addOpen(1e6 + i * 1000, 3e6 - i * 1000);
  const metrics = { wait_mean: 1500, throughput: 250 };
  const summary = { ...NO_SUMMARY, endUs: 4e6, slices: slices.finished(), sliceUs: slices.sliceUs, metrics };
  const settings = resolved(
    'name: a\nworkload: { kind: open-loop, operations: put, rate: 1000/s }\nstop: { after: 4s }',
  );
  expect(calmVerdict({ settings, summary })).toMatchObject({ answer: 'A request takes 1.5 s.', reason: sentence });
});
