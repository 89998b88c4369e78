import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execFileSync } from './processes.ts';

type GoModule = 'balancer' | 'driver' | 'driver/raft' | 'driver/server';

export function folderOf(module: GoModule): string {
  return fileURLToPath(new URL(`../${module}`, import.meta.url));
}

/** Runs `go` in a folder of the repository. The test needs the tag `go`. */
export function go(module: GoModule, ...args: string[]): string {
  return String(execFileSync('go', args, { cwd: folderOf(module), env: { ...process.env, GOPROXY: 'off' } })).trim();
}

/**
 * Builds a program from its go.mod and go.sum. The last flag may name a package, such as `./cmd/leader-proxy`.
 *
 * @returns the program's path in the folder
 */
export function buildGoProgram(module: GoModule, folder: string, ...flags: string[]): string {
  const program = join(folder, 'program');
  go(module, 'build', '-o', program, ...flags);
  return program;
}
