import { partitionPoint } from '../../../engine/index.ts';
import type { KeyValue } from '../../api/index.ts';

/** The total size of the objects' values. */
export function bytesOf(objects: readonly KeyValue[]): number {
  return objects.reduce((sum, { value }) => sum + value.sizeBytes, 0);
}

/**
 * The objects of a watch cache, by key and in insertion order, like a Map.
 *
 * Most objects of a large cluster are listed once and never touched again. They stay in the sorted list, which saves hashing them.
 */
export class CachedObjects {
  /** The total size of the objects' values. */
  sizeBytes = 0;
  /** The objects from the initial list, sorted by key. Deleted objects stay here, and are marked in `deletedIndexes`. */
  private readonly listed: KeyValue[] = [];
  /** Memoizes `search`: a key's index in `listed`. */
  private readonly indexes = new Map<string, number>();
  private readonly deletedIndexes = new Set<number>();
  /** The objects that were inserted later. */
  private readonly added = new Map<string, KeyValue>();

  get size(): number {
    return this.listed.length - this.deletedIndexes.size + this.added.size;
  }

  get(key: string): KeyValue | undefined {
    const index = this.indexOf(key);
    return index === undefined ? this.added.get(key) : this.listed[index];
  }

  set(kv: KeyValue): void {
    const index = this.indexOf(kv.key);
    this.sizeBytes += kv.value.sizeBytes - this.bytesAt(kv.key, index);
    if (index === undefined) this.added.set(kv.key, kv);
    else this.listed[index] = kv;
  }

  /** @param page in ascending order of its keys */
  setAll(page: readonly KeyValue[]): void {
    const isNextPage = this.added.size === 0 && (this.listed.at(-1)?.key ?? '') < (page[0]?.key ?? '');
    if (isNextPage) this.sizeBytes += bytesOf(page);
    for (const kv of page) {
      if (isNextPage) this.listed.push(kv);
      else this.set(kv);
    }
  }

  delete(key: string): void {
    const index = this.indexOf(key);
    this.sizeBytes -= this.bytesAt(key, index);
    if (index === undefined) this.added.delete(key);
    else {
      this.indexes.delete(key);
      this.deletedIndexes.add(index);
    }
  }

  *values(): Iterable<KeyValue> {
    const { listed, deletedIndexes } = this;
    for (let i = 0; i < listed.length; i++) if (!deletedIndexes.has(i)) yield listed[i]!;
    yield* this.added.values();
  }

  private bytesAt(key: string, index: number | undefined): number {
    return (index === undefined ? this.added.get(key) : this.listed[index])?.value.sizeBytes ?? 0;
  }

  private indexOf(key: string): number | undefined {
    return this.indexes.get(key) ?? (this.added.has(key) ? undefined : this.search(key));
  }

  private search(key: string): number | undefined {
    const index = partitionPoint(this.listed, (kv) => kv.key < key);
    if (this.listed[index]?.key !== key || this.deletedIndexes.has(index)) return undefined;
    this.indexes.set(key, index);
    return index;
  }
}
