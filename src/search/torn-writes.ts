/*
 * The workaround `store-commit-first`, with which `etcdsim check` avoids a known bug of etcd. The bug needs a *torn write*: a
 * WAL write of which only the first records survive a power loss.
 *
 * A membership change takes effect when it is applied, so a member restarts with the voters of its durable commit index. Its quorums
 * intersect the current ones only if its log has at most one change after that index (*One Uncommitted Change*). Raft sends a second
 * change together with a commit index that covers the first. But a write stores its entries before its hard state, so a loss of power
 * can keep both changes without that commit index. See docs/studies/found-in-etcd.md.
 */

import type { MemberDecisions, WalWrite } from '../model/etcd/decisions.ts';
import type { MemoryStorage } from '../model/raft/memory-storage.ts';
import type { Entry } from '../model/raft/types.ts';

/** The indexes of the stored membership changes after a commit index. */
export function changesAfter(storage: MemoryStorage, commit: number): number[] {
  const first = Math.max(commit + 1, storage.firstIndex());
  if (first > storage.lastIndex()) return [];
  const entries = storage.entries(first, storage.lastIndex() + 1, Number.POSITIVE_INFINITY);
  return typeof entries === 'string' ? [] : changesAmong(entries);
}

/** Adds the workaround to a member's decision about a torn write, which a built-in bug may have replaced. */
export function storingCommitFirst({ tornRecordsToKeep }: MemberDecisions): MemberDecisions['tornRecordsToKeep'] {
  return (records, storage) => tornRecordsToKeep(withoutSecondChange(records, storage), storage);
}

/** The longest prefix of a torn write's records that leaves at most one uncommitted change. Nearly always, that is all of them. */
function withoutSecondChange(records: readonly WalWrite[], storage: MemoryStorage): readonly WalWrite[] {
  let { commit } = storage.initialState().hardState;
  let changes = changesAfter(storage, commit);
  let safeCount = 0;
  for (const [i, { snapshot, hardState, entries }] of records.entries()) {
    // A record overwrites the log from its first entry on, and a snapshot replaces the whole log.
    const replacedFrom = snapshot === undefined ? (entries[0]?.index ?? Number.POSITIVE_INFINITY) : 0;
    changes = [...changes.filter((index) => index < replacedFrom), ...changesAmong(entries)];
    commit = hardState?.commit ?? commit;
    if (changes.filter((index) => index > commit).length <= 1) safeCount = i + 1;
  }
  return records.slice(0, safeCount);
}

function changesAmong(entries: readonly Entry[]): number[] {
  return entries.filter(({ confChange }) => confChange !== undefined).map(({ index }) => index);
}
