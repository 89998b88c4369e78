import { expect, test } from 'vitest';
import { Cpu, Program, Simulator } from '../../src/engine/index.ts';
import { startCpuNeighbours } from '../../src/run/cpu-neighbours.ts';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, PUTS, resolved } from './scenarios.ts';

/** Starts a 1 ms task every 10 ms for a minute. Returns how long each task took, in ms, shortest first. */
function durations(busyRatio: number, cores: number): number[] {
  const simulator = new Simulator('neighbours');
  const cpu = new Cpu(simulator, cores);
  const program = new Program(cpu);
  startCpuNeighbours(simulator, cpu, { busyRatio, burstUs: 20_000 }, 'host');
  const found: number[] = [];
  const done = (startUs: number): void => void found.push((simulator.nowUs - startUs) / 1000);
  for (let startUs = 0; startUs < 60e6; startUs += 10_000) {
    simulator.scheduleAt(startUs, () => program.run(1000, done, startUs), undefined);
  }
  simulator.run(61e6);
  return found.sort((a, b) => a - b);
}

test('a program is delayed while its neighbours occupy every core', () => {
  expect(durations(0, 1).at(-1)).toBe(1);
  const delayed = durations(0.25, 1);
  // The core is busy a quarter of the time, and the remaining wait is then 20 ms on average.
  expect(delayed.filter((ms) => ms > 1).length / delayed.length).toBeCloseTo(0.3, 1);
  expect(delayed[Math.floor(0.97 * delayed.length)]).toBeGreaterThan(20);
});

test('neighbours that are never busy do not change the result', () => {
  const resultOf = (changes: Readonly<Record<string, string>>) => runScenario(resolved(PUTS, changes), OPTIONS).result;
  expect(resultOf({ 'cluster.cpu.neighbours.busy': '0%' })).toEqual(resultOf({}));
});

test('with two cores, neighbours delay less than 10 % of the work', () => {
  const delayed = durations(0.125, 2).filter((ms) => ms > 1);
  expect(delayed.length).toBeGreaterThan(0);
  expect(delayed.length / 6000).toBeLessThan(0.1);
});
