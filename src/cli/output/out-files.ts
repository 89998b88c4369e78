/* Checks output paths before a command starts its work, so that a bad path does not waste a long run. */

import { access, constants, mkdir } from 'node:fs/promises';
import { dirname, resolve, sep } from 'node:path';
import { UsageError } from '../failure.ts';
import { checkNotHeld, ownDescriptor, realTarget, statIfExists, withPathInError } from './whole-file.ts';

/** Creates a folder and those above it. One by one, since Node's recursive `mkdir` never ends below /proc. */
export async function makeFolder(folder: string): Promise<void> {
  if ((await statIfExists(folder))?.isDirectory()) return;
  const parent = dirname(folder);
  if (parent !== folder) await makeFolder(parent);
  await mkdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
}

/** Throws if a folder cannot be created because it, or an ancestor, is a file, or because its drive is missing. */
export async function checkOutFolder(folder: string | undefined, paths = { resolve, dirname }): Promise<void> {
  if (folder === undefined) return;
  const hint = 'name a folder; it is created if it does not exist';
  if (folder.trim() === '') throw new UsageError('--out: expected a folder, found ""', hint);
  for (let at = paths.resolve(folder); ; at = paths.dirname(at)) {
    const found = await statIfExists(at);
    if (found?.isDirectory()) return;
    const problem =
      at === paths.resolve(folder) ? 'is a file, expected a folder' : `${at} is a file, expected a folder`;
    if (found !== undefined) throw new UsageError(`--out ${folder}: ${problem}`, hint);
    if (at === paths.dirname(at))
      throw new UsageError(`--out ${folder}: there is no drive or share ${at}`, 'check the start of the path');
  }
}

export async function checkFolder(flag: string, folder: string | undefined): Promise<void> {
  if (folder === undefined) return;
  const found = await statIfExists(folder);
  if (!found?.isDirectory()) throw new UsageError(`${flag}: there is no folder ${folder}`);
}

/**
 * Throws if a file cannot be written, before any work is done. single-file.ts also checks what the file holds.
 *
 * @param out the folder that the same command creates
 */
export async function checkWritable(flag: string, path: string, out?: string): Promise<void> {
  if (path.trim() === '') throw new UsageError(`${flag}: expected a file, found ""`);
  const found = await statIfExists(path);
  if (found?.isDirectory() || /[\\/]$/.test(path))
    throw new UsageError(`${flag} ${path}: is a folder, expected a file`);
  const willCreateFolder = out !== undefined && (resolve(out) + sep).startsWith(dirname(resolve(path)) + sep);
  if (willCreateFolder && (await statIfExists(dirname(path))) === undefined) return;
  const target = await realTarget(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
    throw new UsageError(`${flag} ${path}: there is no folder ${error.path ?? dirname(path)}`);
  });
  // A path such as /dev/fd/63 names a file descriptor of this process.
  if (ownDescriptor(target) !== undefined) {
    if (found === undefined) throw new UsageError(`${flag} ${path}: is not open`);
    return;
  }
  if (found?.isSocket()) throw new UsageError(`${flag} ${path}: is a socket, expected a file`);
  await withPathInError(path, access(found === undefined ? dirname(target) : target, constants.W_OK));
  await checkNotHeld(path);
}

/** Whether a path is `-` or leads to stdout. */
export async function isStdout(path: string | undefined): Promise<boolean> {
  if (path === '-') return true;
  if (path === undefined || (await statIfExists(path)) === undefined) return false;
  return ownDescriptor(await realTarget(path)) === 1;
}
