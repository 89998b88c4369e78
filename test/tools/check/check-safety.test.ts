import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Invariant } from '../../../src/checking/index.ts';
import { variant } from '../../../src/model/etcd/variant.ts';
import { Wal } from '../../../src/model/etcd/wal.ts';
import { runScenario } from '../../../src/run/index.ts';
import { coreSchedules } from '../../../src/tools/check/arbitraries.ts';
import { checkSafety, checkSchedule } from '../../../src/tools/check/check-safety.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const noMessages: Invariant = {
  property: 'No Messages',
  meaning: 'no member ever sends a Raft message',
  start: (view) => ({ after: ({ kind }) => (kind === 'message-sent' ? `among ${view.names}` : undefined) }),
};
const settings = { voters: 3, spares: 0 };
const anyVote = variant({ name: 'any-vote', summary: 'ignores the logs', decisions: { grantsVote: () => true } });

describe('checks that would be skipped silently', async () => {
  afterEach(() => vi.restoreAllMocks());
  const spyOnWarnings = () => vi.spyOn(process, 'emitWarning').mockImplementation(() => {}).mock.calls;
  const schedule = (await fc.sample(coreSchedules(fc, settings), { seed: 1, numRuns: 1 }))[0]!;

  test('an invariant whose `levels` omit `core` causes a single warning when the Raft core is checked', () => {
    const warnings = spyOnWarnings();
    for (const _ of [1, 2]) checkSchedule(schedule, { invariants: [{ ...noMessages, property: 'Members Only' }] });
    expect(warnings.map(([text]) => text)).toEqual([expect.stringMatching(/Members Only.*levels: \['core'/)]);
  });

  test('a misspelt option causes a warning that suggests the correct name', async () => {
    const warnings = spyOnWarnings();
    const options: object = { invariant: noMessages };
    checkSchedule(schedule, options);
    await checkSafety({ ...options, runs: 0, coreRuns: 1 });
    expect(warnings.map(([text]) => text)).toEqual(Array(2).fill(expect.stringContaining('did you mean invariants?')));
  });
});

describe('a custom invariant', () => {
  test('receives messages and member names when checking either complete members or the Raft core', async () => {
    await expect(checkSafety({ invariants: [noMessages], runs: 1, settings })).rejects.toThrow(
      /among m1,m2,m3\n3 members/,
    );
    const invariants = [{ ...noMessages, levels: ['core'] as const }];
    await expect(checkSafety({ invariants, runs: 1, settings })).rejects.toThrow(
      /1 step:\n {2}1 ms m\d reaches its election timeout$/,
    );
  });

  test('is reported as skipped for the Raft core unless its `levels` include `core`', async () => {
    const invariants = [{ ...noMessages, start: () => ({ after: () => undefined }) }];
    const { leftOut } = await checkSafety({ invariants, runs: 1, coreRuns: 5 });
    expect(leftOut).toEqual([expect.stringContaining('No Messages on the Raft core')]);
  });

  test('makes `checkSafety` throw if the invariant is never evaluated', async () => {
    await expect(checkSafety({ invariants: [noMessages], runs: 0, coreRuns: 5 })).rejects.toThrow(
      'none of its levels ran',
    );
    const invariants = [{ ...noMessages, events: ['out-of-memory'] as const }];
    await expect(checkSafety({ invariants, runs: 1 })).rejects.toThrow('none of its events happened');
  });

  test.each([{ events: ['raft-queued'] }, { events: [] }, { levels: 'core' }])(
    'is rejected if it declares %j',
    async (more) => {
      await expect(checkSafety({ invariants: [{ ...noMessages, ...more } as Invariant] })).rejects.toThrow(
        /expected a list/,
      );
    },
  );
});

describe('checking a variant', () => {
  test('gives a counterexample that fails only with the unsafe variant', { tags: 'slow' }, async () => {
    const { violation, counterexample } = await checkSafety({ variant: anyVote, runs: 0 }).catch((error) => error);
    expect(violation.property).toBe('Leader Completeness');
    expect(() => checkSchedule(counterexample.schedule, { variant: anyVote })).toThrow(violation.text);
    expect(() => checkSchedule(counterexample.schedule)).not.toThrow();
  });

  test.each([
    { runs: 1, coreRuns: 0 },
    { runs: 0, coreRuns: 5 },
  ])('lists decisions that were never called as left out (%j)', async (budget) => {
    // Nobody asks a single member for its vote.
    const { leftOut } = await checkSafety({
      variant: { ...anyVote, decisions: { ...anyVote.decisions, mayCampaign: () => true } },
      settings: { voters: 1, spares: 0 },
      ...budget,
    });
    expect(leftOut).toEqual([expect.stringContaining('decision grantsVote')]);
  });

  test('with fast-check prints the shrunk steps of a failure in readable form', { tags: 'long' }, async () => {
    const isSafe = fc.property(coreSchedules(fc, settings), (schedule) =>
      checkSchedule(schedule, { variant: anyVote }),
    );
    const { message } = await fc.assert(isSafe, { seed: 1 }).then(
      () => expect.unreachable(),
      (error) => error,
    );
    expect(message).toMatch(/ms m\d reaches its election timeout/);
    expect(message.match(/\d ms /g).length).toBeLessThan(30);
  });

  test('with a lease does not run in the Raft core', async () => {
    const search = checkSafety({
      variant: { ...anyVote, decisions: { holdsLease: () => true } },
      runs: 0,
      coreRuns: 50,
    });
    await expect(search).rejects.toThrow(/Raft core.* clocks that agree/);
  });
});

test('checkSafety rejects invalid options', async () => {
  await expect(checkSafety({ runs: -1, settings: { voters: 0 } })).rejects.toThrow(
    /settings.voters: expected .*\nruns: expected/,
  );
});

describe('members that never sync their WAL', () => {
  const { save } = Wal.prototype;
  const neverSync = () =>
    vi.spyOn(Wal.prototype, 'save').mockImplementation(function (this: Wal, bytes, _syncs, saved) {
      save.call(this, bytes, 0, saved);
    });
  afterEach(() => vi.restoreAllMocks());

  test('are detected by checkSafety', async () => {
    neverSync();
    await expect(checkSafety({ runs: 1, coreRuns: 0 })).rejects.toThrow(/durable/);
  });

  test('lose acknowledged writes in a cluster-wide power loss, unlike members that sync', () => {
    const faults = ['m1', 'm2', 'm3'].map((target) => `{ at: 1s, action: power-off, target: ${target}, for: 1s }`);
    const text = `{ name: cut, allow-quorum-loss: true, workload: { kind: open-loop, operations: put, rate: 50/s }, faults: [${faults}], stop: { after: 12s } }`;
    const lost = () => runScenario(resolved(text), OPTIONS).result.metrics['acknowledged_writes_lost']!.value;
    expect(lost()).toBe(0);
    neverSync();
    expect(lost()).toBeGreaterThan(0);
  });
});

test('checkSafety reports a cluster that accepts writes but serves no linearizable reads', {
  tags: 'slow',
}, async () => {
  const mute = { name: 'mute', summary: 'confirms no read', decisions: { isReadQuorum: () => false } };
  await expect(checkSafety({ variant: mute, runs: 3, coreRuns: 0 })).rejects.toThrow('no linearizable read answered');
});

test('a search of only the Raft core lists Watch Atomic as never checked', async () => {
  const { neverJudged } = await checkSafety({ runs: 0, coreRuns: 20 });
  expect(neverJudged).toContain('Watch Atomic');
  expect(neverJudged).not.toContain('Log Matching');
});
