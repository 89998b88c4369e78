import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Stream } from '../../src/engine/index.ts';
import { Observations } from '../../src/model/observations.ts';
import { drawCluster } from '../../src/search/core/random-cluster.ts';
import { runCoreSchedule, runRandomWalk } from '../../src/search/core/run.ts';
import type { CoreSchedule, CoreStep } from '../../src/search/core/schedule.ts';
import { type Counterexample, mutantNamed, readCounterexample } from '../../src/search/counterexample.ts';
import { runAtItsLevel } from '../../src/search/levels.ts';
import type { Schedule } from '../../src/search/members/schedule.ts';
import { Script } from './core/script.ts';
import { withSeedThat } from './seed-search.ts';

const stored = (path: string) => readCounterexample(readFileSync(path, 'utf8')) as Counterexample;

describe('a torn write in the Raft core', () => {
  /** m3 loses power while it writes two membership changes, at indexes 3 and 4, and the hard state. */
  function torn(keptRecords: number, without: 'store-commit-first'[]): CoreSchedule {
    const script = new Script({ spares: 2, without }).step(1, 'campaign').exchange(1, 2, 3);
    for (const member of [4, 5]) script.change(1, 'auto', { member, becomes: 'voter' }).exchange(1, 2, 4, 5);
    script.step(1, 'unreachable', { peer: 3 }).step(3, 'stall-disk').step(1, 'tick').exchange(1, 3);
    return script.step(3, 'power-loss', { keptRecords }).schedule;
  }

  function lastStoredIndex(schedule: CoreSchedule): number {
    const observations = new Observations();
    let index = 0;
    observations.subscribe('steps', (event) => {
      if (event.kind === 'entries-stored' && event.member === 'm3') index = event.entries.at(-1)!.index;
    });
    runCoreSchedule(schedule, { observations });
    return index;
  }

  it('keeps a prefix, which store-commit-first shortens only if it has two membership changes but no hard state', () => {
    expect([0, 1, 2, 3].map((kept) => lastStoredIndex(torn(kept, ['store-commit-first'])))).toEqual([2, 3, 4, 4]);
    expect([0, 1, 2, 3].map((kept) => lastStoredIndex(torn(kept, [])))).toEqual([2, 3, 3, 4]);
  });

  it("violates One Uncommitted Change only in etcd's Raft, and only if just the hard state is lost", () => {
    const schedules = [0, 1, 2, 3].map((kept) => torn(kept, ['store-commit-first']));
    const violated = schedules.map((schedule) => runCoreSchedule(schedule).violation?.property);
    expect(violated).toEqual([undefined, undefined, 'One Uncommitted Change', undefined]);
    expect(runCoreSchedule(schedules[2]!, { isOtherRaft: true }).violation).toBeUndefined();
  });

  it('leads to the loss of a committed write in the store-commit-first example', () => {
    const { schedule } = stored('examples/precautions/store-commit-first.json');
    expect(runAtItsLevel(schedule, { waived: ['One Uncommitted Change'] }).violation?.property).toBe(
      'Leader Completeness',
    );
  });
});

it('a torn write on complete members loses a committed write without the precaution, which a file of etcdsim 1.3 lacks', () => {
  const recorded = stored('test/search/torn-commit.json').schedule as Schedule;
  const losesWrite = (each: Schedule) => runAtItsLevel(each).violation?.property === 'Leader Completeness';
  const { without, ...withPrecaution } = withSeedThat(recorded, losesWrite);
  expect(without).toEqual(['store-commit-first']);
  expect(runAtItsLevel(withPrecaution).violation).toBeUndefined();
});

it('random walks cut the power during the writes of entries, of votes and of snapshots', () => {
  const tornAfter = new Map<string, number>();
  for (let run = 0; run < 300; run++) {
    const steps: CoreStep[] = [];
    runRandomWalk(drawCluster(new Stream(`torn/${run}`), {}), { onStep: (step) => steps.push(step) });
    for (const [i, { keptRecords, member }] of steps.entries()) {
      const type = steps[i - 1]?.member === member ? steps[i - 1]!.message?.type : undefined;
      if (keptRecords && type !== undefined) tornAfter.set(type, (tornAfter.get(type) ?? 0) + 1);
    }
  }
  for (const type of ['MsgApp', 'MsgVote', 'MsgSnap']) expect(tornAfter.get(type), type).toBeGreaterThanOrEqual(10);
});

describe('a snapshot that is stored before the log is cut', () => {
  const mutant = mutantNamed('snapshot-before-log-is-cut');
  // The last step cuts the power while m1, whose conflicting log ends at index 3, stores a snapshot at index 2.
  const { schedule } = stored('test/search/torn-snapshot.json') as { schedule: CoreSchedule };

  it('violates Log Recovery, which unchanged code does not', () => {
    expect(runCoreSchedule(schedule, { mutant }).violation?.property).toBe('Log Recovery');
    expect(runCoreSchedule(schedule).violation).toBeUndefined();
  });

  it('does no harm if the write ends before the power loss', () => {
    const { atMs, member } = schedule.steps.at(-1)!;
    const ending: CoreStep[] = [
      { atMs, member, action: 'resume' },
      { atMs: atMs + 1, member, action: 'power-loss' },
    ];
    const steps = [...schedule.steps.slice(0, -1), ...ending];
    expect(runCoreSchedule({ ...schedule, steps }, { mutant }).violation).toBeUndefined();
  });
});
