/*
 * Starts, logs and kills the child processes of a trial.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, appendFileSync, constants, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { removeCgroups } from './cgroup.ts';
import { TrialFailed } from './clock.ts';

/** A program and its arguments. */
export type CommandLine = readonly string[];

/** `ip` is often in a folder that only root has on the PATH. */
const searchPath = (): readonly string[] => [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', '/sbin'];

/** @returns the path of a program; undefined if it is not installed */
export function findProgram(name: string, folders = searchPath()): string | undefined {
  return folders.flatMap((folder) => (folder === '' ? [] : join(folder, name))).find(isExecutable);
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * A minimal environment for a server. etcd reads every flag from a variable too, and Kubernetes finds a cluster through
 * variables, so the user's environment could connect a process to a server that was not started here.
 */
export function cleanEnvironment(folder: string): NodeJS.ProcessEnv {
  const { ETCD_UNSUPPORTED_ARCH } = process.env;
  return {
    PATH: searchPath().join(delimiter),
    HOME: folder,
    TMPDIR: folder,
    ...(ETCD_UNSUPPORTED_ARCH !== undefined && { ETCD_UNSUPPORTED_ARCH }),
  };
}

interface StartOptions {
  /** Gets each line that the process logs. */
  readonly onLine?: (line: string) => void;
  /** Gets each line of stdout, which is then not logged. */
  readonly onOutput?: (line: string) => void;
  /** Whether it is a Node process that exchanges messages with this one. */
  readonly hasChannel?: boolean;
}

/** The servers of one trial, with their data and logs in one folder. */
export class Processes {
  readonly folder: string;
  private readonly spawn: typeof spawn;
  private readonly prefix: CommandLine;
  private readonly running = new Set<ChildProcess>();
  isStopped = false;

  /**
   * @param folder an empty folder, which `stop` deletes
   * @param options.prefix is put before each command, such as `setpriv --pdeathsig KILL`
   */
  constructor(folder: string, options: { readonly spawn?: typeof spawn; readonly prefix?: CommandLine } = {}) {
    this.folder = folder;
    this.spawn = options.spawn ?? spawn;
    this.prefix = options.prefix ?? [];
  }

  /** Starts a process. @param name the name of its log file, to which a later process of the same name appends */
  start(name: string, command: CommandLine, { onLine, onOutput, hasChannel = false }: StartOptions = {}): ChildProcess {
    if (this.isStopped) throw new TrialFailed(`${name} was to start after the end`);
    const [program = '', ...args] = [...this.prefix, ...command];
    const child = this.spawn(program, args, {
      cwd: this.folder,
      env: cleanEnvironment(this.folder),
      stdio: ['pipe', 'pipe', 'pipe', ...(hasChannel ? (['ipc'] as const) : [])],
      serialization: 'advanced',
    });
    const log = (line: string): void => {
      if (this.isStopped) return;
      appendFileSync(join(this.folder, `${name}.log`), `${line}\n`);
      onLine?.(line);
    };
    createInterface({ input: child.stdout! }).on('line', onOutput ?? log);
    createInterface({ input: child.stderr! }).on('line', log);
    child.stdin!.on('error', () => {});
    child.on('error', ({ message }) => log(message));
    if (child.pid !== undefined) this.running.add(child);
    return child.once('exit', () => this.running.delete(child));
  }

  /** Runs a program to its end. @throws TrialFailed with what it has printed, if it fails */
  async run(command: CommandLine, input = ''): Promise<void> {
    const lines: string[] = [];
    const child = this.start('setup', command, { onLine: (line) => lines.push(line) });
    child.stdin!.end(input);
    const code = await new Promise((resolve) => child.once('close', resolve));
    if (code !== 0) throw new TrialFailed(`${command.join(' ')} failed: ${lines.join(' ')}`);
  }

  /** The text of every log, by the name of its file. */
  logs(): Record<string, string> {
    const names = readdirSync(this.folder).filter((name) => name.endsWith('.log'));
    return Object.fromEntries(names.map((name) => [name, readFileSync(join(this.folder, name), 'utf8')]));
  }

  /** Kills all processes, and deletes the folder and the cgroups. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all([...this.running].map((child) => signalAndWait(child, 'SIGKILL')));
    removeCgroups(this.folder);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

export function hasEnded({ pid, exitCode, signalCode }: ChildProcess): boolean {
  return pid === undefined || exitCode !== null || signalCode !== null;
}

/** Sends a signal, and waits until the process has ended. */
export async function signalAndWait(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (hasEnded(child)) return;
  const ended = once(child, 'exit');
  child.kill(signal);
  await ended;
}

/** Ports of 127.0.0.1 on which nobody listens. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}
