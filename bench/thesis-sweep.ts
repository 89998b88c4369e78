// The thesis's table with 200 replications per cell, as its users run it, with 1 worker and with 2.

import type { Round, Settings } from './benchmark.ts';
import { runCommand } from './command.ts';
import { amount, seconds } from './figures.ts';

export const rounds = 3;

export function prepare({ dist }: Settings): Round {
  const sweep = ['sweep', 'thesis-init-time', '--replications', '200', '--format', 'json'];
  return async () => {
    const one = await runCommand(dist, [...sweep, '--jobs', '1']);
    const two = await runCommand(dist, [...sweep, '--jobs', '2']);
    return [
      seconds('CPU time, 1 worker', one.cpuUs),
      seconds('CPU time, 2 workers', two.cpuUs),
      seconds('wall time, 1 worker', one.wallUs),
      seconds('wall time, 2 workers', two.wallUs),
      amount('speed-up with 2 workers', 'times', one.wallUs / two.wallUs),
      amount('peak memory, 2 workers', 'MB', two.peakBytes / 1e6),
    ];
  };
}
