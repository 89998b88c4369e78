/*
 * Finds the Raft messages that one client request caused, so that the diagram can highlight them. Recorded messages have
 * no request id, so they are matched by type, members, time and log index.
 * `row` is the request's index in `Recording.requests`, where NaN marks a stage that was never reached. A `Way` is one
 * drawn trip; its key is `r<row>` for a request, `a<row>` for its response, and begins with `m` for a Raft message.
 */
import { lastIndexUntil } from '../../run/recording/lookup.js';
import { type FoundMessage, MessageSearch } from '../../run/recording/message-search.js';
import type { Recording } from '../../run/recording/recording.js';
import type { Way } from './ways.js';

/** A request with all messages that it caused, until its response. */
export interface FollowedRequest {
  readonly fromUs: number;
  readonly toUs: number;
  /** The times at which its ways begin. */
  readonly departuresUs: readonly number[];
  /** Whether a way belongs to the request. */
  readonly includes: (way: Way) => boolean;
}

/** Finds what a request set in motion: how it went to the leader, to the other members and back. */
export function followRequest(recording: Recording, row: number): FollowedRequest {
  const { columns } = recording.requests;
  // Until it was sent, it caused no message.
  const fromUs = Number.isNaN(columns.sentUs[row]!) ? columns.issuedUs[row]! : columns.sentUs[row]!;
  const toUs = Number.isNaN(columns.endedUs[row]!) ? recording.endUs : columns.endedUs[row]!;
  const messages = Number.isNaN(columns.proposedUs[row]!)
    ? readMessages(recording, row)
    : writeMessages(recording, row);
  const caused = new Set(messages.filter(({ sentUs }) => sentUs <= toUs).map(keyOf));
  return {
    fromUs,
    toUs,
    departuresUs: [fromUs, columns.executedUs[row]!, ...messages.map(({ sentUs }) => sentUs)].filter(
      (us) => us <= toUs,
    ),
    includes: (way) =>
      way.key === `r${row}` ||
      way.key === `a${row}` ||
      (way.key.startsWith('m') &&
        caused.has(
          keyOf({
            from: way.from.number,
            to: way.to.number,
            sentUs: way.sentUs,
            isHeartbeat: way.kind === 'heartbeat',
          }),
        )),
  };
}

interface CausedMessage extends Pick<FoundMessage, 'from' | 'to' | 'sentUs'> {
  readonly isHeartbeat?: boolean;
}

/** Identifies a message. `isHeartbeat` is needed because a heartbeat may be sent at the same time as another message. */
function keyOf({ from, to, sentUs, isHeartbeat = false }: CausedMessage): string {
  return `${from} ${to} ${sentUs} ${isHeartbeat}`;
}

/** The messages of a write: MsgProp from a follower, each MsgApp and MsgAppResp, and the MsgApp that announces the commit. */
function writeMessages(recording: Recording, row: number): readonly CausedMessage[] {
  const { columns } = recording.requests;
  const [member, entry, sinceUs] = [columns.member[row]!, columns.entry[row]!, columns.proposedUs[row]!];
  const search = new MessageSearch(recording);
  const isLeader = leaderAt(recording, member, sinceUs) === member;
  const forwarded = isLeader ? undefined : search.first({ type: 'MsgProp', from: member, sinceUs });
  const leader = forwarded?.to ?? member;
  const found = forwarded === undefined ? [] : [forwarded];
  if (Number.isNaN(entry)) return found;
  const confirmedUs: number[] = [];
  for (const to of recording.members.keys()) {
    const append =
      to === leader ? undefined : search.first({ type: 'MsgApp', from: leader, to, sinceUs, covers: entry });
    if (append === undefined) continue;
    found.push(append);
    if (Number.isNaN(append.processedUs)) continue;
    const ackQuery = { type: 'MsgAppResp', from: to, to: leader, sinceUs: append.processedUs, reaches: entry };
    const confirmation = search.first(ackQuery);
    if (confirmation === undefined) continue;
    found.push(confirmation);
    if (confirmation.processedUs > 0) confirmedUs.push(confirmation.processedUs);
  }
  // With the leader itself, this many confirmations are a majority.
  const quorumUs = confirmedUs.sort((a, b) => a - b)[Math.floor(recording.members.length / 2) - 1];
  if (member === leader || quorumUs === undefined) return found;
  const commitNotice = search.first({ type: 'MsgApp', from: leader, to: member, sinceUs: quorumUs });
  return commitNotice === undefined ? found : [...found, commitNotice];
}

/**
 * The messages of a linearizable read, traced backwards from its execution: the ReadIndex exchange if a follower served
 * it, and the round of heartbeats with which the leader confirmed its leadership.
 */
function readMessages(recording: Recording, row: number): readonly CausedMessage[] {
  const { columns, kinds } = recording.requests;
  const [member, sinceUs, executedUs] = [columns.member[row]!, columns.begunUs[row]!, columns.executedUs[row]!];
  if (kinds[columns.kind[row]!] !== 'read' || Number.isNaN(sinceUs) || Number.isNaN(executedUs)) return [];
  const search = new MessageSearch(recording);
  const found: CausedMessage[] = [];
  let leader = member;
  let confirmedUs = executedUs;
  if (leaderAt(recording, member, executedUs) !== member) {
    const readIndexResp = search.lastProcessed({ type: 'MsgReadIndexResp', to: member, sinceUs, untilUs: executedUs });
    if (readIndexResp === undefined) return [];
    leader = readIndexResp.from;
    confirmedUs = readIndexResp.sentUs;
    const readIndex = search.lastProcessed({ type: 'MsgReadIndex', from: member, sinceUs, untilUs: confirmedUs });
    found.push(readIndexResp, ...(readIndex === undefined ? [] : [readIndex]));
  }

  // The last heartbeat response before the confirmation identifies the round.
  const decisive = search.lastProcessed({ type: 'MsgHeartbeatResp', to: leader, sinceUs, untilUs: confirmedUs });
  if (decisive === undefined) return found;
  const { from: follower, sentUs: answeredUs } = decisive;
  const heartbeat = { type: 'MsgHeartbeat', from: leader };
  const round = search.lastProcessed({ ...heartbeat, to: follower, sinceUs, untilUs: answeredUs });
  if (round === undefined) return found;
  for (const to of recording.members.keys()) {
    const check = to === leader ? undefined : search.first({ ...heartbeat, to, sinceUs: round.sentUs });
    if (check === undefined) continue;
    found.push({ ...check, isHeartbeat: true });
    if (Number.isNaN(check.processedUs)) continue;
    const response = search.first({ type: 'MsgHeartbeatResp', from: to, to: leader, sinceUs: check.processedUs });
    if (response !== undefined) found.push({ ...response, isHeartbeat: true });
  }
  return found;
}

function leaderAt({ states }: Recording, member: number, atUs: number): number {
  const { leader } = states[member]!;
  return leader.values[lastIndexUntil(leader.atUs, atUs)] ?? -1;
}
