/*
 * Puts new results into the folder of `--out`, and loses nothing but the results that they replace. Every command's folder is
 * written here.
 *
 * The folder's inventory (inventory.ts) names the *owner* of each file: the kind of results that it belongs to. New results replace
 * the files of their own owner, unless somebody has edited these. Any other file that is in the way is *kept*: it moves into the
 * subfolder `kept-OWNER`, or into `kept-files` if it has no owner.
 *
 * Example: `run --out study` after `sweep --out study` moves the sweep's paper.svg to study/kept-sweep/paper.svg. The file still
 * belongs to the sweep there, so the next sweep into `study` removes it.
 */

import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { copyFile, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeFolder } from '../out-files.ts';
import type { FileContent } from '../out-stream.ts';
import { printStderr } from '../output.ts';
import { checkNotHeld } from '../whole-file.ts';
import { checksumOf, INVENTORY, type Inventory, inventoryText, readInventory } from './inventory.ts';
import { Staging } from './staging.ts';

/** How the names of the subfolders with kept files begin. */
export const KEPT_FOLDER_PREFIX = 'kept-';
const PARTIAL = 'partial-';

/** The content of each file, by its path in the folder. */
export type ResultFiles = Readonly<Record<string, FileContent>>;

export interface Replacement {
  readonly owner: string;
  /** The files that the command has read. They are kept even if they are the owner's earlier results. */
  readonly inputs?: readonly string[];
  /** Whether the new files add to the owner's earlier ones, so that only files of the same name are replaced. */
  readonly accumulates?: boolean;
  /** Partial results replace only partial ones, and get the owner `partial-OWNER`. Complete results replace both. */
  readonly isPartial?: boolean;
  /** Names of files that the command made for its work in progress, and that the results overwrite. */
  readonly drafts?: readonly string[];
  /** Names of files that belong to the new results as they are. */
  readonly retained?: readonly string[];
}

export async function replaceResults(folder: string, files: ResultFiles, replacement: Replacement): Promise<void> {
  const { isPartial, drafts = [], retained = [] } = replacement;
  const owner = (isPartial ? PARTIAL : '') + replacement.owner;
  const staging = await Staging.in(folder);
  try {
    // 1. Write the new files into a hidden subfolder.
    const hashes = new Map<string, string | undefined>();
    for (const [name, content] of Object.entries(files))
      hashes.set(name, await checksumOf(await staging.add(name, content)));

    // 2. Save a copy of each file that would be overwritten, unless it is one of the results to be replaced.
    const inventory = await readInventory(folder);
    const replaced = await replacedFiles(folder, inventory, { ...replacement, names: [...hashes.keys()] });
    const stale = replaced.filter((name) => !hashes.has(name) && !retained.includes(name));
    for (const name of stale) await checkNotHeld(join(folder, name));
    const inTheWay: string[] = [];
    for (const [name, sha256] of hashes) {
      if (replaced.includes(name) || drafts.includes(name)) continue;
      const actual = await checksumOf(join(folder, name));
      // An identical file needs no copy, unless another owner counts on it.
      const hasOtherOwner = (inventory.get(name)?.owner ?? owner) !== owner;
      if (actual !== undefined && (actual !== sha256 || hasOtherOwner)) inTheWay.push(name);
    }
    await keep(folder, inTheWay, inventory);

    // 3. Put the new files in place, and remove the rest of the earlier results.
    for (const name of stale) inventory.delete(name);
    for (const [name, sha256] of hashes) inventory.set(name, { owner, sha256 });
    await staging.add(INVENTORY, inventoryText(inventory));
    await staging.commit();
    for (const name of stale) await remove(folder, name);
  } finally {
    await staging.close();
  }
}

/**
 * The earlier results that may be deleted. Files that were edited or deleted are also removed from `inventory`, and so are the
 * command's inputs: they are the user's from now on.
 *
 * @param names the names of the new files
 */
async function replacedFiles(
  folder: string,
  inventory: Inventory,
  { names, owner, accumulates, isPartial, inputs = [] }: Replacement & { readonly names: readonly string[] },
): Promise<readonly string[]> {
  const inputPaths = inputs
    .filter((input) => existsSync(input) && statSync(input).isFile())
    .map((input) => realpathSync(input));
  const replaced: string[] = [];
  for (const [name, entry] of inventory) {
    const isOwn = entry.owner === PARTIAL + owner || (entry.owner === owner && !isPartial);
    if (!names.includes(name) && (!isOwn || accumulates)) continue;
    const path = join(folder, name);
    const actual = await checksumOf(path);
    const isUnchanged = actual !== undefined && actual === (entry.sha256 ?? actual);
    if (!isUnchanged || (isOwn && inputPaths.includes(realpathSync(path)))) inventory.delete(name);
    else if (isOwn) replaced.push(name);
  }
  return replaced;
}

/** Copies files into the subfolders of their owners, and enters the copies in the inventory. */
export async function keep(folder: string, names: readonly string[], inventory: Inventory): Promise<void> {
  const subfolderOf = (name: string): string => KEPT_FOLDER_PREFIX + (inventory.get(name)?.owner ?? 'files');
  for (const wanted of new Set(names.map(subfolderOf))) {
    const group = names.filter((name) => subfolderOf(name) === wanted);
    let subfolder = wanted;
    for (let n = 2; group.some((name) => existsSync(join(folder, subfolder, name))); n++) subfolder = `${wanted}-${n}`;
    for (const name of group) {
      await makeFolder(dirname(join(folder, subfolder, name)));
      await copyFile(join(folder, name), join(folder, subfolder, name));
      const entry = inventory.get(name);
      if (entry !== undefined) inventory.set(`${subfolder}/${name}`, entry);
    }
    printStderr(`warning: moved to ${join(folder, subfolder)}, to make room for the new results: ${group.join(', ')}`);
  }
}

/** Deletes a file, and its subfolder if that is then empty. A link was put there by the user, and stays. */
async function remove(folder: string, name: string): Promise<void> {
  const path = join(folder, name);
  if (lstatSync(path, { throwIfNoEntry: false })?.isFile()) await rm(path);
  for (let at = dirname(name); at !== '.' && at !== dirname(at); at = dirname(at))
    await rmdir(join(folder, at)).catch(() => {});
}
