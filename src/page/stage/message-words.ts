/* Plain-English labels and descriptions of Raft messages, for the cluster's animation and the message diagram. */
import type { Recording } from '../../run/recording/recording.ts';

/** What a Raft message between members is about. */
export type MessageKind = 'vote' | 'entries' | 'heartbeat' | 'client' | 'other';

export interface MessageWords {
  readonly kind: MessageKind;
  /** Short enough for a label beside a moving dot: `vote for m2`. */
  readonly label: string;
  /** The whole content: `m3 votes for m2 in term 3.` */
  readonly sentence: string;
  /** Messages of a higher rank are labelled first. */
  readonly rank: number;
}

interface MessageFields {
  readonly from: string;
  readonly to: string;
  readonly term: number;
  readonly index: number;
  readonly entries: number;
  readonly commit: number;
  readonly isRefusal: boolean;
}

type Wording = (facts: MessageFields) => readonly [kind: MessageKind, label: string, sentence: string, rank: number];

const WORDINGS: Readonly<Record<string, Wording>> = {
  MsgPreVote: ({ from, to, term }) => [
    'vote',
    'would you vote for me?',
    `${from} asks whether ${to} would vote for it in term ${term}.`,
    7,
  ],
  MsgPreVoteResp: ({ from, to, isRefusal }) =>
    isRefusal
      ? ['vote', 'no, I would not', `${from} would not vote for ${to}.`, 7]
      : ['vote', `would vote for ${to}`, `${from} would vote for ${to}.`, 7],
  MsgVote: ({ from, to, term }) => ['vote', 'vote for me?', `${from} asks for ${to}'s vote in term ${term}.`, 8],
  MsgVoteResp: ({ from, to, term, isRefusal }) =>
    isRefusal
      ? ['vote', `no vote for ${to}`, `${from} does not vote for ${to} in term ${term}.`, 8]
      : ['vote', `vote for ${to}`, `${from} votes for ${to} in term ${term}.`, 9],
  MsgTimeoutNow: ({ from, to }) => ['vote', 'take over', `${from} asks ${to} to take over as leader.`, 9],
  MsgSnap: ({ from, to }) => ['entries', 'snapshot', `${from} sends ${to} a snapshot.`, 6],
  MsgApp: ({ from, to, index, entries, commit }) => {
    if (entries === 0) {
      return ['other', 'committed', `${from} tells ${to} that entries up to ${commit} are committed.`, 2];
    }
    const which = entries === 1 ? `entry ${index + 1}` : `entries ${index + 1} to ${index + entries}`;
    const label = entries === 1 ? '1 entry' : `${entries} entries`;
    return ['entries', label, `${from} sends ${to} ${which}; entries up to ${commit} are committed.`, 5];
  },
  MsgAppResp: ({ from, to, index, isRefusal }) =>
    isRefusal
      ? ['entries', 'entries are missing', `${from} tells ${to} that it lacks earlier entries.`, 6]
      : ['entries', 'stored', `${from} has stored all entries up to ${index}, and tells ${to}.`, 3],
  MsgProp: ({ from, to }) => ['client', 'a write', `${from} forwards a client's write to the leader, ${to}.`, 4],
  MsgReadIndex: ({ from, to }) => ['client', 'a read', `${from} asks the leader, ${to}, for a read index.`, 4],
  MsgReadIndexResp: ({ from, to, index }) => [
    'client',
    'go ahead',
    `${from} tells ${to} that a read must include entry ${index}.`,
    3,
  ],
  MsgHeartbeat: ({ from, to }) => ['heartbeat', 'heartbeat', `${from}, the leader, tells ${to} that it is alive.`, 1],
  MsgHeartbeatResp: ({ from, to }) => ['heartbeat', 'heard', `${from} responds to the heartbeat of ${to}.`, 0],
};

/** Describes the message in this row of the recording's message table. */
export function messageWords({ messages, members }: Recording, row: number): MessageWords {
  const { columns, types } = messages;
  const type = types[columns.type[row]!]!;
  const from = members[columns.from[row]!]!;
  const to = members[columns.to[row]!]!;
  const wording = WORDINGS[type];
  if (wording === undefined) return { kind: 'other', label: type, sentence: `${type} from ${from} to ${to}.`, rank: 2 };
  const [kind, label, sentence, rank] = wording({
    from,
    to,
    term: columns.term[row]!,
    index: columns.index[row]!,
    entries: columns.entries[row]!,
    commit: columns.commit[row]!,
    isRefusal: columns.reject[row] === 1,
  });
  return { kind, label, sentence, rank };
}

/** Whether messages of this type only say that their sender is alive. */
export function isHeartbeat(type: string): boolean {
  return type === 'MsgHeartbeat' || type === 'MsgHeartbeatResp';
}
