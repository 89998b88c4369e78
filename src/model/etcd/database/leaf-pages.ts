/*
 * Counts the pages that the leaves of bbolt's B+tree take. Only sizes are kept, no data.
 *
 * A *version* is one write of one key. New versions are appended to the last leaf, which is *open*; a commit splits *closed*
 * leaves off it. A *sweep* is a compaction's pass over the closed leaves, which deletes versions and merges small leaves.
 */

export const PAGE_BYTES = 4096;
const PAGE_HEADER_BYTES = 16;
/** bbolt splits a node only if it has more entries than this. Source: node.go, splitTwo. */
const MAX_UNSPLIT = 4;
const MIN_PER_LEAF = 2;
/** etcd fills leaves to nine tenths, because it writes keys in ascending order. Source: backend/batch_tx.go, unsafePut. */
const FILLED_BYTES = 0.9 * PAGE_BYTES;
/** A leaf with less than this is merged with its neighbour. Source: node.go, rebalance, at the default fill percentage. */
const MERGE_BELOW_BYTES = PAGE_BYTES / 4;

/** Versions that a compaction is going to delete, in the order of their revisions. */
interface Outdated {
  readonly revisions: Float64Array;
  readonly bytes: Uint32Array;
}

export interface Leaf {
  /** The revision of the leaf's first version. */
  readonly revision: number;
  /** How many versions it has, and their size together. */
  readonly count: number;
  readonly bytes: number;
  readonly pages: number;
}

/** How far a compaction has come. */
export interface Sweep {
  readonly outdated: Outdated;
  /** The last revision to scan. */
  readonly upTo: number;
  /** The first revision that has not been scanned. */
  readonly revision: number;
  /** The index in `outdated` of the next version to delete. */
  readonly next: number;
}

/** The result of one batch of a sweep. */
export interface SweepBatch {
  readonly sweep: Sweep;
  /** How many versions the batch has scanned. */
  readonly scanned: number;
  /** Pages that the next commit has to write. */
  readonly rewrittenPages: number;
  readonly isOver: boolean;
}

/**
 * The leaves of the tree in which etcd keeps every version of every key, in the order of their revisions.
 *
 * Splitting and merging follow bbolt, because they decide how large the file gets. A leaf takes 18 bytes here, so that a
 * database of many gigabytes fits into a few megabytes.
 */
export class LeafPages {
  /** The number of closed leaves, to which nothing is appended any more. The four arrays hold their `Leaf` fields. */
  private length = 0;
  private firstRevisions = new Float64Array(64);
  private counts = new Uint16Array(64);
  private usedBytes = new Uint32Array(64);
  private pageCounts = new Uint32Array(64);
  /** Whether a copy uses the same arrays, so that closed leaves must not change in them. */
  private isLent = false;
  /** Whether this is such a copy, which cannot even add leaves. */
  private isBorrowed = false;
  /** The revision and size of each version in the open leaf, which can exceed a page until the next commit. */
  private openRevisions: number[] = [];
  private openBytes: number[] = [];
  openTotalBytes = 0;
  private closedPages = 0;
  private closedVersions = 0;

  get versions(): number {
    return this.closedVersions + this.openBytes.length;
  }

  get leaves(): number {
    return this.length + 1;
  }

  get pages(): number {
    return this.closedPages + pagesFor(this.openTotalBytes);
  }

  /**
   * @param revision with a fraction that puts the keys of one revision in order
   * @param bytes of the entry with its key and header
   */
  append(revision: number, bytes: number): void {
    this.openRevisions.push(revision);
    this.openBytes.push(bytes);
    this.openTotalBytes += bytes;
  }

  /** Splits what has been written since the last commit into leaves. @returns the pages of the leaves that it closes */
  commit(): number {
    const pagesBefore = this.closedPages;
    const sizes = this.openBytes;
    let from = 0;
    let remainingBytes = this.openTotalBytes;
    while (sizes.length - from > MAX_UNSPLIT && PAGE_HEADER_BYTES + remainingBytes >= PAGE_BYTES) {
      let bytes = 0;
      let to = from;
      for (; to < sizes.length - MIN_PER_LEAF; to++) {
        const bytesWithNext = bytes + sizes[to]!;
        if (to - from >= MIN_PER_LEAF && PAGE_HEADER_BYTES + bytesWithNext > FILLED_BYTES) break;
        bytes = bytesWithNext;
      }
      this.close({ revision: this.openRevisions[from]!, count: to - from, bytes, pages: pagesFor(bytes) });
      remainingBytes -= bytes;
      from = to;
    }
    if (from === 0) return 0;
    this.openRevisions = this.openRevisions.slice(from);
    this.openBytes = sizes.slice(from);
    this.openTotalBytes = remainingBytes;
    return this.closedPages - pagesBefore;
  }

  /** Appends a closed leaf. */
  close(leaf: Leaf): void {
    if (this.length === this.counts.length || this.isBorrowed) this.reallocate(2 * this.length + 64);
    const i = this.length++;
    this.firstRevisions[i] = leaf.revision;
    this.counts[i] = leaf.count;
    this.usedBytes[i] = leaf.bytes;
    this.pageCounts[i] = leaf.pages;
    this.closedPages += leaf.pages;
    this.closedVersions += leaf.count;
  }

  /** Begins a new leaf, so that a compaction finds all versions in closed ones. */
  closeAll(): void {
    this.commit();
    const bytes = this.openTotalBytes;
    const count = this.openBytes.length;
    if (count > 0) this.close({ revision: this.openRevisions[0]!, count, bytes, pages: pagesFor(bytes) });
    this.openRevisions = [];
    this.openBytes = [];
    this.openTotalBytes = 0;
  }

  /** Scans the versions from `sweep.revision` on, about `limit` of them, and deletes those that are outdated. */
  sweep(sweep: Sweep, limit: number): SweepBatch {
    const { outdated, upTo } = sweep;
    if (this.isLent || this.isBorrowed) this.reallocate(this.counts.length);
    // Revisions have fractions here (see `append`), so `< upTo + 1` includes all changes of the revision `upTo`.
    if (this.openRevisions.length > 0 && this.openRevisions[0]! < upTo + 1) this.closeAll();
    let { next } = sweep;
    let leaf = this.leafAt(sweep.revision);
    // The previous leaf that is not empty, into which a small leaf is merged; -1 if there is none.
    let neighbour = leaf > 0 && this.counts[leaf - 1]! > 0 ? leaf - 1 : -1;
    let scanned = 0;
    let rewrittenPages = 0;
    for (; scanned < limit && leaf < this.length && this.firstRevisions[leaf]! < upTo + 1; leaf++) {
      const nextLeafRevision = leaf + 1 < this.length ? this.firstRevisions[leaf + 1]! : Number.POSITIVE_INFINITY;
      scanned += this.counts[leaf]!;
      const from = next;
      // One revision can span several leaves, so delete no more versions than this leaf has.
      const maxNext = Math.min(from + this.counts[leaf]!, outdated.revisions.length);
      let bytes = 0;
      while (next < maxNext && outdated.revisions[next]! < nextLeafRevision) bytes += outdated.bytes[next++]!;
      if (next > from) rewrittenPages += this.shrink(leaf, { count: next - from, bytes, neighbour });
      if (this.counts[leaf]! > 0) neighbour = leaf;
    }
    const isOver = leaf >= this.length || this.firstRevisions[leaf]! >= upTo + 1;
    const revision = isOver ? upTo + 1 : this.firstRevisions[leaf]!;
    if (isOver) this.dropEmpty();
    return { scanned, rewrittenPages, isOver, sweep: { ...sweep, revision, next } };
  }

  /** Returns new leaves with all versions rewritten in order, as a defragmentation does, in commits of about `batch` versions. */
  defragmented(batch: number): LeafPages {
    const copy = new LeafPages();
    this.closeAll();
    for (let i = 0; i < this.length; i++) {
      const count = this.counts[i]!;
      for (let k = 0; k < count; k++) {
        copy.append(this.firstRevisions[i]!, this.usedBytes[i]! / count);
        if (copy.openBytes.length >= batch) copy.commit();
      }
    }
    copy.commit();
    return copy;
  }

  /** Copy on write: both share the arrays of closed leaves until one changes them. */
  copy(): LeafPages {
    const copy = new LeafPages();
    this.isLent = true;
    copy.isBorrowed = true;
    copy.length = this.length;
    copy.firstRevisions = this.firstRevisions;
    copy.counts = this.counts;
    copy.usedBytes = this.usedBytes;
    copy.pageCounts = this.pageCounts;
    copy.openRevisions = [...this.openRevisions];
    copy.openBytes = [...this.openBytes];
    copy.openTotalBytes = this.openTotalBytes;
    copy.closedPages = this.closedPages;
    copy.closedVersions = this.closedVersions;
    return copy;
  }

  /** Deletes versions from a leaf, and merges a small remainder into the neighbour. @returns how many pages are rewritten */
  private shrink(
    leaf: number,
    deleted: { readonly count: number; readonly bytes: number; readonly neighbour: number },
  ) {
    const count = Math.max(this.counts[leaf]! - deleted.count, 0);
    const bytes = count === 0 ? 0 : Math.max(this.usedBytes[leaf]! - deleted.bytes, 0);
    this.closedVersions -= this.counts[leaf]! - count;
    const isMerged = count > 0 && bytes < MERGE_BELOW_BYTES && deleted.neighbour >= 0;
    if (!isMerged) return this.resize(leaf, count, bytes);
    this.resize(leaf, 0, 0);
    return this.resize(
      deleted.neighbour,
      this.counts[deleted.neighbour]! + count,
      this.usedBytes[deleted.neighbour]! + bytes,
    );
  }

  /** @returns how many pages the leaf has now */
  private resize(leaf: number, count: number, bytes: number): number {
    const pages = count === 0 ? 0 : pagesFor(bytes);
    this.closedPages += pages - this.pageCounts[leaf]!;
    this.counts[leaf] = count;
    this.usedBytes[leaf] = bytes;
    this.pageCounts[leaf] = pages;
    return pages;
  }

  /** The first closed leaf that begins at this revision or later. */
  private leafAt(revision: number): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.firstRevisions[middle]! < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private dropEmpty(): void {
    let kept = 0;
    for (let i = 0; i < this.length; i++) {
      if (this.counts[i] === 0) continue;
      this.firstRevisions[kept] = this.firstRevisions[i]!;
      this.counts[kept] = this.counts[i]!;
      this.usedBytes[kept] = this.usedBytes[i]!;
      this.pageCounts[kept] = this.pageCounts[i]!;
      kept++;
    }
    this.length = kept;
  }

  /** Moves the closed leaves to new, unshared arrays with room for `capacity` leaves. */
  private reallocate(capacity: number): void {
    const { length } = this;
    this.firstRevisions = filled(new Float64Array(capacity), this.firstRevisions.subarray(0, length));
    this.counts = filled(new Uint16Array(capacity), this.counts.subarray(0, length));
    this.usedBytes = filled(new Uint32Array(capacity), this.usedBytes.subarray(0, length));
    this.pageCounts = filled(new Uint32Array(capacity), this.pageCounts.subarray(0, length));
    this.isLent = false;
    this.isBorrowed = false;
  }
}

function pagesFor(bytes: number): number {
  return Math.ceil((PAGE_HEADER_BYTES + bytes) / PAGE_BYTES);
}

function filled<A extends Float64Array | Uint32Array | Uint16Array>(array: A, start: A): A {
  array.set(start);
  return array;
}
