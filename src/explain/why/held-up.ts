import { groupBy } from '../../engine/index.js';
import { lastUntil, valueAt } from '../recording/lookup.js';
import type { Recording } from '../recording/recording.js';
import * as say from '../words/why-words.js';
import { SILENCING, silencedAt, votersAt } from './blocked-writes.js';
import { type FaultSpan, faultSpans } from './fault-spans.js';
import type { Stage } from './stages.js';

/** An answer takes less, µs. What a member does when its client gives up has nothing to do with it. */
const LATE_US = 1_000_000;

/** A time in which a request waited, and the members that it waited for. */
interface Wait {
  readonly fromUs: number;
  readonly toUs: number;
  /** Places of members: first the one that took the request. */
  readonly involved: readonly number[];
  readonly isRead: boolean;
}

/**
 * Why a member that had a request never answered it: it was cut off, too few others were there, or something took too long.
 *
 * @returns undefined if the recording does not show it
 */
export function whyUnanswered(recording: Recording, row: number): string | undefined {
  const { members, requests } = recording;
  const { member, issuedUs, endedUs, receivedUs, executedUs } = requests.columns;
  const name = members[member[row]!]!;
  const [fromUs, toUs] = [issuedUs[row]!, Number.isNaN(endedUs[row]!) ? recording.endUs : endedUs[row]!];
  const wait = waitOf(recording, row, { fromUs, toUs, member: undefined });
  const own = faultSpans(recording.moments).findLast(
    (fault) => fault.member === name && fault.fromUs <= toUs && fault.toUs > fromUs,
  );
  if (Number.isNaN(receivedUs[row]!)) {
    const earlier = own === undefined ? justOver(recording, name, fromUs) : undefined;
    return earlier === undefined ? say.neverReached(name, own) : say.oldConnection(earlier);
  }
  if (own?.fault === 'partition') return say.wasCutOff(name, wait.isRead);
  if (own !== undefined && SILENCING.has(own.fault)) return say.stoppedBefore(own);
  if (executedUs[row]! < toUs - LATE_US) return majorityText(recording, wait) ?? say.answerLost(name);
  return obstacleText(recording, wait);
}

/** A client's old connection leads nowhere for a while after its member is back, µs. */
const STALE_US = 10_000_000;

function justOver({ moments }: Recording, name: string, atUs: number): FaultSpan | undefined {
  return faultSpans(moments).findLast(
    ({ fault, member, toUs }) => member === name && SILENCING.has(fault) && toUs <= atUs && toUs > atUs - STALE_US,
  );
}

/** What held up a stage of a request that took too long, where the stage's own name does not say it. */
export function whyLong(recording: Recording, row: number, stage: Stage): string | undefined {
  const wait = waitOf(recording, row, stage);
  // The client may have tried any member before.
  const tried = stage.name === 'client' ? [...recording.members.keys()] : [];
  return obstacleText(recording, { ...wait, involved: [...new Set([...wait.involved, ...tried])] });
}

function waitOf(
  { requests, states }: Recording,
  row: number,
  { fromUs, toUs, member }: Pick<Stage, 'fromUs' | 'toUs' | 'member'>,
): Wait {
  const asked = requests.columns.member[row]!;
  const leader = valueAt(states[asked]!.leader, fromUs, -1);
  const involved = [...new Set([asked, member ?? asked, leader === -1 ? asked : leader])];
  return { fromUs, toUs, involved, isRead: requests.kinds[requests.columns.kind[row]!] === 'read' };
}

/** From the causes that explain everything else to those that may be mere consequences. */
const OBSTACLES: readonly ((recording: Recording, wait: Wait) => string | undefined)[] = [
  majorityText,
  (recording, wait) => faultText(recording, wait, SILENCING),
  diskText,
  lossText,
  (recording, wait) => faultText(recording, wait, HINDERING),
  latenessText,
  leaderlessText,
];

/** Faults with which a member still takes part, but slowly or not all the time. */
const HINDERING = new Set([
  ...['egress-delay', 'packet-loss', 'cut-link', 'message-reordering', 'overload', 'slow-disk'],
  ...['defragment', 'restart', 'replace-member', 'change-members', 'defragment-all', 'rolling-restart'],
]);
/** What is sent while one of these lasts is sent again only long after its end. */
const CUTTING = new Set(['partition', 'cut-link', 'power-off']);
/** These strike one member after the other, whichever they name. */
const EVERYWHERE = new Set(['defragment-all', 'rolling-restart']);

function obstacleText(recording: Recording, wait: Wait): string | undefined {
  for (const obstacle of OBSTACLES) {
    const text = obstacle(recording, wait);
    if (text !== undefined) return text;
  }
  return undefined;
}

/** Members may come back just before the client gives up, so the middle of the wait tells. */
function majorityText(recording: Recording, { fromUs, toUs, involved }: Wait): string | undefined {
  const atUs = (fromUs + toUs) / 2;
  const [missing, voters] = [silencedAt(recording, atUs), votersAt(recording, atUs)];
  const name = recording.members[involved[0]!]!;
  if (missing.length * 2 < voters.length || missing.includes(name)) return undefined;
  return say.waitedForMajority(name, missing.length, voters.length);
}

/** Connections take a while to recover, so a fault need not last for most of a wait to explain it. */
const LEAST_SHARE = 0.2;

function faultText(recording: Recording, wait: Wait, kinds: ReadonlySet<string>): string | undefined {
  const { fromUs, toUs, involved } = wait;
  const names = involved.map((place) => recording.members[place]);
  const overlapUs = (each: FaultSpan): number => Math.min(each.toUs, toUs) - Math.max(each.fromUs, fromUs);
  const wasThere = (each: FaultSpan): boolean => each.fromUs <= fromUs && each.toUs > fromUs;
  const [fault] = faultSpans(recording.moments)
    .filter((each) => kinds.has(each.fault) && (names.includes(each.member) || EVERYWHERE.has(each.fault)))
    .filter((each) => overlapUs(each) > LEAST_SHARE * (toUs - fromUs) || (wasThere(each) && CUTTING.has(each.fault)))
    .sort((a, b) => names.indexOf(a.member) - names.indexOf(b.member) || a.fromUs - b.fromUs);
  return fault && say.waitedBecause(fault);
}

/** Writes that kept a member busy for most of the wait: it does one thing at a time. */
function diskText({ disks, members }: Recording, { fromUs, toUs, involved }: Wait): string | undefined {
  const { askedUs, endedUs, isBackend, member: writers } = disks;
  const busy = members.map(() => ({ us: 0, untilUs: fromUs, longestUs: 0 }));
  for (let row = 0; row < askedUs.length; row++) {
    const own = busy[writers[row]!]!;
    if (isBackend[row] === 1 || askedUs[row]! > toUs || endedUs[row]! < own.untilUs) continue;
    const endUs = Math.min(endedUs[row]!, toUs);
    own.us += endUs - Math.max(askedUs[row]!, own.untilUs);
    own.untilUs = endUs;
    own.longestUs = Math.max(own.longestUs, endedUs[row]! - askedUs[row]!);
  }
  // A disk that does many quick writes for others is busy too, but keeps nobody waiting.
  const isBusy = (place: number): boolean =>
    busy[place]!.us >= (toUs - fromUs) / 2 && busy[place]!.longestUs >= (toUs - fromUs) / 20;
  const others = members.map((_, place) => place).filter(isBusy);
  const slow = involved.find(isBusy) ?? (others.length * 2 >= members.length ? others[0] : undefined);
  return slow === undefined ? undefined : say.waitedForDisk(members[slow]!, busy[slow]!.us);
}

/** What a lost message was, after the name of its sender. */
const LOST: Readonly<Record<'read' | 'write', Readonly<Record<string, string>>>> = {
  write: { MsgApp: 'copy', MsgAppResp: 'confirmation', MsgProp: 'request to the leader' },
  read: {
    MsgReadIndex: 'question to the leader',
    MsgReadIndexResp: 'answer',
    MsgHeartbeat: 'heartbeat',
    MsgHeartbeatResp: 'answer',
  },
};

/** Rows of the messages that members sent each other meanwhile, if the request waited for one of the two. */
function messagesOf({ messages }: Recording, { fromUs, toUs, involved }: Wait): readonly number[] {
  const { sentUs, from, to } = messages.columns;
  const isInvolved = (row: number): boolean =>
    involved.length > 1
      ? involved.includes(from[row]!) && involved.includes(to[row]!)
      : involved.includes(from[row]!) || involved.includes(to[row]!);
  const rows: number[] = [];
  for (let row = lastUntil(sentUs, fromUs - 1) + 1; row < sentUs.length && sentUs[row]! <= toUs; row++) {
    if (isInvolved(row)) rows.push(row);
  }
  return rows;
}

/** Messages that got lost on a connection that works. Those to a member that is gone say nothing. */
function lossText(recording: Recording, wait: Wait): string | undefined {
  const { messages, members } = recording;
  const { droppedUs, from, type, reason } = messages.columns;
  const lost = messagesOf(recording, wait).flatMap((row) => {
    const what = LOST[wait.isRead ? 'read' : 'write'][messages.types[type[row]!]!];
    const isLost = !Number.isNaN(droppedUs[row]!) && messages.reasons[reason[row]!] === 'fault';
    return isLost && what !== undefined ? [{ sender: members[from[row]!]!, what }] : [];
  });
  const [most] = [...groupBy(lost, ({ sender, what }) => `${sender} ${what}`).values()].sort(
    (a, b) => b.length - a.length,
  );
  return most && say.messageLost(most[0]!.sender, most[0]!.what, most.length);
}

/** No network is this slow unless something is wrong with it, or it goes round the world, µs. */
const LATE_MESSAGE_US = 200_000;

function latenessText(recording: Recording, wait: Wait): string | undefined {
  const { sentUs, arrivedUs, from, to } = recording.messages.columns;
  const tookUs = (row: number): number => arrivedUs[row]! - sentUs[row]! || 0;
  const [slowest] = [...messagesOf(recording, wait)].sort((a, b) => tookUs(b) - tookUs(a));
  if (slowest === undefined || tookUs(slowest) < Math.max(LATE_MESSAGE_US, (wait.toUs - wait.fromUs) / 20))
    return undefined;
  return say.messageLate(recording.members[from[slowest]!]!, recording.members[to[slowest]!]!, tookUs(slowest));
}

function leaderlessText({ states, members }: Recording, { fromUs, toUs, involved }: Wait): string | undefined {
  const { atUs, values } = states[involved[0]!]!.leader;
  let withoutUs = 0;
  for (const [i, sinceUs] of atUs.entries()) {
    if (values[i] === -1) withoutUs += Math.max(0, Math.min(atUs[i + 1] ?? toUs, toUs) - Math.max(sinceUs, fromUs));
  }
  return withoutUs > LEAST_SHARE * (toUs - fromUs) ? say.hadNoLeader(members[involved[0]!]!, withoutUs) : undefined;
}
