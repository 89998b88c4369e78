import { expect, test } from 'vitest';
import { type Assertion, readAssertion } from '../../../src/analysis/judging/assertions.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { sweepReport } from '../../../src/explain/sweep/sweep-report.ts';
import { colors } from '../../../src/report/table.ts';
import { printedSweep } from '../../../src/tools/sweep/printed.ts';
import { sweepSummary } from '../../../src/tools/sweep/summary.ts';
import { BALANCER, DELAY, DISK, madeUpSweep } from './made-up-sweep.ts';

const CLIENTS = 'workload.clients';

/** @param factorIn pick leader's latency as a multiple of round robin's, given the values of the other axes */
function sweepOf(axes: Record<string, readonly string[]>, factorIn: (values: readonly number[]) => number, errors = 0) {
  const swept = madeUpSweep({ [BALANCER]: ['round-robin', 'pick-leader'], ...axes }, ([balancer, ...values], i) => {
    const isPickLeader = balancer === 'pick-leader';
    const factor = isPickLeader ? factorIn(values.map(Number.parseFloat)) : 1;
    return { wait_mean: 500 * factor * (0.99 + i / 100), errors: isPickLeader ? errors + (errors && i) : 0 };
  });
  return { ...swept, metric: 'wait_mean' };
}

const DELAYS = { [DELAY]: ['30ms', '1ms', '20ms', '10ms'] };

test.each([
  ['neighbours', { 1: 1.5, 10: 0.8, 20: 0.7, 30: 0.6 }, 'between 1 ms and 10 ms one-way delay.'],
  ['a tie in between', { 1: 1.5, 10: 1, 20: 0.7, 30: 0.6 }, 'between 1 ms and 20 ms one-way delay.'],
  [
    'two changes',
    { 1: 0.8, 10: 1.5, 20: 0.7, 30: 0.6 },
    'between 1 ms and 10 ms one-way delay, and between 10 ms and 20 ms one-way delay.',
  ],
  ['one winner', { 1: 1, 10: 0.8, 20: 0.7, 30: 0.6 }, undefined],
])('the headline says between which values the winner changes: %s', (_, factors: Record<number, number>, range) => {
  const { reason } = sweepAnswer(sweepOf(DELAYS, ([delay]) => factors[delay!]!));
  expect(reason.split('; the winner changes ')[1]).toBe(range);
});

test('with a second axis, the headline says at which of its values the winner changes', () => {
  const axes = { [DELAY]: ['1ms', '10ms'], [CLIENTS]: ['1', '10', '100'] };
  const swept = sweepOf(axes, ([delay, clients]) => (clients! < 100 ? 0.7 : 1 + delay! / 5));
  expect(sweepAnswer(swept).reason).toMatch(
    /; at 10 ms one-way delay, the winner changes between clients = 10 and 100\.$/,
  );
});

test('if a third value is the best everywhere, the headline names the two values whose winner changes', () => {
  const swept = madeUpSweep({ [DISK]: ['ssd', 'gp3', 'nvme'], [DELAY]: ['1ms', '10ms'] }, ([disk, delay], i) => {
    const factor = { ssd: 1, gp3: delay === '1ms' ? 1.5 : 0.7, nvme: 0.2 }[disk!]!;
    return { wait_mean: 500 * factor * (0.99 + i / 100) };
  });
  expect(sweepAnswer(swept).reason).toContain('; for disk = gp3 versus ssd, the winner changes between 1 ms and 10 ms');
});

test.each([[[]], [['wait_mean < 5s']]])(
  'with the assertions %j, every headline has two sentences, and says that the faster design fails more requests',
  (texts) => {
    const assertions = texts.map((text) => readAssertion(text, { failures: [] }) as Assertion);
    const swept = { ...sweepOf(DELAYS, ([delay]) => (delay! < 5 ? 1.5 : 0.7), 100), assertions };
    const [section] = sweepReport(swept).sections;
    const places = [
      printedSweep(swept, undefined, colors(false)).split('\n\n'),
      [...sweepSummary(swept, undefined, '')].join('').split('\n\n').slice(1),
      [`${section!.answer} ${section!.reason}`, section!.remarks!],
    ];
    for (const paragraphs of places) {
      const [headline, ...below] = paragraphs.map((text) => text.replace(/\s+/g, ' '));
      expect(headline!.split('. ')).toHaveLength(2);
      expect(headline).toContain('the winner changes between 1 ms and 10 ms');
      expect(headline).toMatch(/winner changes [^;]*, and in failed requests, [^;]*pick leader is worse/i);
      expect(below.join(' ')).toContain('Failed requests: pick leader is worse');
    }
  },
);

test('a harm that the headline gives only for some cells is also stated below it', () => {
  const { reason, remarks } = sweepAnswer(sweepOf(DELAYS, ([delay]) => (delay! < 5 ? 1 : 0.7), 100));
  expect(reason).toMatch(/^But in failed requests, at 30 ms, 20 ms or 10 ms /);
  expect(remarks).toMatch(/^Failed requests: pick leader is worse/);
});
