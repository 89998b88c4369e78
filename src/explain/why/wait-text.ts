/* States the fact of a wait (wait-chain.ts) as a clause that is true for the whole wait, such as "m3 knew no leader". */

import type { Recording } from '../../run/recording/recording.ts';
import type { WaitFact } from './wait-chain.ts';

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

export function waitText(recording: Recording, { name, member, message }: WaitFact): string {
  const { members, messages, isThinned } = recording;
  const who = members[member!];
  const [sender, receiver] = [messages.columns.from, messages.columns.to].map((column) => members[column[message!]!]);
  const noun = message === undefined ? '' : messageNoun(recording, message);
  const unexecuted = `${who} had not executed the request`;
  const texts: Readonly<Record<WaitFact['name'], string>> = {
    client: 'the client had not sent the request',
    retry: 'the client had not sent the request again',
    request: `${who} had not received the request`,
    answer: `the client had not received ${who}'s response`,
    queue: `the request was queued at ${who}`,
    round: `${who} was in an earlier ReadIndex round`,
    unconfirmed: `${who} had no read index for the request`,
    // The report of a long run has only samples of the log indexes.
    behind: isThinned ? unexecuted : `${who} had not applied the read index`,
    uncommitted: isThinned ? unexecuted : `${who} had not committed the write`,
    execute: unexecuted,
    restarted: `${who} had restarted without the request`,
    unsent: `${sender} had not sent the ${noun} to ${receiver}`,
    message: `the ${noun} was in flight from ${sender} to ${receiver}`,
    undelivered: `the ${noun} from ${sender} to ${receiver} was undelivered`,
    lost: `the ${noun} from ${sender} to ${receiver} was lost`,
    unprocessed: `${receiver} had not processed the ${noun} from ${sender}`,
    down: `${who} was down`,
    hung: `${who} was hung`,
    leaderless: `${who} knew no leader`,
    'wal-queued': `${who}'s WAL write had not reached the disk`,
    wal: `${who}'s disk was syncing the WAL`,
    'backend-queued': `${who}'s database commit had not reached the disk`,
    backend: `${who}'s disk was syncing the database`,
  };
  return texts[name];
}
