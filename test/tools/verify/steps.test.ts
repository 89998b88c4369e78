import { describe, expect, it } from 'vitest';
import { NO_ALLOWANCE } from '../../../src/analysis/verify/allowance.ts';
import type { StepAttempt } from '../../../src/analysis/verify/observed.ts';
import { runAndObserve } from '../../../src/analysis/verify/simulated.ts';
import { judgeSteps } from '../../../src/analysis/verify/steps.ts';
import { colors } from '../../../src/report/table.ts';
import { compare, hasPassed, judgeTrial } from '../../../src/tools/verify/comparison.ts';
import { dataRows } from '../../../src/tools/verify/data-rows.ts';
import type { Trial } from '../../../src/tools/verify/real/trial.ts';
import { verifyText } from '../../../src/tools/verify/text.ts';
import { resolved } from '../../run/scenarios.ts';

function planOf(...faults: readonly object[]) {
  const cluster = { members: ['m1', 'm2', 'm3', { name: 'm4', spare: true }], leader: 'm1' };
  const workload = { kind: 'open-loop', operations: 'put', rate: '20/s' };
  return resolved(JSON.stringify({ name: 'plan', cluster, workload, faults, stop: { after: '4s' } }));
}

const PROMOTION = planOf({ at: '1s', action: 'promote-learner', target: 'm4' });
const attemptsWith = (...outcomes: readonly StepAttempt['outcome'][]) =>
  outcomes.map((outcome) => ({ index: 0, outcome }));

describe('a step of a plan', () => {
  it.each([
    [['done'], ['done', 'done'], 'agrees'],
    [['refused'], ['done', 'refused'], 'agrees'],
    [['refused'], ['done', 'done'], 'disagrees'],
    [['done'], ['refused', 'unfinished'], 'disagrees'],
    [['done', 'refused'], ['done'], 'disagrees'],
    [['done'], [], 'disagrees'],
    [['unfinished'], ['done'], 'cannot-tell'],
    [['done'], ['unfinished'], 'cannot-tell'],
    [[], ['done'], 'cannot-tell'],
  ] as const)('that is %j on real etcd and %j in the runs %s', (measured, simulated, outcome) => {
    const sides = { measured: attemptsWith(...measured), simulated: attemptsWith(...simulated) };
    expect(judgeSteps(PROMOTION, sides)).toMatchObject([{ step: 'faults[0] (promote-learner at 1 s)', outcome }]);
  });

  it("is only an operator's action, and not a failure", () => {
    const crash = planOf({ at: '1s', action: 'crash', target: 'm2' });
    expect(judgeSteps(crash, { measured: attemptsWith('done'), simulated: [] })).toEqual([]);
  });
});

describe('the simulated steps', () => {
  const attemptsIn = (...faults: readonly object[]) => runAndObserve(planOf(...faults), 0, NO_ALLOWANCE).attempts!;

  it.each([
    { action: 'change-members', target: 'm3' },
    { action: 'move-leader', target: 'm3' },
    { action: 'stop', target: 'm3' },
    { action: 'defragment', target: 'm3' },
    // Its first promotion is refused, and is retried.
    { action: 'add-learner', target: 'm4', promote: true },
  ])('have a duration for $action', (fault) => {
    const [{ outcome, error, durationUs }] = attemptsIn({ at: '1s', ...fault }) as [StepAttempt];
    expect([outcome, error]).toEqual(['done', undefined]);
    expect(durationUs).toBeGreaterThan(0);
    expect(durationUs).toBeLessThan(1e6);
  });

  it('tell a refusal from a step that is still running', () => {
    const attempts = attemptsIn(
      { at: '1s', action: 'promote-learner', target: 'm4' },
      { at: '3s', action: 'rolling-restart', target: 'm2' },
    );
    expect(attempts).toMatchObject([
      { outcome: 'refused', error: 'etcdserver: member not found' },
      { outcome: 'unfinished' },
    ]);
  });
});

describe('the conclusion of verify on a plan', () => {
  const scenario = planOf({ at: '1s', action: 'defragment', target: 'm2' });
  const observed = runAndObserve(scenario, 0, NO_ALLOWANCE);

  /** Compares the simulated run with a trial that differs from it only in `changes`. */
  function compareWith(changes: Partial<Trial>) {
    const conditions = { stallMs: 3, diskStallMs: 1, saturatedRatio: 0, clientBusyRatio: 0.1, packetLatenessMs: 0 };
    const rest = { conditions, overhead: { overheadMs: 0, overheadsMs: {} }, timeline: [], failures: [], files: {} };
    const judged = (more: object) => judgeTrial({ ...observed, ...rest, ...more } as unknown as Trial, undefined);
    const simulated = {
      replication: 0,
      values: judged({}).values,
      attempts: observed.attempts,
      moments: [],
      timeline: [],
      endUs: 4e6,
    };
    const comparison = compare({ scenario, expect: [] }, [judged(changes)], [simulated]);
    const text = verifyText(comparison, { warning: undefined, notes: [] }, colors(false));
    return { passed: hasPassed(comparison), text: text.replace(/\s+/g, ' '), rows: dataRows(comparison, 'plan') };
  }
  const slow = { attempts: [{ index: 0, outcome: 'done', durationUs: 2e6 }] } as const;

  it('is a pass however long a step takes', () => {
    const { passed, text } = compareWith(slow);
    expect(passed).toBe(true);
    expect(text).toMatch(/\(defragment at 1 s\) done in 2 s done in [\d.]+ ms agrees .* metrics and one step\./);
    expect(text).not.toContain('may explain');
  });

  it('is a failure if only real etcd refuses a step', () => {
    const { passed, text } = compareWith({ attempts: [{ index: 0, outcome: 'refused', error: 'no' }] });
    expect(passed).toBe(false);
    expect(text).toContain('Real etcd refused faults[0] (defragment at 1 s): "no".');
    expect(text).toContain('refused on real etcd, but done in the simulation');
  });

  it.each<[Partial<Trial>, string]>([
    [{ attempts: [{ index: 0, outcome: 'refused', error: 'no' }] }, 'faults[0] (defragment at 1 s)'],
    [{ failures: ['m2 has exited: panic'] }, 'm2 has exited: panic'],
  ])('has a row that explains the failure with %j', (changes, name) => {
    const { passed, rows } = compareWith(changes);
    const misses = rows.filter(({ status }) => status === 'miss');
    expect([passed, misses.map((row) => row.name)]).toEqual([false, [name]]);
    expect(Object.keys(misses[0]!).sort()).toEqual(Object.keys(rows.find((row) => !row.trialsNeeded)!).sort());
  });

  it('has a row for a step that agrees', () => {
    expect(compareWith({}).rows.at(-1)).toMatchObject({ measured: 1, simulated: 1, status: 'ok', outcome: 'agrees' });
  });

  it('shows the range of attempts that differ widely, and names a member that was late to publish itself', () => {
    const attempts = [0.3e6, 7.2e6].map((durationUs) => ({ index: 0, outcome: 'done', durationUs }) as const);
    const { text } = compareWith({ attempts, latePublishers: ['m2'] });
    expect(text).toMatch(/done in 300 ms to 7.2 s .* m2 logged "failed to publish local member"/);
    expect(text).not.toContain('disk and CPU');
  });

  it('names a slow step beside a metric that disagrees', () => {
    expect(compareWith({ ...slow, electedUs: [2e6] }).text).toMatch(
      /disagree on .* took 2 s instead of .* may explain/,
    );
    expect(compareWith({ electedUs: [2e6] }).text).not.toContain('may explain');
  });
});
