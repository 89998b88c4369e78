/*
 * Builds the database with which every member starts. It has the *prefill*, synthetic data of a size that the scenario sets,
 * and then the *existing keys* that the workload expects, as if a client had written them afterwards. So those use the
 * prefill's free pages first. Keys come in *groups*: a prefix followed by a running number.
 *
 * Most keys take one bit of memory each, as a *population* (storage/population.ts). That needs groups of equally long keys that do
 * not interleave. The keys of any other group are written into the store one by one.
 */

import type { StateSnapshot } from '../applier.ts';
import { MvccStore } from '../storage/mvcc-store.ts';
import { type KeyGroup, keyAt, PREFILLED } from '../storage/population.ts';
import { DatabaseFile } from './database-file.ts';
import { FIRST_WRITE, groupsOf, type Prefill, prefilledFile } from './prefill.ts';

/** Existing keys are committed to the file in batches of this size: etcd's limit for one transaction (--max-txn-ops). */
const KEYS_PER_COMMIT = 128;

/** @returns undefined if the database is empty */
export function initialStateOf(
  prefill: Prefill | undefined,
  existingKeys: readonly KeyGroup[] = [],
): StateSnapshot | undefined {
  if (prefill === undefined && existingKeys.length === 0) return undefined;
  const { store, firstRevision, added } = initialStoreOf(prefill, existingKeys);

  // The file has the sizes of the store's keys and values, in the same order of revisions.
  const file = prefill === undefined ? new DatabaseFile() : prefilledFile(prefill);
  let revision = firstRevision + (prefill?.keys ?? 0);
  for (const group of added) revision = writeInto(file, group, revision);
  const state = { store: store.snapshot(), leases: [], alarms: [], file };
  store.close();
  return state;
}

/** @returns a function that finds the mod revision of a key in the initial state, or undefined if there is no such key */
export function initialRevisions(
  prefill: Prefill | undefined,
  existingKeys: readonly KeyGroup[],
): (key: string) => number | undefined {
  let store: MvccStore | undefined;
  return (key) => {
    store ??= initialStoreOf(prefill, existingKeys).store;
    const found = store.range({ kind: 'range', key });
    return found.kind === 'range' ? found.kvs[0]?.modRevision : undefined;
  };
}

/** A store with all initial keys. `added` lists the groups that follow the prefill, in the order of their revisions. */
function initialStoreOf(prefill: Prefill | undefined, existingKeys: readonly KeyGroup[]) {
  // Decide which groups can be part of the population.
  const prefilled = groupsOf(prefill);
  const inPopulation = [...prefilled];
  const oneByOne: AddedKeys[] = [];
  for (const group of keysToAdd(prefill, existingKeys)) {
    const isEquallyLong = keyAt(group, 0).length === keyAt(group, group.keys - 1).length;
    const fits = isEquallyLong && ![...inPopulation, ...oneByOne].some((other) => overlap(group, other));
    (fits ? inPopulation : oneByOne).push(group);
  }

  const firstRevision = FIRST_WRITE + (prefill?.history ?? 0);
  const store = MvccStore.populated({ groups: inPopulation, firstRevision });
  for (const group of oneByOne) {
    const value = { text: PREFILLED, sizeBytes: group.valueBytes };
    for (let i = group.first ?? 0; i < group.keys; i++) store.apply({ kind: 'put', key: keyAt(group, i), value });
  }
  return { store, firstRevision, added: [...inPopulation.slice(prefilled.length), ...oneByOne] };
}

/** The keys of a group from the number `first` on; default: all. */
export interface AddedKeys extends KeyGroup {
  readonly first?: number;
}

/** Leaves out the keys that the prefill has already, so that they keep their values. */
export function keysToAdd(prefill: Prefill | undefined, existingKeys: readonly KeyGroup[]): readonly AddedKeys[] {
  const added: AddedKeys[] = [];
  for (const group of existingKeys) {
    // Groups that begin with the same key have the same keys, as far as the smaller one goes.
    const shared = groupsOf(prefill).find(
      (other) => other.prefix === group.prefix && keyAt(other, 0) === keyAt(group, 0),
    );
    if (shared === undefined) added.push(group);
    else if (shared.keys < group.keys) added.push({ ...group, first: shared.keys });
  }
  return added;
}

function overlap(one: KeyGroup, other: KeyGroup): boolean {
  return one.prefix.startsWith(other.prefix) || other.prefix.startsWith(one.prefix);
}

/** Writes a group's keys to the file, one per revision. @returns the next unused revision */
function writeInto(file: DatabaseFile, group: AddedKeys, firstRevision: number): number {
  const count = group.keys - (group.first ?? 0);
  // The file keeps only sizes and revisions, so one key stands for all.
  const key = keyAt(group, group.keys - 1);
  const value = { text: PREFILLED, sizeBytes: group.valueBytes };
  for (let i = 0; i < count; i++) {
    const revision = firstRevision + i;
    file.write({ key, value, createRevision: revision, modRevision: revision, version: 1, leaseId: 0 });
    if ((i + 1) % KEYS_PER_COMMIT === 0) file.commit();
  }
  file.commit();
  return firstRevision + count;
}
