import { fstatSync } from 'node:fs';
import { createColors } from 'picocolors';
import { cleanText } from '../../report/clean-text.ts';
import type { Colors } from '../../report/table.ts';
import { withoutSecrets } from '../../words/address.ts';
import { COLUMNS, markedAsScript, wrapLongLines } from '../../words/lines.ts';

/** The reader of our output has closed the pipe, which is not an error. */
export class ReaderGone extends Error {
  override readonly name = 'ReaderGone';
}

/**
 * Prints data on stdout and waits until it is written.
 *
 * @param isFile whether the text is a file for other programs, which must stay as it is
 * @throws ReaderGone, or an error with the path `stdout` (a full disk)
 */
export async function print(text: string, { isFile = false } = {}): Promise<void> {
  if (stdoutOption !== undefined && !isFile) return;
  if (process.stdout.destroyed) throw new ReaderGone();
  const clean = isFile ? text : cleanText(text, { keepColors: wantsColor() });
  await new Promise<void>((resolve, reject) => {
    process.stdout.write(clean, (error) => {
      if (error == null) resolve();
      else if ((error as NodeJS.ErrnoException).code === 'EPIPE') reject(new ReaderGone());
      else reject(Object.assign(error, { path: 'stdout' }));
    });
  });
}

/** The option whose file goes to stdout, such as `--junit -`. Nothing else is printed there then. */
export let stdoutOption: string | undefined;

export function setStdoutOption(option: string | undefined): void {
  stdoutOption = option;
}

/** Prints text for people on stdout. */
export async function printText(text: string): Promise<void> {
  await print(wrapped(highlighted(text, process.stdout)));
}

interface OutputStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/** The width at which lines wrap: ETCDSIM_COLUMNS, or else the standard width unless the terminal is narrower. */
function lineColumns(stream: OutputStream): number {
  const asked = Math.floor(Number(process.env['ETCDSIM_COLUMNS']));
  return asked > 0 ? asked : Math.min(stream.columns || COLUMNS, COLUMNS);
}

/** The width of tables and other aligned text. They keep the standard width even if ETCDSIM_COLUMNS allows longer lines. */
export function layoutColumns(stream: OutputStream = process.stdout): number {
  return Math.min(lineColumns(stream), COLUMNS);
}

export function wrapped(text: string, stream: OutputStream = process.stdout): string {
  return wrapLongLines(text, lineColumns(stream));
}

/** The colours and the width for text that `printText` or `printStderr` will print on this stream. */
export function styleOf(stream: OutputStream = process.stdout): Colors {
  return { ...createColors(wantsColor(stream)), columns: layoutColumns(stream), script: markedAsScript };
}

/**
 * Makes the first line of a violation red, and the first sentence of a verdict bold. These texts also go into exceptions, reports
 * and JUnit files, so they stay plain until they are printed.
 */
function highlighted(text: string, stream: OutputStream): string {
  const { red, bold } = styleOf(stream);
  return text
    .replace(/^violated: .*/gm, (line) => red(line))
    .replace(/^( *)(Observed:$|Observed: .*?\.(?= |$))/gm, (_, indent, sentence) => indent + bold(sentence));
}

/** Prints a message on stderr, without the secrets of URLs that it quotes from files. */
export function printStderr(text: string): void {
  const { stderr } = process;
  const clean = cleanText(withoutSecrets(text), { keepColors: wantsColor(stderr) });
  const lines = wrapped(highlighted(clean, stderr), stderr);
  stderr.write(lines.endsWith('\n') ? lines : `${lines}\n`);
}

/** Whether stdout and stderr go to the same terminal, pipe or file, as after `2>&1`. */
export function areStreamsMerged(): boolean {
  if (process.stdout.isTTY && process.stderr.isTTY) return true;
  const [out, err] = [fstatSync(1), fstatSync(2)];
  // Pipes on Windows have no inode.
  return out.ino !== 0 && out.ino === err.ino && out.dev === err.dev;
}

/** Colours are for terminals, unless NO_COLOR (https://no-color.org) or FORCE_COLOR is set. */
function wantsColor(stream: OutputStream = process.stdout): boolean {
  if (process.env['NO_COLOR']) return false;
  if (process.env['FORCE_COLOR'] && process.env['FORCE_COLOR'] !== '0') return true;
  return stream.isTTY === true && process.env['TERM'] !== 'dumb';
}
