import { describe, expect, test } from 'vitest';
import { LeaseKeeper } from '../../../src/model/etcd/lease-keeper.ts';
import type { Command } from '../../../src/model/etcd/proposals.ts';
import { Lessor } from '../../../src/model/etcd/storage/index.ts';
import { processContext } from './process-fixture.ts';

const SECOND_US = 1_000_000;

/** Runs a leader's lease keeper in isolation, with one 10 s lease. `proposed` collects its proposals. */
function keeper(checkpointIntervalUs = 0) {
  const context = processContext();
  const lessor = new Lessor({ electionTimeoutUs: SECOND_US, checkpointIntervalUs });
  lessor.promote(0, 0);
  lessor.grant(7, 10, 0);
  const proposed: Command[] = [];
  /** The callbacks of the leadership checks. Each takes whether the member is still the leader. */
  const asked: ((leads: boolean) => void)[] = [];
  const part = new LeaseKeeper({
    ...context,
    lessor,
    leadershipCheck: { confirm: (done) => asked.push(done), trustsTicks: true, isMisledByTick: false },
    proposals: { propose: (command) => proposed.push(command) },
  });
  part.start();
  return { ...context, proposed, asked };
}

const REVOKE: Command = { kind: 'lease-revoke', leaseId: 7 };

describe('the lease keeper', () => {
  test('revokes an expired lease once leadership is confirmed', () => {
    const { simulator, proposed, asked } = keeper();
    simulator.run(9.9 * SECOND_US);
    expect(asked).toEqual([]);
    simulator.run(10.6 * SECOND_US);
    expect([asked.length, proposed]).toEqual([1, []]);
    asked[0]!(true);
    simulator.run(10.7 * SECOND_US);
    expect(proposed).toEqual([REVOKE]);
  });

  test('revokes nothing if the leadership check fails, and retries after the 7 s request timeout', () => {
    const { simulator, proposed, asked } = keeper();
    simulator.run(10.6 * SECOND_US);
    asked[0]!(false);
    simulator.run(16.9 * SECOND_US);
    expect(asked).toHaveLength(1);
    simulator.run(17.7 * SECOND_US);
    expect([asked.length, proposed]).toEqual([2, []]);
  });

  test('checkpoints the remaining TTL of a long lease', () => {
    const { simulator, proposed } = keeper(4 * SECOND_US);
    simulator.run(4.6 * SECOND_US);
    expect(proposed).toEqual([{ kind: 'lease-checkpoint', leaseId: 7, remainingTtlSec: 6 }]);
  });

  test('stops when its process is killed', () => {
    const { simulator, program, proposed } = keeper();
    program.kill();
    simulator.run(20 * SECOND_US);
    expect([proposed, simulator.pendingCount]).toEqual([[], 0]);
  });
});
