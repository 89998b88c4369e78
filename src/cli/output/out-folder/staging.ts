/*
 * Writes several files into a folder, all of them or none. They are first *staged*: written into a hidden subfolder. Up to there,
 * a full disk, an error or Ctrl-C does no harm. Only then are they renamed into place, which takes a moment and needs no space.
 */

import { existsSync, lstatSync, readFileSync, renameSync } from 'node:fs';
import { access, constants, mkdtemp, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { UsageError } from '../../failure.ts';
import { makeFolder } from '../out-files.ts';
import type { FileContent } from '../out-stream.ts';
import { checkNotHeld, createFile, removeAtExit, statIfExists, withPathInError, writeWhole } from '../whole-file.ts';

const PREFIX = '.etcdsim-staging-';

/** A hidden subfolder of this age was left by a process that was killed. A younger one may belong to a command that is running. */
const ABANDONED_AFTER_MS = 3_600_000;

export class Staging {
  private readonly folder: string;
  private readonly hiddenFolder: string;
  private readonly cancelCleanup: () => void;
  /** The staged files, by the path that they will have. */
  private readonly staged = new Map<string, string>();

  private constructor(folder: string, hiddenFolder: string) {
    this.folder = folder;
    this.hiddenFolder = hiddenFolder;
    this.cancelCleanup = removeAtExit(hiddenFolder);
  }

  /** Creates the folder if necessary. */
  static async in(folder: string): Promise<Staging> {
    await makeFolder(folder);
    await removeAbandoned(folder);
    return new Staging(folder, await withPathInError(folder, mkdtemp(join(folder, PREFIX))));
  }

  /**
   * @returns where the content is until `commit`
   * @throws if it cannot be written, or could not be put in place
   */
  async add(name: string, content: FileContent): Promise<string> {
    const target = join(this.folder, name);
    const existing = await statIfExists(target);
    if (existing?.isDirectory()) {
      throw new UsageError(`${target}: is a folder, expected a file`, 'move it away, or choose another --out');
    }
    // A rename could replace a read-only file, which would bypass its protection.
    if (existing !== undefined) await access(target, constants.W_OK);
    await checkNotHeld(target);
    const path = join(this.hiddenFolder, String(this.staged.size));
    await withPathInError(target, createFile(path, undefined, content));
    this.staged.set(target, path);
    return path;
  }

  /** Puts all files in place. */
  async commit(): Promise<void> {
    for (const target of this.staged.keys()) await makeFolder(dirname(target));
    // The renames are synchronous, so that no signal handler runs between two of them.
    for (const [target, path] of this.staged) renameIfAlike(path, target);
    for (const [target, path] of this.staged) if (existsSync(path)) await writeWhole(target, readFileSync(path));
  }

  async close(): Promise<void> {
    await rm(this.hiddenFolder, { recursive: true, force: true });
    this.cancelCleanup();
  }
}

/** Renames a file into place, except over links, devices, mounted files, and files with another mode or owner. */
function renameIfAlike(path: string, target: string): void {
  const [staged, existing] = [lstatSync(path), lstatSync(target, { throwIfNoEntry: false })];
  if (existing && (existing.mode !== staged.mode || existing.uid !== staged.uid || existing.gid !== staged.gid)) return;
  try {
    renameSync(path, target);
  } catch {
    // `writeWhole` finds another way, or reports the error.
  }
}

async function removeAbandoned(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    const path = join(folder, name);
    const found = name.startsWith(PREFIX) ? await statIfExists(path) : undefined;
    if (found && Date.now() - found.mtimeMs > ABANDONED_AFTER_MS) await rm(path, { recursive: true, force: true });
  }
}
