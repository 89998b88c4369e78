import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execFileSync } from './processes.js';

/** Runs `go` in a folder of the repository. The test needs the tag `go`. */
export function go(module: 'balancer' | 'driver' | 'driver/raft', ...args: string[]): string {
  const cwd = fileURLToPath(new URL(`../${module}`, import.meta.url));
  return String(execFileSync('go', args, { cwd, env: { ...process.env, GOPROXY: 'off' } })).trim();
}

/**
 * Builds a program from its go.mod and go.sum. The last flag may name a package, such as `./cmd/leader-proxy`.
 *
 * @returns the program's path in the folder
 */
export function buildGoProgram(module: Parameters<typeof go>[0], folder: string, ...flags: string[]): string {
  const program = join(folder, 'program');
  go(module, 'build', '-o', program, ...flags);
  return program;
}
