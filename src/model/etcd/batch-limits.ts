/*
 * The sizes at which etcd splits its work into batches, or refuses more. Scenarios always run with etcd's values.
 *
 * A short run never reaches those, so `check` gives some of its runs tiny limits instead, as etcd's unit tests do. No guarantee may
 * depend on a limit's value.
 */

export interface BatchLimits {
  /** The revisions in one response to a watcher that is behind. etcd: watchBatchMaxRevs. */
  readonly watchRevisions: number;
  /** The watchers that catch up in one round. etcd: maxWatchersPerSync. */
  readonly watchersPerSync: number;
  /** The versions that a compaction scans before it releases the backend's lock. etcd: defaultCompactionBatchLimit. */
  readonly compactedVersions: number;
  /** The revocations of expired leases that are in flight at once. etcd: maxPendingRevokes. */
  readonly pendingRevokes: number;
  /**
   * A member refuses new proposals if more committed entries than this wait to be applied. etcd: maxGapBetweenApplyAndCommitIndex.
   *
   * Model: a member rejects new writes if its applied index is too far behind its commit index. In the model, installing a snapshot
   * advances that applied index, but in etcd only log entries do. A real member that has caught up from a snapshot therefore
   * rejects writes with `too many requests` until a write arrives through another member.
   */
  readonly unappliedEntries: number;
}

export const ETCD_LIMITS: BatchLimits = Object.freeze({
  watchRevisions: 1000,
  watchersPerSync: 512,
  compactedVersions: 1000,
  pendingRevokes: 16,
  unappliedEntries: 5000,
});

/** The same value for every limit. */
export function limitsOf(size: number): BatchLimits {
  return {
    watchRevisions: size,
    watchersPerSync: size,
    compactedVersions: size,
    pendingRevokes: size,
    unappliedEntries: size,
  };
}
