/**
 * The types that raft shares with its callers: entries, messages, storage, Ready.
 *
 * Plain data like that of etcd's raftpb and raft packages, so that the two can be compared field by field. Entries are passed by
 * reference and never change once they are appended.
 */

/** A raft node's id, > 0. Branded, since nobody calculates with ids. */
export type MemberId = number & { readonly __brand: 'MemberId' };

/** No member: 0, as in etcd. */
export const NONE = 0 as MemberId;
/** Recipients of storage messages (asynchronous storage writes). They are never voters. */
export const APPEND_THREAD = -1 as MemberId;
export const APPLY_THREAD = -2 as MemberId;

/** A member's id as log lines write it: lower-case hexadecimal. */
export function hex(id: MemberId): string {
  return id.toString(16);
}

/** Whether `id` is a storage thread of the node itself. */
export function isStorageThread(id: MemberId): boolean {
  return id === APPEND_THREAD || id === APPLY_THREAD;
}

export type EntryType = 'EntryNormal' | 'EntryConfChange' | 'EntryConfChangeV2';

/** A log entry. Raft reads only the size of its data, and the content of configuration changes. */
export interface Entry {
  readonly term: number;
  readonly index: number;
  readonly type: EntryType;
  /** Opaque to raft; `undefined` for a leader's empty entry. */
  readonly data: unknown;
  /** Size of `data` as it would be encoded, bytes. */
  readonly dataBytes: number;
  /** Set iff `type` is not EntryNormal. */
  readonly confChange?: ConfChangeV2 | undefined;
  /** Marks an empty EntryNormal that replaces a refused configuration change. It is encoded a little longer than others. */
  readonly isRefusedChange?: true | undefined;
}

export type ConfChangeType =
  'ConfChangeAddNode' | 'ConfChangeRemoveNode' | 'ConfChangeUpdateNode' | 'ConfChangeAddLearnerNode';
export type ConfChangeTransition =
  'ConfChangeTransitionAuto' | 'ConfChangeTransitionJointImplicit' | 'ConfChangeTransitionJointExplicit';

export interface ConfChangeSingle {
  readonly type: ConfChangeType;
  readonly nodeId: MemberId;
}

/** A configuration change. A v1 change has exactly one element in `changes`, and its entry is an EntryConfChange. */
export interface ConfChangeV2 {
  readonly transition: ConfChangeTransition;
  readonly changes: readonly ConfChangeSingle[];
  /** Opaque to raft. */
  readonly context?: unknown;
}

export interface ConfState {
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
  readonly votersOutgoing: readonly MemberId[];
  readonly learnersNext: readonly MemberId[];
  readonly autoLeave: boolean;
}

export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly confState: ConfState;
  /** Opaque to raft; its size in bytes is `dataBytes`. */
  readonly data: unknown;
  readonly dataBytes: number;
}

export interface HardState {
  readonly term: number;
  readonly vote: MemberId;
  readonly commit: number;
}

export type RaftState = 'StateFollower' | 'StatePreCandidate' | 'StateCandidate' | 'StateLeader';

export interface SoftState {
  readonly lead: MemberId;
  readonly raftState: RaftState;
}

/** A confirmed read: every entry up to `index` must be applied before the read with `context` is served. */
export interface ReadState {
  readonly index: number;
  readonly context: unknown;
}

/** Messages that a node sends only to itself. */
type LocalMessageType =
  | 'MsgHup'
  | 'MsgBeat'
  | 'MsgUnreachable'
  | 'MsgSnapStatus'
  | 'MsgCheckQuorum'
  | 'MsgStorageAppend'
  | 'MsgStorageAppendResp'
  | 'MsgStorageApply'
  | 'MsgStorageApplyResp';
const RESPONSE_TYPES = ['MsgAppResp', 'MsgVoteResp', 'MsgPreVoteResp', 'MsgHeartbeatResp', 'MsgReadIndexResp'] as const;

export type MessageType =
  | LocalMessageType
  | (typeof RESPONSE_TYPES)[number]
  | 'MsgApp'
  | 'MsgVote'
  | 'MsgPreVote'
  | 'MsgHeartbeat'
  | 'MsgReadIndex'
  | 'MsgProp'
  | 'MsgSnap'
  | 'MsgTransferLeader'
  | 'MsgTimeoutNow'
  | 'MsgForgetLeader';

/** Whether a node sends such messages only to itself. Receiving one from the network is an error. */
export function isLocal(type: MessageType): type is LocalMessageType {
  // Asked for every message: comparing names is faster than looking them up in a set. The usual ones come first.
  switch (type) {
    case 'MsgApp':
    case 'MsgAppResp':
      return false;
    case 'MsgHup':
    case 'MsgBeat':
    case 'MsgUnreachable':
    case 'MsgSnapStatus':
    case 'MsgCheckQuorum':
    case 'MsgStorageAppend':
    case 'MsgStorageAppendResp':
    case 'MsgStorageApply':
    case 'MsgStorageApplyResp':
      return true;
    default:
      return false;
  }
}

/** Answers to our own messages, so they must come from a member that we track. */
export const RESPONSES: ReadonlySet<MessageType> = new Set(RESPONSE_TYPES);

/** One raft message, raftpb.Message. All fields are always present, so that messages share one (fast) hidden class. */
export interface Message {
  readonly type: MessageType;
  readonly from: MemberId;
  to: MemberId;
  /** 0 = local. */
  term: number;
  readonly logTerm: number;
  readonly index: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** MsgStorageAppend only. */
  readonly vote: MemberId;
  readonly snapshot: Snapshot | undefined;
  readonly reject: boolean;
  readonly rejectHint: number;
  /** ReadIndex and heartbeat context, or the transfer marker of a campaign. Compared by identity or string value. */
  readonly context: unknown;
  /** Storage messages only. */
  readonly responses: readonly Message[];
}

/**
 * The storage that raft reads from. etcd: raft.Storage.
 *
 * `term` and `entries` may return 'compacted' or 'unavailable', which are ordinary outcomes.
 */
export interface Storage {
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /** Entries in [lo, hi): at least one, and more while their encoded sizes add up to <= maxBytes. */
  entries(lo: number, hi: number, maxBytes: number): readonly Entry[] | StorageMiss;
  term(index: number): number | StorageMiss;
  lastIndex(): number;
  firstIndex(): number;
  snapshot(): Snapshot | 'snapshot-temporarily-unavailable';
  /** Optional. Called with the node that reads from this storage, so that storage can refuse to compact too far. */
  attach?(owner: StorageOwner): void;
}

/** What storage may know about the node that reads from it. */
export interface StorageOwner {
  readonly id: MemberId;
  readonly term: number;
  readonly appliedIndex: number;
}
export type StorageMiss = 'compacted' | 'unavailable';

/** What a node wants done: persist, send, apply. Empty parts are empty arrays or `undefined`. */
export interface Ready {
  readonly softState: SoftState | undefined;
  readonly hardState: HardState | undefined;
  readonly readStates: readonly ReadState[];
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | undefined;
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
  /** Whether an fsync is needed, because entries, term or vote must be on disk before the node continues. */
  readonly mustSync: boolean;
}

export interface RaftConfig {
  readonly id: MemberId;
  /** Ticks without a leader before a follower campaigns; the timeout is drawn from [electionTick, 2 electionTick). */
  readonly electionTick: number;
  readonly heartbeatTick: number;
  readonly storage: Storage;
  /** Last applied index (a restarted node must not get those entries again). */
  readonly applied: number;
  readonly asyncStorageWrites: boolean;
  /** Limit on the encoded entries of one MsgApp, bytes; Infinity = none, 0 = one entry per message. */
  readonly maxSizePerMsg: number;
  readonly maxCommittedSizePerReady: number;
  readonly maxUncommittedEntriesSize: number;
  readonly maxInflightMsgs: number;
  readonly maxInflightBytes: number;
  readonly checkQuorum: boolean;
  readonly preVote: boolean;
  readonly readOnlyOption: 'safe' | 'lease-based';
  readonly disableProposalForwarding: boolean;
  readonly disableConfChangeValidation: boolean;
  readonly stepDownOnRemoval: boolean;
  /** Whole ticks in [electionTick, 2 electionTick); called at every reset. The core draws no random numbers itself. */
  readonly drawElectionTimeout: () => number;
  /** Receives etcd-io/raft's log lines. Without a logger, none are built. */
  readonly logger?: Logger | undefined;
}

export type LogLevel = 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'FATAL';
export type Logger = (level: LogLevel, line: string) => void;
export type LogLine = (line: string) => void;

/** Result of step and propose: undefined if accepted, otherwise etcd's error text. These are ordinary, modelled failures. */
export type StepError = 'raft proposal dropped' | 'raft: cannot step as peer not found' | undefined;
