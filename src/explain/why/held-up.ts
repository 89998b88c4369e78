/*
 * Explains from a run's recording why a request got no response, or why one *stage* of it (such as replication) was slow. The
 * candidates are faults, a lost quorum, a slow disk, lost or late Raft messages, and the lack of a leader.
 *
 * The recording stores requests, messages and disk writes as tables of columns, indexed by `row`. Members are indexes into
 * `recording.members`, with -1 for no leader. `say` has the sentence templates.
 */

import { groupBy } from '../../engine/index.js';
import { disablesMember } from '../../model/faults/index.js';
import { type FaultSpan, faultSpans } from '../../run/recording/fault-spans.js';
import { lastIndexUntil, valueAt } from '../../run/recording/lookup.js';
import type { Recording } from '../../run/recording/recording.js';
import * as say from '../words/why-words.js';
import { disabledVotersAt, votersAt } from './blocked-writes.js';
import type { Wait } from './waits.js';

/** Upper bound on a normal response time, µs. Events this close to the client's timeout are ignored. */
const LATE_US = 1_000_000;

/** A time in which a request waited, and the members that it waited for. */
interface WaitingTime {
  readonly fromUs: number;
  readonly toUs: number;
  /** Indexes of members: first the one that took the request. */
  readonly involved: readonly number[];
  readonly isRead: boolean;
}

/**
 * Why a member that had a request never answered it: it was partitioned, there was no quorum, or something took too long.
 *
 * @param row of the recording's request table, in which the time of a step that never happened is NaN
 * @returns undefined if the recording does not show it
 */
export function whyUnanswered(recording: Recording, row: number): string | undefined {
  const { members, requests } = recording;
  const { member, issuedUs, endedUs, receivedUs, executedUs } = requests.columns;
  const name = members[member[row]!]!;
  const [fromUs, toUs] = [issuedUs[row]!, Number.isNaN(endedUs[row]!) ? recording.endUs : endedUs[row]!];
  const wait = waitOf(recording, row, { fromUs, toUs, member: undefined });
  const memberFault = faultSpans(recording.moments).findLast(
    (fault) => fault.member === name && fault.fromUs <= toUs && fault.toUs > fromUs && fault.effect !== 'indirect',
  );
  if (Number.isNaN(receivedUs[row]!)) {
    const earlier = memberFault === undefined ? recentlyEndedFault(recording, name, fromUs) : undefined;
    return earlier === undefined ? say.neverReached(name, memberFault) : say.oldConnection(earlier);
  }
  if (memberFault?.effect === 'no-peers' || memberFault?.effect === 'no-network')
    return say.wasCutOff(name, wait.isRead);
  if (memberFault !== undefined && disablesMember(memberFault.effect)) return say.stoppedBefore(memberFault);
  if (executedUs[row]! < toUs - LATE_US) return majorityText(recording, wait) ?? say.answerLost(name);
  const fault = faultAt(recording, wait);
  return recordedText(recording, wait) ?? (fault && say.waitedWhile(`${name} had it, but did not respond.`, fault));
}

/** For how long after a member is back a client may still be using its dead connection. */
const STALE_CONNECTION_US = 10_000_000;

function recentlyEndedFault({ moments }: Recording, name: string, atUs: number): FaultSpan | undefined {
  return faultSpans(moments).findLast(
    ({ effect, member, toUs }) =>
      member === name && disablesMember(effect) && toUs <= atUs && toUs > atUs - STALE_CONNECTION_US,
  );
}

/**
 * Why one stage of a request took long, such as a slow disk or a lost message. Without a recorded cause, it says `took`.
 *
 * @param took a sentence that says how long the stage took
 */
export function whyLong(recording: Recording, row: number, stage: Wait, took: string): string {
  const wait = waitOf(recording, row, stage);
  // These names already say what the request waited for, or that no member had it.
  const isExplained = ['client', 'retry', 'unreceived', 'dead-leader', 'stopped'].includes(stage.name);
  const text = (isExplained ? undefined : recordedText(recording, wait)) ?? took;
  const fault = faultAt(recording, wait);
  return fault === undefined ? text : say.waitedWhile(text, fault);
}

function waitOf(
  { requests, states }: Recording,
  row: number,
  { fromUs, toUs, member }: Pick<Wait, 'fromUs' | 'toUs' | 'member'>,
): WaitingTime {
  const { sentUs, earlierMember, member: lastMember } = requests.columns;
  const asked = toUs <= sentUs[row]! && earlierMember[row]! >= 0 ? earlierMember[row]! : lastMember[row]!;
  const leader = valueAt(states[asked]!.leader, fromUs, -1);
  const involved = [...new Set([asked, member ?? asked, leader === -1 ? asked : leader])];
  return { fromUs, toUs, involved, isRead: requests.kinds[requests.columns.kind[row]!] === 'read' };
}

/** The recorded explanation of a wait. Root causes are tried before possible consequences. */
function recordedText(recording: Recording, wait: WaitingTime): string | undefined {
  for (const obstacle of [majorityText, diskText, lossText, latenessText, leaderlessText]) {
    const text = obstacle(recording, wait);
    if (text !== undefined) return text;
  }
  return undefined;
}

/** Members may come back just before the client gives up, so the quorum is checked in the middle of the wait. */
function majorityText(recording: Recording, { fromUs, toUs, involved }: WaitingTime): string | undefined {
  const atUs = (fromUs + toUs) / 2;
  const [missing, voters] = [disabledVotersAt(recording, atUs), votersAt(recording, atUs)];
  const name = recording.members[involved[0]!]!;
  if (missing.length * 2 < voters.length || missing.includes(name)) return undefined;
  return say.waitedForMajority(name, missing.length, voters.length);
}

/** A fault that acted on a member that the request waited for. It is named as a circumstance, not as the cause. */
function faultAt({ members, moments }: Recording, { fromUs, toUs, involved }: WaitingTime): FaultSpan | undefined {
  const names = involved.map((index) => members[index]);
  const rank = ({ effect, member }: FaultSpan): number =>
    names.indexOf(member) - (disablesMember(effect) ? names.length : 0);
  return faultSpans(moments)
    .filter((each) => each.effect !== 'indirect' && (names.includes(each.member) || each.isClusterWide))
    .filter((each) => each.fromUs < toUs && each.toUs > fromUs)
    .sort((a, b) => rank(a) - rank(b))[0];
}

/** Blames the disk if WAL writes took at least half of the wait, on an involved member or on at least half of all members. */
function diskText({ disks, members }: Recording, { fromUs, toUs, involved }: WaitingTime): string | undefined {
  const { askedUs, endedUs, isBackend, member: writers } = disks;

  // Sum each member's time in WAL writes during the wait. `untilUs` keeps overlapping writes from counting twice.
  const busy = members.map(() => ({ us: 0, untilUs: fromUs, longestUs: 0 }));
  for (let row = 0; row < askedUs.length; row++) {
    const disk = busy[writers[row]!]!;
    if (isBackend[row] === 1 || askedUs[row]! > toUs || endedUs[row]! < disk.untilUs) continue;
    const endUs = Math.min(endedUs[row]!, toUs);
    disk.us += endUs - Math.max(askedUs[row]!, disk.untilUs);
    disk.untilUs = endUs;
    disk.longestUs = Math.max(disk.longestUs, endedUs[row]! - askedUs[row]!);
  }
  // Many quick writes of other programs raise the utilisation, but not the latency.
  const isBusy = (index: number): boolean =>
    busy[index]!.us >= (toUs - fromUs) / 2 && busy[index]!.longestUs >= (toUs - fromUs) / 20;
  const busyMembers = members.map((_, index) => index).filter(isBusy);
  const slow = involved.find(isBusy) ?? (busyMembers.length * 2 >= members.length ? busyMembers[0] : undefined);
  return slow === undefined ? undefined : say.waitedForDisk(members[slow]!, busy[slow]!.us);
}

/** The Raft messages that a write or a read depends on, with their nouns, as in "m1's heartbeat got lost". */
const MESSAGE_NOUNS: Readonly<Record<'read' | 'write', Readonly<Record<string, string>>>> = {
  write: { MsgApp: 'MsgApp', MsgAppResp: 'acknowledgement', MsgProp: 'proposal' },
  read: {
    MsgReadIndex: 'ReadIndex request',
    MsgReadIndexResp: 'response',
    MsgHeartbeat: 'heartbeat',
    MsgHeartbeatResp: 'response',
  },
};

/** Rows of the messages sent during the wait between the involved members, or to or from the only involved member. */
function messagesOf({ messages }: Recording, { fromUs, toUs, involved }: WaitingTime): readonly number[] {
  const { sentUs, from, to } = messages.columns;
  const isInvolved = (row: number): boolean =>
    involved.length > 1
      ? involved.includes(from[row]!) && involved.includes(to[row]!)
      : involved.includes(from[row]!) || involved.includes(to[row]!);
  const rows: number[] = [];
  for (let row = lastIndexUntil(sentUs, fromUs - 1) + 1; row < sentUs.length && sentUs[row]! <= toUs; row++) {
    if (isInvolved(row)) rows.push(row);
  }
  return rows;
}

/** Names the most frequent message that a fault dropped on a working connection. Messages to a dead member do not count. */
function lossText(recording: Recording, wait: WaitingTime): string | undefined {
  const { messages, members } = recording;
  const { droppedUs, from, type, reason } = messages.columns;
  const lost = messagesOf(recording, wait).flatMap((row) => {
    const what = MESSAGE_NOUNS[wait.isRead ? 'read' : 'write'][messages.types[type[row]!]!];
    const isLost = !Number.isNaN(droppedUs[row]!) && messages.reasons[reason[row]!] === 'fault';
    return isLost && what !== undefined ? [{ sender: members[from[row]!]!, what }] : [];
  });
  const [mostFrequent] = [...groupBy(lost, ({ sender, what }) => `${sender} ${what}`).values()].sort(
    (a, b) => b.length - a.length,
  );
  return mostFrequent && say.messageLost(mostFrequent[0]!.sender, mostFrequent[0]!.what, mostFrequent.length);
}

/** Delay above which a message counts as late, µs. */
const LATE_MESSAGE_US = 200_000;

function latenessText(recording: Recording, wait: WaitingTime): string | undefined {
  const { sentUs, arrivedUs, from, to } = recording.messages.columns;
  const tookUs = (row: number): number => arrivedUs[row]! - sentUs[row]! || 0;
  const [slowest] = [...messagesOf(recording, wait)].sort((a, b) => tookUs(b) - tookUs(a));
  if (slowest === undefined || tookUs(slowest) < Math.max(LATE_MESSAGE_US, (wait.toUs - wait.fromUs) / 20))
    return undefined;
  return say.messageLate(recording.members[from[slowest]!]!, recording.members[to[slowest]!]!, tookUs(slowest));
}

/** The fraction of a wait for which a member must have had no leader, for that to be the explanation. */
const MIN_LEADERLESS_RATIO = 0.2;

function leaderlessText({ states, members }: Recording, { fromUs, toUs, involved }: WaitingTime): string | undefined {
  const { atUs, values } = states[involved[0]!]!.leader;
  let leaderlessUs = 0;
  for (const [i, sinceUs] of atUs.entries()) {
    if (values[i] === -1) leaderlessUs += Math.max(0, Math.min(atUs[i + 1] ?? toUs, toUs) - Math.max(sinceUs, fromUs));
  }
  return leaderlessUs > MIN_LEADERLESS_RATIO * (toUs - fromUs)
    ? say.hadNoLeader(members[involved[0]!]!, leaderlessUs)
    : undefined;
}
