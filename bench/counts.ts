// Measures the cost of a put in events and allocated bytes, which hardly depend on the machine. The bytes depend on V8, so
// test/bench limits only the events.

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Round, Settings } from './benchmark.ts';
import { amount } from './figures.ts';
import { WRITES } from './writes.ts';

/** With several threads, the allocated bytes would depend on when the compiler finishes. */
const FLAGS = ['--single-threaded', '--min-semi-space-size=64', '--max-semi-space-size=64'];

export const rounds = 1;

export function prepare({ dist }: Settings): Round {
  return () =>
    Object.keys(WRITES).flatMap((name) => {
      const { events, bytes } = countsPerPut(dist, name);
      return [amount(`${name}: events per put`, 'events', events), amount(`${name}: bytes per put`, 'bytes', bytes)];
    });
}

/** @returns `events` and allocated `bytes` per put of one of the `WRITES` */
function countsPerPut(dist: string, name: string): { events: number; bytes: number } {
  const file = fileURLToPath(new URL('./count-allocations.ts', import.meta.url));
  const { stdout, stderr, status } = spawnSync(process.execPath, [...FLAGS, file, dist, name], {
    encoding: 'utf8',
    timeout: 600_000,
    killSignal: 'SIGKILL',
  });
  if (status !== 0) throw new Error(`counting ended with exit code ${status}:\n${stderr}`);
  return JSON.parse(stdout);
}
