/*
 * Formats the lines of a trace that etcd-io/raft's TLA+ specification can validate. Each line is a JSON object with the name of
 * an event, the id of its node (`nid`) and the node's state. The specification dictates the names of events and fields.
 */

import type { ConfChangeSingle, Message, MessageType, RaftState } from '../../model/raft/types.ts';

/** The state of a node in one line of a trace for etcd-io/raft's TLA+ specification. */
interface NodeState {
  readonly term: number;
  /** 0 for nobody. */
  readonly vote: number;
  readonly commit: number;
  /** The last index of its log. */
  readonly log: number;
  /** The ids of the voters. */
  readonly conf: readonly number[];
  readonly role: Exclude<RaftState, 'StatePreCandidate'>;
}

export type LineName =
  | 'InitState'
  | 'BecomeCandidate'
  | 'BecomeFollower'
  | 'BecomeLeader'
  | 'Commit'
  | 'Replicate'
  | 'ChangeConf'
  | 'ApplyConfChange'
  | 'Ready'
  | `${'Send' | 'Receive'}${'AppendEntries' | 'RequestVote'}${'Request' | 'Response'}`;

/** The messages that the specification knows. */
const KINDS: Partial<
  Record<MessageType, 'AppendEntriesRequest' | 'AppendEntriesResponse' | 'RequestVoteRequest' | 'RequestVoteResponse'>
> = {
  MsgApp: 'AppendEntriesRequest',
  MsgHeartbeat: 'AppendEntriesRequest',
  MsgAppResp: 'AppendEntriesResponse',
  MsgHeartbeatResp: 'AppendEntriesResponse',
  MsgVote: 'RequestVoteRequest',
  MsgVoteResp: 'RequestVoteResponse',
};

/** Such as `SendRequestVoteRequest` for a MsgVote; undefined for a message that the specification does not know. */
export function messageLine(direction: 'Send' | 'Receive', { type }: Message): LineName | undefined {
  const kind = KINDS[type];
  return kind === undefined ? undefined : `${direction}${kind}`;
}

/** A message in a line of the trace. */
export type MessageInTrace = Readonly<Record<string, string | number | boolean>>;

/**
 * Converts a message for the trace. In the specification, the commit index of a MsgApp never exceeds the last entry of the
 * message. A follower does not commit beyond that entry, so capping the index changes nothing.
 *
 * @param match for a heartbeat, the last index that the peer is known to have
 * @param isRefusal whether it answers a message of an older term, which the specification considers a rejection
 */
export function messageInTrace(message: Message, match: number, isRefusal: boolean): MessageInTrace {
  const { type, term, from, to, entries, logTerm, index, commit, vote, reject, rejectHint } = message;
  let tracedCommit = 0;
  if (type === 'MsgApp') tracedCommit = Math.min(commit, index + entries.length);
  if (type === 'MsgHeartbeat' && match > 0) tracedCommit = commit;
  return {
    type,
    term,
    from: String(from),
    to: String(to),
    entries: entries.length,
    logTerm,
    index,
    commit: tracedCommit,
    vote: String(vote),
    reject: reject || isRefusal,
    rejectHint,
  };
}

/** @returns undefined if the specification has no action for this change */
export function changeInTrace({ type, nodeId }: ConfChangeSingle): { nid: string; action: string } | undefined {
  const action = ACTIONS[type];
  return action === undefined ? undefined : { nid: String(nodeId), action };
}

const ACTIONS: Partial<Record<ConfChangeSingle['type'], string>> = {
  ConfChangeAddNode: 'AddNewServer',
  ConfChangeRemoveNode: 'RemoveServer',
  ConfChangeAddLearnerNode: 'AddLearner',
};

/** The first line number. All have ten digits, so that etcd-io/raft's validate.sh, which sorts lines as text, keeps their order. */
const FIRST_NUMBER = 1_000_000_000;

/** A line without its beginning, which `numbered` adds when the order of the lines is final. */
export function traceLine(
  atUs: number,
  name: LineName,
  nid: number,
  { term, vote, commit, log, conf, role }: NodeState,
  extraFields: object = {},
): string {
  const event = {
    name,
    nid: String(nid),
    state: { term, vote: String(vote), commit },
    role,
    log,
    conf: [sortedTexts(conf), []],
    ...extraFields,
  };
  return `"ms":${Math.floor(atUs / 1000)},"tag":"trace","event":${JSON.stringify(event)}}`;
}

/** The lines of the file. The specification ignores `ts`, the number of the line, and `ms`, the virtual time. */
export function numbered(lines: readonly string[]): string[] {
  return lines.map((line, i) => `{"level":"debug","ts":${FIRST_NUMBER + i},${line}`);
}

export function sortedTexts(ids: readonly number[]): string[] {
  return ids.map(String).sort();
}
