// Compares the cost of short commands with an empty Node process, and counts the modules that they load. The module count
// does not depend on the machine. scripts/check-release.ts sets limits on it.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Round, Settings } from './benchmark.ts';
import { amount, seconds } from './figures.ts';

export const COMMANDS = {
  '--help': ['--help'],
  'run hello': ['run', 'hello'],
  'a sweep of 10 short cells': [
    ...['sweep', 'hello', '--replications', '2'],
    ...['--vary', 'network.members.egress.delay=1ms,2ms,3ms,4ms,5ms'],
  ],
};

export const rounds = 11;

const TIMEOUT_MS = 600_000;

export function prepare({ dist, isTrial }: Settings): Round {
  const main = fileURLToPath(`${dist}main.js`);
  const commands = isTrial ? [] : Object.entries(COMMANDS);
  // The first run reads the files from the disk.
  for (const [, args] of commands) cpuUsOf([main, ...args]);
  const counts = commands.map(([name, args]) => {
    const { modules, builtIns } = loadedBy(dist, args);
    return [amount(`${name}: modules`, 'modules', modules), amount(`${name}: modules of Node`, 'modules', builtIns)];
  });
  return () => {
    const emptyUs = cpuUsOf(['-e', '0']);
    const times = commands.flatMap(([name, args]) => {
      const us = cpuUsOf([main, ...args]);
      return [seconds(name, us), amount(`${name}, compared with node -e 0`, 'times', us / emptyUs)];
    });
    const cache = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'));
    const cached = ['an empty cache', 'the run in the cache'].map((state) => {
      const us = cpuUsOf([main, ...COMMANDS['run hello']], { ETCDSIM_CACHE: cache });
      return amount(`run hello with ${state}, compared with node -e 0`, 'times', us / emptyUs);
    });
    rmSync(cache, { recursive: true });
    return [seconds('node -e 0', emptyUs), ...times, ...cached, ...counts.flat()];
  };
}

/** The CPU time of a whole process, in µs. Node does not report the CPU time of child processes. */
function cpuUsOf(args: readonly string[], environment: NodeJS.ProcessEnv = {}): number {
  const script = 'TIMEFORMAT="%3U %3S"; time "$@" > /dev/null';
  const { stderr, status } = spawnSync('bash', ['-c', script, 'bash', process.execPath, ...args], {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
    env: { ...process.env, ...environment },
  });
  if (status !== 0) throw new Error(`${args.join(' ')} ended with exit code ${status}:\n${stderr}`);
  const [user, system] = stderr.trim().split('\n').at(-1)!.split(' ').map(Number);
  return (user! + system!) * 1e6;
}

const REQUIRED_BUILT_IN = /(?<=require\(["']node:)[\w/]+/g;
const LOADED_AT_EXIT = fileURLToPath(new URL('./loaded-at-exit.cjs', import.meta.url));

/**
 * @returns the number of source `modules` in the files that a command loads, and the number of `builtIns`: Node modules that
 *   these files require. What those load in turn depends on the release of Node, and is not counted.
 */
export function loadedBy(dist: string, args: readonly string[]): { modules: number; builtIns: number } {
  const files = loaded([fileURLToPath(`${dist}main.js`), ...args]);
  const sources = files.flatMap((file) => {
    const map = `${file}.map`;
    // A file without a source map is the bundler's glue code.
    if (!existsSync(map)) return file;
    const { sources }: { sources: readonly string[] } = JSON.parse(readFileSync(map, 'utf8'));
    return sources.map((source) => join(dirname(map), source));
  });
  const builtIns = files.flatMap((file) => readFileSync(file, 'utf8').match(REQUIRED_BUILT_IN) ?? []);
  return { modules: new Set(sources).size, builtIns: new Set(builtIns).size };
}

function loaded(args: readonly string[]): string[] {
  const { output, status } = spawnSync(process.execPath, ['--require', LOADED_AT_EXIT, ...args], {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
  });
  if (status !== 0) throw new Error(`${args.join(' ')} ended with exit code ${status}:\n${output[2]}`);
  return JSON.parse(output[3]!);
}
