/*
 * Abstracts the state of a member to its role and its *traits*: facts that are either true or false, such as "has uncommitted entries".
 * `etcdsim check` counts the combinations of traits and events that its runs reach, and steers towards rare ones
 * (situations.ts).
 *
 * The traits cover all parts of a member: its place in the configuration, each boundary in its log, the kinds of its unapplied
 * entries, its peers' progress, and its disk, store, lessor and watchers. No trait is aimed at a particular bug.
 *
 * A set of traits is a bit mask. There are two masks, for Raft and for the application, since each has room for 31.
 */

import type { Command, Proposal } from '../../model/etcd/proposals.ts';
import { type Entry, NONE } from '../../model/raft/types.ts';
import type { RaftStatus } from '../core/raft-node.ts';

const RAFT_TRAITS = {
  leaderless: 'knows no leader',
  outdated: 'is in an old term',
  learner: 'is a learner',
  outsider: 'is outside its configuration',
  joint: 'is in a joint configuration',
  onlyVoter: 'is the only voter',
  unstored: 'has unstored entries',
  uncommitted: 'has uncommitted entries',
  inherited: 'has uncommitted entries of earlier terms',
  noCommitInTerm: 'has committed nothing in its term',
  unapplied: 'has not applied what is committed',
  behind: 'has not applied what a client has seen',
  compacted: 'has compacted its log',
  installing: 'is installing a snapshot',
  transferring: 'is transferring its leadership',
  probing: 'is probing a peer',
  throttled: 'has a full window to a peer',
  sendingSnapshot: 'is sending a snapshot',
  pendingChange: 'has an unapplied membership change',
  pendingWrite: 'has an unapplied write',
  pendingCompaction: 'has an unapplied compaction',
  pendingGrant: 'has an unapplied lease grant',
  pendingRevocation: 'has an unapplied lease revocation',
  pendingCheckpoint: 'has an unapplied lease checkpoint',
  pendingAlarm: 'has an unapplied alarm',
} as const;

const APPLICATION_TRAITS = {
  stalledDisk: 'has a stalled disk',
  stalledAcks: 'does not hear of its writes',
  stalledApply: 'has stopped applying',
  replaying: 'has applied nothing new since its restart',
  proposing: 'waits for its own proposals',
  reading: 'waits for a ReadIndex',
  leases: 'holds leases',
  expiredLease: 'holds an expired lease',
  watchers: 'has watchers',
  lateWatcher: 'has a watcher that is catching up',
  earlyWatcher: 'has a watcher of a future revision',
  compactedStore: 'has compacted its store',
  compactingStore: 'is compacting its store',
  lockedBackend: 'has a locked backend',
  alarm: 'knows of an alarm',
  stopping: 'is shutting down',
} as const;

/** Each trait's bit in its mask. */
const RAFT = bitsOf(RAFT_TRAITS);
export const APPLICATION = bitsOf(APPLICATION_TRAITS);

/** All traits in words: first those of Raft, then those of the application, each in the order of their bits. */
export const TRAIT_TEXTS: readonly string[] = [...Object.values(RAFT_TRAITS), ...Object.values(APPLICATION_TRAITS)];
export const RAFT_TRAIT_COUNT = Object.keys(RAFT_TRAITS).length;

function bitsOf<Name extends string>(traits: Readonly<Record<Name, string>>): Readonly<Record<Name, number>> {
  return Object.fromEntries(Object.keys(traits).map((name, i) => [name, 1 << i])) as Record<Name, number>;
}

/** How far the cluster as a whole has come. */
export interface ClusterProgress {
  readonly highestTerm: number;
  /** The newest entry whose client has got its response. */
  readonly acknowledgedIndex: number;
}

/** The mask of a member's Raft traits, except the `pending...` ones. `appliedIndex` is that of the member's state machine. */
export function raftTraits(raft: RaftStatus, appliedIndex: number, cluster: ClusterProgress): number {
  let traits = membershipTraits(raft) | logTraits(raft) | roleTraits(raft);
  if (raft.term < cluster.highestTerm) traits |= RAFT.outdated;
  if (appliedIndex < cluster.acknowledgedIndex) traits |= RAFT.behind;
  return traits;
}

function membershipTraits({ id, configuration: { voters, learners } }: RaftStatus): number {
  let traits = 0;
  if (voters.outgoing.length > 0) traits |= RAFT.joint;
  if (voters.incoming.includes(id)) {
    if (voters.incoming.length === 1) traits |= RAFT.onlyVoter;
  } else if (learners.includes(id)) traits |= RAFT.learner;
  else if (!voters.outgoing.includes(id)) traits |= RAFT.outsider;
  return traits;
}

function logTraits(raft: RaftStatus): number {
  const { term, commitIndex } = raft;
  let traits = 0;
  if (raft.hasUnstableEntries) traits |= RAFT.unstored;
  if (raft.lastIndex > commitIndex) {
    traits |= RAFT.uncommitted;
    if (raft.termAt(commitIndex + 1) < term) traits |= RAFT.inherited;
  }
  if (raft.termAt(commitIndex) < term) traits |= RAFT.noCommitInTerm;
  if (raft.appliedIndex < commitIndex) traits |= RAFT.unapplied;
  // A log begins at index 1, or after the snapshot with the first configuration.
  if (raft.firstIndex > 2) traits |= RAFT.compacted;
  if (raft.hasPendingSnapshot) traits |= RAFT.installing;
  return traits;
}

function roleTraits(raft: RaftStatus): number {
  if (raft.state === 'StateFollower') return raft.lead === NONE ? RAFT.leaderless : 0;
  if (raft.state !== 'StateLeader') return 0;
  let traits = raft.leadTransferee === NONE ? 0 : RAFT.transferring;
  for (const id of raft.configuration.voters.incoming) {
    const { state, paused } = raft.progress(id)!;
    if (state === 'StateSnapshot') traits |= RAFT.sendingSnapshot;
    else if (state === 'StateProbe') traits |= RAFT.probing;
    else if (paused) traits |= RAFT.throttled;
  }
  return traits;
}

const TRAIT_OF_COMMAND: Readonly<Record<Command['kind'], number>> = {
  put: RAFT.pendingWrite,
  'delete-range': RAFT.pendingWrite,
  txn: RAFT.pendingWrite,
  compact: RAFT.pendingCompaction,
  'lease-grant': RAFT.pendingGrant,
  'lease-revoke': RAFT.pendingRevocation,
  'lease-checkpoint': RAFT.pendingCheckpoint,
  alarm: RAFT.pendingAlarm,
};

/** Tracks which kinds of entries one member has stored and not applied. Only the last index of each kind is kept, for speed. */
export class PendingEntries {
  private readonly lastIndexByTrait = new Map<number, number>();
  private lastIndex = 0;

  /** Records stored entries, which overwrite the log from their first index on. */
  stored(entries: readonly Entry[]): void {
    const { lastIndexByTrait } = this;
    const firstIndex = entries[0]!.index;
    if (firstIndex <= this.lastIndex) {
      for (const [trait, index] of lastIndexByTrait) if (index >= firstIndex) lastIndexByTrait.delete(trait);
    }
    for (const entry of entries) {
      const trait = traitOf(entry);
      if (trait === 0) continue;
      lastIndexByTrait.set(trait, entry.index);
      this.lastIndex = entry.index;
    }
  }

  traitsAfter(appliedIndex: number): number {
    if (appliedIndex >= this.lastIndex) return 0;
    let traits = 0;
    for (const [trait, index] of this.lastIndexByTrait) if (index > appliedIndex) traits |= trait;
    return traits;
  }
}

function traitOf({ confChange, data }: Entry): number {
  if (confChange !== undefined) return RAFT.pendingChange;
  if (data === undefined) return 0;
  // In a run of Raft alone, the data of a write is just a number.
  return typeof data === 'number' ? RAFT.pendingWrite : TRAIT_OF_COMMAND[(data as Proposal).command.kind];
}
