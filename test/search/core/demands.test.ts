import { describe, expect, it } from 'vitest';
import { withRules } from '../../../src/checking/mutants/mutant.ts';
import { variant } from '../../../src/index.ts';
import { runCoreSchedule } from '../../../src/search/core/run.ts';
import type { CoreSchedule, CoreSettings } from '../../../src/search/core/schedule.ts';
import { mutantNamed } from '../../../src/search/counterexample.ts';
import { checkSchedule } from '../../../src/tools/check/check-safety.ts';
import { Script } from './script.ts';

/** m1 leads, and has committed in its term. */
const led = (settings: Partial<CoreSettings> = {}) => new Script(settings).step(1, 'campaign').exchange(1, 2, 3, 4, 5);

function expectRecovery(schedule: CoreSchedule): void {
  const { violation, coverage } = runCoreSchedule(schedule);
  expect(violation).toBeUndefined();
  expect(coverage.counts.recoveries).toBe(1);
}

describe('the Read Quorum check', () => {
  const mutant = mutantNamed('read-confirmed-by-one-answer');

  it.each([1, 2])('names the members that responded when a read through m%i lacks a quorum', (reader) => {
    const { schedule } = led({ voters: 5 }).step(reader, 'read').exchange(1, 2);
    expect(runCoreSchedule(schedule, { mutant }).violation?.text).toMatch(
      /^m1 confirms the read of \d+ ms, though only m2 answered it since then; its voters are m1 m2 m3 m4 m5$/,
    );
    expect(runCoreSchedule(schedule).violation).toBeUndefined();
    expect(runCoreSchedule(schedule, { mutant, waived: ['Read Quorum'] }).violation).toBeUndefined();
  });

  it('does not count a response that was sent before the read began', () => {
    const { schedule } = led()
      .step(1, 'read')
      .receive(2, 'MsgHeartbeat', 1)
      .step(1, 'read')
      .receive(1, 'MsgHeartbeatResp', 2);
    expect(runCoreSchedule(schedule, { mutant }).violation?.text).toContain('no other member answered');
  });

  it('requires a quorum in both halves of a joint configuration', () => {
    const overrides = withRules({
      confirmedReads: ({ readOnly, tracker }) =>
        readOnly.quorumPosition({ ...tracker.configuration.voters, outgoing: [] }),
    });
    const { schedule } = led({ voters: 4 })
      .change(1, 'explicit', { member: 4, becomes: 'removed' })
      .exchange(1, 2, 3)
      .step(1, 'read')
      .exchange(1, 2);
    expect(runCoreSchedule(schedule, { mutant: { ...mutant!, overrides } }).violation?.property).toBe('Read Quorum');
  });

  it('is skipped for lease-based reads and for variants that define their own read quorum', () => {
    const { violation, coverage } = runCoreSchedule(led({ leaseReads: true }).step(1, 'read').schedule);
    expect([violation, coverage.counts.reads]).toEqual([undefined, 1]);
    const alone = variant({ name: 'alone', summary: 'reads alone', decisions: { isReadQuorum: () => true } });
    expect(() => checkSchedule(led().step(1, 'read').schedule, { variant: alone })).not.toThrow();
  });
});

it('Fresh Read Index catches a read index below the commit index, unless it is waived', () => {
  const mutant = mutantNamed('read-index-of-last-ready');
  // The followers commit m1's first entry while m1 waits for its disk, and so takes no Ready.
  const script = new Script().step(1, 'campaign').receive(2, 'MsgVote', 1).step(1, 'stall-disk');
  const { schedule } = script
    .receive(1, 'MsgVoteResp', 2)
    .exchange(1, 2, 3)
    .step(1, 'read')
    .step(1, 'resume')
    .exchange(1, 2);
  expect(runCoreSchedule(schedule, { mutant }).violation?.text).toMatch(/at index 1, but m1 had committed index 2/);
  expect(runCoreSchedule(schedule).violation).toBeUndefined();
  expect(runCoreSchedule(schedule, { mutant, waived: ['Fresh Read Index'] }).violation).toBeUndefined();
});

describe('without further requests, a leader', () => {
  const DEMOTION = { member: 3, becomes: 'learner' } as const;
  const earlyRead = new Script().elect(1, 2).step(1, 'read').healed;

  it.each([
    ['serves a read that arrived before its first commit', 'postponed-reads-forgotten', earlyRead],
    ['leaves a joint configuration', 'joint-configuration-left-late', led().change(1, 'joint', DEMOTION).healed],
    ['completes a leadership transfer', 'lease-blocks-a-transfer', led().healed],
  ])('%s', (_, name, schedule) => {
    const mutant = mutantNamed(name)!;
    expectRecovery(schedule);
    expect(runCoreSchedule(schedule, { mutant }).violation?.property).toBe(mutant.property);
    expect(runCoreSchedule(schedule, { mutant, waived: [mutant.property] }).coverage.counts.recoveries).toBe(1);
  });

  it('need not serve a pending read once it has become the only voter', () => {
    const script = led({ voters: 2 })
      .step(1, 'read')
      .change(1, 'auto', { member: 2, becomes: 'removed' })
      .exchange(1, 2);
    expectRecovery(script.healed);
  });

  it('need not leave a joint configuration that it has applied during a transfer', () => {
    const script = led().change(1, 'joint', DEMOTION).step(1, 'transfer', { peer: 2 }).receive(3, 'MsgApp', 1);
    expectRecovery(script.exchange(1, 3).step(1, 'transfer', { peer: 1 }).healed);
  });

  it('need not leave a joint configuration if the proposal to leave exceeded the uncommitted size limit', () => {
    const script = led({ maxUncommittedBytes: 1 }).change(1, 'joint', { member: 3, becomes: 'voter' });
    script.receive(2, 'MsgApp', 1).receive(1, 'MsgAppResp', 2);
    // m2 learns that the change is committed, but does not get the entry with which m1 leaves the joint configuration.
    script.step(1, 'tick').receive(2, 'MsgHeartbeat', 1);
    script.step(3, 'forget-leader').elect(2, 3).step(2, 'propose').change(2, 'auto');
    expectRecovery(script.healed);
  });

  it('may drop early reads or lack leadership transfers in another Raft implementation', () => {
    const dropping = { mutant: mutantNamed('postponed-reads-forgotten'), isOtherRaft: true };
    expect(runCoreSchedule(earlyRead, dropping).violation).toBeUndefined();
    expect(runCoreSchedule(led().healed, { lacks: ['TransferLeader'] }).violation).toBeUndefined();
  });

  it('need not complete a leadership transfer that a variant refuses', () => {
    const refusing = variant({
      name: 'refusing',
      summary: 'no transfers',
      decisions: { mayCampaign: (_member, { isTransfer }) => !isTransfer },
    });
    expect(() => checkSchedule(led().healed, { variant: refusing })).not.toThrow();
  });
});
