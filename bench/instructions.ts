// Counts machine instructions per put with Valgrind. This takes a few minutes, but the count hardly depends on the machine's load.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Round, Settings } from './benchmark.ts';
import { amount } from './figures.ts';
import { WRITES } from './writes.ts';

/** After this many puts, V8 has finished optimising. */
const PUTS_BEFORE = 30_000;
const PUTS_COUNTED = 10_000;

/** count-instructions.ts calls these two functions to mark the puts to be measured. */
const CALLGRIND_FLAGS = ['--instr-atstart=no', '--zero-before=uv_uptime', '--dump-before=uv_loadavg'];
/**
 * Under valgrind, V8 would consider the program idle and shrink the young generation. Full collections are left out: they are
 * so rare that they would add random noise to the count.
 */
const NODE_FLAGS = ['--single-threaded', '--min-semi-space-size=16', '--initial-old-space-size=1024'];

export const rounds = 1;

export function prepare({ dist }: Settings): Round {
  return () =>
    Object.keys(WRITES).map((name) =>
      amount(`${name}: instructions per put`, 'instructions', instructionsPerPut(dist, name)),
    );
}

function instructionsPerPut(dist: string, name: string): number {
  const file = fileURLToPath(new URL('./count-instructions.ts', import.meta.url));
  const program = [process.execPath, ...NODE_FLAGS, file, dist, name, String(PUTS_BEFORE), String(PUTS_COUNTED)];
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  try {
    const flags = ['--tool=callgrind', '--callgrind-out-file=counts', ...CALLGRIND_FLAGS];
    const { status, stderr, error } = spawnSync('valgrind', [...flags, ...program], { cwd, encoding: 'utf8' });
    if (error !== undefined) throw new Error(`valgrind cannot be started: ${error.message}`);
    if (status !== 0) throw new Error(`counting ended with exit code ${status}:\n${stderr}`);
    const [, total] = /^totals: (\d+)/m.exec(readFileSync(join(cwd, 'counts.1'), 'utf8'))!;
    return Math.round(Number(total) / PUTS_COUNTED);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
