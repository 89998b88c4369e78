/*
 * Finds earlier results that are *held*: open in another program that keeps everybody else from replacing or deleting them, as
 * spreadsheets do on Windows.
 */

import { join } from 'node:path';
import { checkNotHeld } from '../whole-file.ts';
import { readInventory } from './inventory.ts';

/** @throws the error EBUSY if a file is held that belongs to this kind of results (its *owner*, see inventory.ts) */
export async function checkResultsNotHeld(folder: string, owner: string): Promise<void> {
  for (const [name, entry] of await readInventory(folder)) {
    if (entry.owner === owner) await checkNotHeld(join(folder, name));
  }
}
