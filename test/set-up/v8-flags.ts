import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** In MB. A larger heap needs fewer garbage collections. */
export const HEAP = { '--min-semi-space-size': 64, '--max-semi-space-size': 64, '--initial-old-space-size': 800 };

export const V8_FLAGS = [
  // Tests go from one kind of run to the next, so V8 optimises the same functions many times. That is cheaper if it inlines less.
  ...['--max-inlined-bytecode-size=80', '--max-inlined-bytecode-size-cumulative=150'],
  // While a test waits for another program, V8 would free memory, and with it most of its optimised code.
  '--no-memory-reducer',
];

const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

/** Runs the program once with the tests' flags, so that their threads find compiled code that fits. */
export function setup(): void {
  if (process.env['ETCDSIM_TEST_QUICK'] || !existsSync(MAIN)) return;
  const env = { ...process.env, ETCDSIM_CACHE: 'off' };
  // If the program is broken, the tests say so.
  spawnSync(process.execPath, [...V8_FLAGS, MAIN, 'run', 'hello'], { env });
}
