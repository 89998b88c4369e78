// Search speed of `etcdsim check` at both levels, with all invariants.

import { MOVES_PER_RUN } from '../src/search/core/random-walk.ts';
import { explore } from '../src/search/explore.ts';
import type { Round, Settings } from './benchmark.ts';
import { amount } from './figures.ts';

export const rounds = 3;
export const hasTrial = true;

export async function prepare({ isTrial }: Settings): Promise<Round> {
  const [runs, coreRuns] = isTrial ? [1, 1] : [100, 2000];
  await runsPerSecond({ runs, coreRuns });
  return async () => [
    amount('complete members', 'runs/s', await runsPerSecond({ runs, coreRuns: 0 })),
    amount('Raft core', 'moves/s', MOVES_PER_RUN * (await runsPerSecond({ runs: 0, coreRuns }))),
  ];
}

async function runsPerSecond(budget: { runs: number; coreRuns: number }): Promise<number> {
  const before = process.cpuUsage();
  await explore({ seed: 'bench', ...budget });
  return (budget.runs + budget.coreRuns) / (process.cpuUsage(before).user / 1e6);
}
