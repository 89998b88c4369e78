import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** In MB. A larger heap needs fewer garbage collections. */
export const HEAP = { '--min-semi-space-size': 64, '--max-semi-space-size': 64, '--initial-old-space-size': 800 };

/** Tests go from one kind of run to the next, so V8 optimises the same functions many times. That is cheaper if it inlines less. */
export const LESS_INLINING = ['--max-inlined-bytecode-size=80', '--max-inlined-bytecode-size-cumulative=150'];

const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

/** Runs the program once with the tests' flags, so that their threads find compiled code that fits. */
export function setup(): void {
  if (!existsSync(MAIN)) return;
  const env = { ...process.env, ETCDSIM_CACHE: 'off' };
  // If the program is broken, the tests say so.
  spawnSync(process.execPath, [...LESS_INLINING, MAIN, 'run', 'hello'], { env });
}
