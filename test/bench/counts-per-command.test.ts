// @module-tag long
import { afterEach, expect, test, vi } from 'vitest';
import { Simulator } from '../../src/engine/index.ts';
import { invoke } from '../cli/invoke.ts';

afterEach(() => vi.restoreAllMocks());

/** Counts the simulator events in all runs of a command. */
async function eventsOf(command: string): Promise<number> {
  // The pool starts no worker threads if its tasks appear to take no CPU time.
  vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  const { run } = Simulator.prototype;
  let events = 0;
  Simulator.prototype.run = function (this: Simulator, untilUs) {
    const before = this.eventCount;
    run.call(this, untilUs);
    events += this.eventCount - before;
  };
  try {
    const { exitCode, stderr } = await invoke(...command.split(' '));
    expect(exitCode, stderr).toBe(0);
  } finally {
    Simulator.prototype.run = run;
  }
  return events;
}

/**
 * Smaller versions of the commands in bench/commands.ts. Their event counts do not depend on the machine, so a test can detect when a
 * command begins to do more work. The limits leave room for other random numbers. Lower them when a command becomes faster.
 */
test.each([
  ['run decisions/capacity --set workload.nodes=2000 --set workload.pods=2/s --set stop.after=2s', 122_000],
  ['run leader-crash', 260_000],
  ['drill decisions/zones --set workload.nodes=20 --failures two-members-down --replications 1', 935_000],
  [
    'limit hello --set workload.count=0 --set stop.after=10s --vary cluster.disk.fsync=1ms..1s --expect put_latency_max<100ms',
    720_000,
  ],
  ['advise hello --goal latency', 900_000],
])('`%s` stays within its budget of simulator events', async (command, limit) => {
  const events = await eventsOf(command);
  expect(events).toBeLessThan(limit);
  // A limit far above the actual count would not catch regressions.
  expect(events).toBeGreaterThan(limit * 0.7);
});
