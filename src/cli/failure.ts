/* The exit codes, and the message and exit code for each error that ends a command. */

import { existsSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, relative, resolve } from 'node:path';
import { formatScenarioError, InvalidScenario } from '../scenario/error.ts';
import { printStderr, styleOf } from './output/output.ts';
import { PACKAGE_ROOT } from './package-info.ts';

export const EXIT = { fine: 0, checkFailed: 1, badInput: 2, ourBug: 3, interrupted: 130 } as const;

/** The Ctrl-C handler of commands that have no partial results to save. */
export function endAtOnce(): never {
  printStderr('interrupted');
  process.exit(EXIT.interrupted);
}

/** Bad input: printed without a stack trace; exit code 2. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

const PLUG_IN_GUIDE = 'docs/guides/plug-ins.md explains the rules, and lists what a balancer can read and call';

/** Errors that need no stack trace. They are matched by name, since one from a worker thread has lost its class. */
const INPUT_ERROR_NAMES: ReadonlySet<string> = new Set([
  'BadTrace',
  'InvalidScenario',
  'BadPrecision',
  'BadCacheSetting',
  'InputChanged',
  'OutOfMemory',
  'PlugInError',
  'RaftProgramError',
  'BadModel',
  'BadDataSet',
  'NoTrainer',
  'UntraceableError',
  'UnreadableFile',
  'TrialFailed',
]);

interface Explanation {
  /** For stderr, with a final newline. */
  readonly text: string;
  readonly exitCode: number;
}

/** Explains an error. If it comes from one of several runs, the text ends with the command that repeats that run (assertions/failed-run.ts). */
export function explain(error: unknown): Explanation {
  const { text, exitCode } = explainCause(error);
  const { repetition } = Object(error);
  return { text: typeof repetition === 'string' ? `${text}${repetition}\n` : text, exitCode };
}

function explainCause(error: unknown): Explanation {
  if (error instanceof InvalidScenario) {
    const style = styleOf(process.stderr);
    return {
      text: `${error.errors.map((one) => formatScenarioError(one, 'error', style)).join('\n')}\n`,
      exitCode: EXIT.badInput,
    };
  }
  if (error instanceof Error && error.name === 'UsageError') {
    const { message, hint } = error as UsageError;
    return { text: `error: ${message}${hint === undefined ? '' : `\nhint: ${hint}`}\n`, exitCode: EXIT.badInput };
  }
  if (error instanceof Error && error.name === 'PlugInError' && !error.message.includes('\nhint: ')) {
    return { text: `error: ${error.message}\nhint: ${PLUG_IN_GUIDE}\n`, exitCode: EXIT.badInput };
  }
  if (error instanceof Error && INPUT_ERROR_NAMES.has(error.name)) {
    return { text: `error: ${error.message}\n`, exitCode: EXIT.badInput };
  }
  if (error instanceof Error && error.name === 'AbortError') {
    return { text: 'interrupted\n', exitCode: EXIT.interrupted };
  }
  // An invariant of a plug-in did not hold.
  if (error instanceof Error && error.name === 'ViolationError') {
    return { text: `${error.message}\n`, exitCode: EXIT.checkFailed };
  }
  const fileMessage = error instanceof Error ? fileProblem(error) : undefined;
  if (fileMessage !== undefined) return { text: `error: ${fileMessage}\n`, exitCode: EXIT.badInput };
  const stack = error instanceof Error ? stackInSource(error) : String(error);
  const text = `internal error: ${stack}\nPlease report it with the command and the scenario.\n`;
  return { text, exitCode: EXIT.ourBug };
}

const FILE_PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or folder',
  EACCES: 'permission denied',
  EPERM: 'not permitted',
  EBUSY:
    'is open in another program\nhint: close the file, and repeat the command; for a sweep, add --resume to reuse its finished runs',
  EISDIR: 'is a folder',
  ENOTDIR: 'not a folder',
  ENOSPC: 'no space left',
  EDQUOT: 'disk quota exceeded',
  EFBIG: 'file too large',
  EIO: 'I/O error',
  EROFS: 'read-only file system',
  EEXIST: 'exists and is not a folder',
  ENAMETOOLONG: 'name too long',
  ELOOP: 'a symbolic link loop',
  EBADF: 'is not open for writing',
};

function fileProblem(error: NodeJS.ErrnoException): string | undefined {
  const words = error.code === undefined ? undefined : FILE_PROBLEMS[error.code];
  return words === undefined || error.path === undefined ? undefined : `${error.path}: ${words}`;
}

/** The stack trace of an error, with positions in the bundle mapped back to the source files. */
function stackInSource({ stack, message }: Error): string {
  const maps = new Map<string, SourceMap | undefined>();
  // The path may have spaces and parentheses.
  return (stack ?? message).replace(/(\/[^\n:]+\.cjs):(\d+):(\d+)/g, (place, file: string, line, column) => {
    if (!maps.has(file)) maps.set(file, sourceMapOf(file));
    const origin = maps.get(file)?.findOrigin(Number(line), Number(column));
    if (origin === undefined || !('fileName' in origin)) return place;
    return `${relative(PACKAGE_ROOT, resolve(dirname(file), origin.fileName))}:${origin.lineNumber}:${origin.columnNumber}`;
  });
}

function sourceMapOf(file: string): SourceMap | undefined {
  return existsSync(`${file}.map`) ? new SourceMap(JSON.parse(readFileSync(`${file}.map`, 'utf8'))) : undefined;
}
