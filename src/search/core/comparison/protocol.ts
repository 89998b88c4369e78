/*
 * The wire format between etcdsim and driver/raft, a Go program that runs the real etcd-io/raft (the *library*). Its calls.go
 * and values.go have the same fields in the same order.
 *
 * The codecs below write values as sequences of 32-bit integers, or *words* (codec.ts). A call is its index in `CALLS`, a
 * node's id and its argument. Its answer is `RETURNED`, the result and the node's `status`.
 */

import type { WalWrite } from '../../../model/etcd/unsynced-writes.ts';
import type { MemoryStorage } from '../../../model/raft/memory-storage.ts';
import type { RawNode } from '../../../model/raft/raw-node.ts';
import { CAMPAIGN_TRANSFER } from '../../../model/raft/rules.ts';
import type {
  ConfChangeSingle,
  ConfChangeV2,
  ConfState,
  Entry,
  HardState,
  Message,
  RaftConfig,
  ReadState,
  Ready,
  Snapshot,
  SoftState,
} from '../../../model/raft/types.ts';
import { boolean, type Codec, converted, enumOf, integer, listOf, nothing, optional, string, struct } from './codec.ts';

/** The version of the protocol. driver/raft/main.go has the same number. */
export const PROTOCOL = 2;
/** The same calls as `PROTOCOL`, after a greeting in which another implementation gives its name and the features that it lacks. */
export const NAMING_PROTOCOL = 3;

// Enumerations are in the order of raftpb's numbers.
const messageType = enumOf([
  'MsgHup',
  'MsgBeat',
  'MsgProp',
  'MsgApp',
  'MsgAppResp',
  'MsgVote',
  'MsgVoteResp',
  'MsgSnap',
  'MsgHeartbeat',
  'MsgHeartbeatResp',
  'MsgUnreachable',
  'MsgSnapStatus',
  'MsgCheckQuorum',
  'MsgTransferLeader',
  'MsgTimeoutNow',
  'MsgReadIndex',
  'MsgReadIndexResp',
  'MsgPreVote',
  'MsgPreVoteResp',
  'MsgStorageAppend',
  'MsgStorageAppendResp',
  'MsgStorageApply',
  'MsgStorageApplyResp',
  'MsgForgetLeader',
]);
const raftState = enumOf(['StateFollower', 'StateCandidate', 'StateLeader', 'StatePreCandidate']);

const confChange = struct<Omit<ConfChangeV2, 'context'>>({
  transition: enumOf([
    'ConfChangeTransitionAuto',
    'ConfChangeTransitionJointImplicit',
    'ConfChangeTransitionJointExplicit',
  ]),
  changes: listOf(
    struct<ConfChangeSingle>({
      type: enumOf(['ConfChangeAddNode', 'ConfChangeRemoveNode', 'ConfChangeUpdateNode', 'ConfChangeAddLearnerNode']),
      nodeId: integer,
    }),
  ),
});

/** Stands for the context of the vote requests in a leadership transfer. */
export const TRANSFER_NUMBER = -1;

/** What is opaque to Raft travels as one number: a proposal, the position of a read, or the step at which a read began. */
const opaque = converted(optional(integer), (value: unknown) => {
  if (value === undefined || typeof value === 'number') return value;
  return value === CAMPAIGN_TRANSFER ? TRANSFER_NUMBER : (value as { readonly beganMs: number }).beganMs;
});

const entries = listOf(
  struct<Entry>({
    term: integer,
    index: integer,
    type: enumOf(['EntryNormal', 'EntryConfChange', 'EntryConfChangeV2']),
    isRefusedChange: boolean as Codec<true | undefined>,
    dataBytes: integer,
    data: opaque,
    confChange: optional(confChange),
  }),
);

const ids = listOf(integer);
const confState = struct<ConfState>({
  voters: ids,
  learners: ids,
  votersOutgoing: ids,
  learnersNext: ids,
  autoLeave: boolean,
});
const snapshot = optional(struct<Omit<Snapshot, 'data' | 'dataBytes'>>({ index: integer, term: integer, confState }));
const hardState = optional(struct<HardState>({ term: integer, vote: integer, commit: integer }));

/** Refers to `message` lazily, since a message can contain messages. */
const messages = listOf<Message>({
  write: (words, value) => message.write(words, value),
  read: (words) => message.read(words),
});
const message: Codec<Message> = struct<Message>({
  type: messageType,
  from: integer,
  to: integer,
  term: integer,
  logTerm: integer,
  index: integer,
  entries,
  commit: integer,
  vote: integer,
  snapshot,
  reject: boolean,
  rejectHint: integer,
  context: opaque,
  responses: messages,
});

const ready = struct<Ready>({
  softState: optional(struct<SoftState>({ lead: integer, raftState })),
  hardState,
  readStates: listOf(struct<ReadState>({ index: integer, context: opaque })),
  entries,
  snapshot,
  committedEntries: entries,
  messages,
  mustSync: boolean,
});

const config = struct<Omit<RaftConfig, 'id' | 'storage' | 'drawElectionTimeout' | 'logger'>>({
  electionTick: integer,
  heartbeatTick: integer,
  applied: integer,
  asyncStorageWrites: boolean,
  maxSizePerMsg: integer,
  maxCommittedSizePerReady: integer,
  maxUncommittedEntriesSize: integer,
  maxInflightMsgs: integer,
  maxInflightBytes: integer,
  checkQuorum: boolean,
  preVote: boolean,
  readOnlyOption: enumOf(['safe', 'lease-based']),
  disableProposalForwarding: boolean,
  disableConfChangeValidation: boolean,
  stepDownOnRemoval: boolean,
});

const write = struct<WalWrite>({ snapshot, hardState, entries });

/** The whole content of a storage, as the single write with which NewRawNode fills an empty one. */
export function contentOf(storage: MemoryStorage): WalWrite {
  return {
    snapshot: storage.snapshot(),
    hardState: storage.initialState().hardState,
    entries: storage.entries(storage.firstIndex(), storage.lastIndex() + 1, Number.POSITIVE_INFINITY) as Entry[],
  };
}

const error = optional(string);

const progress = struct({
  state: enumOf(['StateProbe', 'StateReplicate', 'StateSnapshot']),
  match: integer,
  next: integer,
  pendingSnapshot: integer,
  recentActive: boolean,
  paused: boolean,
  isLearner: boolean,
});

/** The node's status, which follows the result of every call. */
export const status = converted(
  struct({
    term: integer,
    vote: integer,
    commit: integer,
    lead: integer,
    raftState,
    applied: integer,
    leadTransferee: integer,
    progress: listOf(progress),
    hasReady: boolean,
  }),
  (raw: RawNode) => {
    const { term, vote, lead, state, leadTransferee, log, tracker } = raw.raft;
    return {
      term,
      vote,
      commit: log.committed,
      lead,
      raftState: state,
      applied: log.applied,
      leadTransferee,
      progress: state === 'StateLeader' ? tracker.peers : [],
      hasReady: raw.hasReady(),
    };
  },
);

/** The argument and the result of each call, by its name in Go. */
export const CALLS = {
  NewRawNode: [struct({ stored: write, config }), nothing],
  Store: [write, nothing],
  Compact: [struct({ index: integer, confState }), nothing],
  // The argument is an election timeout, which replaces the library's own random one.
  Tick: [integer, nothing],
  Campaign: [nothing, nothing],
  Propose: [opaque, error],
  ProposeConfChange: [confChange, error],
  ApplyConfChange: [confChange, confState],
  Step: [message, error],
  Ready: [nothing, ready],
  Advance: [nothing, nothing],
  ReadIndex: [opaque, nothing],
  TransferLeader: [integer, nothing],
  ForgetLeader: [nothing, nothing],
  ReportUnreachable: [integer, nothing],
  ReportSnapshot: [struct({ id: integer, hasFailed: boolean }), nothing],
  // These calls are for runs on the library alone (library-run.ts). No status follows StartRun and Inspect.
  Deliver: [struct({ position: integer, snapshot }), error],
  StartRun: [nothing, nothing],
  Inspect: [nothing, struct({ confState, progressIds: ids, snapshot, entries })],
} as const;

export type CallName = keyof typeof CALLS;
export type ArgumentOf<Name extends CallName> = Parameters<(typeof CALLS)[Name][0]['write']>[1];
export const callName = enumOf(Object.keys(CALLS) as CallName[]);

/** The first word of an answer. A panic is followed by its text, and ends the batch. */
export const RETURNED = 0;
export const PANICKED = 1;
