// Measures the event queue with the hold model: n events are pending, and each *hold* runs the earliest and schedules a new message
// after an exponentially distributed delay. The reference kernel does the same with 1000 events.

import { cpuUsOf, speed } from './figures.ts';

const SIZES = [10, 1000, 100_000];
const HOLDS = 400_000;
const MEAN_INCREMENT_US = 1000;
const INCREMENTS = 2 ** 16;

export const rounds = 9;

export async function prepare({ dist }) {
  const { Simulator } = await import(`${dist}engine/simulator.js`);
  const { Stream } = await import(`${dist}engine/streams.js`);
  const draws = new Stream('bench');
  const increments = Float64Array.from(
    { length: INCREMENTS },
    () => 1 + Math.round(MEAN_INCREMENT_US * draws.exponential()),
  );
  const queues = SIZES.map((size) => ({ size, hold: messages(new Simulator('bench'), { size, increments }) }));
  for (const { size, hold } of queues) hold(Math.max(2 * size, HOLDS));
  return () =>
    queues.map(({ size, hold }) => {
      const cpuUs = cpuUsOf(() => hold(HOLDS));
      return speed(`${size} events pending`, 'events', { count: HOLDS, cpuUs });
    });
}

function messages(simulator, { size, increments }) {
  let place = 0;
  let left = 0;
  const handle = (message) => {
    if (--left === 0) simulator.stop();
    const next = { from: message.to, to: message.from, term: left };
    simulator.schedule(increments[place++ & (INCREMENTS - 1)], handle, next);
  };
  for (let i = 0; i < size; i++) {
    simulator.schedule(increments[place++ & (INCREMENTS - 1)], handle, { from: i, to: i + 1, term: 0 });
  }
  return (holds) => {
    left = holds;
    simulator.run();
  };
}
