/*
 * Follows one request through the recording of a run: the chain of messages and *waits* (wait-chain.ts) that ended in its response,
 * or that had begun when its client gave up.
 *
 * Example: a write through m2 waits for its MsgProp to the leader m1, the MsgApp to m3, m3's disk, m3's MsgAppResp, the MsgApp that
 * tells m2 of the commit, and the response.
 *
 * Members are indexes into `recording.members`, and messages are rows of `recording.messages`. The time of something that never
 * happened is NaN, so every comparison with it is false.
 */

import { min } from 'd3-array';
import { type Attempt, attemptsOf } from '../../run/recording/attempts.ts';
import { reachedUs, valueAt } from '../../run/recording/lookup.ts';
import { type Recording, ROLES } from '../../run/recording/recording.ts';
import { votersAt } from './blocked-writes.ts';
import { firstMessage, lastMessage, stepsOf, type Wait, WaitChain } from './wait-chain.ts';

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
    const isLastWord = i === deciding && recording.requests.columns.error[row] === attempt.failure;
    const toUs = attempt.failedUs < nextUs && !isLastWord ? attempt.failedUs : nextUs;
    const chain = new WaitChain(recording, { fromUs, toUs });
    chain.until(attempt.sentUs, { name: i === 0 ? 'client' : 'retry' });
    const isAnswered = i === deciding && columns.error[row] === -1;
    new AttemptFollower(recording, attempt, chain).follow(kinds[columns.kind[row]!]!, isAnswered);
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

  follow(kind: string, isAnswered: boolean): void {
    const { attempt, chain, member } = this;
    const stopped = chain.stopped(member);
    const maintained = chain.defragmenting(member);
    chain.until(attempt.receivedUs, { name: 'request', member }, stopped);
    chain.until(attempt.begunUs, { name: 'queue', member }, stopped);

    // The member's part ends when it has made its response, which may be an error, or when its process ends.
    const roles = stepsOf(this.recording.states[member]!.role, { fromUs: attempt.receivedUs, toUs: chain.endUs });
    const crashUs = roles.find(({ value }) => ROLES[value] === 'down')?.fromUs ?? Number.NaN;
    const servedUs = min([attempt.executedUs, crashUs, chain.endUs])!;
    chain.within(servedUs, () => {
      if (attempt.proposedUs >= 0) this.followWrite();
      else if (attempt.roundUs >= 0 || (kind === 'read' && Number.isNaN(attempt.executedUs))) this.followRead();
      else if (FORWARDED_KINDS.includes(kind))
        chain.until(servedUs, { name: 'held', member }, stopped, maintained, chain.leaderless(member));
      chain.until(
        attempt.executedUs,
        { name: 'execute', member },
        stopped,
        maintained,
        chain.writing(member, 'backend'),
      );
    });
    if (servedUs === crashUs) chain.until(Number.NaN, { name: 'restarted', member }, stopped);
    const arrivedUs = isAnswered || attempt.failedUs >= 0 ? chain.endUs : Number.NaN;
    chain.until(arrivedUs, { name: 'answer', member }, stopped);
  }

  private followWrite(): void {
    const { attempt, chain, recording } = this;
    let holder = this.member;
    if (attempt.proposal >= 0) {
      chain.via(attempt.proposal, holder);
      holder = recording.messages.columns.to[attempt.proposal]!;
    }
    if (attempt.entry >= 0) this.followEntry(holder);
    else this.waitInVain(holder, 'MsgAppResp');
  }

  /** From a member that has the entry, or needs it, until the attempt's member has applied it. */
  private followEntry(holder: number): void {
    const { chain, member, recording } = this;
    const { entry } = this.attempt;
    const { to, processedUs, commit, type } = recording.messages.columns;
    const committedUs = recording.states.map(({ committed }) => reachedUs(committed, entry, this.attempt.begunUs));
    const leader = committedUs.indexOf(min(committedUs)!);
    if (committedUs[leader]! > chain.nowUs)
      this.followCommit({ holder, leader, entry, committedUs: committedUs[leader]! });

    // A follower learns of the commit from a message. If the attempt ended before that, it waited for the first such message.
    const knownUs = committedUs[member]!;
    const isNotice = (row: number): boolean =>
      to[row] === member && (commit[row]! >= entry || type[row] === this.typeOf('MsgSnap'));
    if (leader !== member && !(knownUs <= chain.nowUs)) {
      const notice =
        knownUs <= chain.endUs
          ? lastMessage(recording, { fromUs: 0, toUs: knownUs }, (row) => isNotice(row) && processedUs[row] === knownUs)
          : firstMessage(recording, { fromUs: committedUs[leader]!, toUs: recording.endUs }, isNotice);
      if (notice !== undefined) chain.via(notice, member);
      else if (knownUs <= chain.endUs)
        this.followCommit({ holder: member, leader: member, entry, committedUs: knownUs });
      const awaited =
        leader === -1
          ? ({ name: 'held', member } as const)
          : ({ name: 'resend', member: leader, peers: [member] } as const);
      chain.until(knownUs, awaited, chain.stopped(member), chain.leaderless(member));
    }

    // The Raft loop hands the entry to the applier when it has finished its WAL write.
    const appliedUs = reachedUs(recording.states[member]!.applied, entry, chain.nowUs);
    const obstacles = [
      chain.stopped(member),
      chain.writing(member, 'wal'),
      chain.defragmenting(member),
      chain.writing(member, 'backend'),
    ];
    chain.until(appliedUs, { name: 'execute', member }, ...obstacles);
  }

  /** Follows the replication that completed the quorum. */
  private followCommit(commit: Record<'holder' | 'leader' | 'entry' | 'committedUs', number>): void {
    const { holder, leader, committedUs } = commit;
    // The entry that a read waits for may be older than the read.
    const sinceUs = this.attempt.proposedUs || 0;
    const { chain, recording } = this;
    const { states, disks } = recording;
    const { from, to, type, processedUs, index, entries, reject } = recording.messages.columns;
    const processedAt = (atUs: number, name: string, test: (row: number) => boolean): number | undefined => {
      const isIt = (row: number): boolean =>
        to[row] === leader && processedUs[row] === atUs && type[row] === this.typeOf(name);
      return lastMessage(
        recording,
        { fromUs: sinceUs, toUs: atUs },
        (row) => isIt(row) && reject[row] === 0 && test(row),
      );
    };

    // A new leader commits older entries only together with one of its own term.
    const [leadership] = stepsOf(states[leader]!.role, { fromUs: committedUs, toUs: committedUs + 1 });
    if (leadership!.fromUs >= chain.endUs) {
      this.waitInVain(holder, 'MsgAppResp');
      return;
    }
    if (leadership!.fromUs > chain.nowUs) {
      const vote = processedAt(leadership!.fromUs, 'MsgVoteResp', () => true);
      if (vote !== undefined) chain.via(vote, holder);
      else chain.until(leadership!.fromUs, { name: 'election', member: leader });
    }
    const entry = Math.max(commit.entry, this.firstOwnEntry(leader, committedUs));

    // Without an acknowledgement at the time of the commit, the leader's own disk was the last to store the entry.
    const ack = processedAt(committedUs, 'MsgAppResp', (row) => index[row]! >= entry);
    if (ack !== undefined) {
      const follower = from[ack]!;
      const storedUs =
        stepsOf(states[follower]!.stored, { fromUs: 0, toUs: committedUs }).findLast(({ value }) => value < entry)
          ?.toUs ?? 0;
      const write = disks.endedUs.findLastIndex(
        (us, row) => us <= storedUs && disks.member[row] === follower && disks.isBackend[row] === 0,
      );
      const carries = (row: number): boolean =>
        type[row] === this.typeOf('MsgSnap') ||
        (type[row] === this.typeOf('MsgApp') && index[row]! < entry && entry <= index[row]! + entries[row]!);
      const append = lastMessage(
        recording,
        { fromUs: sinceUs, toUs: storedUs },
        (row) => to[row] === follower && carries(row) && processedUs[row]! <= disks.askedUs[write]!,
      );
      if (append !== undefined) {
        chain.via(append, leader);
        chain.inRaftLoop(storedUs, follower);
      }
      chain.via(ack, leader);
    }
    chain.inRaftLoop(committedUs, leader);
  }

  /** The index of the first entry of the term that a leader has at this time. */
  private firstOwnEntry(leader: number, atUs: number): number {
    const { logTerms, term } = this.recording.states[leader]!;
    return logTerms.index[logTerms.term.lastIndexOf(valueAt(term, atUs))] ?? 0;
  }

  private followRead(): void {
    const { attempt, chain, member, recording } = this;
    const { from, to, type, queuedUs, processedUs } = recording.messages.columns;
    const { roundUs, confirmedUs } = attempt;
    chain.until(roundUs, { name: 'round', member }, chain.stopped(member), chain.leaderless(member));
    if (Number.isNaN(roundUs)) return;
    // The round may go on after the client has given up.
    const round = { fromUs: roundUs, toUs: min([confirmedUs, attempt.executedUs, recording.endUs])! };

    // A follower asks its leader, again and again until it has a response. A leader asks its followers.
    const isQuestion = (row: number): boolean =>
      type[row] === this.typeOf('MsgReadIndex') && from[row] === member && queuedUs[row]! >= roundUs;
    const question = firstMessage(recording, round, (row) => isQuestion(row) && processedUs[row]! >= 0);
    const leader = question === undefined ? member : to[question]!;
    if (question !== undefined) chain.via(question, member);
    const isLeader = valueAt(recording.states[member]!.leader, chain.nowUs, -1) === member;
    if (isLeader) {
      // A new leader confirms no read until it has committed an entry of its own.
      const entry = this.firstOwnEntry(member, chain.nowUs);
      const committedUs = reachedUs(recording.states[member]!.committed, entry, chain.nowUs);
      if (committedUs > chain.nowUs && committedUs <= round.toUs)
        this.followCommit({ holder: member, leader: member, entry, committedUs });
    }
    const confirmation =
      question === undefined ? this.quorumResponse(round.toUs) : this.readIndexFor(question, round.toUs);
    if (confirmation !== undefined) chain.via(confirmation, leader);

    if (confirmedUs >= 0) {
      chain.inRaftLoop(confirmedUs, member);
      this.followEntry(member);
    } else if (confirmation !== undefined) {
      // Raft ignores a confirmation that comes after a change of leader.
      chain.until(
        Number.NaN,
        { name: 'held', member },
        chain.stopped(member),
        chain.leaderless(member),
        chain.writing(member, 'wal'),
      );
    } else if (question !== undefined || isLeader) {
      this.waitInVain(leader, 'MsgHeartbeatResp');
    } else {
      this.waitUnasked(firstMessage(recording, round, isQuestion));
    }
  }

  /** The first response to the round of a MsgReadIndex that arrived, or else the first that was sent until `toUs`. */
  private readIndexFor(question: number, toUs: number): number | undefined {
    const { type, round, sentUs, processedUs } = this.recording.messages.columns;
    const period = { fromUs: sentUs[question]!, toUs };
    const isResponse = (row: number): boolean =>
      type[row] === this.typeOf('MsgReadIndexResp') && round[row] === round[question];
    return (
      firstMessage(this.recording, period, (row) => isResponse(row) && processedUs[row]! >= 0) ??
      firstMessage(this.recording, period, isResponse)
    );
  }

  /** The rest of a read at a follower whose questions have not reached a leader. @param question the first one, if it sent any */
  private waitUnasked(question: number | undefined): void {
    const { chain, member } = this;
    const { sentUs, to } = this.recording.messages.columns;
    const obstacles = [chain.stopped(member), chain.leaderless(member)];
    chain.until(sentUs[question!] ?? Number.NaN, { name: 'held', member }, ...obstacles, chain.writing(member, 'wal'));
    if (question === undefined) return;
    chain.messages.push(question);
    chain.until(Number.NaN, { name: 'message', member, peers: [to[question]!], message: question }, ...obstacles);
  }

  /** The response that completed a quorum for the heartbeats that the attempt's member has created since now. */
  private quorumResponse(toUs: number): number | undefined {
    const responses = this.responsesTo(this.member, 'MsgHeartbeatResp', toUs).flatMap(({ response }) => response ?? []);
    const { processedUs } = this.recording.messages.columns;
    const needed = Math.floor(votersAt(this.recording, this.chain.nowUs).length / 2);
    return responses.sort((a, b) => processedUs[a]! - processedUs[b]!)[needed - 1];
  }

  /** For each voter to which a leader sends something from now on, the first response of this type that came until `toUs`. */
  private responsesTo(
    leader: number,
    name: string,
    toUs: number,
  ): readonly { readonly peer: number; readonly response: number | undefined }[] {
    const { recording } = this;
    const { from, to, type, queuedUs, processedUs, cause, reject, term, index } = recording.messages.columns;
    const period = { fromUs: this.chain.nowUs, toUs };
    const isNew = (row: number): boolean => from[row] === leader && queuedUs[row]! >= period.fromUs;
    // An acknowledgement counts only if it goes beyond the entries that the leader had stored before.
    const minIndex = name === 'MsgAppResp' ? valueAt(recording.states[leader]!.stored, period.fromUs) + 1 : 0;
    return votersAt(recording, period.fromUs)
      .map((voter) => recording.members.indexOf(voter))
      .filter((peer) => firstMessage(recording, period, (row) => isNew(row) && to[row] === peer) !== undefined)
      .map((peer) => {
        const isResponse = (row: number): boolean =>
          type[row] === this.typeOf(name) &&
          from[row] === peer &&
          reject[row] === 0 &&
          index[row]! >= minIndex &&
          isNew(cause[row]!) &&
          term[row] === term[cause[row]!] &&
          processedUs[row]! <= toUs;
        return { peer, response: firstMessage(recording, period, isResponse) };
      });
  }

  /** The rest of an attempt that has reached `holder`, and that no quorum has confirmed with responses of this type. */
  private waitInVain(holder: number, responseType: string): void {
    const { chain, recording } = this;
    const { from, queuedUs, sentUs } = recording.messages.columns;
    const rest = { fromUs: chain.nowUs, toUs: chain.endUs };
    const leaders = stepsOf(recording.states[holder]!.leader, rest);
    // Another member has the request only because it was taken for the leader.
    const leadership = leaders.find(({ value }) => value === holder);
    const ledUntilUs = leadership?.toUs ?? (holder === this.member ? Number.POSITIVE_INFINITY : rest.fromUs);
    const responses = this.responsesTo(holder, responseType, Math.min(ledUntilUs, rest.toUs));
    const silent = responses.filter(({ response }) => response === undefined);
    const lacksQuorum = leadership !== undefined && 2 * silent.length >= votersAt(recording, rest.fromUs).length;
    const first = firstMessage(
      recording,
      { ...rest, toUs: recording.endUs },
      (row) => from[row] === holder && queuedUs[row]! >= rest.fromUs,
    );
    // If Raft made a message of the request at once, that message first waits for the Raft loop.
    if (first !== undefined && queuedUs[first] === rest.fromUs) {
      chain.inRaftLoop(sentUs[first]!, holder);
      chain.messages.push(first);
    }

    // The request waits for the silent peers if they deny the leader its quorum, and otherwise for the holder itself.
    const deposed: Wait = { name: 'former-leader', member: holder, fromUs: ledUntilUs, toUs: Number.POSITIVE_INFINITY };
    const obstacles = [chain.stopped(holder), chain.leaderless(this.member), () => [deposed]];
    if (lacksQuorum)
      chain.until(Number.NaN, { name: 'quorum', member: holder, peers: silent.map(({ peer }) => peer) }, ...obstacles);
    const isUncommitted = leadership !== undefined && this.attempt.proposedUs >= 0;
    chain.until(
      Number.NaN,
      { name: isUncommitted ? 'uncommitted' : 'held', member: holder },
      ...obstacles,
      chain.writing(holder, 'wal'),
    );
  }

  private typeOf(name: string): number {
    return this.recording.messages.types.indexOf(name);
  }
}
