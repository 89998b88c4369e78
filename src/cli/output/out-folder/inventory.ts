/*
 * The *inventory* of an output folder is a hidden file that says which of its files etcdsim wrote, and for which results.
 * replace-results.ts deletes or overwrites a file only if the inventory vouches for it.
 *
 * A file's *owner* is the kind of results that it belongs to, such as `run`, `sweep` or `shard-1-of-4`.
 */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { statIfExists } from '../whole-file.ts';

/** The inventory's file name. It has no extension, so that `*.json` does not match it. */
export const INVENTORY = '.etcdsim-files';
const FORMAT = 'etcdsim-files-1';

export interface InventoryEntry {
  readonly owner: string;
  /** Tells whether somebody has edited the file. `machine.json` has none, so that the inventory is the same on every machine. */
  readonly sha256: string | undefined;
}

/** By the file's path in the folder, with `/` as the separator. */
export type Inventory = Map<string, InventoryEntry>;

/** @returns an empty inventory if there is none that can be read: every file then counts as the user's */
export async function readInventory(folder: string): Promise<Inventory> {
  try {
    const { format, files } = JSON.parse(await readFile(join(folder, INVENTORY), 'utf8'));
    if (format !== FORMAT) return new Map();
    // The folder may come from somebody else, so ignore entries that point outside it or lack a checksum.
    const isSafe = ([name, { owner, sha256 }]: [string, InventoryEntry]): boolean =>
      !name.split(/[\\/]/).includes('..') && /^[\w-]+$/.test(owner) && (sha256 !== undefined || isMachineFile(name));
    return new Map(Object.entries<InventoryEntry>(files).filter(isSafe));
  } catch {
    return new Map();
  }
}

export function inventoryText(inventory: Inventory): string {
  const files = [...inventory.keys()].sort().map((name) => {
    const { owner, sha256 } = inventory.get(name)!;
    return [name, isMachineFile(name) ? { owner } : { owner, sha256 }];
  });
  return `${JSON.stringify({ format: FORMAT, files: Object.fromEntries(files) }, null, 2)}\n`;
}

function isMachineFile(name: string): boolean {
  return /(?:^|\/)machine\.json$/.test(name);
}

/** @returns undefined if there is no content to lose: the file is missing, or is a device or a pipe */
export async function checksumOf(path: string): Promise<string | undefined> {
  if (!(await statIfExists(path))?.isFile()) return undefined;
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  return hash.digest('hex');
}
