/*
 * The interface between an implementation of Raft and the *driver*, the test harness with which `etcdsim check` tests Raft
 * alone. The driver plays the application, with a WAL, a state machine and a network. It has no clock, and counts each step as
 * 1 ms.
 *
 * The interface has the calls of etcd-io/raft's RawNode, and only the state that a RawNode in Go can report too. So the driver works
 * with our port of that library (port-node.ts) and with the library itself (library-node.ts), and cannot tell which of the two it drives.
 *
 * All state is current: it changes with each call, and not only with the next Ready.
 */

import type { RecoveredLog } from '../../checking/log-recovery.ts';
import type { DecidingProcess, MemberDecisions } from '../../model/etcd/decisions.ts';
import type { WalWrite } from '../../model/etcd/unsynced-writes.ts';
import type { RoleCause } from '../../model/raft/events.ts';
import type { MemoryStorage } from '../../model/raft/memory-storage.ts';
import type { RaftRules } from '../../model/raft/rules.ts';
import type { Configuration } from '../../model/raft/tracker/configuration.ts';
import type { Progress } from '../../model/raft/tracker/progress.ts';
import type {
  ConfChangeV2,
  ConfState,
  Entry,
  MemberId,
  Message,
  RaftConfig,
  RaftState,
  Ready,
} from '../../model/raft/types.ts';

/** The size of the data of each proposal. */
export const PROPOSAL_BYTES = 8;

/** What a leader knows about one member. etcd: tracker.Progress. */
export type PeerProgress = Readonly<
  Pick<Progress, 'state' | 'match' | 'next' | 'pendingSnapshot' | 'recentActive' | 'paused' | 'isLearner'>
>;

/** The context of a ReadIndex. */
export interface ReadContext {
  /** The highest index that any member had applied when the read began. */
  readonly atLeast: number;
  /** The highest commit index when the read began, and a member that had it. */
  readonly committed: { readonly index: number; readonly member: string };
  /** The step at which the read began, which also identifies it. */
  readonly beganMs: number;
}

/** What the driver may know about one member's Raft. etcd: raft.Status, and the bounds of raftLog. */
export interface RaftStatus {
  readonly id: MemberId;
  readonly state: RaftState;
  readonly term: number;
  readonly vote: MemberId;
  readonly lead: MemberId;
  readonly leadTransferee: MemberId;
  readonly commitIndex: number;
  /** How far Raft has been told that entries are applied. The state machine may be further. */
  readonly appliedIndex: number;
  /** The bounds of the log, including the part that is not stored yet. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** Whether `unstableEntries` has any. */
  readonly hasUnstableEntries: boolean;
  /** Whether Raft has accepted a snapshot, and has not seen its write complete. */
  readonly hasPendingSnapshot: boolean;
  readonly configuration: Configuration;
  /** Why the member last campaigned or became a follower. It only explains a run, and no property depends on it. */
  readonly cause: RoleCause | undefined;
  /** Undefined unless this member leads, and `id` is in its configuration. */
  progress(id: MemberId): PeerProgress | undefined;
  /** The term of an entry from `firstIndex - 1` to `lastIndex`, and 0 for any other index. */
  termAt(index: number): number;
  /** The entries whose writes Raft has not seen complete. */
  unstableEntries(): readonly Entry[];
}

/** One member's Raft, from a start to the next crash. A call throws an InvariantError if Raft panics. etcd: raft.RawNode. */
export interface RaftNode extends RaftStatus {
  /** Undefined if the implementation cannot report its log. */
  readonly log?: RecoveredLog;
  tick(): void;
  /** The election timeout has passed. A leader ignores this. */
  campaign(): void;
  /** @param data the step at which the write is proposed */
  propose(data: number): void;
  proposeConfChange(change: ConfChangeV2): void;
  applyConfChange(change: ConfChangeV2): ConfState;
  /** Steps a message that has come over the network. */
  receive(message: Message): void;
  /** Steps a message from the member itself, such as the response to a write. */
  stepLocal(message: Message): void;
  hasReady(): boolean;
  ready(): Ready;
  advance(): void;
  readIndex(context: ReadContext): void;
  transferLeader(to: MemberId): void;
  forgetLeader(): void;
  reportUnreachable(id: MemberId): void;
  reportSnapshot(id: MemberId, outcome: 'finish' | 'failure'): void;
  /** The driver has added this write to the storage. An implementation that keeps a copy of the storage does the same. */
  stored(write: WalWrite): void;
  /** Likewise, the driver has taken a snapshot at `index`, and has dropped the entries up to it. */
  compacted(index: number, confState: ConfState): void;
}

/** What a member's Raft starts from. */
export interface NodeStart {
  readonly config: RaftConfig;
  /** The same as `config.storage`. It belongs to the driver, and Raft only reads it. */
  readonly storage: MemoryStorage;
  /**
   * `rules` and `decisions` are the hooks through which a user's plug-in or a built-in bug changes the port. `process` is what
   * they may read.
   */
  readonly rules: RaftRules | undefined;
  readonly decisions: MemberDecisions;
  readonly process: Omit<DecidingProcess, 'raw'>;
}

/** An implementation of Raft, for one run. */
export type StartRaftNode = (start: NodeStart) => RaftNode;
