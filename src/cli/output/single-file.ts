/*
 * Writes the file of an option such as `--report` or `import --out`, and loses nothing but that option's earlier output. Every
 * option that writes a single file goes through here. The content of the existing file decides what happens to it:
 *
 * - An earlier output of the same *kind*, from any release, is replaced. So is an empty file.
 * - An output that users are meant to edit, such as a twin, is first *kept* unless a checksum shows that it is unedited. As in an
 *   output folder, it moves into the subfolder `kept-files`.
 * - Any other file is *foreign*, and is refused before the command does any work. This protects the command's inputs too, since no
 *   command reads the kind of file that it writes.
 *
 * Pipes, devices and file descriptors hold nothing that could be lost, and are never read. The path `-` means stdout. If a file goes
 * there, nothing else does.
 */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { access, constants, readFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { UsageError } from '../failure.ts';
import { checkWritable, isStdout } from './out-files.ts';
import type { FileContent } from './out-stream.ts';
import { print, setStdoutOption, stdoutOption } from './output.ts';
import { isReplaceable, statIfExists, withPathInError, writeWhole } from './whole-file.ts';

/** What one option writes, and how to recognise it. */
export interface FileKind {
  readonly flag: string;
  /** For messages: `a JUnit report`. */
  readonly what: string;
  /** How such a file begins, in every release. */
  readonly start: RegExp;
  /** A text that such a file has somewhere, if other programs' files may begin in the same way. */
  readonly mark?: string;
  /** Only for a kind that users edit: whether the file is still as etcdsim wrote it. */
  readonly isUnedited?: (text: string, path: string) => boolean;
}

export const JUNIT_FILE: FileKind = {
  flag: '--junit',
  what: 'a JUnit report',
  start: /^\s*(?:<\?xml [^>]*>\s*)?<testsuites name="etcdsim" /,
};

/**
 * Throws if a file cannot be written, or is foreign. Commands call this before they do any work.
 *
 * @param out the folder that the same command creates
 */
export async function checkSingleFile(kind: FileKind, path: string | undefined, out?: string): Promise<void> {
  if (path === undefined) return;
  if (await isStdout(path)) {
    const option = `${kind.flag} ${path}`;
    if ((stdoutOption ?? option) !== option)
      throw new UsageError(`${option} and ${stdoutOption}: expected only one of them`, 'name a file for the other');
    setStdoutOption(option);
    return;
  }
  await checkWritable(kind.flag, path, out);
  const state = await stateOf(kind, path);
  if (state === 'foreign') {
    throw new UsageError(
      `${kind.flag} ${path}: would overwrite a file that is not ${kind.what} written by etcdsim`,
      `${kind.flag} names the file to write; choose another name, or delete the file first`,
    );
  }
  // The kept copy needs a subfolder.
  if (state === 'edited') await access(dirname(path), constants.W_OK);
}

/** Writes the file. A foreign file that has appeared since `checkSingleFile` is kept, so that the work is not lost either. */
export async function writeSingleFile(kind: FileKind, path: string, content: FileContent): Promise<void> {
  if (path === '-') {
    for (const piece of typeof content === 'string' ? [content] : content)
      await print(piece as string, { isFile: true });
    return;
  }
  const state = await stateOf(kind, path);
  if (state === 'foreign' || (state === 'edited' && !isRepeatedBy(await readFile(path, 'utf8'), content))) {
    const { keep } = await import('./out-folder/replace-results.ts');
    await keep(dirname(path), [basename(path)], new Map());
  }
  await writeWhole(path, content);
}

/** Whether the new content is the old text again, with checksums at most added. An earlier release's output has no checksum. */
function isRepeatedBy(old: string, content: FileContent): boolean {
  return (
    typeof content === 'string' && content.startsWith(old) && /^(?:.*checksum.*\n)*$/.test(content.slice(old.length))
  );
}

/** Whether writing to this path loses nothing. */
export async function isDisposable(kind: FileKind, path: string): Promise<boolean> {
  return (await stateOf(kind, path)) === 'disposable';
}

async function stateOf(kind: FileKind, path: string): Promise<'disposable' | 'edited' | 'foreign'> {
  const found = await statIfExists(path);
  if (found === undefined || found.size === 0 || !(await isReplaceable(path))) return 'disposable';
  const content = await withPathInError(path, contentOf(kind, path));
  if (content === 'foreign') return 'foreign';
  if (content === 'blank' || kind.isUnedited === undefined) return 'disposable';
  return kind.isUnedited(await readFile(path, 'utf8'), path) ? 'disposable' : 'edited';
}

/** Reads only as much of the file as is needed, since it may be a log of gigabytes. */
async function contentOf({ start, mark = '' }: FileKind, path: string): Promise<'blank' | 'own' | 'foreign'> {
  // The end of the previous chunk, in which the mark may begin. Undefined until the start has been seen.
  let overlap: string | undefined;
  for await (const chunk of createReadStream(path, 'utf8') as AsyncIterable<string>) {
    if (overlap === undefined && chunk.trim() === '') continue;
    if (overlap === undefined && !start.test(chunk)) return 'foreign';
    if (`${overlap ?? ''}${chunk}`.includes(mark)) return 'own';
    overlap = chunk.slice(-mark.length);
  }
  return overlap === undefined ? 'blank' : 'foreign';
}

/** The first 16 digits of a text's SHA-256. */
export const checksum = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** Ends a text with a comment that holds its checksum. @param comment puts a remark into the format's syntax for comments */
export function withChecksum(text: string, comment: (remark: string) => string): string {
  return `${text}${comment(`etcdsim uses this checksum to notice edits: ${checksum(text)}`)}\n`;
}

/** Whether a text is exactly what `withChecksum` returned. */
export function matchesChecksum(text: string, comment: (remark: string) => string): boolean {
  return text === withChecksum(text.slice(0, text.lastIndexOf('\n', text.length - 2) + 1), comment);
}
