import fc from 'fast-check';
import { expect, test } from 'vitest';
import { runCoreSchedule } from '../../../src/search/core/run.js';
import type { CoreSchedule } from '../../../src/search/core/schedule.js';
import { mutantNamed } from '../../../src/search/counterexample.js';
import { coreSchedules } from '../../../src/tools/check/arbitraries.js';

test('a schedule shrunk by fast-check ends at the time of the violation', () => {
  const mutant = mutantNamed('commit-quorum-off-by-one');
  const violationIn = ({ healsWithout: _healsWithout, ...schedule }: CoreSchedule) =>
    runCoreSchedule(schedule, { mutant }).violation;
  const property = fc.property(coreSchedules(fc, { voters: 4 }), (schedule) => violationIn(schedule) === undefined);
  const [shrunk] = fc.check(property, { seed: 1 }).counterexample!;
  expect(violationIn(shrunk)?.atUs).toBe(1000 * shrunk.steps.at(-1)!.atMs);
});
