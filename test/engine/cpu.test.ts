import { describe, expect, test } from 'vitest';
import { Cpu, InvariantError, Program, Simulator } from '../../src/engine/index.ts';
import { RunQueue } from '../../src/engine/run-queue.ts';

/** Creates a CPU with one program on it. `note` records the time at which a task finishes. */
function host(cores: number, speed = 1) {
  const simulator = new Simulator(1);
  const cpu = new Cpu(simulator, cores, speed);
  const done: [string, number][] = [];
  const note = (name: string): void => void done.push([name, simulator.nowUs]);
  const program = new Program(cpu);
  return { simulator, cpu, program, done, note };
}

const hasIdleCore = (cpu: Cpu): boolean => cpu.hasCoreFor(new RunQueue(cpu.cores));

describe('CPU cores', () => {
  test('tasks wait for a free core in FIFO order', () => {
    const { simulator, cpu, program, done, note } = host(2);
    for (const [name, costUs] of [
      ['a', 100],
      ['b', 300],
      ['c', 50],
      ['d', 10],
    ] as const)
      program.run(costUs, note, name);
    simulator.run();
    expect(done).toEqual([
      ['a', 100],
      ['c', 150],
      ['d', 160],
      ['b', 300],
    ]);
    expect([program.busyUs, hasIdleCore(cpu)]).toEqual([460, true]);
  });

  test('a quota of less than one core throttles work until the next period', () => {
    const { simulator, program, done, note } = host(0.25);
    program.run(60_000, note, 'work');
    simulator.run();
    // The quota is 25 ms per 100 ms, so the task takes two full periods and then 10 ms.
    expect(done).toEqual([['work', 210_000]]);
  });

  test('two concurrent tasks share the quota of a shortened period', () => {
    const simulator = new Simulator(1);
    const program = new Program(new Cpu(simulator, 0.3, 1, 10_000));
    const done: number[] = [];
    for (let i = 0; i < 2; i++) program.run(2000, () => done.push(simulator.nowUs), undefined);
    simulator.run();
    // The first task uses 2 ms of the 3 ms quota. The second uses the rest and finishes in the next period.
    expect(done).toEqual([2000, 11_000]);
  });

  test('a task within the quota is not throttled, and unused quota does not carry over', () => {
    const { simulator, program, done, note } = host(0.5);
    simulator.schedule(450_000, () => program.run(60_000, note, 'late'), undefined);
    // After four idle periods, this task still gets only 50 ms before it has to wait for the next period.
    simulator.schedule(1_000_000, () => program.run(60_000, note, 'throttled'), undefined);
    simulator.run();
    expect(done).toEqual([
      ['late', 510_000],
      ['throttled', 1_110_000],
    ]);
  });

  test('2.5 cores are modelled as two cores that are 25 % faster', () => {
    const { simulator, program, done, note } = host(2.5);
    for (const name of ['a', 'b']) program.run(1000, note, name);
    simulator.run();
    expect(done).toEqual([
      ['a', 800],
      ['b', 800],
    ]);
  });

  test('a CPU that is twice as fast finishes a task in half the time', () => {
    const { simulator, program, done, note } = host(1, 2);
    program.run(101, note, 'a');
    simulator.run();
    expect(done).toEqual([['a', 51]]);
  });

  test('a task that costs no CPU time still waits for its turn', () => {
    const { simulator, program, done, note } = host(1);
    program.run(20, note, 'a');
    program.run(0, note, 'b');
    expect(done).toEqual([]);
    simulator.run();
    expect(done).toEqual([
      ['a', 20],
      ['b', 20],
    ]);
  });

  test('runNext tasks run before queued tasks, newest first', () => {
    const { simulator, program, done, note } = host(2);
    for (const name of ['a', 'b', 'c']) program.run(100, note, name);
    program.runNext(10, note, 'first woken');
    program.runNext(10, note, 'last woken');
    simulator.run();
    expect(done.map(([name]) => name)).toEqual(['a', 'b', 'last woken', 'first woken', 'c']);
  });

  test('with more runNext tasks than cores, the oldest moves to the back of the queue', () => {
    const { simulator, program, done, note } = host(1);
    for (const name of ['a', 'b']) program.run(100, note, name);
    program.runNext(10, note, 'first woken');
    program.runNext(10, note, 'last woken');
    simulator.run();
    expect(done.map(([name]) => name)).toEqual(['a', 'last woken', 'b', 'first woken']);
  });

  test('a runNext task waits while its program is paused and is dropped when the program is killed', () => {
    const { simulator, program, done, note } = host(1);
    program.pause();
    program.runNext(10, note, 'held');
    simulator.run(1000);
    expect(done).toEqual([]);
    program.resume();
    simulator.run(2000);
    expect(done).toEqual([['held', 1010]]);
    program.runNext(10, note, 'lost');
    program.kill();
    simulator.run();
    expect(done).toHaveLength(1);
  });

  test.each([
    [0, 1],
    [-1, 1],
    [1, 0],
  ])('a CPU with %d cores and speed %d is rejected', (cores, speed) => {
    expect(() => host(cores, speed)).toThrow(InvariantError);
  });
});

describe('goroutines of one program', () => {
  test('a long task yields to a new task after 10 ms', () => {
    const { simulator, program, done, note } = host(1);
    program.run(25_000, note, 'long');
    simulator.schedule(1000, () => program.run(100, note, 'new'), undefined);
    simulator.run();
    expect(done).toEqual([
      ['new', 10_100],
      ['long', 25_100],
    ]);
  });

  test('two long tasks take turns, and a new task overtakes both', () => {
    const { simulator, program, done, note } = host(1);
    program.run(30_000, note, 'a');
    program.run(20_000, note, 'b');
    // At 25 ms, a and b have each had one time slice, and a is running again.
    simulator.schedule(25_000, () => program.run(10, note, 'new'), undefined);
    simulator.run();
    expect(done).toEqual([
      ['new', 30_010],
      ['b', 40_010],
      ['a', 50_010],
    ]);
  });
});

describe('programs that share cores', () => {
  /** Keeps a program busy with back-to-back tasks that take `pieceUs` each. */
  function keepBusy(program: Program, pieceUs: number): void {
    const again = (): void => program.run(pieceUs, again, undefined);
    again();
  }

  test('each program is charged only for its own CPU time', () => {
    const { simulator, cpu, program, done, note } = host(1);
    const other = new Program(cpu);
    program.run(3000, note, 'a');
    other.run(500, note, 'b');
    simulator.run();
    expect(done).toEqual([
      ['a', 3000],
      ['b', 3500],
    ]);
    expect([program.busyUs, other.busyUs]).toEqual([3000, 500]);
  });

  test('two busy programs get equal shares, however many tasks each has queued', () => {
    const { simulator, cpu, program } = host(1);
    const other = new Program(cpu);
    for (let i = 0; i < 50; i++) keepBusy(program, 40);
    keepBusy(other, 7000);
    simulator.run(1_000_000);
    expect(program.busyUs / 1_000_000).toBeCloseTo(0.5, 1);
    expect(other.busyUs / 1_000_000).toBeCloseTo(0.5, 1);
  });

  test('CPU time is shared per thread, with at most one thread per core for each program', () => {
    const { simulator, cpu, program } = host(2);
    const other = new Program(cpu);
    keepBusy(program, 100);
    for (let i = 0; i < 4; i++) keepBusy(other, 100);
    simulator.run(1_000_000);
    // Three threads on two cores.
    expect(program.busyUs / 1_000_000).toBeCloseTo(2 / 3, 1);
    expect(other.busyUs / 1_000_000).toBeCloseTo(4 / 3, 1);
    expect(program.busyUs + other.busyUs).toBeGreaterThan(1_990_000);
  });

  test('a program that wakes up runs as soon as the current task ends, ahead of queued tasks', () => {
    const { simulator, cpu, program, done, note } = host(1);
    const sleeper = new Program(cpu);
    for (let i = 0; i < 100; i++) keepBusy(program, 50);
    simulator.schedule(100_020, () => sleeper.run(30, note, 'woken'), undefined);
    simulator.run(200_000);
    expect(done).toEqual([['woken', 100_080]]);
  });

  test('a program gets little more than its fair share after a long sleep', () => {
    const { simulator, cpu, program } = host(1);
    const sleeper = new Program(cpu);
    keepBusy(program, 50);
    simulator.schedule(1_000_000, () => keepBusy(sleeper, 50), undefined);
    simulator.run(1_100_000);
    expect(sleeper.busyUs).toBeGreaterThan(50_000);
    expect(sleeper.busyUs).toBeLessThan(60_000);
  });

  test('a program keeps a core for 3 ms at a time if no other program is far behind', () => {
    const { simulator, cpu, program, done, note } = host(1);
    const other = new Program(cpu);
    for (let i = 0; i < 4; i++) program.run(1000, note, `a${i}`);
    for (let i = 0; i < 2; i++) other.run(1000, note, `b${i}`);
    simulator.run();
    expect(done.map(([name]) => name)).toEqual(['a0', 'a1', 'a2', 'b0', 'b1', 'a3']);
  });

  test('a preempted task resumes before the other tasks of its program', () => {
    const { simulator, cpu, program, done, note } = host(1);
    const other = new Program(cpu);
    program.run(5000, note, 'long');
    program.run(10, note, 'short');
    other.run(100, note, 'other');
    simulator.run();
    expect(done).toEqual([
      ['other', 3100],
      ['long', 5100],
      ['short', 5110],
    ]);
  });
});

describe('idle threads', () => {
  const wakeUp = { afterUs: 5000, costUs: 200, spinUs: 100 };

  test('spinning on a free core counts as CPU time but delays no task', () => {
    const { simulator, cpu, done, note } = host(2);
    const program = new Program(cpu, wakeUp);
    program.run(10, note, 'a');
    simulator.schedule(50, () => program.run(10, note, 'b'), undefined);
    simulator.schedule(1060, () => program.run(10, note, 'c'), undefined);
    simulator.run();
    expect(done).toEqual([
      ['a', 10],
      ['b', 60],
      ['c', 1070],
    ]);
    // The thread spins for 40 us between the first two tasks, and for the maximum of 100 us after the second.
    expect(program.busyUs).toBe(30 + 40 + 100);
  });

  test('a thread does not spin when all cores are busy', () => {
    const { simulator, cpu, note } = host(1);
    const program = new Program(cpu, wakeUp);
    const other = new Program(cpu);
    program.run(10, note, 'a');
    other.run(2000, note, 'other');
    simulator.schedule(1000, () => program.run(10, note, 'b'), undefined);
    simulator.run();
    expect(program.busyUs).toBe(20);
  });

  test('spinning counts against the CPU quota', () => {
    const simulator = new Simulator(1);
    const cpu = new Cpu(simulator, 0.5, 1, 1000);
    const { done, note } = host(1);
    const program = new Program(cpu, wakeUp);
    program.run(10, note, 'a');
    simulator.schedule(200, () => program.run(450, () => done.push(['b', simulator.nowUs]), undefined), undefined);
    simulator.run();
    // 10 us of work and 100 us of spinning leave 390 us of the first period's quota.
    expect(done.at(-1)).toEqual(['b', 1060]);
    expect(program.busyUs).toBe(10 + 100 + 450);
  });

  test('a thread spins while another one works, but not while it is throttled', () => {
    const { simulator, cpu, note } = host(2);
    const program = new Program(cpu, wakeUp);
    const both = (): void => {
      program.run(1000, note, 'long');
      program.run(10, note, 'short');
    };
    both();
    simulator.schedule(500, () => program.run(10, note, 'in between'), undefined);
    simulator.run();
    expect(program.busyUs).toBe(1020 + 100);

    const held = host(0.1);
    const stopped = new Program(held.cpu, wakeUp);
    stopped.run(15_000, held.note, 'work');
    held.simulator.run();
    // The pause of 90 ms costs a wake-up.
    expect(held.done).toEqual([['work', 105_200]]);
    expect(stopped.busyUs).toBe(15_200);
  });

  test('a program that has been asleep spends extra CPU time waking up', () => {
    const { simulator, cpu, done, note } = host(1);
    const program = new Program(cpu, wakeUp);
    simulator.schedule(6000, () => program.run(10, note, 'a'), undefined);
    simulator.run();
    expect(done).toEqual([['a', 6210]]);
  });
});

describe('a program', () => {
  test('holds its tasks while paused and finishes them in order when resumed', () => {
    const { simulator, program, done, note } = host(1);
    program.run(100, note, 'running');
    program.run(100, note, 'queued');
    simulator.schedule(50, () => program.pause(), undefined);
    simulator.schedule(60, () => program.run(100, note, 'later'), undefined);
    simulator.run(1000);
    expect([done, program.paused, program.alive]).toEqual([[], true, true]);
    simulator.scheduleAt(5000, () => program.resume(), undefined);
    simulator.run();
    expect(done).toEqual([
      ['running', 5000],
      ['queued', 5100],
      ['later', 5200],
    ]);
    expect(program.paused).toBe(false);
  });

  test('keeps its tasks in order across a short pause', () => {
    const { simulator, cpu, program, done, note } = host(1);
    const other = new Program(cpu);
    program.run(4000, note, 'first');
    other.run(1000, note, 'other');
    simulator.schedule(2000, () => program.run(100, note, 'second'), undefined);
    simulator.schedule(2500, () => program.pause(), undefined);
    simulator.schedule(3500, () => program.resume(), undefined);
    simulator.run();
    expect(done).toEqual([
      ['other', 4000],
      ['first', 5000],
      ['second', 5100],
    ]);
  });

  test('releases its core to other programs while paused', () => {
    const { simulator, cpu, program, done, note } = host(1);
    const other = new Program(cpu);
    program.run(9000, note, 'paused');
    other.run(100, note, 'other');
    simulator.schedule(10, () => program.pause(), undefined);
    simulator.run(20_000);
    expect(done).toEqual([['other', 3100]]);
    program.resume();
    simulator.run();
    // The task had run for 3 of its 9 ms before it lost the core.
    expect(done[1]).toEqual(['paused', 26_000]);
  });

  test('drops running, queued and future tasks when killed', () => {
    const { simulator, cpu, program, done, note } = host(1);
    const other = new Program(cpu);
    program.run(5000, note, 'running');
    program.run(100, note, 'queued');
    other.run(100, note, 'other');
    simulator.schedule(10, () => program.kill(), undefined);
    simulator.schedule(20, () => program.run(1, note, 'after'), undefined);
    simulator.run();
    expect([done, program.alive, hasIdleCore(cpu)]).toEqual([[['other', 3100]], false, true]);
  });

  test('cannot be resumed after being killed while paused', () => {
    const { simulator, program, done, note } = host(1);
    program.pause();
    program.run(10, note, 'held');
    program.kill();
    program.resume();
    simulator.run();
    expect([done, program.alive, program.paused]).toEqual([[], false, false]);
  });
});
