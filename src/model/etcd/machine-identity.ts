/*
 * Keeps a member on a new, empty machine apart from its predecessor.
 *
 * In etcd, a member that replaces another gets a new id. Raft depends on that: the empty member has forgotten its predecessor's
 * votes and entries. The model reuses the id, because a scenario goes on calling the member by the same name. The rules in this
 * file have the effect of a new id.
 *
 * Example: m3 is down while m2 is removed and its disk is wiped. m3 returns, still counts the old m2 as a voter, and asks for its
 * vote. If the empty m2 answered, m3 would lead without the entries that were committed while it was down.
 */

import type { MemberState } from '../raft/member-state.ts';
import { etcdRules, type RaftRules } from '../raft/rules.ts';
import type { Message, MessageType } from '../raft/types.ts';
import type { PeerAddress } from './config.ts';

/** A message with a *stamp*: how often its sender's and its receiver's machines had been replaced in total; absent if never. */
interface StampedMessage extends Message {
  readonly replacements?: number;
}

/** A member sends these to the members in its own configuration. It sends all others to whoever has addressed it. */
const SENT_BY_CONFIGURATION: ReadonlySet<MessageType> = new Set([
  'MsgPreVote',
  'MsgVote',
  'MsgApp',
  'MsgHeartbeat',
  'MsgSnap',
  'MsgTimeoutNow',
]);

/** The index of the log up to which a member's id means one of its predecessors; 0 if it has none. */
export function predecessorsUntil({ replaced }: PeerAddress): number {
  return replaced?.atIndex ?? 0;
}

/**
 * Returns the message with its stamp. A sender that has not applied the receiver's replacement yet is addressing the
 * predecessor, so its message gets an outdated stamp.
 */
export function stamped(
  message: StampedMessage,
  addresses: readonly PeerAddress[],
  senderAppliedIndex: number,
): Message {
  const replacements = replacementsOf(message, addresses);
  // A proposal that is forwarded a second time still has the stamp of its first hop.
  if (replacements === 0 && message.replacements === undefined) return message;
  const isForPredecessor =
    SENT_BY_CONFIGURATION.has(message.type) && senderAppliedIndex < predecessorsUntil(addresses[message.to - 1]!);
  const withStamp: StampedMessage = { ...message, replacements: isForPredecessor ? 0 : replacements };
  return withStamp;
}

/** Whether a message that arrives is from a machine that has been replaced, or is meant for one. */
export function concernsPredecessor(message: StampedMessage, addresses: readonly PeerAddress[]): boolean {
  return (message.replacements ?? 0) !== replacementsOf(message, addresses);
}

/** The sum only grows, so it changes whenever either machine does. */
function replacementsOf({ from, to }: Message, addresses: readonly PeerAddress[]): number {
  return (addresses[from - 1]?.replaced?.times ?? 0) + (addresses[to - 1]?.replaced?.times ?? 0);
}

/** A new member finds its id among the voters while it applies its predecessor's part of the log. It must not campaign then. */
export function rulesForMachine(self: PeerAddress, rules: RaftRules | undefined): RaftRules | undefined {
  const untilIndex = predecessorsUntil(self);
  if (untilIndex === 0) return rules;
  const usual = rules ?? etcdRules;
  const isPromotable = (member: MemberState): boolean => member.log.applied >= untilIndex && usual.isPromotable(member);
  return { ...usual, isPromotable };
}
