/* Atomic file writes that also cope with symlinks, pipes, devices and bind-mounted files. */

import { randomBytes } from 'node:crypto';
import { createReadStream, existsSync, rmSync, type Stats } from 'node:fs';
import {
  access,
  constants,
  type FileHandle,
  lstat,
  open,
  readlink,
  realpath,
  rename,
  rm,
  stat,
} from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, sep } from 'node:path';
import type { Readable } from 'node:stream';
import type { FileContent } from './out-stream.ts';

/**
 * Writes a file completely or not at all: under a temporary name in the same folder, then renames it. Mode and owner are preserved.
 *
 * Links are followed, also to a file that does not exist yet. A device or a pipe gets the content, and stays what it is.
 *
 * @throws the file system's error, with the path as it was given
 */
export async function writeWhole(path: string, content: FileContent): Promise<void> {
  await withPathInError(path, write(path, content));
}

/** Adds the path to any error of `work`, since ENOSPC, for example, does not say which file could not be written. */
export async function withPathInError<T>(path: string, work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    throw Object.assign(error as Error, { path });
  });
}

async function write(path: string, content: FileContent): Promise<void> {
  const target = await realTarget(path);
  const descriptor = ownDescriptor(target);
  const existing = await statIfExists(target);
  if (descriptor === undefined && (existing === undefined || existing.isFile()))
    return replace(target, existing, content);
  const { writeInto, writeToDescriptor } = await import('./out-stream.ts');
  if (descriptor !== undefined) await writeToDescriptor(descriptor, target, content);
  else await writeInto(path, existing!.isFIFO(), content);
}

/** Whether a second write would replace the content of the first. A device or a pipe would receive both. */
export async function isReplaceable(path: string): Promise<boolean> {
  if (path === '-') return false;
  const target = await withPathInError(path, realTarget(path));
  return ownDescriptor(target) === undefined && ((await statIfExists(target))?.isFile() ?? true);
}

/** Linux's limit on nested symlinks. */
const MAX_LINKS = 40;

/**
 * Follows links by hand, since the file that the last one names need not exist. Open files of this process, to which /dev/stdout and
 * /dev/fd/63 lead, are links as well; these stay as they are.
 */
export async function realTarget(path: string): Promise<string> {
  let at = path;
  for (let links = 0; links <= MAX_LINKS; links++) {
    const folder = await realpath(dirname(at));
    const target = join(folder, basename(at));
    if (ownDescriptor(target) !== undefined || !(await isLink(target))) return target;
    const next = await readlink(target);
    // Not `join`, which would take `linked-folder/..` for the folder with the link.
    at = isAbsolute(next) ? next : `${folder}${sep}${next}`;
  }
  throw Object.assign(new Error('too many links'), { code: 'ELOOP', path });
}

async function isLink(path: string): Promise<boolean> {
  return (await undefinedIfMissing(lstat(path)))?.isSymbolicLink() ?? false;
}

/** The file descriptor of this process that a path such as /dev/fd/63 names, if any. @param target with links resolved */
export function ownDescriptor(target: string): number | undefined {
  const [, owner, number] = /^\/(?:dev|proc\/(\d+)(?:\/task\/\d+)?)\/fd\/(\d+)$/.exec(target) ?? [];
  const isOwn = owner === undefined || owner === String(process.pid);
  return number !== undefined && isOwn ? Number(number) : undefined;
}

/** @param existing the file as it is, if there is one */
async function replace(path: string, existing: Stats | undefined, content: FileContent): Promise<void> {
  // A rename could replace a read-only file, which would bypass its protection.
  if (existing !== undefined) await access(path, constants.W_OK);
  const temporary = join(dirname(path), `.etcdsim-${randomBytes(6).toString('hex')}.tmp`);
  const cancelCleanup = removeAtExit(temporary);
  try {
    try {
      await createFile(temporary, existing, content);
      await rename(temporary, path);
    } catch (error) {
      if (existing === undefined || !CANNOT_REPLACE.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
      await overwrite(path, existsSync(temporary) ? createReadStream(temporary) : content);
    }
  } finally {
    await rm(temporary, { force: true });
    cancelCleanup();
  }
}

/**
 * Why a file that may be written cannot be replaced: its folder or its owner belongs to somebody else, or it is mounted by itself, as
 * `docker run -v $PWD/report.html:/report.html` does.
 */
const CANNOT_REPLACE: ReadonlySet<string> = new Set(['EACCES', 'EPERM', 'EBUSY', 'EXDEV', 'EROFS']);

/** Writes a new file, which then has the mode and the owner of another. */
export async function createFile(path: string, original: Stats | undefined, content: FileContent): Promise<void> {
  const file = await open(path, 'wx', original === undefined ? 0o666 : 0o600);
  try {
    await writePieces(file, content);
    if (original === undefined) return;
    const { uid, gid } = await file.stat();
    if (uid !== original.uid || gid !== original.gid) await file.chown(original.uid, original.gid);
    await file.chmod(original.mode & 0o7777);
  } finally {
    await file.close();
  }
}

/** Node's `writeFile` takes pieces too, but the replacement in Yarn's Plug'n'Play does not. */
async function writePieces(file: FileHandle, content: FileContent | Readable): Promise<void> {
  // Importing `piecesOf` would load out-stream.ts at every start of the program.
  const pieces = typeof content === 'string' || content instanceof Uint8Array ? [content] : content;
  for await (const piece of pieces) await file.writeFile(piece);
}

/** Overwrites a file in place. If the disk is full, this leaves the file incomplete. */
async function overwrite(path: string, content: FileContent | Readable): Promise<void> {
  const file = await open(path, 'r+');
  try {
    await file.truncate();
    await writePieces(file, content);
  } finally {
    await file.close();
  }
}

/**
 * On Windows, a program such as a spreadsheet can *hold* a file open so that nobody else may write, replace or delete it.
 * `access` does not notice that; only opening the file does.
 *
 * @throws the error EBUSY if the file is held
 */
export async function checkNotHeld(path: string): Promise<void> {
  // Opening a pipe or a device would have side effects.
  if (!(await statIfExists(path))?.isFile()) return;
  try {
    await (await open(path, 'r+')).close();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EBUSY') throw Object.assign(error as Error, { path });
  }
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Deletes a file or a folder if the process ends before the returned function is called. */
export function removeAtExit(path: string): () => void {
  const remove = () => rmSync(path, { recursive: true, force: true });
  const onSignal = (signal: NodeJS.Signals) => {
    // If the command has its own listener, that decides. Otherwise clean up, and raise the signal again to end the process.
    if (process.listenerCount(signal) > 1) return;
    remove();
    process.off(signal, onSignal);
    process.kill(process.pid, signal);
  };
  process.on('exit', remove);
  for (const signal of SIGNALS) process.on(signal, onSignal);
  return () => {
    process.off('exit', remove);
    for (const signal of SIGNALS) process.off(signal, onSignal);
  };
}

/** @returns undefined if there is no such file */
export async function statIfExists(path: string): Promise<Stats | undefined> {
  return undefinedIfMissing(stat(path));
}

async function undefinedIfMissing(found: Promise<Stats>): Promise<Stats | undefined> {
  return found.catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
    throw error;
  });
}
