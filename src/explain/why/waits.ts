/*
 * Follows one request through the recording of a run: the chain of messages and *waits* (wait-chain.ts) that ended in its response,
 * or that had begun when its client gave up.
 *
 * Example: a write through m2 is followed through its MsgProp to the leader m1, the MsgApp to m3, m3's WAL, m3's MsgAppResp, the MsgApp
 * that tells m2 of the commit, and the response.
 *
 * Members are indexes into `recording.members`, and messages are rows of `recording.messages`. The time of something that never
 * happened is NaN, so every comparison with it is false.
 */

import { max, min } from 'd3-array';
import { type Attempt, attemptsOf } from '../../run/recording/attempts.ts';
import { reachedUs } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';
import { votersAt } from './blocked-writes.ts';
import { firstMessage, lastMessage, type Period, periodsOf, type Wait, WaitChain } from './wait-chain.ts';

/** An attempt, with its share of the request's latency. */
export interface FollowedAttempt {
  /** Undefined if the request was never sent. */
  readonly attempt: Attempt | undefined;
  /** From the end of the previous attempt's waits. A hedge that was sent after the deciding attempt has none. */
  readonly waits: readonly Wait[];
  /** The Raft messages that the waits follow. */
  readonly messages: readonly number[];
}

/** The kinds of request for which a follower asks the leader outside Raft, so that no message is recorded. */
const FORWARDED_KINDS: readonly string[] = ['lease-keep-alive', 'move-leader'];

/** A request's attempts. Their waits cover the time from when it was issued until it ended, without gaps or overlaps. */
export function followAttempts(recording: Recording, row: number): readonly FollowedAttempt[] {
  const { columns, kinds } = recording.requests;
  const endUs = Number.isNaN(columns.endedUs[row]!) ? recording.endUs : columns.endedUs[row]!;
  const attempts = attemptsOf(recording, row);
  let fromUs = columns.issuedUs[row]!;
  if (attempts.length === 0)
    return [{ attempt: undefined, waits: [{ name: 'client', fromUs, toUs: endUs }], messages: [] }];

  const deciding = attempts.findIndex(({ isDeciding }) => isDeciding);
  return attempts.map((attempt, i) => {
    if (i > deciding) return { attempt, waits: [], messages: [] };
    // An attempt counts until it fails, or until the next one takes over.
    const nextUs = i === deciding ? endUs : attempts[i + 1]!.sentUs;
    const isFinalOutcome = i === deciding && recording.requests.columns.error[row] === attempt.failure;
    const toUs = attempt.failedUs < nextUs && !isFinalOutcome ? attempt.failedUs : nextUs;
    const chain = new WaitChain(recording, { fromUs, toUs });
    chain.until(attempt.sentUs, { name: i === 0 ? 'client' : 'retry' });
    new AttemptFollower(recording, attempt, chain).follow(kinds[columns.kind[row]!]!);
    fromUs = toUs;
    const pause: readonly Wait[] = i === deciding && toUs < endUs ? [{ name: 'retry', fromUs, toUs: endUs }] : [];
    return { attempt, waits: [...chain.waits, ...pause], messages: chain.messages };
  });
}

class AttemptFollower {
  private readonly recording: Recording;
  private readonly attempt: Attempt;
  private readonly chain: WaitChain;
  private readonly member: number;

  constructor(recording: Recording, attempt: Attempt, chain: WaitChain) {
    this.recording = recording;
    this.attempt = attempt;
    this.chain = chain;
    this.member = attempt.member;
  }

  follow(kind: string): void {
    const { attempt, chain, member } = this;
    chain.until(attempt.receivedUs, { name: 'request', member });

    // The member's part ends when it has made its response, which may be an error, or when its process ends.
    const served = { fromUs: attempt.receivedUs, toUs: min([attempt.executedUs, chain.endUs])! };
    const [crash] = periodsOf(this.recording.states[member]!.role, ROLES.indexOf('down'), served);
    const execute = { name: 'execute', member } as const;
    chain.stage(crash?.fromUs ?? served.toUs, execute, () => {
      chain.until(attempt.begunUs, { name: 'queue', member });
      if (attempt.proposedUs >= 0) this.followWrite();
      else if (attempt.roundUs >= 0 || (kind === 'read' && Number.isNaN(attempt.executedUs))) this.followRead();
      else if (FORWARDED_KINDS.includes(kind)) chain.inStage(attempt.executedUs);
      chain.until(attempt.executedUs, execute, chain.writing(member, 'backend'));
    });
    chain.until(Number.NaN, { name: crash === undefined ? 'answer' : 'restarted', member });
  }

  private followWrite(): void {
    const { attempt, chain, member } = this;
    const { states, messages } = this.recording;
    // The index of a write that nobody has applied is unknown. If the write is committed at all, it comes after all applied entries.
    const entry = attempt.entry >= 0 ? attempt.entry : max(states, ({ applied }) => max(applied.values))! + 1;
    const knownUs = reachedUs(states[member]!.committed, entry, attempt.begunUs);
    chain.stage(knownUs, { name: 'uncommitted', member }, () => {
      if (attempt.proposal >= 0) chain.via(attempt.proposal);
      if (attempt.entry >= 0) this.followEntry();
      else this.followFirstMessage(messages.columns.to[attempt.proposal] ?? member);
    });
    this.followApply('execute');
  }

  /** Until the attempt's member knows that the entry is committed. */
  private followEntry(): void {
    const { chain, member, recording } = this;
    const { entry } = this.attempt;
    const { to, processedUs, commit } = recording.messages.columns;
    const committedUs = recording.states.map(({ committed }) => reachedUs(committed, entry, this.attempt.begunUs));
    const leader = committedUs.indexOf(min(committedUs)!);
    if (committedUs[leader]! > chain.nowUs) this.followCommit(leader, committedUs[leader]!);

    // A follower learns of the commit from a message. If the attempt ended before that, the first such message is followed.
    const knownUs = committedUs[member]!;
    if (leader === member || knownUs <= chain.nowUs) return;
    const isNotice = (row: number): boolean =>
      to[row] === member &&
      (commit[row]! >= entry || this.isOfType(row, 'MsgSnap')) &&
      (processedUs[row] === knownUs || !(knownUs <= chain.endUs));
    const notice = firstMessage(recording, { fromUs: committedUs[leader]!, toUs: recording.endUs }, isNotice);
    if (notice !== undefined) chain.via(notice);
  }

  /** Follows the replication that completed the quorum. */
  private followCommit(leader: number, committedUs: number): void {
    const { chain, recording } = this;
    const { states, disks } = recording;
    const { from, to, processedUs, index, entries, reject } = recording.messages.columns;
    // The entry that a read waits for may be older than the read.
    const fromUs = this.attempt.proposedUs || 0;

    // Without an acknowledgement at the time of the commit, the leader's own disk was the last to store the entry.
    const isAck = (row: number): boolean =>
      to[row] === leader && processedUs[row] === committedUs && this.isOfType(row, 'MsgAppResp') && reject[row] === 0;
    const ack = lastMessage(recording, { fromUs, toUs: committedUs }, isAck);
    if (ack !== undefined) {
      // A new leader commits older entries only together with the first entry of its own term.
      const { logTerms } = states[leader]!;
      const ownEntry = logTerms.index[logTerms.term.lastIndexOf(recording.messages.columns.term[ack]!)] ?? 0;
      const entry = Math.max(this.attempt.entry, ownEntry);
      const follower = from[ack]!;
      const { atUs, values } = states[follower]!.stored;
      const storedUs = atUs[values.findLastIndex((last, i) => last < entry && atUs[i]! < committedUs) + 1] ?? 0;
      const write = disks.endedUs.findLastIndex(
        (us, row) => us <= storedUs && disks.member[row] === follower && disks.isBackend[row] === 0,
      );
      const carries = (row: number): boolean =>
        this.isOfType(row, 'MsgSnap') ||
        (this.isOfType(row, 'MsgApp') && index[row]! < entry && entry <= index[row]! + entries[row]!);
      const append = lastMessage(
        recording,
        { fromUs, toUs: storedUs },
        (row) => to[row] === follower && carries(row) && processedUs[row]! <= disks.askedUs[write]!,
      );
      if (append !== undefined) {
        chain.via(append);
        chain.inStage(storedUs, follower);
      }
      chain.via(ack);
    }
    chain.inStage(committedUs, leader);
  }

  /** Until the attempt's member has applied the entry, which its Raft loop hands over only between WAL writes. */
  private followApply(name: 'execute' | 'behind'): void {
    const { chain, member } = this;
    chain.until(this.appliedUs, { name, member }, chain.writing(member, 'wal'), chain.writing(member, 'backend'));
  }

  private get appliedUs(): number {
    const { entry, begunUs } = this.attempt;
    return entry >= 0 ? reachedUs(this.recording.states[this.member]!.applied, entry, begunUs) : Number.NaN;
  }

  private followRead(): void {
    const { attempt, chain, member } = this;
    chain.stage(attempt.roundUs, { name: 'round', member });
    if (Number.isNaN(attempt.roundUs)) return;
    chain.stage(attempt.confirmedUs, { name: 'unconfirmed', member }, () => this.followRound());
    if (Number.isNaN(attempt.confirmedUs)) return;
    chain.stage(this.appliedUs, { name: 'behind', member }, () => {
      this.followEntry();
      chain.inStage(reachedUs(this.recording.states[member]!.committed, attempt.entry, attempt.begunUs));
      this.followApply('behind');
    });
  }

  /** Follows a ReadIndex round. A follower asks its leader, again and again until it has a response. A leader asks its followers. */
  private followRound(): void {
    const { chain, member, recording } = this;
    const { from, queuedUs, processedUs, round } = recording.messages.columns;
    const { roundUs, confirmedUs, executedUs } = this.attempt;
    // The round may go on after the client has given up.
    const period = { fromUs: roundUs, toUs: min([confirmedUs, executedUs, recording.endUs])! };
    const firstProcessed = (type: string, test: (row: number) => boolean): number | undefined =>
      firstMessage(recording, period, (row) => this.isOfType(row, type) && processedUs[row]! >= 0 && test(row));

    const question = firstProcessed('MsgReadIndex', (row) => from[row] === member && queuedUs[row]! >= roundUs);
    if (question !== undefined) chain.via(question);
    const confirmation =
      question === undefined
        ? this.quorumResponse(period)
        : firstProcessed('MsgReadIndexResp', (row) => round[row] === round[question]);
    if (confirmation === undefined) this.followFirstMessage(recording.messages.columns.to[question!] ?? member);
    else chain.via(confirmation);
    if (confirmedUs >= 0) chain.inStage(confirmedUs, member);
  }

  /** The response that completed a quorum for the heartbeats that the attempt's member created in this period. */
  private quorumResponse(period: Period): number | undefined {
    const { member, recording } = this;
    const { from, to, queuedUs, processedUs, cause } = recording.messages.columns;
    const isResponse = (row: number): boolean =>
      this.isOfType(row, 'MsgHeartbeatResp') &&
      to[row] === member &&
      queuedUs[cause[row]!]! >= period.fromUs &&
      processedUs[row]! <= period.toUs;
    const voters = votersAt(recording, period.fromUs);
    const responses = voters.flatMap(
      (voter) =>
        firstMessage(recording, period, (row) => recording.members[from[row]!] === voter && isResponse(row)) ?? [],
    );
    return responses.sort((a, b) => processedUs[a]! - processedUs[b]!)[Math.floor(voters.length / 2) - 1];
  }

  /** For a request that got no further than `holder`: the message that Raft made of it at once, if any, until that is sent. */
  private followFirstMessage(holder: number): void {
    const { chain, recording } = this;
    const { from, queuedUs } = recording.messages.columns;
    const rest = { fromUs: chain.nowUs, toUs: recording.endUs };
    const first = firstMessage(recording, rest, (row) => from[row] === holder && queuedUs[row]! >= rest.fromUs);
    if (first !== undefined && queuedUs[first] === rest.fromUs) chain.untilSent(first);
  }

  private isOfType(message: number, name: string): boolean {
    const { types, columns } = this.recording.messages;
    return types[columns.type[message]!] === name;
  }
}
