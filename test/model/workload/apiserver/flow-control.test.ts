import { describe, expect, it } from 'vitest';
import { Simulator, spawn } from '../../../../src/engine/index.ts';
import { retryAfterUs } from '../../../../src/model/workload/apiserver/api-watch.ts';
import { FlowControl, type PriorityLevel } from '../../../../src/model/workload/apiserver/flow-control.ts';
import type { ProcessCpu } from '../../../../src/model/workload/apiserver/process-cpu.ts';
import { Restarts } from '../../../../src/model/workload/apiserver/restarts.ts';
import { Seats } from '../../../../src/model/workload/apiserver/seats.ts';

describe('flow control seats', () => {
  it('are assigned in arrival order, skipping requests that have timed out', () => {
    const simulator = new Simulator(1);
    const seats = new Seats(simulator, 2);
    const results: string[] = [];
    expect([seats.tryTake(1), seats.tryTake(2)]).toEqual([true, false]);
    spawn(seats.await(2, 100), (got) => results.push(`wide ${got} at ${simulator.nowUs}`));
    expect(seats.tryTake(1)).toBe(false);
    spawn(seats.await(1, 1000), (got) => results.push(`narrow ${got} at ${simulator.nowUs}`));
    simulator.run();
    expect(results).toEqual(['wide false at 100', 'narrow true at 100']);
  });
});

describe('a priority level', () => {
  const limitOf = (borrows: boolean, level: PriorityLevel, afterUs: number): number => {
    const simulator = new Simulator(1);
    const flowControl = new FlowControl({ machine: { simulator, isUp: true } as ProcessCpu, seats: 600, borrows });
    const seats = flowControl.seatsOf(level);
    let running = 0;
    for (let i = 0; i < 1000; i++) {
      if (seats.tryTake(1)) running++;
      else spawn(seats.await(1, Number.POSITIVE_INFINITY), () => running++);
    }
    simulator.run(afterUs);
    return running;
  };

  it('gets its nominal share of the seats without borrowing', () => {
    expect(limitOf(false, 'leader-election', 20e6)).toBe(Math.ceil((600 * 10) / 205));
  });

  it('borrows all lendable seats from other levels, but only at the next adjustment', () => {
    expect(limitOf(true, 'node-high', 9e6)).toBeLessThan(200);
    const keptByOthers = 25 + 50 + 49 + 24 + 24 + 13;
    expect(limitOf(true, 'node-high', 11e6)).toBe(600 - keptByOthers);
  });
});

it('Retry-After grows from 1 s to 30 s while a cache is not ready', () => {
  expect([0, 11, 12, 40, 57, 1000].map((seconds) => retryAfterUs(seconds * 1e6) / 1e6)).toEqual([1, 1, 2, 11, 30, 30]);
});

it("a kubelet's restart back-off grows from 1 s to five minutes, and resets after ten minutes", () => {
  const restarts = new Restarts(true);
  const pauses = [0, 1, 2, 3, 4, 5, 6, 7, 700].map((second) => restarts.afterExit(second * 1e6) / 1e6);
  expect(pauses).toEqual([1, 10, 20, 40, 80, 160, 300, 300, 1]);
});
