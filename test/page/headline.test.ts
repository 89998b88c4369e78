// @module-tag long
import { describe, expect, test } from 'vitest';
import { pairedResultOf } from '../../src/explain/verdict/paired-result.ts';
import { verdictOf } from '../../src/explain/verdict/verdict.ts';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { headlineOf, meanAnswerOf } from '../../src/page/verdict/headline.ts';
import { durationText } from '../../src/words/duration.ts';
import { recorded } from './recorded.ts';

function ask(name: string, settings: Readonly<Record<string, string>> = {}) {
  const { scenario, pinned } = QUESTIONS.find((question) => question.name === name)!;
  const run = recorded(scenario, settings);
  const verdict = verdictOf(run);
  const headline = headlineOf(run, verdict, pinned ? { pinned: recorded(pinned), differences: 1 } : undefined);
  const newLeader = durationText(1000 * (run.result.metrics['after_fault_new_leader']?.value ?? 0));
  return { headline, verdict, newLeader };
}

describe("the playground's headline", () => {
  test('answers the selected question', { tags: 'slow' }, () => {
    const dies = ask('leader-dies');
    expect(dies.headline.answer).toMatch(new RegExp(`^m[23] takes over after ${dies.newLeader}\\.$`));
    expect(ask('distance').headline).toMatchObject({
      question: 'distance',
      answer: expect.stringMatching(/^30 ms more one-way delay costs \d+ s/),
    });
    expect(ask('leader-only').headline).toMatchObject({
      question: 'leader-only',
      answer: expect.stringMatching(/^Yes, it saves \d+ s/),
    });
  });

  test.each([{}, { 'network.members.egress.delay': '80ms' }, { 'cluster.members': '5', 'faults[0].action': 'pause' }])(
    'reports the election time from after_fault_new_leader, with %j',
    (settings) => {
      const { headline, verdict, newLeader } = ask('election', settings);
      expect(headline.answer).toBe(`The election takes ${newLeader}.`);
      expect(headline.reason).toContain(verdict.answer);
    },
  );

  const WRITES = `name: mine
cluster: { leader: m1 }
network: { members: { egress: { delay: 10ms } } }
workload: { kind: sequential, operations: put, count: 20 }`;

  test.each([
    [{ 'client.balancer': 'pick-leader' }, {}, /^The change to pick leader saves /],
    [{ 'client.balancer': 'pick-leader', 'cluster.cpu.cores': '8' }, {}, /^The change saves /],
    [{ 'network.members.egress.delay': '15ms', 'network.clients.egress.delay': '90ms' }, {}, /^The change costs /],
    [{}, { 'client.balancer': 'pick-leader' }, /^The change to round robin costs /],
    [{}, { faults: '[{ at: 0s, action: egress-delay, target: m1, delay: 30ms }]' }, /^Removing the fault saves /],
  ])('names the change from the pinned run: %j against %j', (own, other, answer) => {
    const run = recorded(WRITES, own);
    const counterpart = { pinned: recorded(WRITES, other), differences: Object.keys({ ...own, ...other }).length };
    expect(headlineOf(run, verdictOf(run), counterpart).answer).toMatch(answer);
  });

  test('keeps a bound in the result of several pairs', () => {
    const figure = { metric: 'wait_mean', unit: 'time', bound: 'lower' } as const;
    const result = pairedResultOf({ values: [50, 51, 52], reference: [10, 10, 10] }, figure);
    const sides = { run: recorded(WRITES), pinned: recorded(WRITES), differences: 1 };
    expect(meanAnswerOf(result, figure, sides).answer).toBe('The change costs at least 41 ms per request.');
  });

  test('explains that the run ended before the leader was killed', () => {
    expect(ask('election', { 'workload.count': '4' }).headline.reason).toMatch(/ended before .* at 3 s\.$/);
  });

  test.each([{ 'faults[0].target': 'follower' }, { faults: '[]' }, { 'cluster.members': '1' }, { name: 'mine' }])(
    'falls back to the plain verdict with %j',
    (settings) => {
      const { headline, verdict } = ask('election', { ...settings, 'allow-quorum-loss': 'true' });
      expect(headline).toEqual(verdict);
    },
  );
});
