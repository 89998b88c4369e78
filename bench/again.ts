// Measures the cost of a command that can reuse an earlier command's cached runs. Each round begins with an empty cache.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Round, Settings } from './benchmark.ts';
import { runCommand } from './command.ts';
import { seconds } from './figures.ts';

const sweep = (delays: string): string[] => [
  ...['sweep', 'thesis-init-time', '--replications', '10'],
  ...['--vary', `network.members.egress.delay=${delays}`],
];

/** The commands run in this order. */
const COMMANDS = {
  'a sweep of 80 runs': sweep('0ms,15ms,30ms,45ms'),
  'the same sweep again': sweep('0ms,15ms,30ms,45ms'),
  'the sweep with one more value': sweep('0ms,15ms,30ms,45ms,60ms'),
  drill: ['drill', 'hello'],
  'advise after drill': ['advise', 'hello'],
  'drill again': ['drill', 'hello'],
  'advise again': ['advise', 'hello'],
};

export const rounds = 3;

export function prepare({ dist }: Settings): Round {
  return async () => {
    const cache = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'));
    try {
      const figures = [];
      for (const [name, args] of Object.entries(COMMANDS)) {
        const { cpuUs } = await runCommand(dist, args, { ETCDSIM_CACHE: cache });
        figures.push(seconds(`${name}, CPU time`, cpuUs));
      }
      return figures;
    } finally {
      rmSync(cache, { recursive: true });
    }
  };
}
