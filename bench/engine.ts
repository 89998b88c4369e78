// Measures the event queue with the hold model: n events are pending, and each *hold* runs the earliest and schedules a new message
// after an exponentially distributed delay. The reference kernel does the same with 1000 events.

import { Simulator } from '../src/engine/simulator.ts';
import { Stream } from '../src/engine/streams.ts';
import type { Round, Settings } from './benchmark.ts';
import { cpuUsOf, speed } from './figures.ts';

const SIZES = [10, 1000, 100_000];
const HOLDS = 400_000;
const MEAN_INCREMENT_US = 1000;
const INCREMENTS = 2 ** 16;

export const rounds = 9;

export const hasTrial = true;

export function prepare({ isTrial }: Settings): Round {
  const [sizes, holds] = isTrial ? [[10], 100] : [SIZES, HOLDS];
  const draws = new Stream('bench');
  const increments = Float64Array.from(
    { length: INCREMENTS },
    () => 1 + Math.round(MEAN_INCREMENT_US * draws.exponential()),
  );
  const queues = sizes.map((size) => ({ size, hold: messages(new Simulator('bench'), { size, increments }) }));
  for (const { size, hold } of queues) hold(Math.max(2 * size, holds));
  return () =>
    queues.map(({ size, hold }) => {
      const cpuUs = cpuUsOf(() => hold(holds));
      return speed(`${size} events pending`, 'events', { count: holds, cpuUs });
    });
}

interface Message {
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

/** Schedules `size` messages. @returns a function that makes a number of holds */
function messages(
  simulator: Simulator,
  { size, increments }: { size: number; increments: Float64Array },
): (holds: number) => void {
  let place = 0;
  let left = 0;
  const handle = (message: Message): void => {
    if (--left === 0) simulator.stop();
    const next = { from: message.to, to: message.from, term: left };
    simulator.schedule(increments[place++ & (INCREMENTS - 1)]!, handle, next);
  };
  for (let i = 0; i < size; i++) {
    simulator.schedule(increments[place++ & (INCREMENTS - 1)]!, handle, { from: i, to: i + 1, term: 0 });
  }
  return (holds) => {
    left = holds;
    simulator.run();
  };
}
