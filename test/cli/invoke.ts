import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { vi } from 'vitest';
import { INVENTORY } from '../../src/cli/output/out-folder/inventory.ts';
import { etcdsim } from '../../src/commands.ts';
import { type ChildProcessByStdio, spawn } from '../processes.ts';

export { emptyFolder } from '../empty-folder.ts';

export interface Outcome {
  /** The exit code as a shell reports it: over 128 if a signal ended the process. */
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs an etcdsim command in this process. */
export async function invoke(...args: readonly string[]): Promise<Outcome> {
  return inProcess(() => etcdsim(args, () => {}));
}

/** Like `invoke`, but interrupts the command as soon as it has had time to begin its work. */
export async function interrupt(...args: readonly string[]): Promise<Outcome> {
  return inProcess(() => etcdsim(args, (stop) => setTimeout(stop, 500)));
}

const PROGRAM = fileURLToPath(new URL('../../dist/program/', import.meta.url));

/** Runs the built program in this process. In a new process, V8 would have to optimise everything again, which takes longer than most runs. */
export async function invokeBuilt(args: readonly string[], { cwd = '.' } = {}): Promise<Outcome> {
  const file = readdirSync(PROGRAM).find((name) => /^commands-.*\.cjs$/.test(name));
  const built: typeof etcdsim = createRequire(import.meta.url)(PROGRAM + file).commands_exports.etcdsim;
  return inFolder(cwd, () => inProcess(() => built(args, () => {})));
}

export async function inFolder(folder: string, command: () => Promise<Outcome>): Promise<Outcome> {
  const before = process.cwd();
  process.chdir(folder);
  try {
    return await command();
  } finally {
    process.chdir(before);
  }
}

/** `invokeBuilt` for a line of a script: `etcdsim`, then arguments that may be quoted, then an optional `> FILE`. */
export async function typed(line: string, cwd: string): Promise<Outcome> {
  const [command, file] = line.split(' > ');
  const [, ...args] = [...command!.matchAll(/(["'])(.*?)\1|\S+/g)].map(([word, , quoted]) => quoted ?? word);
  const outcome = await invokeBuilt(args, { cwd });
  if (file !== undefined) writeFileSync(join(cwd, file), outcome.stdout);
  return outcome;
}

async function inProcess(command: () => Promise<number>): Promise<Outcome> {
  let stdout = '';
  let stderr = '';
  const out = vi.spyOn(process.stdout, 'write').mockImplementation((chunk, ...rest) => {
    stdout += String(chunk);
    for (const each of rest) if (typeof each === 'function') each();
    return true;
  });
  const err = vi.spyOn(process.stderr, 'write').mockImplementation((chunk) => {
    stderr += String(chunk);
    return true;
  });
  try {
    const exitCode = await command();
    return { exitCode, stdout, stderr };
  } finally {
    out.mockRestore();
    err.mockRestore();
  }
}

const MAIN = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

/** Starts an etcdsim command in a child process. Read its output as it arrives from `child`, or await `ended`. */
export function start(args: readonly string[], { cwd }: { cwd?: string } = {}) {
  return outcomeOf(spawn(process.execPath, [MAIN, ...args], { cwd, stdio: ['ignore', 'pipe', 'pipe'] }));
}

/** Runs a Bash command in which `etcdsim` starts the built program. */
export function inShell(
  command: string,
  { cwd, variables }: { cwd?: string; variables?: NodeJS.ProcessEnv } = {},
): Promise<Outcome> {
  const env = { ...process.env, ...variables, NODE: process.execPath, MAIN };
  const script = `etcdsim() { "$NODE" "$MAIN" "$@"; }\n${command}`;
  return outcomeOf(spawn('bash', ['-c', script], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] })).ended;
}

function outcomeOf(child: ChildProcessByStdio<null, Readable, Readable>) {
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (chunk) => {
    stdout += chunk;
  });
  child.stderr.setEncoding('utf8').on('data', (chunk) => {
    stderr += chunk;
  });
  const ended = new Promise<Outcome>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code, signal) => {
      const exitCode = signal === null ? code : 128 + constants.signals[signal];
      resolve({ exitCode, stdout, stderr });
    });
  });
  return { child, ended };
}

/** The contents of a folder's files by name, without the inventory and subfolders. */
export function contentOf(folder: string): Record<string, string> {
  return Object.fromEntries(
    readdirSync(folder)
      .filter((name) => name !== INVENTORY && statSync(join(folder, name)).isFile())
      .sort()
      .map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
}

/** Like `contentOf`, but blanks the file that depends on the machine. */
export function resultsIn(folder: string): Record<string, string> {
  return { ...contentOf(folder), 'machine.json': '' };
}
