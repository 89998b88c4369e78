import type { KeyValue } from '../../api/index.ts';
import { countUpTo } from './key-record.ts';

/**
 * Every write since the last compaction, including deletes, in order. Watchers that start in the past get them.
 *
 * The *position* of a write is the number of all writes before it, including compacted ones. A log only grows: a compaction
 * makes a new one.
 */
export class RevisionLog {
  /** The position of the first write. */
  readonly start: number;
  private readonly writes: KeyValue[];

  constructor(start = 0, writes: KeyValue[] = []) {
    this.start = start;
    this.writes = writes;
  }

  /** The position of the next write. */
  get end(): number {
    return this.start + this.writes.length;
  }

  /** @param position start .. end - 1 */
  at(position: number): KeyValue {
    return this.writes[position - this.start]!;
  }

  push(kv: KeyValue): void {
    this.writes.push(kv);
  }

  /** The position of the first write with this revision or a later one. */
  positionOf(revision: number): number {
    return this.start + countUpTo(this.writes, revision - 1);
  }

  has({ key, modRevision }: Pick<KeyValue, 'key' | 'modRevision'>): boolean {
    const { writes } = this;
    for (let i = countUpTo(writes, modRevision - 1); writes[i]?.modRevision === modRevision; i++) {
      if (writes[i]!.key === key) return true;
    }
    return false;
  }

  /** Visits the writes with `from` <= revision <= `to`, in order. */
  scan(from: number, to: number, visit: (kv: KeyValue) => void): void {
    const end = this.positionOf(to + 1);
    for (let position = this.positionOf(from); position < end; position++) visit(this.at(position));
  }

  /** A copy without the writes before `revision`. */
  since(revision: number): RevisionLog {
    const start = this.positionOf(revision);
    return new RevisionLog(start, this.writes.slice(start - this.start));
  }
}
