import * as node from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { onTestFinished } from 'vitest';
import { LONG_DEADLINE_MS } from './set-up/deadlines.ts';
import { checkTagFor } from './set-up/program-tags.ts';

/*
 * `node:child_process` for tests. Every process has a deadline, which the option `timeout` changes, and none outlives its test file.
 */

export type { ChildProcess, ChildProcessByStdio } from 'node:child_process';

const running = new Set<node.ChildProcess>();

type Arguments = [file: string, args?: readonly string[], options?: node.CommonOptions];

/** SIGKILL also ends a process that spins, or that handles SIGTERM. */
function blocking<Start>(start: Start): Start {
  return ((...[file, args = [], options = {}]: Arguments) => {
    checkTagFor(file);
    const deadline = { timeout: options.timeout || LONG_DEADLINE_MS, killSignal: 'SIGKILL' };
    return (start as (...args: Arguments) => unknown)(file, args, { ...options, ...deadline });
  }) as Start;
}

export const spawnSync = blocking(node.spawnSync);
export const execFileSync = blocking(node.execFileSync);

export const spawn = ((...[file, args = [], { timeout, ...options } = {}]: Arguments) => {
  checkTagFor(file);
  return watched(node.spawn(file, args, options), timeout);
}) as typeof node.spawn;

/** Like Node's `execFile` with `promisify`. */
export function execFile(
  file: string,
  args: readonly string[],
  { timeout, ...options }: node.ExecFileOptions = {},
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  return new Promise((resolve, reject) => {
    checkTagFor(file);
    const child = node.execFile(file, args, { ...options, encoding: 'utf8' }, (error, stdout, stderr) =>
      error === null ? resolve({ stdout, stderr }) : reject(Object.assign(error, { stdout, stderr })),
    );
    watched(child, timeout);
  });
}

/** Until the test ends, the code under test can `spawn` this JavaScript file as a program, even where `#!` lines do not work. */
export function startWithNode(script: string): void {
  const exported: { spawn: (...args: Arguments) => node.ChildProcess } = createRequire(import.meta.url)(
    'node:child_process',
  );
  const original = exported.spawn;
  exported.spawn = (file, args = [], options) =>
    file === script
      ? watched(original(process.execPath, [script, ...args], options), undefined)
      : original(file, args, options);
  syncBuiltinESMExports();
  onTestFinished(() => {
    exported.spawn = original;
    syncBuiltinESMExports();
  });
}

/** Kills any process that is still running, for example after a test has timed out. Called at the end of each test file. */
export function killRemaining(): void {
  for (const child of running) kill(child);
}

function watched(child: node.ChildProcess, timeoutMs: number | undefined): node.ChildProcess {
  // The process failed to start.
  if (child.pid === undefined) return child;
  const deadline = setTimeout(() => kill(child), timeoutMs || LONG_DEADLINE_MS).unref();
  running.add(child);
  return child.once('exit', () => {
    clearTimeout(deadline);
    running.delete(child);
  });
}

/** Also kills the process's descendants, such as the commands of a shell. */
function kill(child: node.ChildProcess): void {
  const descendants = descendantsOf(child.pid!, parents());
  child.kill('SIGKILL');
  for (const pid of descendants) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}

function descendantsOf(pid: number, parentOf: ReadonlyMap<number, number>): readonly number[] {
  return [...parentOf].flatMap(([each, parent]) => (parent === pid ? [each, ...descendantsOf(each, parentOf)] : []));
}

/** The parent of each process; empty on a system without /proc. */
function parents(): ReadonlyMap<number, number> {
  const pids = existsSync('/proc/self/status') ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
  const parentOf = new Map<number, number>();
  for (const pid of pids) {
    try {
      parentOf.set(Number(pid), Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]));
    } catch {
      // The process has already exited.
    }
  }
  return parentOf;
}
