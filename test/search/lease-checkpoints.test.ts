/* Lease Keeps Its Checkpoint, for members that have restored their leases from a snapshot. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { Lessor } from '../../src/model/etcd/storage/lessor.ts';
import { Observations } from '../../src/model/observations.ts';
import { runSchedule } from '../../src/search/members/run.ts';
import { PLAIN_SETTINGS, type Schedule, type ScheduleStep } from '../../src/search/members/schedule.ts';

const call = (atMs: number, request: object) =>
  ({ kind: 'client', atMs, client: 0, via: 'leader', ask: 'calls', key: 0, calls: [request] }) as ScheduleStep;

/** Lease 7 is granted for 9 s. After these steps, the members take a snapshot, and all restart. */
const scheduleWith = (steps: readonly ScheduleStep[]): Schedule => ({
  seed: 1,
  runMs: 4000,
  connectsDirectly: true,
  settings: {
    ...PLAIN_SETTINGS,
    clients: 1,
    delayMs: 0,
    fsyncMs: 1,
    snapshotCount: 3,
    catchUpEntries: 1,
    leaseCheckpointMs: 1000,
  },
  steps: [
    call(0, { kind: 'lease-grant', leaseId: 7, ttlSec: 9 }),
    ...steps,
    ...[2500, 2510, 2520, 2530].map((atMs): ScheduleStep => ({ kind: 'client', atMs, client: 0, ask: 'put', key: 0 })),
    { kind: 'fault', atMs: 2700, action: 'crash', target: 'all', forMs: 5, options: {} },
  ],
});

test("a checkpoint that was in flight may give a lease that reuses the id more than that lease's TTL", () => {
  const schedule = scheduleWith([
    { kind: 'fault', atMs: 790, action: 'slow-disk', target: 'all', forMs: 800, options: { extra: '900ms' } },
    call(800, { kind: 'lease-revoke', leaseId: 7 }),
    call(810, { kind: 'lease-grant', leaseId: 7, ttlSec: 3 }),
  ]);
  const observations = new Observations();
  let exceedsTtl = false;
  observations.subscribe('steps', (event) => {
    exceedsTtl ||= event.kind === 'lease-started' && event.givenSec > event.ttlSec;
  });
  expect(runSchedule(schedule, { observations }).violation).toBeUndefined();
  expect(exceedsTtl).toBe(true);
});

test('a snapshot that loses the checkpoints is a violation', () => {
  expect(runSchedule(scheduleWith([]), {}).violation).toBeUndefined();
  const { restore } = Lessor.prototype;
  const spy = vi.spyOn(Lessor.prototype, 'restore').mockImplementation(function (this: Lessor, leases) {
    restore.call(
      this,
      leases.map((lease) => ({ ...lease, remainingTtlSec: 0 })),
    );
  });
  onTestFinished(() => spy.mockRestore());
  expect(runSchedule(scheduleWith([]), {}).violation?.property).toBe('Lease Keeps Its Checkpoint');
});
