import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { COUNTED_EVENTS } from '../../../src/search/coverage.js';
import { CHECKED_FAULTS } from '../../../src/search/members/random-schedule.js';
import { coreSchedules, schedules } from '../../../src/tools/check/arbitraries.js';
import { checkSafety, checkSchedule } from '../../../src/tools/check/check-safety.js';
import { SEEDS } from '../../seeds.js';

/* npm run test:safety. A failure prints the shrunk schedule in words. */

describe.each(SEEDS)("Raft's safety properties hold, and the cluster recovers (seed %i)", (seed) => {
  test('in the Raft core, in every situation that the search counts', async () => {
    const { levels } = await checkSafety({ seed, runs: 0, coreRuns: 1000 });
    const reached = levels.core.reached.filter(({ runs }) => runs > 0).map(({ name }) => name);
    expect(reached).toEqual(Object.keys(COUNTED_EVENTS).filter((name) => name !== 'histories'));
  });

  test('in complete members, though there are restarts and elections', async () => {
    const { levels } = await checkSafety({ seed, runs: 60, coreRuns: 0 });
    const reached = levels.members.reached.filter(({ runs }) => runs > 0).map(({ name }) => name);
    expect(reached).toEqual(expect.arrayContaining(['leaders', 'restarts', 'reads', 'histories', 'recoveries']));
    expect(levels.members.faults.length).toBeGreaterThan(CHECKED_FAULTS.length / 2);
  });

  test('for the schedules that fast-check draws', () => {
    fc.assert(
      fc.property(fc.oneof(coreSchedules(fc), schedules(fc)), (schedule) => checkSchedule(schedule)),
      { seed, numRuns: 20 },
    );
  });
});
