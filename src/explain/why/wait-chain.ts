/*
 * Collects the *waits* of one attempt of a request: consecutive periods, each with what the request waited for, and where.
 *
 * A wait has a default, such as a message in flight. Parts of it may be taken by an *obstacle*: a recorded state of the member
 * concerned, such as a WAL write or the lack of a leader. Members are indexes into `recording.members`, messages are rows of
 * `recording.messages`, and the time of something that never happened is NaN.
 */

import { type FaultSpan, faultSpans } from '../../run/recording/fault-spans.ts';
import { lastIndexUntil, valueAt } from '../../run/recording/lookup.ts';
import { type ChangeSeries, type Recording, ROLES } from '../../run/recording/recording.ts';

export type WaitName =
  /** The client has no usable connection, or pauses before its next attempt. */
  | 'client'
  | 'retry'
  /** The request travels to the member, or its response to the client. */
  | 'request'
  | 'answer'
  /** The request waits for the member's CPU. */
  | 'queue'
  /** A read waits for the end of the previous ReadIndex round. */
  | 'round'
  /** A Raft message travels from the member to its peer. */
  | 'message'
  /** The member has yet to create its next message to its peer, because an earlier one is lost or unanswered. */
  | 'resend'
  /** The member leads, and too many peers have not responded. */
  | 'quorum'
  /** The member leads and has a quorum, but does not commit the write. It drops proposals while it hands its role over. */
  | 'uncommitted'
  /** The member knows no leader. */
  | 'election'
  /** The member got the request as the leader, and has lost that role. */
  | 'former-leader'
  | 'disk'
  | 'down'
  /** The member runs again, but the request ended with its earlier process. */
  | 'restarted'
  /** The member hangs, or is under maintenance. */
  | 'fault'
  /** The member applies the write, or serves the read. */
  | 'execute'
  /** The member has the request or a message for it, and the recording has no obstacle. */
  | 'held';

/** What a request waits for. */
export interface Awaited {
  readonly name: WaitName;
  /** Where it waits; undefined: at the client. */
  readonly member?: number;
  /** The other ends of the links on which it waits. */
  readonly peers?: readonly number[];
  /** The message in flight, or for `resend` the one that was lost. */
  readonly message?: number | undefined;
  readonly fault?: FaultSpan;
}

interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

export interface Wait extends Awaited, Period {
  /** Set if the attempt ended before what it waited for had happened. */
  readonly isUnfinished?: boolean;
}

/** The obstacles that may overlap a period, the most important first. */
type Obstacles = (period: Period) => readonly Wait[];

/** Collects waits so that each begins where the one before ended. */
export class WaitChain {
  readonly waits: Wait[] = [];
  /** The messages that the waits follow. */
  readonly messages: number[] = [];
  nowUs: number;
  endUs: number;
  private readonly recording: Recording;
  private readonly faults: readonly FaultSpan[];

  constructor(recording: Recording, { fromUs, toUs }: Period) {
    this.recording = recording;
    this.faults = faultSpans(recording.moments);
    this.nowUs = fromUs;
    this.endUs = toUs;
  }

  /** Waits until `eventUs`. If that is NaN, the event never happened, and the wait takes the rest of the attempt. */
  until(eventUs: number, awaited: Awaited, ...obstacles: readonly Obstacles[]): void {
    const period = { fromUs: this.nowUs, toUs: Number.isNaN(eventUs) ? Number.POSITIVE_INFINITY : eventUs };
    const toUs = Math.min(period.toUs, this.endUs);
    if (toUs <= this.nowUs) return;
    const found = obstacles.flatMap((of) => of(period)).filter((each) => each.fromUs < toUs && each.toUs > this.nowUs);
    const cutsUs = found.flatMap((each) => [each.fromUs, each.toUs]).filter((us) => us > this.nowUs && us < toUs);
    for (const cutUs of new Set([...cutsUs.sort((a, b) => a - b), toUs])) {
      const obstacle = found.find((each) => each.fromUs <= this.nowUs && each.toUs >= cutUs);
      this.waits.push({
        ...(obstacle ?? { ...awaited, isUnfinished: period.toUs > toUs }),
        fromUs: this.nowUs,
        toUs: cutUs,
      });
      this.nowUs = cutUs;
    }
  }

  /** Lets `follow` add waits only until `limitUs`. */
  within(limitUs: number, follow: () => void): void {
    const { endUs } = this;
    this.endUs = limitUs;
    follow();
    this.endUs = endUs;
  }

  /** Waits for a member's Raft loop, which does nothing else while it writes its WAL. */
  inRaftLoop(eventUs: number, member: number): void {
    this.until(eventUs, { name: 'held', member }, this.stopped(member), this.writing(member, 'wal'));
  }

  /**
   * Waits until a message has been processed. If its sender created it only later, in response to another message, the chain
   * first follows that message, and so on.
   *
   * @param holder the member that has the request until the first of these messages is created
   */
  via(message: number, holder: number): void {
    const { columns, types } = this.recording.messages;
    const { queuedUs, sentUs, writtenUs, arrivedUs, processedUs, cause, from, to, type, term } = columns;
    const path = [message];
    while (processedUs[cause[path.at(-1)!]!]! > this.nowUs) path.push(cause[path.at(-1)!]!);
    path.reverse();

    // If the path begins in a later term, the request first had to wait for an election.
    const isElection = term[path[0]!]! > valueAt(this.recording.states[holder]!.term, this.nowUs);
    const startUs = queuedUs[path[0]!]!;
    if (startUs > this.nowUs) {
      const awaited: Awaited = isElection
        ? { name: 'election', member: holder }
        : this.resending(path, Math.min(startUs, this.endUs));
      this.until(startUs, awaited, this.stopped(holder), this.leaderless(holder));
    }

    for (const row of path) {
      if (this.nowUs >= this.endUs) return;
      const [sender, receiver] = [from[row]!, to[row]!];
      const isProposal = types[type[row]!] === 'MsgProp';
      this.inRaftLoop(sentUs[row]!, sender);
      if (sentUs[row]! <= this.endUs) this.messages.push(row);
      if (writtenUs[row]! >= 0) this.until(writtenUs[row]!, { name: 'held', member: sender }, this.stopped(sender));
      const inFlight = { name: 'message', member: sender, peers: [receiver], message: row } as const;
      if (!isLost(this.recording, row))
        this.until(arrivedUs[row]!, inFlight, this.stopped(receiver), this.frozen(sender));
      // A read can go on with a new leader, but a lost proposal is not sent again.
      else this.until(Number.NaN, inFlight, ...(isProposal ? [] : [this.leaderless(holder)]));
      // Raft takes a proposal only when it knows a leader.
      const needs = isProposal ? [this.leaderless(receiver)] : [];
      this.until(processedUs[row]!, { name: 'held', member: receiver }, this.stopped(receiver), ...needs);
    }
  }

  /** The member is down or hangs. */
  stopped(member: number): Obstacles {
    return (period) => [
      ...stepsOf(this.recording.states[member]!.role, period)
        .filter(({ value }) => ROLES[value] === 'down')
        .map(({ fromUs, toUs }): Wait => ({ name: 'down', member, fromUs, toUs })),
      ...this.frozen(member)(period),
    ];
  }

  /** The member rewrites its database, which blocks reads and the applier. */
  defragmenting(member: number): Obstacles {
    return this.faulted(member, ({ fault }) => fault === 'defragment' || fault === 'defragment-all');
  }

  private frozen(member: number): Obstacles {
    return this.faulted(member, ({ effect }) => effect === 'frozen');
  }

  private faulted(member: number, isOfKind: (fault: FaultSpan) => boolean): Obstacles {
    return () =>
      this.faults
        .filter((fault) => isOfKind(fault) && (fault.isClusterWide || fault.member === this.recording.members[member]))
        .map((fault): Wait => ({ name: 'fault', member, fault, fromUs: fault.fromUs, toUs: fault.toUs }));
  }

  /** The member knows no leader, or follows one that is down or hangs. */
  leaderless(member: number): Obstacles {
    return (period) =>
      stepsOf(this.recording.states[member]!.leader, period).flatMap(
        ({ value: leader, fromUs, toUs }): readonly Wait[] => {
          if (leader === -1) return [{ name: 'election', member, fromUs, toUs }];
          const stops = this.stopped(leader)({ fromUs, toUs });
          return stops.map((stop) => ({
            ...stop,
            fromUs: Math.max(stop.fromUs, fromUs),
            toUs: Math.min(stop.toUs, toUs),
          }));
        },
      );
  }

  /** The member writes to its disk. A write that outlasts the period has not held it up. */
  writing(member: number, purpose: 'wal' | 'backend'): Obstacles {
    const { askedUs, endedUs, member: writer, isBackend } = this.recording.disks;
    return ({ fromUs, toUs }) => {
      const writes: Wait[] = [];
      for (let row = lastIndexUntil(endedUs, fromUs) + 1; endedUs[row]! <= toUs; row++) {
        if (writer[row] !== member || isBackend[row] !== Number(purpose === 'backend')) continue;
        if (askedUs[row]! >= this.endUs) break;
        writes.push({ name: 'disk', member, fromUs: askedUs[row]!, toUs: endedUs[row]! });
      }
      return writes;
    };
  }

  /** The wait until a path of messages begins. It is on the link that has lost a message like one of them, or else on the last link. */
  private resending(path: readonly number[], untilUs: number): Awaited {
    const { from, to, type } = this.recording.messages.columns;
    const isLikeOne = (row: number): boolean =>
      path.some((each) => [from, to, type].every((column) => column[each] === column[row]));
    const lost = firstMessage(
      this.recording,
      { fromUs: this.nowUs, toUs: untilUs },
      (row) => isLost(this.recording, row) && isLikeOne(row),
    );
    if (lost !== undefined) this.messages.push(lost);
    // A read index is late because its round had to begin again, not because of the link on which it travels.
    const isReadIndex = this.recording.messages.types[type[path.at(-1)!]!] === 'MsgReadIndexResp';
    const row = lost ?? path.at(isReadIndex ? 0 : -1)!;
    return { name: 'resend', member: from[row]!, peers: [to[row]!], message: lost };
  }
}

/** Whether a message was dropped for good. After an orderly close of its connection, a dropped message may still arrive. */
export function isLost({ messages }: Recording, row: number): boolean {
  return messages.columns.droppedUs[row]! >= 0 && Number.isNaN(messages.columns.arrivedUs[row]!);
}

/** The first message sent in this period that passes the test. */
export function firstMessage(
  { messages }: Recording,
  { fromUs, toUs }: Period,
  test: (row: number) => boolean,
): number | undefined {
  const { sentUs } = messages.columns;
  for (let row = lastIndexUntil(sentUs, fromUs - 1) + 1; sentUs[row]! <= toUs; row++) if (test(row)) return row;
  return undefined;
}

/** The last message sent in this period that passes the test. */
export function lastMessage(
  { messages }: Recording,
  { fromUs, toUs }: Period,
  test: (row: number) => boolean,
): number | undefined {
  const { sentUs } = messages.columns;
  for (let row = lastIndexUntil(sentUs, toUs); sentUs[row]! >= fromUs; row--) if (test(row)) return row;
  return undefined;
}

/** The values that a series has during a period, each with its whole time. */
export function stepsOf(
  { atUs, values }: ChangeSeries,
  { fromUs, toUs }: Period,
): readonly (Period & { readonly value: number })[] {
  const steps = [];
  for (let i = Math.max(0, lastIndexUntil(atUs, fromUs)); atUs[i]! < toUs; i++) {
    steps.push({ value: values[i]!, fromUs: atUs[i]!, toUs: atUs[i + 1] ?? Number.POSITIVE_INFINITY });
  }
  return steps;
}
