/* Tests which earlier faults a restart or a replacement ends, and the outcomes of admin operations that take several steps. */
import { expect, test } from 'vitest';
import { explainRun, parseScenario, runScenario } from '../../../src/index.ts';
import { outcomeOfFault } from '../../../src/run/measuring/not-injected.ts';

const at = (seconds: number, action: string, more = {}) => ({ at: `${seconds}s`, action, target: 'm3', ...more });

function scenarioWith(faults: readonly object[], cluster = {}) {
  const workload = { kind: 'open-loop', operations: 'put', rate: '2/s' };
  return parseScenario(
    JSON.stringify({
      name: 'remedies',
      cluster: { leader: 'm1', ...cluster },
      workload,
      faults,
      stop: { after: '30s' },
    }),
  );
}

function run(faults: readonly object[], cluster = {}) {
  const { metrics, members, timeline } = runScenario(scenarioWith(faults, cluster)).result;
  return {
    outcomes: faults.map((_, i) => outcomeOfFault(metrics, i)),
    roles: members.map(({ role }) => role),
    endsMs: (action: string) =>
      timeline.filter(({ text }) => text.startsWith(`end of ${action} `)).map(({ timeMs }) => timeMs),
  };
}

test.each(['crash', 'stop', 'torn-write'])('a restart ends a %s fault only if that fault has no duration', (action) => {
  const lasting = run([at(1, action), at(5, 'restart')]);
  expect([lasting.endsMs(action), lasting.roles[2]]).toEqual([[5000], 'follower']);
  const timed = run([at(1, action, { for: '9s' }), at(5, 'restart')]);
  expect([timed.endsMs(action), timed.outcomes]).toEqual([[10_000], ['done', 'done']]);
});

test.each([
  ['power-off', 'restart'],
  ['crash', 'rolling-restart'],
])('a %s fault is not ended by a %s', (fault, operation) => {
  expect(run([at(1, fault), at(5, operation)])).toMatchObject({
    outcomes: ['done', 'not-injected'],
    roles: ['leader', 'follower', 'down'],
  });
});

test('a member that was restarted counts towards the quorum again', () => {
  const second = at(9, 'crash', { target: 'm2' });
  expect(run([at(1, 'crash'), at(5, 'restart'), second]).roles).toEqual(['leader', 'down', 'follower']);
  expect(() => run([at(1, 'restart'), at(5, 'crash'), second])).toThrow('unreachable quorum');
});

test.each(['crash', 'stop', 'pause', 'power-off', 'failing-disk', 'slow-disk', 'clock-drift'])(
  'replacing a member ends its %s fault exactly once',
  (action) => {
    const { outcomes, endsMs } = run([at(1, action, { for: '25s' }), at(10, 'replace-member')]);
    expect([outcomes, endsMs(action).map((ms) => Math.floor(ms / 1000))]).toEqual([['done', 'done'], [10]]);
  },
);

test.each(['crash', 'power-off', 'torn-write'])('a %s ends a hang, but not a slow disk or a wrong clock', (action) => {
  const lasting = [at(1, 'pause'), at(1, 'slow-disk', { extra: '1ms' }), at(1, 'clock-drift', { rate: 1.01 })];
  const { endsMs, roles } = run([...lasting, at(5, action, { for: '2s' }), at(15, 'crash', { target: 'm2' })]);
  expect(['pause', 'slow-disk', 'clock-drift'].map(endsMs)).toEqual([[5000], [], []]);
  // m1 keeps its quorum only if m3 works again.
  expect(roles).toEqual(['leader', 'down', 'follower']);
});

test("a follower's hang and the leader's crash are refused, since the crash does not end that hang", () => {
  const faults = [at(1, 'pause', { target: 'follower' }), at(5, 'crash', { target: 'leader' })];
  expect(() => scenarioWith(faults)).toThrow('unreachable quorum');
});

test('a member that hung and was killed can be restarted', () => {
  expect(run([at(1, 'pause'), at(3, 'crash'), at(5, 'restart')]).outcomes).toEqual(['done', 'done', 'done']);
});

test('a pause of a member that is down does not stop its next process', () => {
  expect(run([at(1, 'crash', { for: '4s' }), at(2, 'pause', { for: '20s' })]).endsMs('pause')).toEqual([2000]);
});

test('replacing a member does not end its partition', () => {
  const { outcomes, endsMs } = run([at(1, 'partition'), at(10, 'replace-member')]);
  expect([outcomes, endsMs('partition')]).toEqual([['done', 'unfinished'], []]);
});

test('a rolling restart continues if the crashed member that it waits for is removed', () => {
  const faults = [at(1, 'crash'), at(2, 'rolling-restart', { pause: '1s' }), at(10, 'change-members')];
  expect(run(faults, { members: 4 }).outcomes).toEqual(['done', 'done', 'done']);
});

test('if one of two simultaneous removals is lost, the outcome and the verdict report it as not injected', () => {
  const faults = [at(8, 'change-members', { target: 'm4' }), at(8, 'change-members', { target: 'm5' })];
  expect(run(faults, { members: 5 }).outcomes).toEqual(['done', 'not-injected']);
  expect(explainRun(scenarioWith(faults, { members: 5 })).verdict.reason).toContain(
    'the removal of m5 never took effect',
  );
});

test('a removal counts as done even if a later fault adds the member again', () => {
  expect(run([at(8, 'change-members'), at(20, 'change-members', { change: 'add' })]).outcomes).toEqual([
    'done',
    'done',
  ]);
});

test('a temporary removal is unfinished if the member cannot be added back', () => {
  const faults = [at(8, 'change-members', { for: '10s', through: 'm2' }), at(12, 'crash', { target: 'm2' })];
  expect(run(faults, { members: 5 }).outcomes).toEqual(['unfinished', 'done']);
});

test('a learner can be removed', () => {
  const members = ['m1', 'm2', { name: 'm3', spare: true }];
  expect(run([at(6, 'add-learner'), at(15, 'change-members')], { members })).toMatchObject({
    outcomes: ['done', 'done'],
    roles: ['leader', 'follower', 'down'],
  });
});

test('delete-keys counts as done if it times out but is applied later', () => {
  const stalls = ['m2', 'm3'].map((target) => at(1, 'slow-disk', { target, extra: '9s', for: '5s' }));
  const cluster = { prefill: { size: '1MB', keys: 100 }, raft: { 'check-quorum': false } };
  const { outcomes, endsMs } = run([...stalls, at(2, 'delete-keys', { target: 'm1', prefix: 'prefilled/' })], cluster);
  expect(outcomes[2]).toBe('done');
  expect(endsMs('delete-keys')[0]).toBeGreaterThan(9500);
});

test('delete-keys without matching keys counts as done only if it is committed', () => {
  const deletion = at(5, 'delete-keys', { prefix: '/none/' });
  expect(run([deletion]).outcomes).toEqual(['done']);
  expect(run([at(1, 'partition', { from: 'peers' }), deletion]).outcomes).toEqual(['done', 'not-injected']);
});

test('a repeated operation is unfinished if one repetition hangs, even after an earlier success', () => {
  const restarts = at(2, 'rolling-restart', { target: 'm1', every: '15s', pause: '1s' });
  expect(run([restarts]).outcomes).toEqual(['done']);
  expect(run([restarts, at(14, 'crash', { target: 'm2' })]).outcomes).toEqual(['unfinished', 'done']);
});
