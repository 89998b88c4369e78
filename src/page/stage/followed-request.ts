/*
 * Finds the trips across the network that belong to one client request, so that the diagram can highlight them: those of its attempts,
 * and the Raft messages that the request's dialog lists. `row` is the request's index in `Recording.requests`. A `Way` is one drawn trip.
 */
import { firstMessage } from '../../explain/why/wait-chain.ts';
import { followAttempts } from '../../explain/why/waits.ts';
import type { Recording } from '../../run/recording/recording.ts';
import type { Way } from './ways.ts';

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
  const { issuedUs, endedUs } = recording.requests.columns;
  const followed = followAttempts(recording, row);
  const attempts = followed.flatMap(({ attempt }) => attempt ?? []);
  // Until it was sent, it caused no message.
  const fromUs = attempts[0]?.sentUs ?? issuedUs[row]!;
  const toUs = Number.isNaN(endedUs[row]!) ? recording.endUs : endedUs[row]!;
  const messages = followed
    .flatMap((each) => each.messages)
    .flatMap((message) => withBroadcast(recording, message, toUs));
  const keys = new Set([
    ...attempts.flatMap(({ key }) => [`r${key}`, `a${key}`]),
    ...messages.map((each) => `m${each}`),
  ]);
  const departuresUs = [
    ...attempts.flatMap(({ sentUs, executedUs }) => [sentUs, executedUs]),
    ...messages.map((each) => recording.messages.columns.sentUs[each]!),
  ];
  return { fromUs, toUs, departuresUs: departuresUs.filter((us) => us <= toUs), includes: ({ key }) => keys.has(key) };
}

/** A message, and its copies to the other members with the responses that they send until `toUs`. */
function withBroadcast(recording: Recording, message: number, toUs: number): readonly number[] {
  const { from, to, type, queuedUs, sentUs, cause, entries } = recording.messages.columns;
  // The commit index matters only to the member that has the request.
  if (recording.messages.types[type[message]!] === 'MsgApp' && entries[message] === 0) return [message];
  const sent = { fromUs: sentUs[message]!, toUs: sentUs[message]! };
  const isAlike = (row: number): boolean =>
    [from, type, queuedUs, cause].every((column) => Object.is(column[row], column[message]));
  const rows = [message];
  for (const member of recording.members.keys()) {
    const copy =
      member === to[message] ? undefined : firstMessage(recording, sent, (row) => to[row] === member && isAlike(row));
    if (copy === undefined) continue;
    const response = firstMessage(recording, { ...sent, toUs }, (row) => cause[row] === copy);
    rows.push(copy, ...(response === undefined ? [] : [response]));
  }
  return rows;
}
