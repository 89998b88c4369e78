import { describe, expect, it } from 'vitest';
import { type Mutant, withDecisions, withRules } from '../../../src/checking/mutants/mutant.ts';
import { stableLeaderProperties } from '../../../src/checking/properties.ts';
import { variant } from '../../../src/index.ts';
import { type Message, NONE } from '../../../src/model/raft/types.ts';
import { runCoreSchedule } from '../../../src/search/core/run.ts';
import type { CoreSchedule, CoreSettings } from '../../../src/search/core/schedule.ts';
import { mutantNamed } from '../../../src/search/counterexample.ts';
import type { CheckRunOptions } from '../../../src/search/subject.ts';
import { checkSchedule } from '../../../src/tools/check/check-safety.ts';
import { waivedProperties } from '../../../src/tools/check/waivers.ts';
import { Script } from './script.ts';

/** Clusters without any fault, whose seeds draw different timeouts and different forms of the disturbances. */
function quietRuns(settings: Partial<CoreSettings>, more: Partial<CoreSchedule> = {}): CoreSchedule[] {
  return Array.from({ length: 16 }, (_, seed) => ({ ...new Script(settings).healed, seed, ...more }));
}

function violationsOf(schedules: readonly CoreSchedule[], options: CheckRunOptions): string[] {
  return [...new Set(schedules.flatMap((schedule) => runCoreSchedule(schedule, options).violation?.property ?? []))];
}

function judgedIn(schedule: CoreSchedule, options: CheckRunOptions = {}): string[] {
  const { violation, coverage } = runCoreSchedule(schedule, options);
  expect(violation).toBeUndefined();
  return stableLeaderProperties().filter((property) => property in coverage.occasions);
}

const bugWith = (overrides: NonNullable<Mutant['overrides']>): Mutant => ({
  name: 'bug',
  source: 'a test',
  property: '',
  overrides,
});

const dropping = (isDropped: (message: Message, state: string) => boolean): Mutant =>
  bugWith(withDecisions(() => ({ step: (raw, message) => void (isDropped(message, raw.state) || raw.step(message)) })));

describe.each([
  ['heartbeat-leaves-timer-running', {}],
  ['transfer-to-a-member-that-lags', {}],
  ['pre-vote-without-log-check', { preVote: true, checkQuorum: false }],
  ['pre-vote-restarts-timer', { preVote: true }],
])('the bug %s', (name, settings) => {
  const mutant = mutantNamed(name)!;

  it('is detected in a cluster without faults', () => {
    expect(violationsOf(quietRuns(settings), { mutant })).toEqual([mutant.property]);
    expect(violationsOf(quietRuns(settings), {})).toEqual([]);
  });

  it('is not reported if its property is waived, or the program does not opt in', () => {
    expect(violationsOf(quietRuns(settings), { mutant, waived: [mutant.property] })).toEqual([]);
    expect(violationsOf(quietRuns(settings), { mutant, lacks: ['StableLeader'] })).toEqual([]);
  });
});

it.each<[string, string, Mutant, Partial<CoreSchedule>]>([
  [
    'CheckQuorum that needs every voter',
    'A Leader Stays',
    bugWith(withRules({ isQuorumActive: ({ tracker }) => tracker.peers.every((peer) => peer.recentActive) })),
    { healsWithout: 3 },
  ],
  [
    'a leader that steps down when a transfer times out',
    'A Leader Stays',
    bugWith(withRules({ isQuorumActive: (raft) => raft.leadTransferee === NONE && raft.tracker.quorumActive() })),
    { healsWithout: 3 },
  ],
  [
    'a leadership transfer that never times out',
    'A Leader Stays',
    bugWith(
      withDecisions(() => {
        let transferee = NONE;
        return {
          ticked({ raft }) {
            transferee = raft.state === 'StateLeader' ? raft.leadTransferee || transferee : NONE;
            raft.leadTransferee = transferee;
          },
        };
      }),
    ),
    { healsWithout: 3 },
  ],
  [
    'ignoring a forwarded transfer request',
    'A Busy Transfer Succeeds',
    dropping(({ type }) => type === 'MsgTransferLeader'),
    {},
  ],
])('%s violates %s', (_, property, mutant, more) => {
  expect(violationsOf(quietRuns({}, more), { mutant })).toContain(property);
});

it('a stable-leader property is checked only if the feature that it tests is enabled', () => {
  const [stays, transfer, rejoin, deaf] = stableLeaderProperties();
  const both = new Script({ preVote: true }).healed;
  expect(judgedIn(both)).toEqual([stays, transfer, rejoin, deaf]);
  expect(judgedIn(new Script({ preVote: true, checkQuorum: false }).healed)).toEqual([stays, transfer, rejoin]);
  expect(judgedIn(new Script().healed)).toEqual([stays, transfer]);
  expect(judgedIn(both, { lacks: ['TransferLeader'] })).toEqual([stays, rejoin, deaf]);
  const waived = waivedProperties(['A Transfer Succeeds', 'Leader Steps Down']);
  expect(judgedIn(both, { waived })).toEqual([stays, rejoin]);
});

it('a leader that receives no messages need not be replaced if the other members lack a quorum', () => {
  expect(judgedIn({ ...new Script({ preVote: true }).healed, healsWithout: 3 })).not.toContain(
    'A Deaf Leader Is Replaced',
  );
});

it('the stable-leader properties apply to a variant only if it opts in', () => {
  const lenient = variant({
    name: 'lenient',
    summary: 'grants every pre-vote',
    decisions: { grantsVote: (_member, { etcd, isPreVote }) => etcd || isPreVote },
  });
  const schedule = new Script({ preVote: true, checkQuorum: false }).healed;
  expect(() => checkSchedule(schedule, { variant: lenient })).not.toThrow();
  expect(() => checkSchedule(schedule, { variant: { ...lenient, stableLeader: true } })).toThrow(
    'No Disruptive Rejoin',
  );
});
