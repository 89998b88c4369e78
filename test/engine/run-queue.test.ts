import { describe, expect, test } from 'vitest';
import { Cpu, Simulator } from '../../src/engine/index.ts';
import { RunQueue } from '../../src/engine/run-queue.ts';

/** Creates a run queue with functions that add tasks and run them. */
function work() {
  const done: string[] = [];
  const queue = new RunQueue(2);
  const note = (name: string): void => void done.push(name);
  const add = (name: string, leftUs = 10): void => queue.push(queue.task(leftUs, note, name));
  const addNext = (name: string): void => queue.pushNext(2, queue.task(10, note, name));
  /** Runs all queued tasks and returns their names in the order in which they finished. */
  const doAll = (): string[] => {
    for (let task = queue.take(); task !== undefined; task = queue.take()) {
      queue.finish(task, 7);
      if (queue.idleSinceUs === 7) done.push('idle');
    }
    return done;
  };
  return { queue, add, addNext, doAll, note };
}

describe('a run queue', () => {
  test('runs pushNext tasks newest first, then the other tasks in FIFO order', () => {
    const { add, addNext, doAll } = work();
    for (const name of ['a', 'b']) add(name);
    for (const name of ['first', 'second', 'third']) addNext(name);
    expect(doAll()).toEqual(['third', 'second', 'a', 'b', 'first', 'idle']);
  });

  test('puts an interrupted task back at the front, unless the task has used up its time slice', () => {
    const { queue, add, doAll } = work();
    for (const name of ['interrupted', 'long', 'c']) add(name, 20_000);
    const [interrupted, long] = [queue.take()!, queue.take()!];
    long.ranUs = 10_000;
    expect([queue.putBack(long), queue.putBack(interrupted)]).toEqual([false, false]);
    expect(doAll()).toEqual(['interrupted', 'c', 'long', 'idle']);
  });

  test('lets short work overtake bulk work, but only for one time slice', () => {
    const { queue, add, doAll, note } = work();
    queue.pushBulk(queue.task(10, note, 'bulk'));
    for (const name of ['a', 'b', 'c']) add(name, 6000);
    expect(doAll()).toEqual(['a', 'b', 'bulk', 'c', 'idle']);
  });

  test.each([
    { bulkTasks: 5, waitsFor: 5 },
    { bulkTasks: 100, waitsFor: 61 },
  ])('runs work from the network after $waitsFor of $bulkTasks bulk tasks', ({ bulkTasks, waitsFor }) => {
    const { queue, doAll, note } = work();
    for (let i = 0; i < bulkTasks; i++) queue.pushBulk(queue.task(10, note, 'bulk'));
    queue.pushFromNetwork(queue.task(10, note, 'message'));
    expect(doAll().indexOf('message')).toBe(waitsFor);
  });

  test('continues a task that has used up its time slice, although bulk work never ends', () => {
    const { queue, add, note } = work();
    add('long', 20_000);
    const long = queue.take()!;
    long.ranUs = 10_000;
    queue.putBack(long);
    const addBulk = (): void => queue.pushBulk(queue.task(10, note, 'bulk'));
    addBulk();
    const turns = Array.from({ length: 70 }, () => {
      addBulk();
      return queue.take();
    });
    expect(turns).toContain(long);
  });

  test('holds even finished tasks while paused, and discards tasks when killed', () => {
    const { queue, add } = work();
    for (const name of ['a', 'b']) add(name);
    const task = queue.take()!;
    task.leftUs = 0;
    queue.state = 'paused';
    expect([queue.putBack(task), queue.ready, queue.take()]).toEqual([false, false, undefined]);
    queue.state = 'running';
    expect([queue.ready, queue.take()]).toEqual([true, task]);
    expect(queue.putBack(task)).toBe(true);
    queue.kill();
    expect([queue.putBack(task), queue.ready, queue.take()]).toEqual([false, false, undefined]);
  });

  test('divides CPU time by the number of threads when charging its scheduling account', () => {
    const { queue, add } = work();
    for (const name of ['a', 'b', 'c']) add(name);
    queue.charge(100, 2);
    expect([queue.busyUs, queue.accountUs]).toEqual([100, 50]);
  });
});

test('a CPU alternates between run queues that are used without a Program', () => {
  const simulator = new Simulator(1);
  const cpu = new Cpu(simulator, 1);
  const done: [string, number][] = [];
  const queues = { a: new RunQueue(1), b: new RunQueue(1) };
  for (const queue of Object.values(queues)) cpu.join(queue);
  for (const [name, queue] of Object.entries(queues)) {
    queue.push(queue.task(4000, () => void done.push([name, simulator.nowUs]), undefined));
    cpu.offer(queue);
  }
  simulator.run();
  // 3 ms at a time: a, b, a, b.
  expect(done).toEqual([
    ['a', 7000],
    ['b', 8000],
  ]);
});
