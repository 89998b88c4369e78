/*
 * The MVCC store's index from each key to its *record*, which lists the key's versions (etcd: treeIndex).
 *
 * A simulation can start with millions of generated keys. Until such a key is written, it is *untouched*: it has no record in
 * the index, and reads get a temporary record.
 */

import { partitionPoint } from '../../../engine/index.ts';
import type { KeyRange } from './key-range.ts';
import { KeyRecord } from './key-record.ts';
import type { Untouched } from './population.ts';

/** A block that has more records than this splits in two. Small blocks are cheap to shift, but there are more of them. */
const BLOCK_MAX = 128;

/**
 * The keys of a store: a hash map to find one, and a sorted list of sorted blocks for ranges.
 *
 * A new key enters the blocks only when the next range is read, which takes two binary searches and shifts at most one
 * block. Keys are ordered by UTF-16 code units.
 */
export class KeyIndex {
  private readonly byKey = new Map<string, KeyRecord>();
  /** No block is empty. */
  private readonly blocks: KeyRecord[][] = [];
  /** Records that are not in the blocks yet, in any order. */
  private unsorted: KeyRecord[] = [];

  /** The keys of a prefilled database that were never written. They have no record, only a position in key order. */
  private readonly untouched: Untouched | undefined;

  /** @param records in ascending order of their keys */
  constructor(records: readonly KeyRecord[] = [], untouched?: Untouched) {
    this.untouched = untouched;
    for (let i = 0; i < records.length; i += BLOCK_MAX / 2) this.blocks.push(records.slice(i, i + BLOCK_MAX / 2));
    for (const record of records) this.byKey.set(record.key, record);
  }

  /** How many keys have a record of their own. */
  get size(): number {
    return this.byKey.size;
  }

  /** The record of a key, to be read only. */
  get(key: string): KeyRecord | undefined {
    const record = this.byKey.get(key);
    if (record !== undefined || this.untouched === undefined) return record;
    const kv = this.untouched.get(key);
    return kv && new KeyRecord(key, kv);
  }

  /** The record of a key, to be changed. */
  getOrInsert(key: string): KeyRecord {
    let record = this.byKey.get(key);
    if (record === undefined) {
      record = new KeyRecord(key, this.untouched?.take(key));
      this.byKey.set(key, record);
      this.unsorted.push(record);
    }
    return record;
  }

  delete(key: string): void {
    if (!this.byKey.delete(key)) return;
    this.sortIntoBlocks();
    const blockIndex = this.blockOf(key);
    const block = this.blocks[blockIndex]!;
    block.splice(lowerBound(block, key), 1);
    if (block.length === 0) this.blocks.splice(blockIndex, 1);
  }

  /**
   * Visits the records with `start` <= key < `end` in order, to read them. Without `end`, there is no upper limit.
   *
   * @param countOnlyRevision returns undefined while the caller needs records, and the revision of its read once it only
   *   needs a count. From then on, untouched keys are counted instead of visited.
   * @returns how many of the skipped keys exist at that revision
   */
  scan(
    { start, end }: KeyRange,
    visit: (record: KeyRecord) => void,
    countOnlyRevision?: () => number | undefined,
  ): number {
    const { untouched } = this;
    // Merges two sorted sequences: the records, and the untouched keys from `position` to `endPosition`.
    let position = untouched?.countBefore(start) ?? 0;
    const endPosition = (end === undefined ? untouched?.keys : untouched?.countBefore(end)) ?? 0;
    let skipped = 0;
    const visitUntouchedBefore = (stopPosition: number): void => {
      for (; position < stopPosition; position++) {
        const revision = countOnlyRevision?.();
        if (revision !== undefined) {
          skipped = untouched!.count({ from: position, to: endPosition, revision });
          position = endPosition;
          return;
        }
        const kv = untouched!.at(position);
        if (kv !== undefined) visit(new KeyRecord(kv.key, kv));
      }
    };
    this.scanOwn(start, end, (record) => {
      if (position < endPosition) visitUntouchedBefore(untouched!.countBefore(record.key));
      visit(record);
    });
    visitUntouchedBefore(endPosition);
    return skipped;
  }

  /** Visits only keys that have a record of their own. */
  scanOwn(start: string, end: string | undefined, visit: (record: KeyRecord) => void): void {
    this.sortIntoBlocks();
    let blockIndex = this.blockOf(start);
    let block = this.blocks[blockIndex];
    let i = block === undefined ? 0 : lowerBound(block, start);
    while (block !== undefined) {
      const last = block[block.length - 1]!;
      if (end === undefined || last.key < end) {
        for (; i < block.length; i++) visit(block[i]!);
      } else {
        for (; i < block.length; i++) {
          const record = block[i]!;
          if (record.key >= end) return;
          visit(record);
        }
        return;
      }
      block = this.blocks[++blockIndex];
      i = 0;
    }
  }

  private sortIntoBlocks(): void {
    if (this.unsorted.length === 0) return;
    // In ascending order, neighbours go to the same block, which is then still in the CPU's cache.
    if (this.unsorted.length > 1) this.unsorted.sort((a, b) => (a.key < b.key ? -1 : 1));
    for (const record of this.unsorted) this.insert(record);
    this.unsorted = [];
  }

  private insert(record: KeyRecord): void {
    const blockIndex = this.blockOf(record.key);
    const block = this.blocks[blockIndex];
    if (block === undefined) {
      this.blocks.push([record]);
      return;
    }
    const last = block[block.length - 1]!;
    // Keys often arrive in ascending order, and then there is nothing to search or shift.
    if (last.key < record.key) block.push(record);
    else block.splice(lowerBound(block, record.key), 0, record);
    if (block.length > BLOCK_MAX) this.blocks.splice(blockIndex + 1, 0, block.splice(BLOCK_MAX / 2));
  }

  /** The block where the key belongs: the last one that starts at or before it. */
  private blockOf(key: string): number {
    return Math.max(partitionPoint(this.blocks, (block) => block[0]!.key <= key) - 1, 0);
  }
}

/** The position of the first key >= `key`. */
function lowerBound(block: readonly KeyRecord[], key: string): number {
  return partitionPoint(block, (record) => record.key < key);
}
