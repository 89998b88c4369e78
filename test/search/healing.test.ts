import { describe, expect, it } from 'vitest';
import { runSchedule } from '../../src/search/members/run.ts';
import type { FaultStep, Schedule, Target } from '../../src/search/members/schedule.ts';

function schedule(steps: readonly FaultStep[]): Schedule {
  return {
    seed: 1,
    runMs: 3000,
    settings: {
      voters: 3,
      spares: 0,
      clients: 1,
      tickMs: 100,
      electionTicks: 3,
      preVote: true,
      checkQuorum: true,
      snapshotCount: 10_000,
      catchUpEntries: 4,
      maxInflight: 512,
      maxMessageBytes: 1_048_576,
      delayMs: 0,
      jitterMs: 0,
      fsyncMs: 1,
      balancer: 'round-robin',
      requestTimeoutMs: 2000,
    },
    steps,
  };
}

function fault(action: string, target: Target, atMs: number, forMs: number, options = {}): FaultStep {
  return { kind: 'fault', action, target, atMs, forMs, options };
}

describe('healing', () => {
  it('lets the cluster recover from two overlapping delays on each member', () => {
    const members: readonly Target[] = ['m1', 'm2', 'm3'];
    const delay = { delay: '300ms' };
    const steps = members.flatMap((member) => [
      fault('egress-delay', member, 100, 1000, delay),
      fault('egress-delay', member, 600, 1000, delay),
    ]);
    expect(runSchedule(schedule(steps)).violation).toBeUndefined();
  });
});
