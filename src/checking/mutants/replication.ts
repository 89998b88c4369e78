/*
 * Mutants: bugs that can be switched on, to test that `etcdsim check` finds them. `source` cites the broken rule or the real bug,
 * and `property` is the expected violation. `withRules` replaces rules of the Raft library, `withDecisions` hooks of the etcd
 * server (`step` hands a message to `raw`, the RawNode), and `withVariant` hooks of the public plug-in interface.
 */
import type { MemberState } from '../../model/raft/member-state.ts';
import type { MemoryStorage } from '../../model/raft/memory-storage.ts';
import { majorityIndex } from '../../model/raft/quorum/majority.ts';
import { normalEntry } from '../../model/raft/replication.ts';
import type { Entry, MemberId, Snapshot } from '../../model/raft/types.ts';
import { type Mutant, withDecisions, withRules, withVariant } from './mutant.ts';

/** By disk: the entries beyond the end of its log that an overwrite has discarded. A real WAL still has their records. */
const discardedEntries = new WeakMap<MemoryStorage, readonly Entry[]>();

/** A replay skips the records up to the snapshot, and so misses that one of them has truncated the log. */
const replayRevivesOverwritten = withDecisions(() => ({
  storeEntries(storage, entries) {
    const end = entries.at(-1)!.index + 1;
    const oldEnd = storage.lastIndex() + 1;
    const tail = end < oldEnd ? storage.entries(end, oldEnd, Number.POSITIVE_INFINITY) : discardedEntries.get(storage);
    if (typeof tail === 'object')
      discardedEntries.set(
        storage,
        tail.filter(({ index }) => index >= end),
      );
    storage.append(entries);
  },
  replayWal(storage) {
    storage.reload();
    const { index } = storage.snapshot();
    const discarded = discardedEntries.get(storage) ?? [];
    // Any record after the snapshot would truncate the log again.
    if (storage.lastIndex() === index && discarded[0]?.index === index + 1) storage.append(discarded);
    return storage;
  },
}));

/** The entries of a stored log that lie beyond a snapshot. */
function entriesAfter({ index }: Snapshot, storage: MemoryStorage): readonly Entry[] {
  const end = storage.lastIndex() + 1;
  const entries = index + 1 < end ? storage.entries(index + 1, end, Number.POSITIVE_INFINITY) : [];
  return typeof entries === 'string' ? [] : entries;
}

/** A snapshot is stored in two steps: first the snapshot, and then the removal of the old log. A power loss can come in between. */
const snapshotBeforeLogIsCut = withDecisions(() => {
  let uncutEntries: readonly Entry[] = [];
  return {
    tornRecordsToKeep(records, storage) {
      const { snapshot, entries } = records.at(-1) ?? {};
      if (snapshot !== undefined && entries?.length === 0) uncutEntries = entriesAfter(snapshot, storage);
      return records;
    },
    replayWal(storage) {
      storage.append(uncutEntries);
      uncutEntries = [];
      return storage;
    },
  };
});

/** Seeded bugs in the log: appending, acknowledging, committing, and snapshots. */
export const replicationMutants: readonly Mutant[] = [
  {
    name: 'commit-quorum-off-by-one',
    source: 'Raft paper §5.3: a majority of the servers',
    property: 'Durable Acknowledgement',
    overrides: withRules({ quorumIndex: (raft) => indexHeldBy(raft, (voters) => Math.max(1, voters >> 1)) }),
  },
  {
    name: 'commit-needs-all',
    source: 'Raft paper §5.3: a minority of slow servers must not matter',
    property: 'Every Client Gets Through',
    overrides: withRules({ quorumIndex: (raft) => indexHeldBy(raft, (voters) => voters) }),
  },
  {
    name: 'union-quorum',
    source: 'Raft paper §6: agreement needs a majority of each configuration, not one of all servers together',
    property: 'Leader Completeness',
    overrides: withRules({
      quorumIndex: (raft) => {
        const { incoming, outgoing } = raft.tracker.configuration.voters;
        const all = [...new Set([...incoming, ...outgoing])];
        return majorityIndex(matchesOf(raft, all), all.length);
      },
      electionResult: (raft) => {
        const { incoming, outgoing } = raft.tracker.configuration.voters;
        const all = [...new Set([...incoming, ...outgoing])];
        const granted = all.filter((id) => raft.tracker.vote(id) === true).length;
        const rejected = all.filter((id) => raft.tracker.vote(id) === false).length;
        if (2 * granted > all.length) return 'VoteWon';
        return 2 * (all.length - rejected) > all.length ? 'VotePending' : 'VoteLost';
      },
    }),
  },
  {
    name: 'commits-older-terms',
    source: 'Raft paper §5.4.2, figure 8',
    property: 'Leader Completeness',
    overrides: withRules({ mayCommit: () => true }),
  },
  {
    name: 'leader-withdraws-an-entry',
    source: 'Raft paper §5.3: after a rejection, the follower changes its log, never the leader',
    property: 'Leader Append-Only',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        raw.step(message);
        const isRejected = raw.state === 'StateLeader' && message.type === 'MsgAppResp' && message.reject;
        if (isRejected && raw.lastIndex > raw.commitIndex)
          raw.raft.log.unstable.truncateAndAppend([normalEntry(raw.term, raw.lastIndex, undefined, 0)], 0);
      },
    })),
  },
  {
    name: 'commits-on-a-rejection',
    source: 'Raft paper §5.3: a rejection says that the logs differ; etcd-io/raft: MsgAppResp.Reject',
    property: 'State Machine Safety',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        const isRejection = message.type === 'MsgAppResp' && message.reject;
        raw.step(isRejection ? { ...message, reject: false, rejectHint: 0 } : message);
      },
    })),
  },
  {
    name: 'truncates-on-a-stale-append',
    source: 'Raft paper §5.3: only conflicting entries are deleted; many implementations got this wrong',
    property: 'Log Matching',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        const { log } = raw.raft;
        const end = message.index + message.entries.length;
        const isStale = message.type === 'MsgApp' && message.entries.length > 0 && end < log.lastIndex();
        if (isStale && message.term === raw.term && log.matches(message.index, message.logTerm)) {
          log.unstable.truncateAndAppend(message.entries, 0);
        }
        raw.step(message);
      },
    })),
  },
  {
    name: 'acknowledges-its-last-index',
    source: 'Raft paper, figure 2: matchIndex covers only what the message has shown to match',
    property: 'Durable Acknowledgement',
    // Acknowledges the last index from before the message replaced conflicting entries.
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        const last = raw.lastIndex;
        raw.step(message);
        const answers = raw.raft.messagesAfterAppend;
        const answer = answers.at(-1);
        if (message.type !== 'MsgApp' || answer?.type !== 'MsgAppResp' || answer.reject || answer.index >= last) return;
        raw.raft.messagesAfterAppend = [...answers.slice(0, -1), { ...answer, index: last }];
      },
    })),
  },
  {
    name: 'acknowledges-one-entry-too-many',
    source: 'Raft paper, figure 2: matchIndex is the last entry that matches, nextIndex the one after it',
    property: 'No Panic',
    overrides: withRules({ acknowledgedIndex: (_raft, lastNewIndex) => lastNewIndex + 1 }),
  },
  {
    name: 'commit-beyond-the-message',
    source: 'Raft paper, figure 2: min(leaderCommit, index of last new entry); etcd-io/raft maybeAppend',
    property: 'No Panic',
    overrides: withRules({ followerCommit: (_raft, commit) => commit }),
  },
  {
    name: 'heartbeat-with-the-whole-commit',
    source: 'etcd-io/raft: a heartbeat carries min(match, committed)',
    property: 'State Machine Safety',
    overrides: withRules({ heartbeatCommit: (raft) => raft.log.committed }),
  },
  {
    name: 'commit-index-moves-back',
    source: 'Raft paper §5.3: commitIndex increases monotonically; etcd issue 5263',
    property: 'Monotone Commit',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        const { log } = raw.raft;
        if (message.type === 'MsgHeartbeat' && message.term === raw.term && raw.state === 'StateFollower') {
          log.committed = Math.min(message.commit, log.lastIndex());
        }
        raw.step(message);
      },
    })),
  },
  {
    name: 'takes-stale-messages',
    source: 'Raft paper §5.1: a request with a stale term number is rejected',
    property: 'Log Matching',
    overrides: withRules({ ignoresLowerTerm: () => false }),
  },
  {
    name: 'acknowledges-before-the-fsync',
    source: 'Raft paper §5.2: persistent state before responding; Protocol-aware recovery, FAST 2018',
    property: 'Durable Acknowledgement',
    overrides: withVariant({ waitsForFsync: () => false }),
  },
  {
    name: 'answers-before-storing',
    source: 'etcd-io/raft, msgsAfterAppend: with asynchronous storage writes, responses must wait for the write',
    property: 'Durable Acknowledgement',
    overrides: withRules({ waitsForStorage: () => false }),
  },
  {
    name: 'snapshot-keeps-a-conflicting-suffix',
    source: 'Raft paper §7: a snapshot that is not a prefix of the log replaces the whole log',
    property: 'Log Matching',
    overrides: withDecisions(() => ({
      storeSnapshot: (storage, snapshot) => {
        const kept = entriesAfter(snapshot, storage);
        storage.applySnapshot(snapshot);
        storage.append(kept);
      },
    })),
  },
  {
    name: 'snapshot-before-log-is-cut',
    source:
      'openraft pull request 559: a crash during the installation of a snapshot leaves the conflicting log behind it',
    property: 'Log Recovery',
    overrides: snapshotBeforeLogIsCut,
  },
  {
    name: 'replay-revives-overwritten',
    source: 'etcd issue 22442: a WAL replay brings back entries that were overwritten before the snapshot',
    property: 'Log Recovery',
    overrides: replayRevivesOverwritten,
  },
  {
    name: 'installed-index-without-data',
    source: 'etcd issue 10219 and others: a member that takes over the index of a snapshot without its state',
    property: 'Equal Hash',
    overrides: withDecisions(() => ({ installsData: () => false })),
  },
  {
    name: 'takes-old-snapshots',
    source: 'etcd-io/raft restore: a snapshot at or below the commit index is ignored',
    property: 'No Panic',
    overrides: withRules({ takesSnapshot: () => true }),
  },
  {
    name: 'applied-index-saved-before-the-apply',
    source: 'etcd issue 13766 (3.5.0 to 3.5.2): a consistent index ahead of the data',
    property: 'Equal Hash',
    overrides: withDecisions(() => ({
      resumesAfter: (snapshotIndex, commitIndex) => Math.min(commitIndex, snapshotIndex + 2),
    })),
  },
  {
    name: 'progress-stuck-in-probe',
    source: 'etcd-io/raft: a heartbeat answer ends the wait of a probe (MsgAppFlowPaused)',
    property: 'Every Member Catches Up',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        const peer = raw.raft.tracker.progress(message.from);
        const waits = message.type === 'MsgHeartbeatResp' && peer?.state === 'StateProbe' && peer.paused;
        if (!waits) raw.step(message);
        else peer.recentActive = true;
      },
    })),
  },
  {
    name: 'progress-stuck-in-snapshot',
    source: 'etcd-io/raft, ReportSnapshot: the leader must learn that a snapshot was lost; cockroachdb issue 10532',
    property: 'Every Member Catches Up',
    overrides: withDecisions(() => ({ reportsLostSnapshots: () => false })),
  },
];

/** The index that `needed(voters)` of the voters have reached. */
function indexHeldBy(raft: MemberState, needed: (voters: number) => number): number {
  const sorted = matchesOf(raft, raft.tracker.configuration.voters.incoming).sort((a, b) => b - a);
  return sorted[needed(sorted.length) - 1] ?? 0;
}

function matchesOf(raft: MemberState, ids: readonly MemberId[]): number[] {
  return ids.map((id) => raft.tracker.progress(id)?.match ?? 0);
}
