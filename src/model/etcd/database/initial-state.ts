/*
 * The database with which every member starts. It has the scenario's *prefill* (prefill.ts), and then the *existing keys* that the
 * workload expects, as if a client had written them afterwards. So they use the prefill's free pages first.
 *
 * Most keys take one bit of memory each, as a *population* (storage/population.ts). That needs groups of equally long keys that do
 * not interleave. The keys of any other group are written into the store one by one.
 */

import type { StateSnapshot } from '../applier.js';
import { MvccStore } from '../storage/mvcc-store.js';
import { type KeyGroup, keyAt, PREFILLED } from '../storage/population.js';
import { DatabaseFile } from './database-file.js';
import { FIRST_WRITE, groupsOf, type Prefill, prefilledFile } from './prefill.js';

/** Existing keys are committed to the file in batches of this size: etcd's limit for one transaction (--max-txn-ops). */
const KEYS_PER_COMMIT = 128;

/** @returns undefined if the database is empty */
export function initialStateOf(
  prefill: Prefill | undefined,
  existingKeys: readonly KeyGroup[] = [],
): StateSnapshot | undefined {
  if (prefill === undefined && existingKeys.length === 0) return undefined;
  const prefilled = groupsOf(prefill);
  const inPopulation = [...prefilled];
  const oneByOne: KeyGroup[] = [];
  for (const group of keysToAdd(prefill, existingKeys)) {
    const isEquallyLong = keyAt(group, 0).length === keyAt(group, group.keys - 1).length;
    const fits = isEquallyLong && ![...inPopulation, ...oneByOne].some((other) => overlap(group, other));
    (fits ? inPopulation : oneByOne).push(group);
  }

  const firstRevision = FIRST_WRITE + (prefill?.history ?? 0);
  const store = MvccStore.populated({ groups: inPopulation, firstRevision });
  for (const group of oneByOne) {
    const value = { text: PREFILLED, sizeBytes: group.valueBytes };
    for (let i = 0; i < group.keys; i++) store.apply({ kind: 'put', key: keyAt(group, i), value });
  }

  const file = prefill === undefined ? new DatabaseFile() : prefilledFile(prefill);
  let revision = firstRevision + (prefill?.keys ?? 0);
  for (const group of [...inPopulation.slice(prefilled.length), ...oneByOne]) {
    writeInto(file, group, revision);
    revision += group.keys;
  }
  const state = { store: store.snapshot(), leases: [], alarms: [], file };
  store.close();
  return state;
}

/** Leaves out each group whose prefix has as many keys already, so that streams and the prefill can share their keys. */
export function keysToAdd(prefill: Prefill | undefined, existingKeys: readonly KeyGroup[]): readonly KeyGroup[] {
  const added: KeyGroup[] = [];
  for (const group of existingKeys) {
    // Groups that begin with the same key have the same keys, as far as the smaller one goes.
    const counts = new Map<string, number>();
    for (const other of [...groupsOf(prefill), ...added]) {
      if (other.prefix.startsWith(group.prefix)) counts.set(keyAt(other, 0), other.keys);
    }
    if ([...counts.values()].reduce((sum, count) => sum + count, 0) < group.keys) added.push(group);
  }
  return added;
}

function overlap(one: KeyGroup, other: KeyGroup): boolean {
  return one.prefix.startsWith(other.prefix) || other.prefix.startsWith(one.prefix);
}

function writeInto(file: DatabaseFile, group: KeyGroup, firstRevision: number): void {
  // The file keeps only sizes and revisions, so one key stands for all.
  const key = keyAt(group, group.keys - 1);
  const value = { text: PREFILLED, sizeBytes: group.valueBytes };
  for (let i = 0; i < group.keys; i++) {
    const revision = firstRevision + i;
    file.write({ key, value, createRevision: revision, modRevision: revision, version: 1, leaseId: 0 });
    if ((i + 1) % KEYS_PER_COMMIT === 0) file.commit();
  }
  file.commit();
}
