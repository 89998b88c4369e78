import { EntryWindow } from './entry-window.ts';
import type { Entry, LogLine, Snapshot } from './types.ts';

/**
 * The part of the log that storage does not have yet: possibly a snapshot, then entries. etcd: raft.unstable.
 *
 * What a Ready has handed out stays here, "in progress", until storage acknowledges it. If `offset` is not above
 * storage's last index, the next write truncates storage.
 *
 * Invariant: entries.offset <= offsetInProgress <= entries.end.
 */
export class Unstable {
  snapshot: Snapshot | undefined = undefined;
  snapshotInProgress = false;
  readonly entries: EntryWindow;
  /** Entries below this index are being written. */
  offsetInProgress: number;
  private readonly info: LogLine | undefined;

  constructor(offset: number, info: LogLine | undefined) {
    this.entries = new EntryWindow(offset);
    this.offsetInProgress = offset;
    this.info = info;
  }

  get hasNextEntries(): boolean {
    return this.offsetInProgress < this.entries.end;
  }

  nextEntries(): Entry[] {
    return this.entries.slice(this.offsetInProgress, this.entries.end, Number.POSITIVE_INFINITY);
  }

  get nextSnapshot(): Snapshot | undefined {
    return this.snapshotInProgress ? undefined : this.snapshot;
  }

  acceptInProgress(): void {
    if (this.entries.length > 0) this.offsetInProgress = this.entries.end;
    if (this.snapshot !== undefined) this.snapshotInProgress = true;
  }

  /** Drops the entries up to (index, term), which storage now has, unless the entry there has been replaced. */
  stableTo(index: number, term: number): void {
    const entries = this.entries;
    if (index < entries.offset || index >= entries.end) {
      this.info?.(
        this.snapshot?.index === index
          ? `entry at index ${index} matched unstable snapshot; ignoring`
          : `entry at index ${index} missing from unstable log; ignoring`,
      );
      return;
    }
    const ours = entries.at(index).term;
    if (ours !== term) {
      this.info?.(
        `entry at (index,term)=(${index},${term}) mismatched with entry at (${index},${ours}) in unstable log; ignoring`,
      );
      return;
    }
    entries.dropThrough(index);
    if (this.offsetInProgress < entries.offset) this.offsetInProgress = entries.offset;
  }

  stableSnapshotTo(index: number): void {
    if (this.snapshot === undefined || this.snapshot.index !== index) return;
    this.snapshot = undefined;
    this.snapshotInProgress = false;
  }

  restore(snapshot: Snapshot): void {
    this.entries.restart(snapshot.index + 1);
    this.offsetInProgress = snapshot.index + 1;
    this.snapshot = snapshot;
    this.snapshotInProgress = false;
  }

  /** Appends the entries of `from` that start at position `at`. They replace all entries with the same or a higher index. */
  truncateAndAppend(from: readonly Entry[], at: number): void {
    const index = from[at]!.index;
    if (index <= this.entries.offset && index !== this.entries.end) {
      this.info?.(`replace the unstable entries from index ${index}`);
      this.entries.restart(index);
      this.offsetInProgress = index;
    } else if (index !== this.entries.end) {
      this.info?.(`truncate the unstable entries before index ${index}`);
      this.entries.truncateFrom(index);
      if (this.offsetInProgress > index) this.offsetInProgress = index;
    }
    for (let i = at; i < from.length; i++) this.entries.push(from[i]!);
  }
}
