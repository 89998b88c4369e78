// @module-tag long
/* `checkFixed`: a counterexample as a regression test in the library. test/tools/check/replay.test.ts has the command line. */

import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  type Counterexample,
  CounterexampleError,
  checkFixed,
  checkSafety,
  checkSchedule,
  invariant,
  type QuorumQuestion,
  type Variant,
  type VariantDecisions,
  type VariantMember,
  variant,
} from '../../src/index.ts';
import { withSeedThat } from './seed-search.ts';

const mine = (decisions: VariantDecisions) => variant({ name: 'mine', summary: 'a test', decisions });
const stored = (file: string): Counterexample => JSON.parse(readFileSync(file, 'utf8'));
const withoutSteps = (file: Counterexample) => ({ ...file, schedule: { ...file.schedule, steps: [] } });

async function failureOf(check: Promise<unknown>): Promise<Counterexample> {
  const thrown = await check.catch((error: unknown) => error);
  expect(thrown).toBeInstanceOf(CounterexampleError);
  return JSON.parse(JSON.stringify((thrown as CounterexampleError).counterexample));
}

function fails(...args: Parameters<typeof checkSchedule>): boolean {
  try {
    checkSchedule(...args);
    return false;
  } catch (error) {
    if (error instanceof CounterexampleError) return true;
    throw error;
  }
}

describe('a variant in which every member reads locally', () => {
  const faulty = mine({ readsLocally: () => true });
  let found: Counterexample;
  beforeAll(async () => {
    found = await failureOf(checkSafety({ variant: faulty, settings: { voters: 3 } }));
  });

  test('fails with a further seed if the recorded one shows nothing, and the error has that seed', async () => {
    const schedule = withSeedThat(found.schedule, (each) => !fails(each, { variant: faulty }));
    const again = await failureOf(checkFixed({ ...found, schedule }, { variant: faulty }));
    expect(again.schedule.steps).toEqual(schedule.steps);
    expect(again.schedule.seed).toBeGreaterThan(schedule.seed);
    expect(fails(again.schedule, { variant: faulty })).toBe(true);
  });

  test('fails in the short search if no seed shows the bug, and that search keeps to the settings and faults', {
    tags: 'slow',
  }, async () => {
    const crash = { kind: 'fault', atMs: 0, action: 'crash', target: 'm1', forMs: 5, options: {} } as const;
    const schedule = { ...found.schedule, steps: [crash] } as Counterexample['schedule'];
    const voters = new Set<number>();
    const observed = mine({ readsLocally: (member) => voters.add(member.voters.length).size > 0 });
    const again = await failureOf(checkFixed({ ...found, schedule }, { variant: observed }));
    expect([...voters]).toEqual([3]);
    expect(again.schedule.steps.filter((step) => 'action' in step && step.action !== 'crash')).toEqual([]);
    expect(fails(again.schedule, { variant: faulty })).toBe(true);
  });

  test('is an error without the variant', async () => {
    await expect(checkFixed(found)).rejects.toThrow('needs the variant mine');
  });
});

describe('a variant that votes for any log, found in the Raft core', () => {
  const faulty = mine({ grantsVote: () => true });
  const fixed = mine({ grantsVote: (_member, { etcd }) => etcd });
  let found: Counterexample;
  beforeAll(async () => {
    found = await failureOf(checkSafety({ variant: faulty, runs: 0 }));
  });

  test('passes once it is fixed, and the report says what was tried', { tags: 'slow' }, async () => {
    expect(await checkFixed(found, { variant: fixed, faultyVariant: faulty })).toEqual({
      seeds: 101,
      searchRuns: 9900,
      wideSearchRuns: 8400,
      wideCoreRuns: 8000,
      isBugReproduced: true,
    });
  });

  test('fails in the short search if the recorded steps no longer show the bug', { tags: 'slow' }, async () => {
    const again = await failureOf(checkFixed(withoutSteps(found), { variant: faulty }));
    expect(again.schedule).toHaveProperty('level', 'core');
  });

  test('cannot pass if the recorded steps do not even fail on the faulty variant', { tags: 'slow' }, async () => {
    await expect(checkFixed(withoutSteps(found), { variant: fixed, faultyVariant: faulty })).rejects.toThrow(
      /cannot tell whether the bug is fixed: even with the bug/,
    );
  });

  test('cannot pass if its property is waived', async () => {
    const waive = [found.violation.property];
    await expect(checkFixed(found, { variant: fixed, waive })).rejects.toThrow(/cannot tell .* is waived/);
  });
});

describe('a variant that lets one of two voters go on alone after a silence', () => {
  /** With `isHalfFixed`, only the first voter may do so, which is still unsafe across a membership change. */
  function pair(isHalfFixed: boolean) {
    const isQuorum = (
      member: VariantMember<object, { heardUs: number }>,
      { etcd, members, voters }: QuorumQuestion,
    ) => {
      const isSilent = member.clockUs - member.memory.heardUs > 2 * member.electionTimeoutUs;
      const mayGoOn =
        voters.length === 2 && members.includes(member.name) && (!isHalfFixed || member.name === voters[0]);
      return etcd || (mayGoOn && isSilent);
    };
    return variant({
      name: 'pair',
      summary: 'a test',
      remember: () => ({ heardUs: 0 }),
      decisions: {
        onMessage({ memory, clockUs }) {
          memory.heardUs = clockUs;
        },
        isElectionQuorum: isQuorum,
        isCommitQuorum: isQuorum,
      },
    }) as Variant;
  }

  test('is found with complete members, and half a fix fails in the Raft core', { tags: 'slow' }, async () => {
    const faults = ['partition'];
    const found = await failureOf(checkSafety({ variant: pair(false), faults, settings: { voters: 2 } }));
    expect(found.schedule).not.toHaveProperty('level');
    const again = await failureOf(checkFixed({ ...found, fixed: { settings: {} } }, { variant: pair(true) }));
    expect(again.schedule).toHaveProperty('level', 'core');
  });
});

test("a fix passes if only the search reaches the event of one's own invariant, but not if nothing does", {
  tags: 'slow',
}, async () => {
  const acknowledging = (check: () => string | undefined) =>
    invariant({
      property: 'Mine',
      meaning: 'a test',
      levels: ['core'],
      events: ['acknowledged'],
      start: () => ({ after: check }),
    });
  const subject = { variant: mine({ grantsVote: (_member, { etcd }) => etcd }) };
  const found = await failureOf(checkSafety({ ...subject, invariants: [acknowledging(() => 'wrong')], runs: 0 }));
  const invariants = [acknowledging(() => undefined)];
  expect(await checkFixed(withoutSteps(found), { ...subject, invariants })).toMatchObject({ isBugReproduced: false });
  await expect(checkFixed(withoutSteps(found), subject)).rejects.toThrow('did not judge Mine');
});

test('a file with a mutant passes only while that mutant still fails', async () => {
  const file = stored('test/released/1.12.0-b526ab56/stored/core.json');
  expect(await checkFixed(file)).toEqual({
    seeds: 101,
    searchRuns: 0,
    wideSearchRuns: 0,
    wideCoreRuns: 0,
    isBugReproduced: true,
  });
  await expect(checkFixed(withoutSteps(file))).rejects.toThrow('even with the bug');
});

test('a file of etcdsim 1.3 or earlier runs without the precaution that it lacked', async () => {
  await expect(checkFixed(stored('test/search/torn-commit.json'))).rejects.toThrow('violated: Leader Completeness');
});

test('a schedule in place of the counterexample is an error with a hint', async () => {
  const { schedule } = stored('test/search/torn-commit.json');
  await expect(checkFixed(schedule as never)).rejects.toThrow(/expected a counterexample .*\nhint: pass JSON\.parse/);
});
