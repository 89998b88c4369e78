import { partitionPoint } from '../../../engine/index.ts';
import type { KeyValue } from '../../api/index.ts';

/** A delete leaves a tombstone: version 0, no value, and the revision of the delete. */
export function isTombstone(kv: KeyValue): boolean {
  return kv.version === 0;
}

export function unlessDeleted(kv: KeyValue | undefined): KeyValue | undefined {
  return kv === undefined || isTombstone(kv) ? undefined : kv;
}

const NOTHING: readonly KeyValue[] = Object.freeze([]);

/**
 * All versions of one key since the last compaction. The newest may be a tombstone.
 */
export class KeyRecord {
  readonly key: string;
  /** undefined before the first write, or when all versions have been compacted. */
  latest: KeyValue | undefined;
  /** The versions before `latest`, oldest first. Undefined for most keys, which are written only once. */
  older: KeyValue[] | undefined = undefined;

  constructor(key: string, latest?: KeyValue) {
    this.key = key;
    this.latest = latest;
  }

  add(kv: KeyValue): void {
    const { latest } = this;
    if (latest !== undefined) {
      if (this.older === undefined) this.older = [latest];
      else this.older.push(latest);
    }
    this.latest = kv;
  }

  /** The last write at or before `revision`, which may be a tombstone. */
  lastAt(revision: number): KeyValue | undefined {
    const { latest, older } = this;
    if (latest === undefined || latest.modRevision <= revision) return latest;
    if (older === undefined) return undefined;
    // All members share this record, and most lag only a little behind the newest write. So try the previous version first.
    let index = older.length - 1;
    if (older[index]!.modRevision > revision) index = countUpTo(older, revision) - 1;
    return index < 0 ? undefined : older[index];
  }

  /** The version that was current at `revision`; undefined if the key did not exist. */
  at(revision: number): KeyValue | undefined {
    return unlessDeleted(this.lastAt(revision));
  }

  /** The versions that a compaction at `revision` drops, if the previous compaction was at the revision `earlier`. */
  outdated({ earlier, revision }: { readonly earlier: number; readonly revision: number }): readonly KeyValue[] {
    const { versions } = this;
    return versions.slice(countOutdated(versions, earlier), countOutdated(versions, revision));
  }

  /**
   * Drops the versions that are outdated at `revision`.
   *
   * @returns the dropped versions; if none is left, `latest` is undefined afterwards
   */
  compact(revision: number): readonly KeyValue[] {
    const { versions } = this;
    const count = countOutdated(versions, revision);
    if (count === 0) return NOTHING;
    this.older = versions.length - count > 1 ? versions.slice(count, -1) : undefined;
    if (count === versions.length) this.latest = undefined;
    return versions.slice(0, count);
  }

  private get versions(): readonly KeyValue[] {
    return this.latest === undefined ? NOTHING : [...(this.older ?? NOTHING), this.latest];
  }
}

/**
 * How many versions of a key no read at `revision` or later can see: all that are older than the one current then, and that one
 * too if it is a tombstone. etcd: keyIndex.compact.
 */
function countOutdated(versions: readonly KeyValue[], revision: number): number {
  const count = countUpTo(versions, revision);
  return count === 0 || isTombstone(versions[count - 1]!) ? count : count - 1;
}

/** The number of versions at or before `revision`. @param versions in order of their revisions */
export function countUpTo(versions: readonly KeyValue[], revision: number): number {
  return partitionPoint(versions, (version) => version.modRevision <= revision);
}
