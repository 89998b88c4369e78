/*
 * A *prefill* is synthetic data that the database has when a simulation starts. It is given as a file size and a number of
 * keys. This file derives the size of the values and of bbolt's leaves from that. A *version* is one write of one key:
 *
 *   file bytes per version = sizeBytes * (1 - freeRatio) * (1 - share of branch pages) / (keys + history)
 */

import { keyValueBytes, NO_VALUE } from '../../api/index.ts';
import { type KeyGroup, keyLength } from '../storage/population.ts';
import { BRANCH_RATIO, DatabaseFile, ENTRY_OVERHEAD_BYTES } from './database-file.ts';
import { PAGE_BYTES } from './leaf-pages.ts';

/** A database that is there when the cluster starts. */
export interface Prefill {
  /** The size of the database file, including free pages. */
  readonly sizeBytes: number;
  readonly keys: number;
  /** The number of older versions of keys, which the next compaction removes. */
  readonly history: number;
  /** Share of the file that compactions have freed. */
  readonly freeRatio: number;
  /** The prefix of all keys. */
  readonly prefix: string;
  /** Keys of several kinds, in the order of their prefixes. The fields above are then the totals. */
  readonly parts?: readonly Prefill[];
}

/** How much of its last page a leaf leaves empty, on average. */
const EMPTY_PAGE_RATIO = 0.2;

/** The revision of the first write, since an empty store has revision 1. */
export const FIRST_WRITE = 2;

/** The keys of a prefilled database. The values are as large as the file has room for. */
export function groupsOf(prefill: Prefill | undefined): readonly KeyGroup[] {
  if (prefill === undefined) return [];
  return (prefill.parts ?? [prefill]).map((part) => ({
    prefix: part.prefix,
    keys: part.keys,
    valueBytes: Math.max(Math.floor(valueBytes(part)), 0),
  }));
}

/** The inverse of `groupsOf`: a prefill whose file fits these keys and values. @param groups in the order of their prefixes */
export function prefillOf(prefix: string, groups: readonly KeyGroup[], freeRatio: number): Prefill {
  const parts = groups.map((group): Prefill => {
    const entryBytes = entryBytesOf(group, group.valueBytes);
    // Add each version's share of its leaf's empty space. Small versions share one page; large ones are two to a leaf.
    const perVersion = Math.min(entryBytes / (1 - EMPTY_PAGE_RATIO), entryBytes + (EMPTY_PAGE_RATIO / 2) * PAGE_BYTES);
    const sizeBytes = (perVersion * group.keys) / (1 - BRANCH_RATIO) / (1 - freeRatio);
    return { sizeBytes, keys: group.keys, history: 0, freeRatio, prefix: group.prefix };
  });
  const sum = (of: 'sizeBytes' | 'keys'): number => parts.reduce((total, part) => total + part[of], 0);
  return { sizeBytes: sum('sizeBytes'), keys: sum('keys'), history: 0, freeRatio, prefix, parts };
}

/** The value size that fills the file. Negative if the file has no room for this many keys. */
export function valueBytes(prefill: Prefill): number {
  return leafShape(prefill).entryBytes - entryBytesOf(prefill, 0);
}

/** The size of one version of a key in a leaf. */
function entryBytesOf(keys: Pick<KeyGroup, 'prefix' | 'keys'>, valueBytes: number): number {
  const key = 'k'.repeat(keyLength(keys));
  const empty = { key, value: NO_VALUE, createRevision: 1, modRevision: 1, version: 1, leaseId: 0 };
  return ENTRY_OVERHEAD_BYTES + keyValueBytes(empty) + valueBytes;
}

/**
 * Builds the file of a prefilled database, leaf by leaf.
 *
 * Model: in a prefilled database, all keys have the same size, and the outdated versions are the oldest data in the file. In a real
 * database, outdated versions are scattered among those that are still needed, so compaction frees fewer pages and defragmentation
 * frees more.
 */
export function prefilledFile({ parts, ...whole }: Prefill): DatabaseFile {
  const { history, sizeBytes } = whole;
  const file = new DatabaseFile();
  let firstRevision = FIRST_WRITE;
  for (const part of parts ?? [whole]) {
    const { entryBytes, pages, versions } = leafShape(part);
    const total = part.keys + part.history;
    // The averages are fractions, so round their running totals: 2.5 versions per leaf give leaves of 2, 3, 2, 3, ...
    for (let i = 0, written = 0; written < total; i++) {
      const end = Math.min(Math.max(Math.floor((i + 1) * versions), written + 1), total);
      const leafPages = Math.max(Math.floor((i + 1) * pages) - Math.floor(i * pages), 1);
      file.addLeaf({
        revision: firstRevision + written,
        count: end - written,
        bytes: entryBytes * (end - written),
        pages: leafPages,
      });
      written = end;
    }
    firstRevision += total;
  }
  file.prefilled({ sizeBytes, outdated: { from: FIRST_WRITE, to: 1 + history, bytes: leafShape(whole).entryBytes } });
  return file;
}

/** The average leaf: its versions, its pages, and the size of one entry. bbolt puts at least two versions into a leaf. */
function leafShape({ sizeBytes, keys, history, freeRatio }: Prefill) {
  const bytesPerVersion = (sizeBytes * (1 - freeRatio) * (1 - BRANCH_RATIO)) / (keys + history);
  const versions = Math.max(PAGE_BYTES / bytesPerVersion, 2);
  const pages = Math.max((versions * bytesPerVersion) / PAGE_BYTES, 1);
  return { versions, pages, entryBytes: ((pages - EMPTY_PAGE_RATIO) * PAGE_BYTES) / versions };
}
