/*
 * Splits the latency of one etcd request into consecutive *stages*, by following its Raft messages through the recording of a
 * run. The breakdown of a start-up (breakdown.ts) adds them up.
 *
 * The *recording* has tables of all requests and messages, and each member's state over time. A request is a row number, and a
 * member is an index (-1 for none). The time of something that never happened is NaN, so a comparison such as `!(a <= b)` is also
 * true then.
 */

import { lastIndexUntil, reachedUs, valueAt } from './lookup.ts';
import { type FoundMessage, MessageSearch } from './message-search.ts';
import { type ChangeSeries, type Recording, ROLES } from './recording.ts';

/** The parts of a request's life, in the order in which a write goes through them. */
export type StageName =
  /** The client waits for a usable connection, or makes earlier attempts. */
  | 'client'
  /** The request travels to the member. */
  | 'request'
  /** The member's CPU is busy. */
  | 'queue'
  /** Reads that came later than the current ReadIndex round wait for the next one. */
  | 'round'
  /** A follower's MsgProp or MsgReadIndex travels to the leader. */
  | 'forward'
  /** The write was in flight when its leader failed. */
  | 'election'
  /** The leader prepares its MsgApp, or for a read its heartbeats. */
  | 'prepare'
  /** The MsgApp is on its way to a follower. */
  | 'copy'
  /** A follower's disk, or the leader's own if that was the last to be ready. */
  | 'disk'
  /** For reads: the heartbeat that confirms the leadership travels to a follower. */
  | 'ask'
  /** The follower's response is on its way back. */
  | 'confirm'
  /** The leader has a quorum, and advances its commit index or answers the MsgReadIndex. */
  | 'commit'
  /** The new commit index, or the MsgReadIndexResp, travels to the follower that received the request. */
  | 'tell'
  /** The member applies the write, or serves the read. */
  | 'execute'
  /** The response travels to the client. */
  | 'answer'
  /** Nothing more happened until the client gave up, or until the run ended. */
  | 'nothing';

/** A part of the time that a client waited. */
export interface Stage {
  readonly name: StageName;
  readonly fromUs: number;
  readonly toUs: number;
  /** The index of the member that works, or that a message goes to; undefined: the client. */
  readonly member: number | undefined;
  /** The Raft message that it waits for, if it is known. */
  readonly message?: FoundMessage;
}

const LEADER = ROLES.indexOf('leader');

/** What a request went through, without gaps: the first stage begins when it is issued, the last ends when it does. */
export function stagesOf(recording: Recording, row: number): readonly Stage[] {
  const { columns, kinds } = recording.requests;
  const at = (name: keyof typeof columns): number => columns[name][row]!;
  const endUs = Number.isNaN(at('endedUs')) ? recording.endUs : at('endedUs');
  const stages = new Stages(at('issuedUs'), endUs);
  const member = at('member');
  if (!Number.isNaN(member)) {
    stages.until(at('sentUs'), 'client', undefined);
    stages.until(at('receivedUs'), 'request', member);
    stages.until(at('begunUs'), 'queue', member);
    if (!Number.isNaN(at('proposedUs'))) followWrite(recording, row, stages);
    else if (kinds[at('kind')] === 'read') followRead(recording, row, stages);
    stages.until(at('executedUs'), 'execute', member);
  }
  const hasAnswer = at('error') === -1;
  stages.until(endUs, hasAnswer ? 'answer' : 'nothing', undefined);
  return stages.list;
}

/** Collects stages so that each begins where the one before ended. */
class Stages {
  readonly list: Stage[] = [];
  nowUs: number;
  private readonly endUs: number;

  constructor(startUs: number, endUs: number) {
    this.nowUs = startUs;
    this.endUs = endUs;
  }

  /** Adds a stage that ends at `toUs`. One that did not happen (NaN), or took no time, is left out. */
  until(toUs: number | undefined, name: StageName, member: number | undefined, message?: FoundMessage): void {
    // What happens to a write after its client has given up is no part of the wait.
    const limitedUs = Math.min(toUs ?? Number.NaN, this.endUs);
    if (!(limitedUs > this.nowUs)) return;
    this.list.push({ name, fromUs: this.nowUs, toUs: limitedUs, member, ...(message && { message }) });
    this.nowUs = limitedUs;
  }

  /** Adds a stage that ends when the receiver of a message processes it. */
  via(message: FoundMessage | undefined, name: StageName): void {
    this.until(message?.processedUs, name, message?.to, message);
  }
}

/** Adds the stages of a write, from its proposal until the member that received it knows that it is committed. */
function followWrite(recording: Recording, row: number, stages: Stages): void {
  const { states, requests } = recording;
  const { member: members, proposedUs, entry: entries } = requests.columns;
  const [member, fromUs, entry] = [members[row]!, proposedUs[row]!, entries[row]!];
  stages.until(fromUs, 'queue', member);

  // A follower forwards the proposal to its leader.
  const isLeader = valueAt(states[member]!.role, fromUs) === LEADER;
  const search = new MessageSearch(recording);
  const forwarded = isLeader ? undefined : search.first({ type: 'MsgProp', from: member, sinceUs: fromUs });
  const firstLeader = isLeader ? member : forwarded?.to;
  if (firstLeader === undefined) return;
  stages.via(forwarded, 'forward');
  if (Number.isNaN(entry)) return;

  // Another leader may be the one that commits the entry.
  const commitKnownUs = reachedUs(states[member]!.committed, entry, fromUs);
  const leader = valueAt(states[member]!.leader, commitKnownUs, firstLeader);
  if (leader === -1) return;
  if (leader !== firstLeader) stages.until(lastChangeUs(states[leader]!.role, commitKnownUs), 'election', leader);

  // The commit waited either for a follower's acknowledgement or for the leader's own disk, whichever came last before it.
  const committedUs = reachedUs(states[leader]!.committed, entry, stages.nowUs);
  const replication = decidingReplication(search, { recording, leader, entry, fromUs: stages.nowUs, committedUs });
  const ownDiskUs = reachedUs(states[leader]!.stored, entry, stages.nowUs);
  if (replication !== undefined && !(ownDiskUs <= committedUs && ownDiskUs > replication.confirmed.processedUs)) {
    stages.until(replication.sent.sentUs, 'prepare', leader);
    stages.via(replication.sent, 'copy');
    stages.until(replication.storedUs, 'disk', replication.sent.to);
    stages.via(replication.confirmed, 'confirm');
  } else if (ownDiskUs <= committedUs) {
    stages.until(ownDiskUs, 'disk', leader);
  }
  stages.until(committedUs, 'commit', leader);

  // A follower still has to learn of the commit.
  if (leader === member) return;
  const commitNotice = search.first({ from: leader, to: member, sinceUs: stages.nowUs, commits: entry });
  stages.until(commitKnownUs, 'tell', member, commitNotice);
}

interface Replication {
  readonly sent: FoundMessage;
  readonly storedUs: number;
  readonly confirmed: FoundMessage;
}

/** The replication that completed the quorum: its MsgAppResp was the last that the leader processed before it committed. */
function decidingReplication(
  search: MessageSearch,
  of: {
    readonly recording: Recording;
    readonly leader: number;
    readonly entry: number;
    readonly fromUs: number;
    readonly committedUs: number;
  },
): Replication | undefined {
  const { recording, leader, entry, fromUs, committedUs } = of;
  let last: Replication | undefined;
  for (let follower = 0; follower < recording.members.length; follower++) {
    if (follower === leader) continue;
    const sent = search.first({ type: 'MsgApp', from: leader, to: follower, sinceUs: fromUs, covers: entry });
    if (sent === undefined || Number.isNaN(sent.processedUs)) continue;
    const storedUs = reachedUs(recording.states[follower]!.stored, entry, sent.processedUs);
    const answer = search.first({
      type: 'MsgAppResp',
      from: follower,
      to: leader,
      sinceUs: sent.processedUs,
      reaches: entry,
    });
    if (answer === undefined || !(answer.processedUs <= committedUs)) continue;
    if (last !== undefined && last.confirmed.processedUs >= answer.processedUs) continue;
    last = { sent, storedUs, confirmed: answer };
  }
  return last;
}

/** Adds the stages of the ReadIndex round that served a linearizable read. */
function followRead(recording: Recording, row: number, stages: Stages): void {
  const { states, requests } = recording;
  const { member: members, begunUs, executedUs } = requests.columns;
  const [member, fromUs, doneUs] = [members[row]!, begunUs[row]!, executedUs[row]!];
  if (Number.isNaN(doneUs)) return;

  // Find the round's messages, backwards from the read's execution. A read on the leader has no MsgReadIndex.
  const search = new MessageSearch(recording);
  const isLeader = valueAt(states[member]!.role, fromUs) === LEADER;
  const readIndexResp = isLeader
    ? undefined
    : search.lastProcessed({ type: 'MsgReadIndexResp', to: member, sinceUs: fromUs, untilUs: doneUs });
  const leader = isLeader ? member : readIndexResp?.from;
  if (leader === undefined) return;
  const readIndex =
    readIndexResp &&
    search.lastProcessed({ type: 'MsgReadIndex', from: member, sinceUs: fromUs, untilUs: readIndexResp.sentUs });
  const heartbeatResp = search.lastProcessed({
    type: 'MsgHeartbeatResp',
    to: leader,
    sinceUs: fromUs,
    untilUs: readIndexResp?.sentUs ?? doneUs,
  });
  const heartbeat =
    heartbeatResp &&
    search.lastProcessed({
      type: 'MsgHeartbeat',
      from: leader,
      to: heartbeatResp.from,
      sinceUs: readIndex?.processedUs ?? fromUs,
      untilUs: heartbeatResp.sentUs,
    });

  // Add the stages in chronological order.
  stages.until(readIndex?.sentUs ?? heartbeat?.sentUs, 'round', member);
  stages.via(readIndex, 'forward');
  if (heartbeat !== undefined && heartbeatResp !== undefined) {
    stages.until(heartbeat.sentUs, 'prepare', leader);
    stages.via(heartbeat, 'ask');
    stages.via(heartbeatResp, 'confirm');
  }
  stages.until(readIndexResp?.sentUs, 'commit', leader);
  stages.via(readIndexResp, 'tell');
}

/** The time of a value's last change, at or before `untilUs`. */
function lastChangeUs({ atUs }: ChangeSeries, untilUs: number): number {
  return atUs[lastIndexUntil(atUs, untilUs)] ?? Number.NaN;
}
