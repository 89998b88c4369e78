import { expect, test } from 'vitest';
import { Cpu, Program, Simulator } from '../../src/engine/index.ts';

/** A machine on which one program has a quota of its own. `done` has the time at which each task has finished. */
function machine({ cores, limit }: { readonly cores: number; readonly limit: number }) {
  const simulator = new Simulator(1);
  const cpu = new Cpu(simulator, cores);
  const [program, quota] = [new Program(cpu), cpu.newQuota()];
  program.quota = quota;
  quota.limitTo(limit);
  const done: Record<string, number> = {};
  const note = (name: string): void => {
    done[name] = simulator.nowUs;
  };
  return { simulator, cpu, program, quota, done, note };
}

test('four threads use up a quota of 1.5 cores in 37.5 % of a period, and then all stop', () => {
  const { simulator, program, done, note } = machine({ cores: 4, limit: 1.5 });
  let finished = 0;
  const again = (): void => {
    finished++;
    note('last');
    program.run(500, again, undefined);
  };
  for (let i = 0; i < 4; i++) program.run(500, again, undefined);
  simulator.run(99_999);
  expect([finished, done['last']]).toEqual([300, 37_500]);
  simulator.run(999_999);
  expect(program.busyUs).toBe(1_500_000);
});

test('a single thread never reaches a quota of more than one core', () => {
  const { simulator, program, done, note } = machine({ cores: 4, limit: 1.5 });
  program.run(1_000_000, note, 'work');
  simulator.run();
  expect(done).toEqual({ work: 1_000_000 });
});

test('a throttled program leaves its core to others, which do not count as holding it up', () => {
  const { simulator, cpu, program, done, note } = machine({ cores: 1, limit: 0.1 });
  const other = new Program(cpu);
  program.run(15_000, note, 'limited');
  simulator.schedule(20_000, () => other.run(50_000, note, 'other'), undefined);
  simulator.run();
  expect(done).toEqual({ other: 70_000, limited: 105_000 });
  expect(program.deniedUs).toBe(0);
});

test('a throttled program gains no lasting priority over a busy one', () => {
  const { simulator, cpu, program, quota, done, note } = machine({ cores: 1, limit: 0.01 });
  program.run(1_000_000, note, 'limited');
  new Program(cpu).run(1_000_000, note, 'other');
  simulator.schedule(900_000, () => quota.limitTo(Number.POSITIVE_INFINITY), undefined);
  simulator.run();
  // The other program has 109 ms left by then, and gets about half of the core.
  expect(done['other']).toBeGreaterThan(1_100_000);
  expect(done['other']).toBeLessThan(1_140_000);
});

test('work without CPU cost waits while its program is throttled', () => {
  const { simulator, program, done, note } = machine({ cores: 2, limit: 0.1 });
  program.run(10_000, note, 'work');
  simulator.schedule(50_000, () => program.wake(note, 'timer'), undefined);
  simulator.run();
  expect(done).toEqual({ work: 10_000, timer: 100_000 });
});

test('lifting the limit ends the throttling at once', () => {
  const { simulator, program, quota, done, note } = machine({ cores: 2, limit: 0.1 });
  program.run(30_000, note, 'work');
  simulator.schedule(40_000, () => quota.limitTo(Number.POSITIVE_INFINITY), undefined);
  simulator.run();
  expect(done).toEqual({ work: 60_000 });
});

test.each([
  { cores: 0.5, limit: 0.2 },
  { cores: 0.2, limit: 0.5 },
])('of a quota of $cores for the machine and of $limit for the program, the smaller one applies', (quotas) => {
  const { simulator, program, done, note } = machine(quotas);
  program.run(50_000, note, 'work');
  simulator.run();
  expect(done).toEqual({ work: 210_000 });
});
