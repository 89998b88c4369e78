// How long a user waits for the metrics of a run whose verdict needs experiments, compared with the total time of the shortest run.

import type { Round, Settings } from './benchmark.ts';
import { runCommand } from './command.ts';
import { amount } from './figures.ts';

export const rounds = 3;

export function prepare({ dist }: Settings): Round {
  return async () => {
    const { wallUs } = await runCommand(dist, ['run', 'hello']);
    const { firstOutputUs } = await runCommand(dist, ['run', 'leader-crash']);
    return [
      amount('run hello', 's', wallUs / 1e6),
      amount('metrics of run leader-crash', 's', firstOutputUs / 1e6),
      amount('relative to run hello', 'times', firstOutputUs / wallUs),
    ];
  };
}
