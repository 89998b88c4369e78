/*
 * Chooses the subfolder of `--out` for the copies of plug-ins (repeating/plug-in-copies.ts). Copies only ever replace earlier, unedited
 * copies, which the folder's *inventory* lists. If anything else is in the way, they go to `plug-in-copies-2`, and so on.
 */

import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { isAbsolute, join, relative, sep } from 'node:path';
import { checksumOf, readInventory } from './inventory.ts';

export const COPIES_FOLDER = 'plug-in-copies';

export interface Copies {
  /** By their paths in the subfolder, with `/` as the separator. */
  readonly texts: ReadonlyMap<string, string>;
  /** The real paths of the user's files that were copied. */
  readonly originals: readonly string[];
}

/** Whether a path is the folder or lies inside it. */
export function isWithin(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return way.split(sep)[0] !== '..' && !isAbsolute(way);
}

/** @returns the subfolder's name */
export async function freeCopiesFolder(folder: string, { texts, originals }: Copies): Promise<string> {
  const inventory = await readInventory(folder);
  const entryAt = (...names: string[]) => lstatSync(join(folder, ...names), { throwIfNoEntry: false });

  // A symlink on the way could lead out of the folder.
  const isWritable = async (name: string): Promise<boolean> => {
    const steps = name.split('/');
    const isPlain = steps.slice(0, -1).every((_, i) => entryAt(...steps.slice(0, i + 1))?.isDirectory() ?? true);
    if (!isPlain || entryAt(name) === undefined) return isPlain;
    return entryAt(name)!.isFile() && inventory.get(name)?.sha256 === (await checksumOf(join(folder, name)));
  };
  const isFree = async (subfolder: string): Promise<boolean> => {
    if (entryAt(subfolder) === undefined) return true;
    const path = join(folder, subfolder);
    const hasCopies = existsSync(path) && [...inventory.keys()].some((name) => name.startsWith(`${subfolder}/`));
    if (!hasCopies || originals.some((original) => isWithin(realpathSync(path), original))) return false;
    return (await Promise.all([...texts.keys()].map((name) => isWritable(`${subfolder}/${name}`)))).every(Boolean);
  };

  let subfolder = COPIES_FOLDER;
  for (let n = 2; !(await isFree(subfolder)); n++) subfolder = `${COPIES_FOLDER}-${n}`;
  return subfolder;
}
