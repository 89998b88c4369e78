import { lastUntil } from '../../run/recording/lookup.js';
import { type FoundMessage, MessageSearch } from '../../run/recording/message-search.js';
import type { Recording } from '../../run/recording/recording.js';
import type { Way } from './ways.js';

/** A request with all messages that it caused, until its response. */
export interface FollowedRequest {
  readonly fromUs: number;
  readonly toUs: number;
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

interface Caused extends Pick<FoundMessage, 'from' | 'to' | 'sentUs'> {
  readonly isHeartbeat?: boolean;
}

/** A heartbeat may leave together with another message. */
function keyOf({ from, to, sentUs, isHeartbeat = false }: Caused): string {
  return `${from} ${to} ${sentUs} ${isHeartbeat}`;
}

function writeMessages(recording: Recording, row: number): readonly Caused[] {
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
    const copy = to === leader ? undefined : search.first({ type: 'MsgApp', from: leader, to, sinceUs, covers: entry });
    if (copy === undefined) continue;
    found.push(copy);
    if (Number.isNaN(copy.processedUs)) continue;
    const stored = { type: 'MsgAppResp', from: to, to: leader, sinceUs: copy.processedUs, reaches: entry };
    const confirmation = search.first(stored);
    if (confirmation === undefined) continue;
    found.push(confirmation);
    if (confirmation.processedUs > 0) confirmedUs.push(confirmation.processedUs);
  }
  // With the leader itself, this many confirmations are a majority.
  const decisiveUs = confirmedUs.sort((a, b) => a - b)[Math.floor(recording.members.length / 2) - 1];
  if (member === leader || decisiveUs === undefined) return found;
  const told = search.first({ type: 'MsgApp', from: leader, to: member, sinceUs: decisiveUs });
  return told === undefined ? found : [...found, told];
}

/** The leader confirms with heartbeats that it still leads. One such round serves all reads that arrived before it. */
function readMessages(recording: Recording, row: number): readonly Caused[] {
  const { columns, kinds } = recording.requests;
  const [member, sinceUs, executedUs] = [columns.member[row]!, columns.begunUs[row]!, columns.executedUs[row]!];
  if (kinds[columns.kind[row]!] !== 'read' || Number.isNaN(sinceUs) || Number.isNaN(executedUs)) return [];
  const search = new MessageSearch(recording);
  const found: Caused[] = [];
  let leader = member;
  let confirmedUs = executedUs;
  if (leaderAt(recording, member, executedUs) !== member) {
    const allowed = search.lastProcessed({ type: 'MsgReadIndexResp', to: member, sinceUs, untilUs: executedUs });
    if (allowed === undefined) return [];
    leader = allowed.from;
    confirmedUs = allowed.sentUs;
    const asked = search.lastProcessed({ type: 'MsgReadIndex', from: member, sinceUs, untilUs: confirmedUs });
    found.push(allowed, ...(asked === undefined ? [] : [asked]));
  }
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
    const answer = search.first({ type: 'MsgHeartbeatResp', from: to, to: leader, sinceUs: check.processedUs });
    if (answer !== undefined) found.push({ ...answer, isHeartbeat: true });
  }
  return found;
}

function leaderAt({ states }: Recording, member: number, atUs: number): number {
  const { leader } = states[member]!;
  return leader.values[lastUntil(leader.atUs, atUs)] ?? -1;
}
