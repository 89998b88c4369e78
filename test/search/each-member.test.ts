import { expect, test } from 'vitest';
import { withDecisions, withRules } from '../../src/checking/mutants/mutant.ts';
import type { MemberOverrides } from '../../src/model/etcd/index.ts';
import { runCoreSchedule } from '../../src/search/core/run.ts';
import type { CoreSchedule } from '../../src/search/core/schedule.ts';
import { mutantNamed } from '../../src/search/counterexample.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import { PLAIN_SETTINGS, type Schedule, type ScheduleStep } from '../../src/search/members/schedule.ts';

const bug = (overrides: MemberOverrides) => ({ mutant: { name: 'test', source: '', property: '', overrides } });

function members(steps: readonly ScheduleStep[], settings = {}): Schedule {
  return { seed: 1, settings: { ...PLAIN_SETTINGS, electionTicks: 5, ...settings }, runMs: 4000, steps };
}

/** A cluster of three voters and a learner. The schedule has no steps, only the healing phase. */
const CORE: CoreSchedule = {
  level: 'core',
  seed: 1,
  settings: {
    voters: 3,
    spares: 1,
    learners: 1,
    electionTicks: 3,
    preVote: true,
    checkQuorum: true,
    asyncWrites: false,
    maxInflight: 64,
    maxMessageBytes: 1000,
  },
  steps: [],
  healsWithout: 0,
};

test('a violation of Every Member Serves names the kind of request that was not served', () => {
  expect(runSchedule(members([])).violation).toBeUndefined();
  const { violation } = runSchedule(members([]), { mutant: mutantNamed('forwarded-renewals-ignored') });
  expect(violation?.property).toBe('Every Member Serves');
  expect(violation?.text).toMatch(/^m\d has served no lease renewal, no renewal on a stream in 30 s/);
});

test.each([3, 5, 7])('the repeated requests do not overload %d members that sync slowly and often', (voters) => {
  const settings = { voters, fsyncMs: 60, backendBatchLimit: 1, snapshotCount: 1, requestTimeoutMs: 800 };
  expect(runSchedule(members([], settings)).violation).toBeUndefined();
});

test('the repeated requests do not keep a distant follower in a loop of snapshots', () => {
  const put = { kind: 'put', key: 'k1', value: { text: '$newValue', sizeBytes: 4000 } };
  const compact = [
    { kind: 'compact', revision: '$current-1' },
    { kind: 'range', key: 'k0', rangeEnd: 'l' },
  ];
  const client = (atMs: number, calls: readonly object[]) => ({
    kind: 'client',
    atMs,
    client: 0,
    ask: 'calls',
    key: 1,
    calls,
  });
  const powerOff = { kind: 'fault', atMs: 5071, action: 'power-off', target: 'follower', forMs: 5, options: {} };
  const steps = [
    client(2335, [put]),
    client(2335, [put]),
    client(2337, compact),
    client(3211, [put, put, put]),
    { kind: 'fault', atMs: 4085, action: 'move-leader', target: 'follower', forMs: 50, options: {} },
    { kind: 'fault', atMs: 5070, action: 'cut-link', target: 'leader', forMs: 1300, options: { direction: 'out' } },
    ...Array(4).fill(powerOff),
  ];
  const distant = { voters: 5, clients: 1, delayMs: 300, tickMs: 100, electionTicks: 13, requestTimeoutMs: 3604 };
  const busy = { snapshotCount: 3, catchUpEntries: 4, leaseCheckpointMs: 1000, progressNotifyMs: 100, batchLimits: 2 };
  const schedule = members(steps, { ...distant, ...busy, fsyncMs: 1, balancer: 'random' });
  const { violation, slowWait } = runSchedule({ ...schedule, seed: 526614228, runMs: 5700, connectsDirectly: true });
  expect(violation).toBeUndefined();
  expect(slowWait).toBeUndefined();
});

test('a learner is required to serve only range and status requests', () => {
  const options = { promote: false } as never;
  const learner = members([{ kind: 'fault', atMs: 0, action: 'add-learner', target: 'm4', forMs: 0, options }], {
    spares: 1,
  });
  const { violation, history } = runSchedule(learner);
  expect(violation).toBeUndefined();
  const served = history!.operations.filter(
    ({ client, outcome }) => client === 'm4-client' && outcome?.kind !== 'error',
  );
  expect(served.map(({ request }) => request.kind).sort()).toEqual(['range', 'status']);
});

test.each([
  ['MsgProp', /^no write through m4 completes.*dropped before it reaches the log/],
  ['MsgReadIndex', /^no read through m4 completes.*never confirms it/],
])('in the core, a leader that ignores %s from its learner is reported', (type, text) => {
  expect(runCoreSchedule(CORE).violation).toBeUndefined();
  const ignoring = withDecisions(() => ({
    step: (raw, message) => void (message.type === type && message.from === 4 ? undefined : raw.step(message)),
  }));
  // An unanswered read violates Every Operation Ends first.
  const { violation } = runCoreSchedule(CORE, { ...bug(ignoring), waived: ['Every Operation Ends'] });
  expect(violation).toMatchObject({ property: 'Every Member Serves', member: 'm4', text: expect.stringMatching(text) });
});

test('a partitioned leader must step down if CheckQuorum is on, but a paused leader need not', () => {
  const stays = bug(withRules({ isQuorumActive: () => true }));
  const fault = (action: string): ScheduleStep => ({
    kind: 'fault',
    atMs: 100,
    action,
    target: 'leader',
    forMs: 3000,
    options: {},
  });
  const { violation, startUs } = runSchedule(members([fault('partition')]), stays);
  expect(violation?.property).toBe('Leader Steps Down');
  expect((violation!.atUs - startUs) / 1000).toBeLessThanOrEqual(100 + 2 * 500);

  expect(runSchedule(members([fault('partition')])).violation).toBeUndefined();
  expect(runSchedule(members([fault('pause')]), stays).violation).toBeUndefined();
  expect(runSchedule(members([fault('partition')], { checkQuorum: false })).violation).toBeUndefined();
});
