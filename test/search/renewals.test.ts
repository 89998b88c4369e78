/* etcd can report a new lease as gone if its grant was committed behind over 1 MiB. `check` excuses that, and nothing like it. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type Counterexample, mutantNamed, readCounterexample } from '../../src/search/counterexample.ts';
import { KNOWN_CAUSES } from '../../src/search/members/known-behaviour.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import type { Schedule } from '../../src/search/members/schedule.ts';
import { withSeedThat } from './seed-search.ts';

function stored(name: string) {
  const { schedule, mutant } = readCounterexample(
    readFileSync(`test/search/renewals/${name}.json`, 'utf8'),
  ) as Counterexample;
  return { schedule: schedule as Schedule, mutant: mutantNamed(mutant) };
}

test('a renewal behind a large backlog is excused', () => {
  const reached = withSeedThat(
    stored('renewal').schedule,
    (each) => runSchedule(each).known?.cause === KNOWN_CAUSES.largeBacklog,
  );
  expect(runSchedule(reached).violation).toBeUndefined();
});

test.each(['expired-lease-renewed', 'lease-clocks-never-restarted', 'lessor-never-demoted'])(
  '%s still fails',
  (name) => {
    const { schedule, mutant } = stored(name);
    const violationOf = (each: Schedule) => runSchedule(each, { mutant }).violation;
    expect(violationOf(withSeedThat(schedule, (each) => violationOf(each) !== undefined))?.property).toBe(
      'Lease Lives Its Time',
    );
  },
);
