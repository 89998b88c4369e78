// Whole commands that answer a design question, as users type them: without the cache, and on all cores.

import { runCommand } from './command.mjs';
import { amount, seconds } from './figures.mjs';

const COMMANDS = [
  ['limit', 'decisions/capacity', '--vary', 'workload.nodes=100..20000', '--expect', 'api_latency_p99 < 1s'],
  ['compare', 'decisions/zones', '--vary', 'cluster.members=3,5', '--replications', '3', '--drills'],
  ['advise', 'decisions/witness'],
  ['run', 'decisions/capacity', '--set', 'workload.nodes=5000', '--set', 'stop.after=20s'],
  ['run', 'leader-crash'],
];

export const rounds = 1;

export function prepare({ dist }) {
  return async () => {
    const figures = [];
    for (const args of COMMANDS) {
      const name = args.map((arg) => (arg.includes(' ') ? `'${arg}'` : arg)).join(' ');
      const { wallUs, cpuUs, peakBytes } = await runCommand(dist, args);
      figures.push(
        amount(`${name}: wall time`, 's', wallUs / 1e6),
        seconds(`${name}: CPU time`, cpuUs),
        amount(`${name}: peak memory`, 'MB', peakBytes / 1e6),
      );
    }
    return figures;
  };
}
