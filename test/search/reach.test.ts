/* Bugs that need a state which the search has to draw on purpose: a whole minority down, a late snapshot, a clock. */

import { describe, expect, test } from 'vitest';
import { type Mutant, withDecisions, withRules, withVariant } from '../../src/checking/mutants/mutant.ts';
import { checkSafety, checkSchedule, type VariantDecisions, type VariantMember, variant } from '../../src/index.ts';
import { runCoreSchedule } from '../../src/search/core/run.ts';
import { newCounterexample, readCounterexample, replaySchedule } from '../../src/search/counterexample.ts';
import { explore } from '../../src/search/explore.ts';
import { describeSteps } from '../../src/search/levels.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import { PLAIN_SETTINGS, type Schedule } from '../../src/search/members/schedule.ts';
import { counterexampleOf } from '../../src/search/search.ts';
import { Script } from './core/script.ts';

const mutantWith = (overrides: Mutant['overrides']) =>
  ({ name: 'test', source: '', property: '', overrides }) as Mutant;
const mine = (decisions: VariantDecisions) => variant({ name: 'mine', summary: 'a test', decisions });

describe('a commit that needs all voters but one', () => {
  const mutant = mutantWith(
    withRules({
      quorumIndex({ tracker }) {
        const matches = tracker.configuration.voters.incoming.map((id) => tracker.progress(id)!.match);
        return Math.min(tracker.committed(), matches.sort((a, b) => a - b)[1] ?? Number.POSITIVE_INFINITY);
      },
    }),
  );
  const search = { seed: '1', mutant, constraints: { settings: { voters: 5, spares: 0 } }, version: 'test' };

  test('is found in the Raft core, where shrinking keeps two of five voters down', { tags: 'long' }, async () => {
    const { found } = await explore({ ...search, runs: 0, coreRuns: 200 });
    const { counterexample } = await counterexampleOf(found!, search);
    expect(counterexample.steps.at(-1)).toMatch(/go(es)? down for good/);
  });

  test('is found with complete members', { tags: 'long' }, async () => {
    const constraints = { ...search.constraints, actions: ['crash'] };
    const { found } = await explore({ ...search, constraints, runs: 40, coreRuns: 0 });
    expect(describeSteps(found!.schedule).filter((step) => step.includes('permanently'))).toHaveLength(2);
  });

  test('has a counterexample that names both members, and fails again after it is read back', () => {
    const schedule = { ...new Script({ voters: 5 }).healed, healsWithout: 2, alsoWithout: [4] };
    const run = replaySchedule(schedule, { mutant });
    const stored = newCounterexample(schedule, { ...run, violation: run.violation! }, { version: 'test' });
    expect(stored.steps).toEqual([expect.stringContaining('m2 and m4 go down for good')]);
    expect(readCounterexample(JSON.stringify(stored))).toEqual(stored);
    expect(runCoreSchedule({ ...schedule, alsoWithout: [] }, { mutant }).violation).toBeUndefined();
  });
});

describe('a watch at a member that has crashed for good', () => {
  const watching = (via: 'm1' | undefined): Schedule => ({
    seed: 1,
    settings: { ...PLAIN_SETTINGS, clients: 1 },
    runMs: 1000,
    connectsDirectly: true,
    steps: [
      {
        kind: 'client',
        atMs: 0,
        client: 0,
        ask: 'calls',
        key: 0,
        calls: [{ kind: 'watch-create', key: 'k0' }],
        ...(via && { via }),
      },
      { kind: 'fault', atMs: 500, action: 'crash', target: 'm1', forMs: 0, options: {}, lasting: true },
    ],
  });

  test('is excused if its client knows no other member', () => {
    expect(runSchedule(watching('m1')).violation).toBeUndefined();
  });

  test('must otherwise get its events', () => {
    const mutant = mutantWith(
      withDecisions(() => ({ watchResponses: (response) => ('events' in response ? [] : [response]) })),
    );
    expect(runSchedule(watching(undefined)).violation).toBeUndefined();
    expect(runSchedule(watching(undefined), { mutant }).violation?.property).toBe('Watch Reliable');
  });
});

test('a follower that needs no snapshot, but acknowledges its whole log to one, is found', {
  tags: 'slow',
}, async () => {
  const overrides = withDecisions(() => ({
    step(raw, message) {
      const { raft } = raw;
      raw.step(message);
      if (message.type === 'MsgSnap' && message.term === raft.term)
        Object.assign(raft.messagesAfterAppend.at(-1)!, { index: raft.log.lastIndex() });
    },
  }));
  const { found } = await explore({ seed: '1', mutant: mutantWith(overrides), runs: 0, coreRuns: 6000 });
  expect(found).toBeDefined();
});

test('a learner that takes over as the leader violates Election Quorum', () => {
  const mutant = mutantWith(withRules({ isPromotable: () => true }));
  const script = new Script({ spares: 1, learners: 1 }).step(4, 'campaign');
  for (const voter of [1, 2]) script.receive(voter, 'MsgVote', 4).receive(4, 'MsgVoteResp', voter);
  expect(runCoreSchedule(script.schedule, { mutant }).violation?.text).toContain('m4 leads term 2, but is not a voter');
});

describe('a variant that reads the clock in the Raft core', () => {
  const { healed } = new Script();

  test.each<VariantDecisions>([
    { mayCampaign: ({ clockUs, leaderHeardUs }) => clockUs - leaderHeardUs > 100e6 },
    { mayCommit: ({ clockUs }) => clockUs > 100e6 },
  ])('may wait for 100 s while the cluster heals (case %#)', (decisions) => {
    expect(() => checkSchedule(healed, { variant: mine(decisions) })).not.toThrow();
  });

  test("learns of its followers' responses to heartbeats", () => {
    const mayCommit = ({ followers }: VariantMember) => followers.every(({ rttUs = 0 }) => rttUs > 0);
    expect(() => checkSchedule(healed, { variant: mine({ mayCommit }) })).not.toThrow();
  });

  test.each<[string, VariantDecisions]>([
    ['A Leader Stands', { mayCampaign: ({ clockUs }) => clockUs < 0 }],
    ['Every Operation Ends', { mayCommit: ({ clockUs }) => clockUs < 0 }],
  ])('violates %s if it waits for ever', (property, decisions) => {
    expect(() => checkSchedule(healed, { variant: mine(decisions) })).toThrow(property);
  });

  test('passes a search with a back-off and a wait before commits, and no run is left out', {
    tags: 'slow',
  }, async () => {
    const patient = mine({
      mayCampaign: ({ clockUs, leaderHeardUs }, { isTransfer }) => isTransfer || clockUs - leaderHeardUs > 1e6,
      mayCommit: ({ clockUs }) => clockUs % 2e6 < 1e6,
    });
    const { levels, leftOut } = await checkSafety({ variant: patient, runs: 0, coreRuns: 600 });
    expect([levels.core.runs, leftOut]).toEqual([600, []]);
  });
});

describe('a cluster without a leader', () => {
  const diagnosesOf = (script: Script, healsWithout: number, decisions: VariantDecisions) =>
    replaySchedule({ ...script.healed, healsWithout }, { mutant: mutantWith(withVariant(decisions)) }).diagnoses;

  test('is explained by a log that is behind, and by a refusal that etcd would not make', () => {
    // m1 has the longer log, and m3 the later term.
    const script = new Script({ checkQuorum: false }).elect(1, 2).step(1, 'propose');
    script.elect(2, 3).receive(3, 'MsgApp', 2);
    expect(
      diagnosesOf(script, 2, { grantsVote: (member, { etcd, lastIndex }) => etcd && lastIndex >= member.lastIndex }),
    ).toEqual([
      expect.stringMatching(/^m3 refuses m1's vote request for term \d+: m1's last entry 3\/2 is behind 2\/3$/),
      expect.stringMatching(/^m1 refuses m3's vote request for term \d+: etcd would grant it/),
    ]);
  });

  test('is explained by split votes', () => {
    const script = new Script({ voters: 2, checkQuorum: false });
    expect(diagnosesOf(script, 0, { electionTimeoutUs: () => 500_000 })).toEqual([
      expect.stringMatching(/^m2 refuses m1's vote request for term \d+: the vote in that term went to m2$/),
      expect.stringMatching(/^m1 refuses m2's vote request for term \d+: the vote in that term went to m1$/),
    ]);
  });
});
