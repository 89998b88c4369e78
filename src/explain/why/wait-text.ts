/* Names what a request waited for, as a noun phrase that serves both as a label and after "It waited 15 ms for". */

import { valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';
import { listed } from '../../words/list.ts';
import { wordsOfFault } from '../words/fault-words.ts';
import { isLost, type Wait } from './wait-chain.ts';

const MESSAGE_NOUNS: Readonly<Record<string, string>> = {
  MsgProp: 'proposal',
  MsgApp: 'append',
  MsgAppResp: 'acknowledgement',
  MsgSnap: 'snapshot',
  MsgHeartbeat: 'heartbeat',
  MsgHeartbeatResp: 'heartbeat response',
  MsgReadIndex: 'ReadIndex request',
  MsgReadIndexResp: 'read index',
  MsgPreVote: 'pre-vote request',
  MsgPreVoteResp: 'pre-vote',
  MsgVote: 'vote request',
  MsgVoteResp: 'vote',
  MsgTimeoutNow: 'handover',
};

/** What a message in this row of the recording is called. */
export function messageNoun({ messages }: Recording, row: number): string {
  const { type, entries, reject } = messages.columns;
  const name = messages.types[type[row]!]!;
  if (reject[row] === 1) return 'rejection';
  return name === 'MsgApp' && entries[row] === 0 ? 'commit index' : (MESSAGE_NOUNS[name] ?? name);
}

export function waitText(recording: Recording, wait: Wait): string {
  const { members } = recording;
  const who = members[wait.member!];
  const peers = listed((wait.peers ?? []).map((peer) => members[peer]!));
  const late = wait.isUnfinished ? ', which did not arrive in time' : '';
  switch (wait.name) {
    case 'client':
      return 'a connection';
    case 'retry':
      return "the client's next attempt";
    case 'request':
      return `the request to ${who}${late}`;
    case 'answer':
      return `the response from ${who}${late}`;
    case 'queue':
      return `${who}'s CPU`;
    case 'round':
      return `earlier reads at ${who}`;
    case 'message':
      return `the ${messageText(recording, wait.message!)}${lossText(recording, wait.message!) ?? late}`;
    case 'resend':
      return wait.message === undefined
        ? `${who}'s next message to ${peers}`
        : `a retry after the lost ${messageText(recording, wait.message)}`;
    case 'quorum':
      return `${peers} to respond to the leader ${who}`;
    case 'uncommitted':
      return `the leader ${who}, which had not committed it`;
    case 'election':
      return 'a new leader';
    case 'former-leader':
      return `${who}, which no longer led`;
    case 'disk':
      return `${who}'s disk`;
    case 'down':
      return `${who}, which was down`;
    case 'restarted':
      return `${who}, which had restarted without the request`;
    case 'fault':
      return `${who}, during ${wordsOfFault(wait.fault!).noun.replace(`${who}'s `, 'its ')}`;
    case 'execute':
      return `execution at ${who}`;
    case 'held':
      // A report of a long run lacks most messages, so the request may have been at any member.
      return recording.isThinned ? 'steps that this report does not record' : `processing at ${who}`;
  }
}

function messageText(recording: Recording, row: number): string {
  const { from, to } = recording.messages.columns;
  return `${messageNoun(recording, row)} from ${recording.members[from[row]!]} to ${recording.members[to[row]!]}`;
}

/** A clause for a message that was lost; undefined for any other. */
function lossText(recording: Recording, row: number): string | undefined {
  const { states, messages } = recording;
  const { to, droppedUs } = messages.columns;
  if (!isLost(recording, row)) return undefined;
  return ROLES[valueAt(states[to[row]!]!.role, droppedUs[row]!)] === 'down' ? ', which was down' : ', which was lost';
}
