import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { PRECAUTION_NAMES, type PrecautionName } from '../../../src/search/core/precautions.ts';
import { runCoreSchedule } from '../../../src/search/core/run.ts';
import type { CoreSchedule, CoreStep } from '../../../src/search/core/schedule.ts';
import { type Counterexample, mutantNamed, readCounterexample } from '../../../src/search/counterexample.ts';
import { explore } from '../../../src/search/explore.ts';

const stored = (name: PrecautionName) =>
  readCounterexample(readFileSync(`examples/precautions/${name}.json`, 'utf8')) as Counterexample & {
    schedule: CoreSchedule;
  };

const CORE_SEARCH = { seed: '8201', runs: 0, coreRuns: 12_000 };

describe.each(PRECAUTION_NAMES)('the precaution %s', (name) => {
  it('prevents the violation in its example schedule', () => {
    const { schedule, violation } = stored(name);
    expect(schedule.settings.without).toEqual([name]);
    expect(runCoreSchedule(schedule).violation).toEqual(violation);
    expect(runCoreSchedule({ ...schedule, settings: { ...schedule.settings, without: [] } }).violation).toBeUndefined();
  });

  it('avoids a bug that the search otherwise finds', { tags: 'slow' }, async () => {
    // These two rules would end the run before a read is stale.
    const { found } = await explore({ ...CORE_SEARCH, without: [name], waived: ['Read Quorum', 'Fresh Read Index'] });
    expect(found?.violation.property).toBe(stored(name).violation.property);
  });
});

it.each(['async-write-aba', 'inflight-bytes-leak'])(
  'the search finds the seeded bug %s',
  { tags: 'slow' },
  async (name) => {
    const { found } = await explore({ ...CORE_SEARCH, mutant: mutantNamed(name)! });
    expect(found).toBeDefined();
    expect(runCoreSchedule(found!.schedule as CoreSchedule).violation).toBeUndefined();
  },
);

describe('with asynchronous writes', () => {
  const { schedule } = stored('store-term-first');

  it('members apply different entries if one member leads the same term twice', () => {
    const { violation } = runCoreSchedule(schedule, { only: 'State Machine Safety' });
    expect(violation?.text).toContain('m2 applies at index 3 an entry of term 2, other content');
  });

  it('a leader may hold a committed entry only in memory and overwrite the entry on disk later', () => {
    type UntimedCoreStep = Omit<CoreStep, 'atMs'>;
    const receive = (member: number, type: string, peer: number): UntimedCoreStep => ({
      action: 'receive',
      member,
      peer,
      message: { type, sentMs: 0, nth: 0 },
    });
    const exchange = (from: number, type: string, ...peers: number[]): UntimedCoreStep[] =>
      peers.flatMap((peer) => [receive(peer, type, from), receive(from, `${type}Resp`, peer)]);
    const elect = (member: number, ...voters: number[]): UntimedCoreStep[] => [
      { action: 'campaign', member },
      ...exchange(member, 'MsgVote', ...voters),
    ];
    const steps: UntimedCoreStep[] = [
      ...elect(1, 2),
      { action: 'stall-disk', member: 1 },
      ...elect(2, 3),
      ...exchange(2, 'MsgApp', 3),
      receive(1, 'MsgApp', 2),
      ...elect(1, 2, 3),
      { action: 'resume', member: 1 },
    ];
    const run = runCoreSchedule({ ...schedule, steps: steps.map((step, i) => ({ ...step, atMs: i + 1 })) });
    expect(run.violation).toBeUndefined();
    expect(run.coverage.counts).toMatchObject({ leaders: 3, overwrites: 1 });
  });
});
