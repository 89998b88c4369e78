// Whole commands, as users type them: without the cache, and on all cores.

import type { Round, Settings } from './benchmark.ts';
import { costOf } from './command.ts';

const COMMANDS = [
  ['limit', 'decisions/capacity', '--vary', 'workload.nodes=100..20000', '--expect', 'api_latency_p99 < 1s'],
  ['compare', 'decisions/zones', '--vary', 'cluster.members=3,5', '--replications', '3', '--drills'],
  ['advise', 'decisions/witness'],
  ['run', 'decisions/capacity', '--set', 'workload.nodes=5000', '--set', 'stop.after=20s'],
  ['run', 'leader-crash'],
  ['check', '--seed', '1'],
];

export const rounds = 1;

export function prepare({ dist }: Settings): Round {
  return async () => {
    const figures = [];
    for (const args of COMMANDS) {
      const name = args.map((arg) => (arg.includes(' ') ? `'${arg}'` : arg)).join(' ');
      figures.push(...(await costOf(name, dist, args)));
    }
    return figures;
  };
}
