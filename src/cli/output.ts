import { fstatSync } from 'node:fs';
import { cleanText } from '../report/clean-text.js';
import { withoutSecrets } from '../words/address.js';
import { COLUMNS, wrapLongLines } from '../words/lines.js';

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

/** Prints text for people on stdout. */
export async function printText(text: string): Promise<void> {
  await print(wrapped(text));
}

/** Wraps text to the standard width. ETCDSIM_COLUMNS allows longer lines, for example for logs that are searched with grep. */
export function wrapped(text: string): string {
  return wrapLongLines(text, Math.max(COLUMNS, Number(process.env['ETCDSIM_COLUMNS']) || 0));
}

/** Prints a message on stderr, without the secrets of URLs that it quotes from files. */
export function printStderr(text: string): void {
  const clean = wrapped(cleanText(withoutSecrets(text), { keepColors: wantsColor(process.stderr) }));
  process.stderr.write(clean.endsWith('\n') ? clean : `${clean}\n`);
}

/** Whether stdout and stderr go to the same terminal, pipe or file, as after `2>&1`. */
export function areStreamsMerged(): boolean {
  if (process.stdout.isTTY && process.stderr.isTTY) return true;
  const [out, err] = [fstatSync(1), fstatSync(2)];
  // Pipes on Windows have no inode.
  return out.ino !== 0 && out.ino === err.ino && out.dev === err.dev;
}

/** Colours are for terminals, unless NO_COLOR (https://no-color.org) or FORCE_COLOR is set. */
export function wantsColor(stream: { readonly isTTY?: boolean } = process.stdout): boolean {
  if (process.env['NO_COLOR']) return false;
  if (process.env['FORCE_COLOR'] && process.env['FORCE_COLOR'] !== '0') return true;
  return stream.isTTY === true && process.env['TERM'] !== 'dumb';
}
