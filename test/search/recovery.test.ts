import { expect, test } from 'vitest';
import { runSchedule } from '../../src/search/members/run.ts';
import { PLAIN_SETTINGS, type Schedule } from '../../src/search/members/schedule.ts';

/** A follower is removed, and all messages are lost before the leader can tell anybody that the change is committed. */
const ONLY_THE_LEADER_KNOWS_OF_A_REMOVAL: Omit<Schedule, 'seed'> = {
  settings: { ...PLAIN_SETTINGS, voters: 3, preVote: false, delayMs: 10, tickMs: 100, electionTicks: 10 },
  runMs: 4000,
  steps: [
    { kind: 'fault', atMs: 100, action: 'change-members', target: 'follower', forMs: 0, options: { change: 'remove' } },
    { kind: 'fault', atMs: 115, action: 'message-loss', target: 'all', forMs: 0, options: { ratio: 1 } },
  ],
};

test('the simulated operator does not delay an election by repeatedly restarting a removed member', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const { violation, coverage, endUs } = runSchedule({ ...ONLY_THE_LEADER_KNOWS_OF_A_REMOVAL, seed });
    expect(violation).toBeUndefined();
    expect(coverage.counts.recoveries).toBe(1);
    // The faults end at about 4 s, which leaves ten election timeouts.
    expect(endUs, `seed ${seed}`).toBeLessThan(15e6);
  }
});
