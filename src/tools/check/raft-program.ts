import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import type { CallLog } from '../../run/check/core/comparison/call-log.js';
import { MalformedAnswer } from '../../run/check/core/comparison/codec.js';
import { compareAnswers, type LibraryComparison, type RaftLibrary } from '../../run/check/core/comparison/compare.js';
import { PROTOCOL } from '../../run/check/core/comparison/protocol.js';

/** The timeout of a read. It is generous, since a run takes milliseconds. */
const PATIENCE_MS = 20_000;
const MAX_GREETING_BYTES = 4096;
const MAX_ANSWER_WORDS = 2 ** 26;
const MAX_STDERR_LENGTH = 1000;
const BUILD_HINT =
  'build it in etcdsim\'s folder with "go build -C driver/raft -o ../.."; see docs/guides/real-raft.md';

class RaftProgramError extends Error {
  override readonly name = 'RaftProgramError';
}

/** Starts the Go program of driver/raft, which repeats recorded calls on the real etcd-io/raft, and kills it after `use`. */
export async function withRaftProgram<Result>(
  file: string,
  use: (program: RaftProgram) => Promise<Result>,
  patienceMs = PATIENCE_MS,
): Promise<Result> {
  const program = new RaftProgram(file, patienceMs);
  try {
    await program.readGreeting();
    return await use(program);
  } finally {
    program.close();
  }
}

class RaftProgram implements RaftLibrary {
  /** Such as `etcd-io/raft v3.7.0`. */
  title = '';
  private readonly file: string;
  private readonly patienceMs: number;
  private readonly child: ChildProcessWithoutNullStreams;
  private stderr = '';
  /** How the process has ended. */
  private ending: string | undefined = undefined;
  private wake = (): void => {};

  constructor(file: string, patienceMs: number) {
    this.file = file;
    this.patienceMs = patienceMs;
    const end = (ending: string): void => {
      this.ending ??= ending;
      this.wake();
    };
    try {
      this.child = spawn(file);
    } catch (error) {
      throw this.failure(startProblem(error as Error));
    }
    this.child.on('error', (error) => end(startProblem(error)));
    this.child.on('close', (code, signal) => end(`ended with ${signal ?? `exit code ${code}`} before it had answered`));
    // The end of the process says more than its broken pipe.
    this.child.stdin.on('error', () => {});
    this.child.stdout.on('readable', () => this.wake());
    this.child.stderr.on('data', (text) => {
      this.stderr = `${this.stderr}${text}`.slice(0, MAX_STDERR_LENGTH);
    });
  }

  async readGreeting(): Promise<void> {
    const bytes: number[] = [];
    while (bytes.at(-1) !== 0x0a && bytes.length < MAX_GREETING_BYTES) bytes.push(...(await this.read(1)));
    const line = Buffer.from(bytes).toString().trimEnd();
    const [, protocol, version] = /^etcdsim-raft (\d+) (.+)$/.exec(line) ?? [];
    if (protocol === undefined)
      throw this.failure(`expected the greeting of etcdsim-raft, found ${JSON.stringify(line.slice(0, 60))}`);
    if (Number(protocol) !== PROTOCOL) throw this.failure(`expected protocol ${PROTOCOL}, found ${protocol}`);
    this.title = `etcd-io/raft ${version}`;
  }

  async compare(log: CallLog): Promise<LibraryComparison> {
    // A message in either direction is a count, followed by that many 32-bit words.
    const calls = log.calls.written;
    const batch = new Int32Array(1 + calls.length);
    batch[0] = calls.length;
    batch.set(calls, 1);
    this.child.stdin.write(new Uint8Array(batch.buffer));
    try {
      const words = (await this.read(4)).readUInt32LE();
      if (words === 0 || words > MAX_ANSWER_WORDS) throw new MalformedAnswer();
      // Copy the bytes, since an Int32Array needs 4-byte alignment.
      return compareAnswers(log, new Int32Array(new Uint8Array(await this.read(4 * words)).buffer));
    } catch (error) {
      if (!(error instanceof MalformedAnswer)) throw error;
      throw this.failure('its answer is malformed', 'the library must not print to standard output');
    }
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
      await new Promise<void>((resolve, reject) => {
        const timer = setTimeout(
          () => reject(this.failure(`no answer within ${this.patienceMs / 1000} s`)),
          this.patienceMs,
        );
        this.wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  private failure(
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

function startProblem({ code }: NodeJS.ErrnoException): string {
  return code === 'ENOENT' ? 'no such program' : `cannot be executed (${code})`;
}
