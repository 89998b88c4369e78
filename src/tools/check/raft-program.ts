/*
 * The Go program of driver/raft as a child process, which runs the real etcd-io/raft for `check --raft` and `replay --raft`.
 *
 * It is used in one of two ways. For a comparison, it gets all calls of a run at once, after our port has made them. With
 * `--safety-only`, it gets each call as the run makes it, and this thread blocks until the answer has come.
 * A message in either direction is a count, followed by that many 32-bit words (search/core/comparison/protocol.ts).
 *
 * Whatever goes wrong with the program itself becomes a `RaftProgramError`, which is bad input and no violation.
 */

import { type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import type { CallLog } from '../../search/core/comparison/call-log.ts';
import { MalformedAnswer } from '../../search/core/comparison/codec.ts';
import { compareAnswers, type LibraryComparison, type RaftLibrary } from '../../search/core/comparison/compare.ts';
import { NAMING_PROTOCOL } from '../../search/core/comparison/protocol.ts';
import type { FeatureName } from '../../search/core/features.ts';
import { BlockingPipes, PipeClosed } from './blocking-pipes.ts';
import { parseGreeting } from './greeting.ts';

/** The timeout of a read. It is generous, since a run takes milliseconds. */
const READ_TIMEOUT_MS = 20_000;
const MAX_GREETING_BYTES = 4096;
const MAX_ANSWER_WORDS = 2 ** 26;
const MAX_STDERR_LENGTH = 1000;
/** With this exit code, the program says that it has given up on a call. driver/raft/watchdog.go has the same number. */
const EXIT_STUCK = 124;
const BUILD_HINT =
  'build it in etcdsim\'s folder with "go build -C driver/raft -o ../.."; see docs/guides/real-raft.md';

class RaftProgramError extends Error {
  override readonly name = 'RaftProgramError';
}

export interface ProgramUse {
  /** Whether the library is to drive runs, and not to be compared. */
  readonly safetyOnly?: boolean | undefined;
  readonly patienceMs?: number;
}

/** Starts the program, and kills it after `use`. */
export async function withRaftProgram<Result>(
  file: string,
  use: (program: RaftProgram) => Promise<Result>,
  { safetyOnly = false, patienceMs = READ_TIMEOUT_MS }: ProgramUse = {},
): Promise<Result> {
  const program = new RaftProgram(file, { safetyOnly, patienceMs });
  try {
    await program.readGreeting();
    return await use(program);
  } catch (error) {
    throw await program.explain(error);
  } finally {
    program.close();
  }
}

class RaftProgram implements RaftLibrary {
  /** Such as `etcd-io/raft v3.7.0`. */
  title = '';
  isOtherRaft = false;
  /** The features of etcd-io/raft that the program does not have, according to its *greeting*, the first line that it prints. */
  lacks: readonly FeatureName[] = [];
  private readonly file: string;
  private readonly patienceMs: number;
  private readonly child: ChildProcessByStdio<Writable, Readable, Readable | null>;
  private pipes: BlockingPipes | undefined = undefined;
  /** Receives each answer of `exchange`, and grows with the largest. */
  private answer = new Uint8Array(1 << 12);
  private stderr = '';
  /** How the process has ended. */
  private ending: string | undefined = undefined;
  private wake = (): void => {};

  constructor(file: string, { safetyOnly, patienceMs }: { readonly safetyOnly: boolean; readonly patienceMs: number }) {
    this.file = file;
    this.patienceMs = patienceMs;
    const end = (ending: string): void => {
      this.ending ??= ending;
      this.wake();
    };
    try {
      const args = [`-patience=${patienceMs}ms`];
      // A blocked thread could not drain a pipe for stderr, so with `safetyOnly` the program inherits our stderr.
      this.child = safetyOnly ? spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] }) : spawn(file, args);
    } catch (error) {
      throw this.failure(startProblem(error as Error));
    }
    this.child.on('error', (error) => end(startProblem(error)));
    this.child.on('close', (code, signal) => {
      if (code === EXIT_STUCK) end(this.timeoutText);
      else end(`ended with ${signal ?? `exit code ${code}`} before it had answered`);
    });
    // Ignore a broken pipe, since the `close` event gives a better message.
    this.child.stdin.on('error', () => {});
    this.child.stdout.on('readable', () => this.wake());
    this.child.stderr?.on('data', (text) => {
      this.stderr = `${this.stderr}${text}`.slice(0, MAX_STDERR_LENGTH);
    });
  }

  async readGreeting(): Promise<void> {
    const bytes: number[] = [];
    while (bytes.at(-1) !== 0x0a && bytes.length < MAX_GREETING_BYTES) bytes.push(...(await this.read(1)));
    const line = Buffer.from(bytes).toString().trimEnd();
    const greeting = parseGreeting(line);
    if (typeof greeting === 'string')
      throw this.failure(greeting, `${BUILD_HINT}, which also has the protocol for a program of your own`);
    this.title = greeting.title;
    this.isOtherRaft = greeting.protocol === NAMING_PROTOCOL;
    this.lacks = greeting.lacks;
  }

  async compare(log: CallLog): Promise<LibraryComparison> {
    this.child.stdin.write(withCount(log.calls.written));
    const words = checkedCount((await this.read(4)).readUInt32LE());
    // Copy the bytes, since an Int32Array needs 4-byte alignment.
    return compareAnswers(log, new Int32Array(new Uint8Array(await this.read(4 * words)).buffer));
  }

  exchange(calls: Int32Array): Int32Array {
    this.pipes ??= BlockingPipes.of(this.child);
    const { pipes } = this;
    if (pipes === undefined) throw this.failure('--safety-only is not available on this system', 'on Windows, use WSL');
    pipes.write(withCount(calls));

    // Most answers come with the first read, along with their count.
    let received = 0;
    while (received < 4) received += pipes.read(this.answer, received);
    const words = checkedCount(new DataView(this.answer.buffer).getUint32(0, true));
    const size = 4 * (1 + words);
    if (size > this.answer.length) {
      const larger = new Uint8Array(2 * size);
      larger.set(this.answer);
      this.answer = larger;
    }
    while (received < size) received += pipes.read(this.answer, received);
    if (received > size) throw new MalformedAnswer();
    return new Int32Array(this.answer.buffer, 4, words);
  }

  /** Puts an error of the protocol or of the pipes into words. Any other error is returned as it is. */
  async explain(error: unknown): Promise<unknown> {
    if (error instanceof MalformedAnswer)
      return this.failure('its answer is malformed', 'the library must not print to standard output');
    if (!(error instanceof PipeClosed)) return error;
    // The stream has to see the end of the pipe too, before Node reports how the process has ended.
    this.child.stdout.resume();
    while (this.ending === undefined) await this.waitForOutputOrExit();
    return this.failure(this.ending);
  }

  close(): void {
    this.child.kill('SIGKILL');
    // A script's own children would keep the pipes open.
    for (const pipe of this.child.stdio) pipe?.destroy();
  }

  private async read(size: number): Promise<Buffer> {
    for (;;) {
      const bytes: Buffer | null = this.child.stdout.read(size);
      if (bytes?.length === size) return bytes;
      if (this.ending !== undefined) throw this.failure(this.ending);
      await this.waitForOutputOrExit();
    }
  }

  /** Waits until the program has written something, or has ended. */
  private waitForOutputOrExit(): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(this.failure(this.timeoutText)), this.patienceMs);
      this.wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  private get timeoutText(): string {
    return `no answer within ${this.patienceMs / 1000} s`;
  }

  failure(
    problem: string,
    hint = this.title === ''
      ? BUILD_HINT
      : 'if you have changed the library, look for a fatal error or an endless loop',
  ): RaftProgramError {
    const printed = this.stderr
      .split('\n')
      .filter(Boolean)
      .slice(0, 5)
      .map((line) => `  ${line}`);
    return new RaftProgramError([`--raft ${this.file}: ${problem}`, ...printed, `hint: ${hint}`].join('\n'));
  }
}

function withCount(words: Int32Array): Uint8Array {
  // Node takes a small Buffer from its pool, which is much faster than memory of its own.
  const bytes = Buffer.allocUnsafe(4 + words.byteLength);
  bytes.writeUInt32LE(words.length);
  bytes.set(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4);
  return bytes;
}

function checkedCount(words: number): number {
  if (words === 0 || words > MAX_ANSWER_WORDS) throw new MalformedAnswer();
  return words;
}

function startProblem({ code }: NodeJS.ErrnoException): string {
  return code === 'ENOENT' ? 'no such program' : `cannot be executed (${code})`;
}
