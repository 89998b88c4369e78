import {
  APPEND_THREAD,
  APPLY_THREAD,
  type ConfChangeSingle,
  type ConfState,
  type Entry,
  hex,
  type MemberId,
  type Message,
  NONE,
  type ReadState,
  type Ready,
  type Snapshot,
} from '../../../src/model/raft/types.ts';

/** How an entry's opaque data is shown. */
export type DataFormatter = (data: unknown) => string;

/** Text in double quotes, as Go's %q writes it. Other values are converted to strings, undefined to an empty one. */
export const quoteData: DataFormatter = (data) =>
  `"${textOf(data).replaceAll(/["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, escaped)}"`;

const SHORT_ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\u0007': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
};

/** Go's escape for a character that it does not print: a letter, or the code point in 2, 4 or 8 hexadecimal digits. */
function escaped(character: string): string {
  const short = SHORT_ESCAPES[character];
  if (short !== undefined) return short;
  const code = character.codePointAt(0)!;
  const digits = code.toString(16);
  if (code < 0x80) return `\\x${digits.padStart(2, '0')}`;
  return code < 0x10000 ? `\\u${digits.padStart(4, '0')}` : `\\U${digits.padStart(8, '0')}`;
}

function textOf(data: unknown): string {
  return data === undefined ? '' : String(data);
}

/** `1/4 EntryNormal "foo"`: term, index, type, content. */
export function describeEntry(entry: Entry, formatData: DataFormatter = quoteData): string {
  const content =
    entry.type === 'EntryNormal' ? formatData(entry.data) : describeChanges(entry.confChange?.changes ?? []);
  const head = `${entry.term}/${entry.index} ${entry.type}`;
  return content === '' ? head : `${head} ${content}`;
}

export function describeConfState(state: ConfState): string {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = state;
  return `Voters:${ids(voters)} VotersOutgoing:${ids(votersOutgoing)} Learners:${ids(learners)} LearnersNext:${ids(learnersNext)} AutoLeave:${autoLeave}`;
}

export function describeSnapshot(snapshot: Snapshot): string {
  return `Index:${snapshot.index} Term:${snapshot.term} ConfState:${describeConfState(snapshot.confState)}`;
}

/** A message as etcd's tests show it: one line, or more with several entries, a snapshot or responses. */
export function describeMessage(message: Message, formatData: DataFormatter = quoteData, indent = ''): string {
  const { entries, snapshot, responses } = message;
  let text = `${indent}${describeTarget(message.from)}->${describeTarget(message.to)} ${message.type} Term:${message.term} Log:${message.logTerm}/${message.index}`;
  if (message.reject) text += ` Rejected (Hint: ${message.rejectHint})`;
  if (message.commit !== 0) text += ` Commit:${message.commit}`;
  if (message.vote !== NONE) text += ` Vote:${message.vote}`;
  if (entries.length === 1) {
    text += ` Entries:[${describeEntry(entries[0]!, formatData)}]`;
  } else if (isRead(message)) {
    // etcd carries a read's context as the data of an entry.
    text += ` Entries:[0/0 EntryNormal ${formatData(message.context)}]`;
  } else if (entries.length > 1) {
    const lines = entries.map((entry) => `\n${indent}  ${describeEntry(entry, formatData)}`);
    text += ` Entries:[${lines.join('')}\n${indent}]`;
  }
  if (snapshot !== undefined && snapshot.index > 0) text += `\n${indent}  Snapshot: ${describeSnapshot(snapshot)}`;
  if (responses.length > 0) {
    const lines = responses.map((response) => `\n${describeMessage(response, formatData, `${indent}  `)}`);
    text += ` Responses:[${lines.join('')}\n${indent}]`;
  }
  return text;
}

/** The non-empty parts of a Ready in etcd's order, one per line, or `<empty Ready>`. */
export function describeReady(ready: Ready, formatData: DataFormatter = quoteData): string {
  const lines: string[] = [];
  const { softState, hardState, readStates, entries, snapshot, committedEntries, messages } = ready;
  if (softState !== undefined) lines.push(`Lead:${softState.lead} State:${softState.raftState}`);
  if (hardState !== undefined) {
    const vote = hardState.vote === NONE ? '' : ` Vote:${hardState.vote}`;
    lines.push(`HardState Term:${hardState.term}${vote} Commit:${hardState.commit}`);
  }
  if (readStates.length > 0) {
    lines.push(`ReadStates [${readStates.map(describeReadState).join(' ')}]`);
  }
  if (entries.length > 0) lines.push('Entries:', ...entries.map((entry) => describeEntry(entry, formatData)));
  if (snapshot !== undefined) lines.push(`Snapshot ${describeSnapshot(snapshot)}`);
  if (committedEntries.length > 0) {
    lines.push('CommittedEntries:', ...committedEntries.map((entry) => describeEntry(entry, formatData)));
  }
  if (messages.length > 0) lines.push('Messages:', ...messages.map((message) => describeMessage(message, formatData)));
  if (lines.length === 0) return '<empty Ready>';
  return `Ready MustSync=${ready.mustSync}:\n${lines.join('\n')}\n`;
}

/** `{5 [97 98]}`: the commit index and the bytes of the read's context. */
function describeReadState(read: ReadState): string {
  return `{${read.index} [${new TextEncoder().encode(textOf(read.context)).join(' ')}]}`;
}

function isRead(message: Message): boolean {
  return message.type === 'MsgReadIndex' || message.type === 'MsgReadIndexResp';
}

function ids(members: readonly MemberId[]): string {
  return `[${members.join(' ')}]`;
}

/** Like `hex`, with names for ids that are not members. */
function describeTarget(id: MemberId): string {
  if (id === NONE) return 'None';
  if (id === APPEND_THREAD) return 'AppendThread';
  if (id === APPLY_THREAD) return 'ApplyThread';
  return hex(id);
}

const LETTERS = {
  ConfChangeAddNode: 'v',
  ConfChangeAddLearnerNode: 'l',
  ConfChangeRemoveNode: 'r',
  ConfChangeUpdateNode: 'u',
} as const;

/** `v3 l4`: add voter 3, add learner 4. */
function describeChanges(changes: readonly ConfChangeSingle[]): string {
  return changes.map((single) => `${LETTERS[single.type]}${single.nodeId}`).join(' ');
}
