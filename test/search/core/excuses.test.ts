import { expect, test } from 'vitest';
import { runCoreSchedule } from '../../../src/search/core/run.ts';
import { mutantNamed } from '../../../src/search/counterexample.ts';
import { EXCUSED, isStuckWithoutExcuse } from './excused.ts';
import { Script } from './script.ts';

test.each(EXCUSED)('a cluster is stuck, and excused, if $name', ({ schedule }) => {
  const { violation, coverage } = runCoreSchedule(schedule);
  expect([violation, coverage.counts.recoveries]).toEqual([undefined, 0]);
  expect(isStuckWithoutExcuse(schedule)).toBe(true);
});

test('with CheckQuorum, the leader without a quorum steps down, and the cluster recovers', () => {
  const { schedule } = EXCUSED[0]!;
  const steps = schedule.steps.flatMap((step) =>
    step.message?.type.endsWith('Vote')
      ? [{ atMs: 0, action: 'forget-leader', member: step.member } as const, step]
      : step,
  );
  const run = runCoreSchedule({ ...schedule, steps, settings: { ...schedule.settings, checkQuorum: true } });
  expect([run.violation, run.coverage.counts.recoveries]).toEqual([undefined, 1]);
});

test('without PreVote and CheckQuorum, a change that has reached all members is no excuse', () => {
  const script = new Script({ checkQuorum: false, spares: 1 }).step(1, 'campaign').exchange(1, 2, 3);
  script.change(1, 'auto', { member: 4, becomes: 'voter' }).exchange(1, 2, 3, 4);
  const { violation } = runCoreSchedule(
    { ...script.healed, healsWithout: 3 },
    { mutant: mutantNamed('commit-needs-all') },
  );
  expect(violation?.property).toBe('Every Client Gets Through');
});
