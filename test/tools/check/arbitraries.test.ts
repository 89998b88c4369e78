import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runCoreSchedule } from '../../../src/search/core/run.ts';
import type { CoreSchedule } from '../../../src/search/core/schedule.ts';
import { mutantNamed } from '../../../src/search/counterexample.ts';
import { coreSchedules } from '../../../src/tools/check/arbitraries.ts';

test('a schedule shrunk by fast-check ends at the time of the violation', async () => {
  const mutant = mutantNamed('commit-quorum-off-by-one');
  const violationIn = ({ healsWithout: _healsWithout, ...schedule }: CoreSchedule) =>
    runCoreSchedule(schedule, { mutant }).violation;
  // The last schedule that fails is the smallest.
  let shrunk!: CoreSchedule;
  const property = fc.property(coreSchedules(fc, { voters: 4 }), (schedule) => {
    if (violationIn(schedule) === undefined) return true;
    shrunk = schedule;
    return false;
  });
  await expect(fc.assert(property, { seed: 1 })).rejects.toThrow();
  expect(violationIn(shrunk)?.atUs).toBe(1000 * shrunk.steps.at(-1)!.atMs);
});

test('fast-check can shrink a safety violation to steps that need no healing', { tags: 'long' }, async () => {
  const mutant = mutantNamed('vote-without-log-check');
  const isSafe = (schedule: CoreSchedule): boolean => runCoreSchedule(schedule, { mutant }).violation === undefined;
  const arbitrary = coreSchedules(fc, { voters: 3 });
  const drawn = await fc.sample(arbitrary, { seed: 1, numRuns: 100 });
  const needsHealing = ({ healsWithout, ...unhealed }: CoreSchedule): boolean =>
    healsWithout !== undefined && isSafe(unhealed);
  const failing = drawn.filter((schedule) => needsHealing(schedule) && !isSafe(schedule));
  // The first smaller value that still fails, as fast-check would choose it. Healing's steps are recorded from unmodified Raft, so
  // they reproduce only some of the mutant's violations.
  const shrunk = failing.flatMap(
    (schedule) => [...arbitrary.shrink(schedule, undefined).take(2)].find(({ value }) => !isSafe(value))?.value ?? [],
  );
  expect(shrunk.length).toBeGreaterThan(0);
  for (const schedule of shrunk) expect(schedule).not.toHaveProperty('healsWithout');
});
