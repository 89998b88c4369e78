import { describe, expect, test } from 'vitest';
import { all, type Process, Simulator, sleep, spawn, wait } from '../../src/engine/index.ts';

describe('a process', () => {
  test('runs synchronously until its first wait and resumes when the wait ends', () => {
    const simulator = new Simulator(1);
    const log: string[] = [];
    spawn(
      (function* () {
        log.push(`start ${simulator.nowUs}`);
        yield* sleep(simulator, 50);
        log.push(`slept ${simulator.nowUs}`);
        const answer = yield* wait<number>((done) => simulator.schedule(7, done, 42));
        log.push(`got ${answer} ${simulator.nowUs}`);
        return 'result';
      })(),
      (result) => log.push(`${result} ${simulator.nowUs}`),
    );
    log.push('spawned');
    simulator.run();
    expect(log).toEqual(['start 0', 'spawned', 'slept 50', 'got 42 57', 'result 57']);
  });

  test('completes 100,000 synchronous waits without overflowing the stack', () => {
    let sum = 0;
    spawn(
      (function* () {
        for (let i = 0; i < 100_000; i++) sum += yield* wait<number>((done) => done(1));
      })(),
    );
    expect(sum).toBe(100_000);
  });

  test('can wait for the result of another process', () => {
    const simulator = new Simulator(1);
    function* inner(): Process<number> {
      yield* sleep(simulator, 5);
      return simulator.nowUs;
    }
    const seen: number[] = [];
    spawn(
      (function* () {
        seen.push(yield* inner());
        seen.push(yield* inner());
      })(),
    );
    simulator.run();
    expect(seen).toEqual([5, 10]);
  });
});

describe('all()', () => {
  test('runs processes concurrently and returns their results in input order', () => {
    const simulator = new Simulator(1);
    function* sleeper(delayUs: number): Process<string> {
      yield* sleep(simulator, delayUs);
      return `${delayUs}`;
    }
    let got: unknown;
    spawn(all([sleeper(30), sleeper(10), sleeper(20)]), (results) => {
      got = { results, at: simulator.nowUs };
    });
    simulator.run();
    expect(got).toEqual({ results: ['30', '10', '20'], at: 30 });
  });

  test('finishes immediately if the list is empty or no process has to wait', () => {
    const got: unknown[] = [];
    spawn(all([]), (results) => got.push(results));
    const done = (value: number): Process<number> => wait((answer) => answer(value));
    spawn(all([done(1), done(2)]), (results) => got.push(results));
    expect(got).toEqual([[], [1, 2]]);
  });
});
